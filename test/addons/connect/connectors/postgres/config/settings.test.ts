import { expect, it } from 'vitest';
import { crossKeyProblems } from '../../../../../../src/addons/connect/connectors/postgres/config/other-keys.ts';
import { readSettings } from '../../../../../../src/addons/connect/connectors/postgres/config/settings.ts';
import { postgresSource } from '../../../../../../src/addons/connect/connectors/postgres/postgres-source.ts';
import { checkConfig, parseConfig } from '../../../../../../src/addons/connect/plugin/config.ts';
import type { Properties } from '../../../../../../src/addons/connect/plugin/plugin.ts';

const BASE = { 'database.hostname': 'db', 'database.user': 'u', 'database.dbname': 'd', 'topic.prefix': 'shop' };
const settingsOf = (more: Properties) => readSettings(parseConfig(postgresSource.config, { ...BASE, ...more }));

function problemsOf(more: Properties): string {
  const config = { ...BASE, ...more };
  return [...checkConfig(postgresSource.config, config), ...crossKeyProblems(config)]
    .map(({ message }) => message)
    .join();
}

it.for<[string, string, string]>([
  ['plugin.name', 'test_decoding', 'set plugin.name=pgoutput'],
  ['database.hostname', 'a,b', 'exactly one host'],
  ['topic.prefix', 'a b', 'only letters'],
  ['slot.name', 'Slot"', 'lower-case'],
  ['publication.name', "a', x '", 'letters, digits'],
  ['table.include.list', 'public.(a', 'Unterminated group'],
  ['table.whitelist', '(a', 'Unterminated group'],
  ['message.key.columns', 'public.a', 'TABLE:COLUMN'],
  ['time.precision.mode', 'structured', 'must be one of'],
  ['snapshot.mode', 'custom', 'must be one of'],
  ['snapshot.select.statement.overrides', 'public.a', 'missing query'],
  ['slot.drop.on.stop', 'true', 'lose changes'],
  ['converters', 'isbn', 'Java classes'],
  ['column.mask.with.3.chars', 'a', 'MaskField'],
  ['database.requireAuth', 'scram-sha-256', 'is not supported'],
  ['database.sslhostnameverifier', 'a.B', 'is not supported'],
])('rejects %s=%s with the way out', ([key, value, advice]) => {
  expect(problemsOf({ [key]: value })).toContain(key.replace('database.', ''));
  expect(problemsOf({ [key]: value })).toContain(advice);
});

it('rejects an include list beside an exclude list, and does not repeat a salt', () => {
  expect(problemsOf({ 'table.include.list': 'a', 'table.exclude.list': 'b' })).toContain('cannot be combined');
  expect(problemsOf({ 'column.mask.hash.SHA-256.with.salt.pepper': 'a' })).not.toContain('pepper');
});

it('accepts tuning keys, and the defaults of unsupported keys', () => {
  expect(problemsOf({ 'max.batch.size': '1', 'slot.drop.on.stop': 'FALSE', 'database.server.name': 'a' })).toBe('');
});

it("reads Debezium 1's keys, but changes no records of a later config", () => {
  const old = { 'database.server.name': 'old-1', 'table.blacklist': 'a.b', 'heartbeat.topics.prefix': 'beat' };
  const { 'topic.prefix': _, ...connection } = BASE;
  const seen = [readSettings(parseConfig(postgresSource.config, { ...connection, ...old })), settingsOf(old)].map(
    (settings) => [
      settings.heartbeatTopic,
      settings.schemaName('a-b'),
      settings.isCaptured({ schema: 'a', name: 'b' }),
    ],
  );
  expect(seen).toEqual([
    ['beat.old-1', 'a_b', false],
    ['__debezium-heartbeat.shop', 'a-b', false],
  ]);
});

it("follows Debezium 1's transaction.topic, and skips truncations unless they are included", () => {
  const old = {
    'database.server.name': 'old',
    'transaction.topic': `tx.\${database.server.name}`,
    'skipped.operations': 'u',
  };
  const { 'topic.prefix': _, ...connection } = BASE;
  const seen = [connection, { ...connection, 'truncate.handling.mode': 'include' }, BASE].map((config) => {
    const settings = readSettings(parseConfig(postgresSource.config, { ...config, ...old }));
    return `${settings.transactionTopic} ${[...settings.skippedOperations]}`;
  });
  expect(seen).toEqual(['tx.old u,t', 'tx.old u', 'shop.transaction u']);
});

it('matches whole names without regard to case', () => {
  const { isCaptured } = settingsOf({
    'table.include.list': 'public.a{1,2}, PUBLIC\\.b\\,c',
    'schema.exclude.list': 'x',
  });
  const names = ['a', 'aa', 'aaa', 'b,c', 'b'].filter((name) => isCaptured({ schema: 'public', name }));
  expect(names).toEqual(['a', 'aa', 'b,c']);
});

it('limits a topic name to the characters and the length that Kafka allows', () => {
  expect(settingsOf({}).topicOf({ schema: 'a b', name: 'é' })).toBe('shop.a_b._');
  expect(settingsOf({ 'topic.prefix': 'p'.repeat(300) }).topicOf({ schema: 'a', name: 'b' })).toHaveLength(249);
});
