/** Options that are refused, with the line that a program sees; and that the tables hold together. */
import { describe, expect, it } from 'vitest';
import { DEFAULT_CONSUMER_SETTINGS } from '../../../src/client/consumer/settings.ts';
import { checkOptions } from '../../../src/client/options/check-options.ts';
import type { Option } from '../../../src/client/options/option.ts';
import {
  CONNECT_OPTIONS,
  CONSUMER_OPTIONS,
  PRODUCER_OPTIONS,
  SHARE_CONSUMER_OPTIONS,
} from '../../../src/client/options/option-tables.ts';
import { DEFAULT_PRODUCER_SETTINGS } from '../../../src/client/producer/settings.ts';
import { DEFAULT_SETTINGS } from '../../../src/client/settings.ts';
import { DEFAULT_SHARE_CONSUMER_SETTINGS } from '../../../src/client/share-consumer/settings.ts';
import { ConfigError } from '../../../src/config/config-error.ts';
import { ADMIN_KEYS, CONSUMER_KEYS, PRODUCER_KEYS } from '../../../src/config/keys/client-keys.ts';
import {
  type ConnectOptions,
  type ConsumerOptions,
  connect,
  createAdmin,
  createConsumer,
  createProducer,
  createShareConsumer,
  type FromPropertiesOptions,
  type ProducerOptions,
  type ShareConsumerOptions,
} from '../../../src/entry/client.ts';

function refusal(work: () => unknown): string {
  try {
    work();
  } catch (error) {
    expect(error).toBeInstanceOf(ConfigError);
    return (error as Error).message;
  }
  return 'nothing was refused';
}

const ofConnect = (options: unknown) => refusal(() => connect(options as ConnectOptions));
const ofProducer = (options: unknown) => refusal(() => connect().producer(options as ProducerOptions));
const ofConsumer = (options: unknown) => refusal(() => connect().consumer(options as ConsumerOptions));
const ofShareConsumer = (options: unknown) => refusal(() => connect().shareConsumer(options as ShareConsumerOptions));

it('takes what earlier versions took: no client id, and a level beside a codec without levels', () => {
  expect(connect({ clientId: '' }).producer({ compression: 'lz4', compressionLevel: 9 }).settings).toMatchObject({
    compressionLevel: 9,
  });
});

describe('a name that is no option', () => {
  it.each([
    [{ brokers: ['a:1'] }, 'brokers is not an option of connect(); here it is bootstrapServers, which takes '],
    [{ 'bootstrap.servers': 'a:1' }, 'here it is bootstrapServers'],
    [{ 'metadata.broker.list': 'a:1' }, 'here it is bootstrapServers'],
    [{ bootstrapServer: 'a:1' }, 'did you mean bootstrapServers?'],
    [{ client_id: 'me' }, 'here it is clientId'],
    [{ groupId: 'g' }, 'groupId is not an option of connect(); groupId is one of a consumer'],
    [{ ssl: true }, 'ssl is not an option of connect(); here it is tls, which takes true, or an object with ca, cert'],
    [{ colour: 'red' }, 'colour is not an option of connect(); there are bootstrapServers, clientId, '],
    ['localhost:9092', 'connect() takes an object of options, not "localhost:9092" (a string)'],
  ])('in connect: %o', (options, line) => expect(ofConnect(options)).toContain(line));

  it.each([
    [{ 'linger.ms': 5 }, 'linger.ms is not an option of a producer; here it is lingerMs, which takes a number from 0 on'],
    [{ lingerMS: 5 }, 'here it is lingerMs'],
    [{ createPartitioner: () => 0 }, 'here it is partitioner'],
    [{ 'transactional.id': 'x' }, 'here it is transactionalId'],
    [{ transactionalId: 'x', acks: 1 }, "transactionalId needs an idempotent producer with acks 'all'"],
    [{ twoPhaseCommit: true, transactionTimeoutMs: 5 }, 'transactions with twoPhaseCommit never time out'],
    [{ bootstrapServers: 'a:1' }, 'bootstrapServers is one of connect()'],
  ])('of a producer: %o', (options, line) => expect(ofProducer(options)).toContain(line));

  it.each([
    [{ 'group.id': 'g' }, 'here it is groupId'],
    [{ sessionTimeout: 6000 }, 'here it is sessionTimeoutMs'],
    [{ fromBeginning: true }, "here it is offsetReset, which takes 'earliest', 'latest', 'none' or { durationMs }"],
    [{ toString: 1 }, 'toString is not an option of a consumer'],
  ])('of a consumer: %o', (options, line) => expect(ofConsumer(options)).toContain(line));

  it.each([
    [{}, 'a share consumer needs groupId'],
    [{ groupId: 'g', 'share.acknowledgement.mode': 'explicit' }, 'here it is acknowledgement, which takes one of'],
    [{ groupId: 'g', offsetReset: 'earliest' }, 'offsetReset is one of a consumer'],
    [{ groupId: 'g', acknowledgement: 'never' }, "acknowledgement takes one of 'implicit', 'explicit'"],
  ])('of a share consumer: %o', (options, line) => expect(ofShareConsumer(options)).toContain(line));

  it('of a new topic', async () => {
    const topic = { topic: 'x', numPartitions: 3 } as unknown as { name: string };
    await expect(connect().createTopics([topic])).rejects.toThrow('topic is not an option of a new topic; here it is name');
    await expect(connect().deleteTopics('orders' as unknown as [])).rejects.toThrow(
      'deleteTopics takes a list, not "orders" (a string)',
    );
  });
});

