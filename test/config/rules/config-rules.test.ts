/** Compares config changes with the recorded responses of Kafka 4.3.1's controller. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { ConfigRules } from '../../../src/config/rules/config-rules.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { NODE } from '../node-properties.ts';

interface Case {
  readonly type: string;
  readonly name: string;
  readonly configs: Readonly<Record<string, string>>;
  readonly error: readonly [number, string, string] | null;
}

const CASES = JSON.parse(
  readFileSync(new URL('../facts/config-rules-cases.json', import.meta.url), 'utf8'),
) as readonly Case[];

const rules = new ConfigRules(BrokerConfig.from(NODE));

const CHECKS: Readonly<Record<string, (configs: ReadonlyMap<string, string>) => void>> = {
  TOPIC: (configs) => rules.checkTopic(configs),
  GROUP: (configs) => rules.checkGroup(configs),
  CLIENT_METRICS: (configs) => rules.checkClientMetrics(configs),
};

/** ConfigException has no error code of its own and is returned as INVALID_CONFIG. */
const INVALID_CONFIG = 40;

function errorOf(run: () => void): [number, string] | null {
  try {
    run();
    return null;
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    return [error.code, error.message];
  }
}

describe('ConfigRules', () => {
  /** The controller, not ConfigRules, validates resource names. */
  const cases = CASES.filter(({ type, name }) => type in CHECKS && name !== '' && !name.includes(' '));

  it.each(cases.map((each) => [each.type, JSON.stringify(each.configs), each] as const))(
    '%s %s',
    (type, _text, each) => {
      const thrown = errorOf(() => CHECKS[type]?.(new Map(Object.entries(each.configs))));
      const expected =
        each.error === null ? null : [each.error[0] === -1 ? INVALID_CONFIG : each.error[0], each.error[2]];
      expect(thrown).toEqual(expected);
    },
  );

  it("parses a share group's by_duration offset reset as Java does", () => {
    const isTaken = (duration: string): boolean => {
      return (
        errorOf(() => rules.checkGroup(new Map([['share.auto.offset.reset', `by_duration:${duration}`]]))) === null
      );
    };
    expect(['PT1H', '-P-1D', '-PT0S'].filter(isTaken)).toEqual(['PT1H', '-P-1D', '-PT0S']);
    expect(['P-1D', 'P1DT-48H', 'PT-1S', '-PT1H'].filter(isTaken)).toEqual([]);
  });

  it.each([
    [{ 'node.id': '5' }, true, 'Cannot update these configs dynamically: [node.id]'],
    [
      { 'log.cleaner.threads': 'x' },
      true,
      'Invalid value x for configuration log.cleaner.threads: Not a number of type INT',
    ],
    [
      { 'cordoned.log.dirs': '/x' },
      false,
      'Cannot update these configs at default cluster level, broker id must be specified: [cordoned.log.dirs]',
    ],
    [
      { 'ssl.keystore.location': '/x' },
      true,
      'These security configs can be dynamically updated only per-listener using the listener prefix: [ssl.keystore.location]',
    ],
    [{ 'sasl.kerberos.min.time.before.relogin': '58000', 'ssl.client.auth': 'none' }, true, null],
    [
      { 'sasl.kerberos.min.time.before.relogin': '58000' },
      false,
      'Cannot update these configs at default cluster level, broker id must be specified: [sasl.kerberos.min.time.before.relogin]',
    ],
    [{ 'no.such': '1' }, true, null],
    [{ 'log.cleaner.threads': '2', 'listener.name.internal.ssl.keystore.location': '/x' }, true, null],
    [{ 'leader.replication.throttled.rate': '5' }, true, null],
    [{ 'message.max.bytes': '2000000' }, false, null],
  ] as const)('BROKER %j', (configs, perBroker, message) => {
    const thrown = errorOf(() => rules.checkBroker(new Map(Object.entries(configs)), perBroker));
    expect(thrown).toEqual(message === null ? null : [42, message]);
  });

  it('reports list types, defaults and sensitive keys', () => {
    expect([
      rules.isList(2, 'cleanup.policy'),
      rules.isList(2, 'retention.ms'),
      rules.isList(4, 'log.cleanup.policy'),
    ]).toEqual([true, false, true]);
    expect(rules.defaultOf(2, 'retention.ms')).toBe('604800000');
    expect(rules.defaultOf(4, 'num.partitions')).toBe('1');
    expect(rules.defaultOf(2, 'no.such')).toBe(null);
    expect([
      rules.isSensitive(4, 'ssl.key.password'),
      rules.isSensitive(4, 'x'),
      rules.isSensitive(2, 'retention.ms'),
    ]).toEqual([true, true, false]);
  });

  it.each([
    [
      { listeners: 'PLAINTEXT://:1' },
      /^listeners cannot be altered while the node runs: .* of node 1 and restart the node$/,
    ],
    [{ 'config.providers': 'env' }, /^config.providers cannot be altered while the node runs/],
    [{ 'listener.name.plaintext.max.connections': '0' }, /Invalid max.connections 0/],
    [{ 'max.connections': '00' }, /Invalid max.connections 00/],
  ])('rejects a change that a running node cannot apply: %j', (configs: Record<string, string>, message) => {
    const after = new Map(Object.entries(configs));
    expect(() => rules.checkAltered(new Map(), after)).toThrow(message);
    expect(() => rules.checkAltered(after, after)).not.toThrow();
  });

  it('accepts a change to the current value', () => {
    const same = new Map([['listeners', NODE.get('listeners') as string]]);
    expect(() => rules.checkAltered(new Map(), same)).not.toThrow();
  });

  it('reports the source of each topic config', () => {
    const own = new ConfigRules(BrokerConfig.from(new Map([...NODE, ['log.retention.hours', '2']])));
    const configs = own.effectiveTopicConfigs({
      topic: new Map([['cleanup.policy', 'compact']]),
      node: new Map([['log.segment.bytes', '2000000']]),
      cluster: new Map([
        ['log.segment.bytes', '3000000'],
        ['message.max.bytes', '7'],
      ]),
    });
    const found = Object.fromEntries(configs.map(({ name, value, source }) => [name, [value, source]]));
    expect(found['cleanup.policy']).toEqual(['compact', 1]);
    expect(found['segment.bytes']).toEqual(['2000000', 2]);
    expect(found['max.message.bytes']).toEqual(['7', 3]);
    expect(found['retention.ms']).toEqual(['7200000', 4]);
    expect(found['flush.ms']).toEqual(['9223372036854775807', 5]);
    expect(configs).toHaveLength(37);
  });
});
