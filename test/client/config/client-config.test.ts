/** Every key in the three client key tables either has an effect or is reported as having none. */
import { globSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  type ClientKind,
  clientReport,
  clientSettings,
  clientValues,
  pluginReport,
} from '../../../src/client/config/client-config.ts';
import { consumerSettings } from '../../../src/client/config/consumer-config.ts';
import { producerSettings } from '../../../src/client/config/producer-config.ts';
import type { ConfigKey, ConfigKeys } from '../../../src/config/config-key.ts';
import { ADMIN_KEYS, CONSUMER_KEYS, PRODUCER_KEYS } from '../../../src/config/keys/client-keys.ts';

const TABLES: readonly (readonly [ClientKind, ConfigKeys])[] = [
  ['producer', PRODUCER_KEYS],
  ['consumer', CONSUMER_KEYS],
  ['admin', ADMIN_KEYS],
];

const properties = (entries: Record<string, string>) => new Map(Object.entries(entries));

function settingsOf(kind: ClientKind, entries: Record<string, string>): unknown {
  const values = clientValues(kind, properties(entries));
  return {
    ...clientSettings(values),
    ...(kind === 'producer' ? producerSettings(values) : {}),
    ...(kind === 'consumer' ? consumerSettings(values) : {}),
  };
}

/** Other keys that must be set for a key to have an effect. */
const BESIDE: Readonly<Record<string, Record<string, string>>> = {
  'compression.gzip.level': { 'compression.type': 'gzip' },
  'compression.zstd.level': { 'compression.type': 'zstd' },
  'enable.auto.commit': { 'group.id': 'g' },
  'group.remote.assignor': { 'group.protocol': 'consumer' },
};

const OTHER_VALUES: Readonly<Record<string, string>> = {
  'bootstrap.servers': 'elsewhere:1',
  'bootstrap.controllers': 'elsewhere:1',
  'client.dns.lookup': 'resolve_canonical_bootstrap_servers_only',
  acks: '1',
  'compression.type': 'lz4',
  'compression.gzip.level': '9',
  'compression.lz4.level': '3',
  'compression.zstd.level': '9',
  'enable.idempotence': 'false',
  'delivery.timeout.ms': '500000',
  'linger.ms': '7',
  'key.serializer': 'org.apache.kafka.common.serialization.LongSerializer',
  'value.serializer': 'org.apache.kafka.common.serialization.UUIDSerializer',
  'key.deserializer': 'org.apache.kafka.common.serialization.LongDeserializer',
  'value.deserializer': 'org.apache.kafka.common.serialization.UUIDDeserializer',
  'partitioner.class': 'org.apache.kafka.clients.producer.RoundRobinPartitioner',
  'partition.assignment.strategy': 'org.apache.kafka.clients.consumer.StickyAssignor',
  'auto.offset.reset': 'by_duration:PT1H',
  'isolation.level': 'read_committed',
  'group.protocol': 'consumer',
  'security.protocol': 'SSL',
  'metadata.recovery.strategy': 'none',
  'metrics.recording.level': 'DEBUG',
  'sasl.oauthbearer.assertion.algorithm': 'ES256',
  'share.acknowledgement.mode': 'explicit',
  'share.acquire.mode': 'record_limit',
  'sasl.login.refresh.window.factor': '0.6',
  'sasl.login.refresh.window.jitter': '0.1',
};

/** These keys are resolved before a client sees its settings; see test/config/sources/config-providers.test.ts. */
const BEFORE_CLIENTS: ReadonlySet<string> = new Set(['config.providers']);

/** These keys configure the secure channel when the first connection opens; see client-security.test.ts. */
const OF_CONNECTIONS = /^(?:ssl|sasl)\./;

/** A value that is not the default. */
function otherValue(row: ConfigKey): string {
  const known = OTHER_VALUES[row.name];
  if (known !== undefined) return known;
  const text = typeof row.default === 'string' ? row.default : '';
  if (row.type === 'BOOLEAN') return text === 'true' ? 'false' : 'true';
  if (row.type === 'DOUBLE') return String(Number(text) + 0.01);
  if (row.type === 'STRING' || row.type === 'PASSWORD' || row.type === 'CLASS' || row.type === 'LIST') return 'other';
  return String(row.name === 'retries' || Number(text) >= 2147483647 ? 5 : Number(text) + 1);
}

describe.each(TABLES)('%s', (kind, table) => {
  const rows = [...table.values()].filter((row) => !row.internal && !BEFORE_CLIENTS.has(row.name));

  const seen = rows.filter(({ name, effect }) => effect && !OF_CONNECTIONS.test(name));
  it.each(seen.map((row) => [row.name, row] as const))('%s has an effect', (name, row) => {
    const beside = BESIDE[name] ?? {};
    const before = settingsOf(kind, beside);
    const after = settingsOf(kind, { ...beside, [name]: otherValue(row) });
    expect(JSON.stringify(after, asText)).not.toBe(JSON.stringify(before, asText));
    expect(clientReport(clientValues(kind, properties({ ...beside, [name]: otherValue(row) })))).toEqual([]);
  });

  it.each(rows.filter((row) => !row.effect).map((row) => [row.name, row] as const))('%s is reported', (name, row) => {
    const entries = { [name]: otherValue(row) };
    expect(JSON.stringify(settingsOf(kind, entries), asText)).toBe(JSON.stringify(settingsOf(kind, {}), asText));
    expect(clientReport(clientValues(kind, properties(entries)))).toEqual([`set, but without effect in kts: ${name}`]);
  });
});

/** Functions are compared by their source text. */
function asText(_: string, value: unknown): unknown {
  return typeof value === 'function' ? String(value) : value;
}