describe('a value that an option cannot have', () => {
  it.each([
    [{ requestTimeoutMs: Number.NaN }, 'requestTimeoutMs takes an integer from 1 to 2147483647; it is NaN'],
    [{ retryBackoffMs: '100' }, 'retryBackoffMs takes a number from 0 on; it is "100" (a string)'],
    [{ bootstrapServers: undefined }, 'bootstrapServers is undefined; set it, or omit the option to use localhost:9092'],
    [{ bootstrapServers: [] }, "bootstrapServers takes 'host:port,host:port' or a list of addresses; it is []"],
    [{ logger: () => undefined }, 'logger takes null or an object with debug, info, warn and error methods, such as console'],
  ])('in connect: %o', (options, line) => expect(ofConnect(options)).toContain(line));

  it.each([
    [{ compression: 'brotli' }, "compression takes one of 'none', 'gzip', 'snappy', 'lz4', 'zstd'; it is \"brotli\""],
    [{ compression: 'gzip', compressionLevel: 99 }, 'compressionLevel takes -1 to 9 with gzip; it is 99'],
    [{ compression: 'zstd', compressionLevel: 99 }, 'compressionLevel takes -131072 to 22 with zstd; it is 99'],
    [{ maxInFlight: 0 }, 'maxInFlight takes a number from 1 on; it is 0 (a number)'],
    [{ acks: 1, idempotent: true }, "idempotent needs acks 'all', and acks is 1; leave one of them out"],
    [{ acks: '1' }, 'acks takes one of \'all\', -1, 0, 1; it is "1" (a string)'],
    [{ valueSerializer: {} }, 'valueSerializer takes a function such as serdes.json.serialize; it is an object'],
  ])('of a producer: %o', (options, line) => expect(ofProducer(options)).toContain(line));

  it.each([
    [{ maxPollRecords: 0 }, 'maxPollRecords takes a number from 1 on; it is 0'],
    [{ assignors: 'range' }, 'assignors takes a list of range, roundrobin, sticky, cooperative-sticky, kafkajs or'],
    [{ assignors: ['uniform'] }, 'assignors takes a list of range, roundrobin, sticky, cooperative-sticky, kafkajs or'],
    [
      { heartbeatIntervalMs: 60_000, sessionTimeoutMs: 6_000 },
      'heartbeatIntervalMs takes less than sessionTimeoutMs, which is 6000; it is 60000',
    ],
    [{ offsetReset: 'begin' }, "offsetReset takes 'earliest', 'latest', 'none' or { durationMs }; it is \"begin\""],
  ])('of a consumer: %o', (options, line) => expect(ofConsumer(options)).toContain(line));
});

