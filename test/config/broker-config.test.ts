/** Compares BrokerConfig with the recorded results of KafkaConfig in Kafka 4.3.1 and 4.4.0. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { assignorNames } from '../../src/config/assignors.ts';
import { BrokerConfig } from '../../src/config/broker-config.ts';
import { ConfigError } from '../../src/config/config-error.ts';
import { configReport } from '../../src/config/config-report.ts';
import type { Endpoint } from '../../src/config/listeners.ts';
import { NODE } from './node-properties.ts';

interface Case {
  readonly name: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly error: string | null;
  readonly listeners?: readonly string[];
  readonly advertised?: readonly string[];
  readonly advertisedController?: readonly string[];
  readonly logDirs?: readonly string[];
}

const CASES = JSON.parse(
  readFileSync(new URL('./facts/broker-config-cases.json', import.meta.url), 'utf8'),
) as readonly Case[];

/** kts cannot load Java classes, so Kafka's errors for unknown classes have no counterpart. */
const JAVA_ONLY = ['principal.builder.class=com.x.Y', 'group.consumer.assignors=nope'];
/** kts also accepts a harmless setting. */
const TAKEN = [...JAVA_ONLY, 'controller inter.broker.listener.name=CONTROLLER'];

const texts = (endpoints: readonly Endpoint[]): string[] =>
  endpoints.map(({ listener, host, port }) => `${listener}://${host}:${port}`);

function errorOf(properties: Case['properties']): unknown {
  try {
    BrokerConfig.from(new Map(Object.entries(properties)));
    return null;
  } catch (error) {
    return error;
  }
}

describe('BrokerConfig', () => {
  it.each(CASES.filter((each) => each.error !== null && !TAKEN.includes(each.name)))(
    'rejects $name as Kafka does',
    ({ properties, error }) => {
      const thrown = errorOf(properties);
      expect(thrown).toBeInstanceOf(ConfigError);
      const { exception, kafkaMessage } = thrown as ConfigError;
      expect(`${exception}: ${kafkaMessage}`).toBe(error);
    },
  );

  it.each(CASES.filter((each) => each.error === null))('accepts $name', (each) => {
    const config = BrokerConfig.from(new Map(Object.entries(each.properties)));
    expect(texts(config.listeners)).toEqual(each.listeners);
    expect(texts(config.advertisedListeners)).toEqual(each.advertised);
    expect(texts(config.advertisedControllerListeners)).toEqual(each.advertisedController);
    expect(config.logDirs).toEqual(each.logDirs);
  });
});

it.each([
  ['log.cleaner.threads', '0'],
  ['log.flush.interval.ms', '-1'],
  ['log.flush.scheduler.interval.ms', '-1'],
])('rejects %s=%s, as Kafka does', (key, value) => {
  const configWith = (text: string) => BrokerConfig.from(new Map([...NODE, [key, text]]));
  expect(() => configWith(value)).toThrow(key);
  expect(configReport(configWith('1')).warnings).toEqual([]);
});

describe('coordinator settings', () => {
  const warningsFor = (properties: Case['properties']): readonly string[] =>
    configReport(BrokerConfig.from(new Map([...NODE, ...Object.entries(properties)]))).warnings;

  /** These are the messages with which Kafka 4.4.0 rejects the values. */
  it.each([
    ['group.consumer.assignment.interval.ms', 99999, '<=', 'group.consumer.max.assignment.interval.ms'],
    ['group.share.record.lock.duration.ms', 10000, '>=', 'group.share.min.record.lock.duration.ms'],
    ['group.share.max.share.sessions', 100, '>=', 'group.share.max.size'],
    ['group.streams.num.standby.replicas', 3, '<=', 'group.streams.max.standby.replicas'],
    ['group.streams.task.offset.interval.ms', 10, '>=', 'group.streams.min.task.offset.interval.ms'],
  ] as const)('rejects %s=%d, which conflicts with other keys', (name, value, relation, other) => {
    const words = relation === '>=' ? 'greater' : 'less';
    expect(() => warningsFor({ [name]: String(value) })).toThrow(`${name} must be ${words} than or equal to ${other}`);
  });

  it('rejects a heartbeat interval that is not below the session timeout', () => {
    const late = { 'group.share.max.heartbeat.interval.ms': '60000', 'group.share.heartbeat.interval.ms': '45000' };
    expect(() => warningsFor(late)).toThrow(
      'group.share.heartbeat.interval.ms must be less than group.share.session.timeout.ms',
    );
  });

  it('accepts assignors by name or class, and skips unknown ones', () => {
    const range = 'org.apache.kafka.coordinator.group.assignor.RangeAssignor';
    expect(warningsFor({ 'group.consumer.assignors': range })).toEqual([]);
    expect(assignorNames('consumer', [range, 'uniform'])).toEqual(['range', 'uniform']);
    expect(assignorNames('consumer', ['com.acme.Own', 'range'])).toEqual(['range']);
    expect(assignorNames('consumer', ['rnage'])).toEqual(['uniform', 'range']);
    expect(warningsFor({ 'group.consumer.assignors': 'rnage' }).join()).toMatch(
      /unknown assignors.*: rnage\. In use: uniform/,
    );
  });

  it('ignores a trailing comma in a map', () => {
    const map = 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT, ';
    expect(errorOf({ ...Object.fromEntries(NODE), 'listener.security.protocol.map': map })).toBe(null);
    expect(errorOf({ ...Object.fromEntries(NODE), 'max.connections.per.ip.overrides': '127.0.0.1:5,' })).toBe(null);
  });
});

describe('a broker without a protocol for the controller listener', () => {
  const broker = {
    'process.roles': 'broker',
    'node.id': '2',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': '1@localhost:9093',
    listeners: 'SSL://localhost:9092',
    'inter.broker.listener.name': 'SSL',
  };

  it.each<Case['properties']>([{}, { 'listener.security.protocol.map': 'SSL:SSL' }])(
    'is rejected if its own listeners are secured, because metadata would be sent in plaintext',
    (map) => {
      expect(errorOf({ ...broker, ...map })).toMatchObject({
        message: expect.stringContaining(
          'Controller listener with name CONTROLLER defined in controller.listener.names not found in listener.security.protocol.map',
        ),
      });
    },
  );

  it('is accepted if the protocol is set, or if no listener is secured', () => {
    expect(errorOf({ ...broker, 'listener.security.protocol.map': 'SSL:SSL,Controller:SSL' })).toBeNull();
    const plain = { listeners: 'PLAINTEXT://localhost:9092', 'inter.broker.listener.name': 'PLAINTEXT' };
    expect(errorOf({ ...broker, ...plain, 'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT' })).toBeNull();
  });
});

describe('config keys', () => {
  const config = BrokerConfig.from(NODE);

  it('are properties with the type of their definition', () => {
    const lagMs: number = config['replica.lag.time.max.ms'];
    const listener: string | null = config['inter.broker.listener.name'];
    const deletes: boolean = config['delete.topic.enable'];
    expect([lagMs, listener, deletes]).toEqual([30_000, null, true]);
  });

  it('do not compile if misspelt or used as another type', () => {
    // @ts-expect-error there is no such key
    expect(config['replica.lag.time.max.m']).toBeUndefined();
    // @ts-expect-error a number
    const lag: string = config['replica.lag.time.max.ms'];
    expect(lag).toBe(30_000);
  });
});