describe('the settings that keys map to', () => {
  it('are all used by the client', () => {
    const root = new URL('../../../src/client/', import.meta.url);
    const files = globSync('**/*.ts', { cwd: root }).filter(
      (path) => !path.startsWith('config/') && !path.endsWith('settings.ts'),
    );
    const source = files.map((path) => readFileSync(new URL(path, root), 'utf8')).join('\n');
    const settings = files.length === 0 ? [] : globSync('**/settings.ts', { cwd: root });
    const fields = settings.flatMap((path) => {
      return [...readFileSync(new URL(path, root), 'utf8').matchAll(/^ {2}readonly (\w+):/gm)].map(
        (match) => match[1] as string,
      );
    });
    expect(fields.length).toBeGreaterThan(50);
    expect(fields.filter((field) => !new RegExp(`\\b${field}\\b`).test(source))).toEqual([]);
  });
});

describe('the group protocol', () => {
  const refusal = (entries: Record<string, string>) => () => settingsOf('consumer', entries);

  it("decides which keys are allowed, with Kafka's messages", () => {
    expect(
      refusal({ 'group.protocol': 'Consumer', 'session.timeout.ms': '9000', 'heartbeat.interval.ms': '1' }),
    ).toThrow('heartbeat.interval.ms, session.timeout.ms cannot be set when group.protocol=CONSUMER');
    expect(refusal({ 'group.remote.assignor': 'range' })).toThrow(
      'group.remote.assignor cannot be set when group.protocol=CLASSIC',
    );
  });
});

describe('a report', () => {
  it('suggests the closest key for an unknown one, and ignores keys of other client types', () => {
    const values = clientValues(
      'consumer',
      properties({ 'max.pol.records': '5', 'linger.ms': '3', 'internal.leave.group.on.close': 'true' }),
    );
    expect(clientReport(values)).toEqual([
      'unknown configuration max.pol.records is ignored; did you mean max.poll.records?',
    ]);
  });

  it('names the Java plugins, which strict mode reports too', () => {
    const values = clientValues(
      'producer',
      properties({ 'interceptor.classes': 'com.example.Audit', 'send.buffer.bytes': '1' }),
    );
    expect(pluginReport(values)).toEqual([
      'interceptor.classes=com.example.Audit has no effect, because kts cannot run Java classes',
    ]);
  });

  it('is empty for keys that are set to their default', () => {
    expect(clientReport(clientValues('producer', properties({ 'send.buffer.bytes': '131072' })))).toEqual([]);
  });
});

describe('conflicts', () => {
  it.each([
    ['producer', { acks: '1', 'enable.idempotence': 'true' }, 'Must set acks to all'],
    ['producer', { retries: '0', 'enable.idempotence': 'true' }, 'Must set retries to non-zero'],
    [
      'producer',
      { 'max.in.flight.requests.per.connection': '6', 'enable.idempotence': 'true' },
      'to at most 5. Current value is 6.',
    ],
    ['producer', { 'delivery.timeout.ms': '1000' }, 'should be equal to or larger than linger.ms + request.timeout.ms'],
    ['producer', { 'transactional.id': 't', 'enable.idempotence': 'false' }, 'Cannot set a transactional.id without'],
    [
      'producer',
      { 'transaction.timeout.ms': '5', 'transaction.two.phase.commit.enable': 'true' },
      'Cannot set transaction.timeout.ms when transaction.two.phase.commit.enable is set to true.',
    ],
    ['producer', { 'partitioner.class': 'com.acme.Mine' }, 'Class com.acme.Mine could not be found.'],
    ['producer', { 'key.serializer': 'com.acme.Mine' }, 'Invalid value com.acme.Mine for configuration key.serializer'],
    ['consumer', { 'heartbeat.interval.ms': '50000' }, 'Heartbeat must be set lower than the session timeout'],
    ['consumer', { 'enable.auto.commit': 'true' }, 'default group id (null) is used'],
    ['consumer', { 'partition.assignment.strategy': 'com.acme.Mine' }, 'Class com.acme.Mine cannot be found'],
    ['consumer', { 'auto.offset.reset': 'soonest' }, 'Invalid value `soonest`'],
    ['admin', { 'bootstrap.servers': 'a:1', 'bootstrap.controllers': 'a:2' }, 'cannot set both'],
  ] as const)('of a %s: %j', (kind, entries, text) => {
    expect(() => settingsOf(kind, entries as Record<string, string>)).toThrow(text);
  });

  it('turn idempotence off unless it was requested explicitly', () => {
    expect(settingsOf('producer', { acks: '1' })).toMatchObject({ acks: 1, idempotent: false });
    expect(settingsOf('producer', { retries: '0' })).toMatchObject({ idempotent: false });
    const many = { 'max.in.flight.requests.per.connection': '10' };
    expect(settingsOf('producer', many)).not.toMatchObject({ idempotent: false });
    expect(settingsOf('producer', { 'request.timeout.ms': '200000' })).toMatchObject({ deliveryTimeoutMs: 200_005 });
  });
});

describe('values', () => {
  it('are those of the Java client', () => {
    expect(settingsOf('consumer', { 'auto.offset.reset': 'by_duration:P1DT2H3M4.5S' })).toMatchObject({
      offsetReset: { durationMs: 93_784_500 },
    });
    expect(
      settingsOf('consumer', {
        'partition.assignment.strategy':
          'class org.apache.kafka.clients.consumer.CooperativeStickyAssignor,org.apache.kafka.clients.consumer.RangeAssignor',
      }),
    ).toMatchObject({ assignors: ['cooperative-sticky', 'range'] });
  });
});