describe("beside Java's configuration", () => {
  const makers = [createAdmin, createProducer, createConsumer, createShareConsumer] as const;

  it.each(makers)('%o checks logger and warn', (make) => {
    const given = (options: unknown) => refusal(() => make({}, options as FromPropertiesOptions));
    expect(given({ logger: {} })).toContain('logger takes null, or something with debug, info, warn and error');
    expect(given({ warn: 'loud' })).toBe('warn takes a function such as console.warn; it is "loud" (a string)');
  });

  it.each(makers)('%o needs the configuration', (make) => {
    expect(refusal(() => make(undefined as unknown as string))).toBe(
      "Java's configuration must be an object, a Map or the text of a .properties file, not undefined",
    );
  });

  it.each(['brokers', 'bootstrapServers', 'metadata.broker.list'])(
    '%s is refused instead of asking localhost',
    (name) => {
      for (const make of makers) {
        expect(refusal(() => make({ [name]: 'a:1' }))).toBe(
          `${name} is not a Kafka configuration key; use bootstrap.servers`,
        );
      }
    },
  );

  it.each([
    [{ loger: console }, 'loger is not an option of createAdmin(); did you mean logger?'],
    [{ logCreator: console }, 'logCreator is not an option of createAdmin(); here it is logger, which takes null, or'],
    [{ groupId: 'g' }, 'groupId is not an option of createAdmin(); groupId is one of a consumer'],
    [{ colour: 'red' }, 'colour is not an option of createAdmin(); there are warn, logger'],
    ['loud', 'createAdmin() takes an object of options, not "loud" (a string)'],
  ])('createAdmin refuses %o', (options, line) => {
    expect(refusal(() => createAdmin({}, options as FromPropertiesOptions))).toContain(line);
  });
});

describe('what programs give', () => {
  it('may be undefined, which counts as left out', () => {
    expect(checkOptions('a consumer', { groupId: undefined, rack: 'a' })).toEqual({ rack: 'a' });
  });

  it('may be a list of addresses', () => {
    expect(connect({ bootstrapServers: ['a:1', 'b:2'] }).admin.cluster.settings.bootstrapServers).toBe('a:1,b:2');
  });

  it('may be a short session: heartbeats come three times in it', () => {
    const { settings } = connect().consumer({ groupId: 'g', sessionTimeoutMs: 1_500 });
    expect(settings).toMatchObject({ sessionTimeoutMs: 1_500, heartbeatIntervalMs: 500 });
  });
});

describe('the tables', () => {
  const TABLES: readonly (readonly [string, Readonly<Record<string, Option>>, object])[] = [
    ['connect', CONNECT_OPTIONS, DEFAULT_SETTINGS],
    // Programs name a codec; the settings have its number.
    ['producer', PRODUCER_OPTIONS, { ...DEFAULT_PRODUCER_SETTINGS, compression: 'none' }],
    ['consumer', CONSUMER_OPTIONS, DEFAULT_CONSUMER_SETTINGS],
    ['share consumer', SHARE_CONSUMER_OPTIONS, DEFAULT_SHARE_CONSUMER_SETTINGS],
  ];

  it.each(TABLES)('of %s take their defaults', (_, table, defaults) => {
    const refused = Object.entries(defaults).filter(
      ([name, value]) => value !== undefined && !table[name]?.accepts(value),
    );
    expect(refused).toEqual([]);
  });

  it.each(TABLES)('of %s name no two options by the same word', (_, table) => {
    const words = Object.entries(table).flatMap(([name, { also }]) => [name, ...also]);
    expect(words.filter((word, i) => words.indexOf(word) !== i)).toEqual([]);
  });

  it('know every key of Java that has an effect here, but for those of properties alone', () => {
    const known = new Set(
      TABLES.flatMap(([, table]) => Object.entries(table).flatMap(([name, { also }]) => [name, ...also])),
    );
    const ofProperties = ['bootstrap.controllers', 'config.providers', 'security.protocol'];
    const keys = [ADMIN_KEYS, PRODUCER_KEYS, CONSUMER_KEYS].flatMap((keys) => [...keys.values()]);
    const missing = keys.filter(({ name, effect }) => effect && !known.has(name) && !ofProperties.includes(name));
    const others = missing.filter(({ name }) => !/^(?:ssl|sasl)\./.test(name));
    expect(others.map(({ name }) => name)).toEqual([]);
    for (const name of ['ssl.keystore.key', 'sasl.jaas.config']) {
      expect(ofConnect({ [name]: 'x' })).toMatch(/here it is (?:tls|sasl), which takes/);
    }
  });
});
