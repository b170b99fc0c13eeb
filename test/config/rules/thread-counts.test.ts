import { describe, expect, it } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { usableConfigs, withDynamicConfigs } from '../../../src/config/config-layers.ts';
import { ConfigRules } from '../../../src/config/rules/config-rules.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { NODE } from '../node-properties.ts';

const rules = new ConfigRules(BrokerConfig.from(new Map(NODE)));
const NONE = { node: new Map<string, string>(), cluster: new Map<string, string>() };

function refused(node: Readonly<Record<string, string>>, before: Readonly<Record<string, string>> = {}): string | null {
  const map = (record: Readonly<Record<string, string>>) => new Map(Object.entries(record));
  try {
    rules.checkReconfiguration({ ...NONE, node: map(before) }, { ...NONE, node: map(node) });
    return null;
  } catch (error) {
    if (error instanceof KafkaError)
      return /Exception: (.*) for configuration/.exec(error.message)?.[1] ?? error.message;
    throw error;
  }
}

describe('thread pool sizes', () => {
  it.each([
    [{ 'num.io.threads': '16' }, null],
    [
      { 'num.io.threads': '17' },
      'Dynamic thread count update validation failed for num.io.threads=17, value should not be greater than double the current value 8',
    ],
    [
      { 'num.io.threads': '3' },
      'Dynamic thread count update validation failed for num.io.threads=3, value should be at least half the current value 8',
    ],
    [{ 'log.cleaner.threads': '2' }, null],
    [{ 'log.cleaner.threads': '3' }, 'Log cleaner threads cannot be increased to more than double the current value 1'],
    [
      { 'background.threads': '4', 'message.max.bytes': '5' },
      'Dynamic thread count update validation failed for background.threads=4, value should be at least half the current value 10',
    ],
  ] as const)('%j', (node, message) => {
    expect(refused(node)).toBe(message);
  });

  it('are limited relative to the current value', () => {
    expect(refused({ 'num.io.threads': '30' }, { 'num.io.threads': '15' })).toBe(null);
    expect(refused({}, { 'num.io.threads': '20' })).toContain('num.io.threads=8, value should be at least half');
  });
});

it('rejects a per-broker config that conflicts with a cluster-wide one', () => {
  const cluster = new Map([['log.cleaner.threads', '2']]);
  const node = new Map([['log.cleaner.dedupe.buffer.size', '2097152']]);
  expect(refused(Object.fromEntries(node))).toBe(null);
  expect(() => rules.checkReconfiguration({ ...NONE, cluster }, { node, cluster })).toThrow(
    'log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.',
  );
});

it("skips only the cluster-wide config that conflicts with the node's own", () => {
  const cluster = new Map([
    ['log.cleaner.threads', '2'],
    ['max.connections', '70'],
    ['max.connections.per.ip', '60'],
  ]);
  const node = new Map([
    ['log.cleaner.dedupe.buffer.size', '2097152'],
    ['max.connections', '50'],
  ]);
  const config = withDynamicConfigs(BrokerConfig.from(new Map(NODE)), { node, cluster });
  expect([config['max.connections'], config['max.connections.per.ip'], config['log.cleaner.threads']]).toEqual([
    50, 60, 1,
  ]);
});

it('applies configs that are valid only together, in any order', () => {
  const cluster = new Map([
    ['log.cleaner.threads', '2'],
    ['max.connections.per.ip', '0'],
    ['max.connections.per.ip.overrides', '127.0.0.1:5'],
  ]);
  const file = new Map([...NODE, ['log.cleaner.dedupe.buffer.size', '2097152'] as const]);
  const config = withDynamicConfigs(BrokerConfig.from(file), { ...NONE, cluster });
  expect([config['max.connections.per.ip'], config['log.cleaner.threads']]).toEqual([0, 1]);
});

it('treats a dynamic config as usable if its key is updatable and its value valid, or if the key is unknown', () => {
  const given = { 'log.cleaner.threads': 'x', 'num.io.threads': '9', 'node.id': '4', 'some.plugin': 'y' };
  expect(Object.fromEntries(usableConfigs(new Map(Object.entries(given)), 'node'))).toEqual({
    'num.io.threads': '9',
    'some.plugin': 'y',
  });
});

it('ignores store keys without a listener prefix, and per-broker keys at cluster level', () => {
  const ofOne = ['ssl.client.auth', 'listener.name.ssl.ssl.truststore.location'];
  const given = new Map([...ofOne, 'ssl.truststore.location'].map((name) => [name, 'none']));
  expect([...usableConfigs(given, 'node').keys()]).toEqual(ofOne);
  expect([...usableConfigs(given, 'cluster').keys()]).toEqual([]);
});
