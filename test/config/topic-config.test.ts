import { describe, expect, it } from 'vitest';
import { BrokerConfig } from '../../src/config/broker-config.ts';
import { withDynamicConfigs } from '../../src/config/config-layers.ts';
import { configReport } from '../../src/config/config-report.ts';
import { propertiesFromEnvironment } from '../../src/config/sources/environment.ts';
import { topicConfig } from '../../src/config/topic-config.ts';
import { DEFAULT_LOG_CONFIG } from '../../src/storage/log/log-config.ts';
import { NODE } from './node-properties.ts';

const config = BrokerConfig.from(NODE);
const nodeWith = (entries: Record<string, string>): BrokerConfig =>
  BrokerConfig.from(new Map([...NODE, ...Object.entries(entries)]));

describe('topicConfig', () => {
  it("equals the storage layer's default without overrides", () => {
    expect(topicConfig(config)).toMatchObject(DEFAULT_LOG_CONFIG);
  });

  it('prefers the topic, then the node, then the cluster, then the file', () => {
    const dynamic = {
      node: new Map([['log.segment.bytes', '2000000']]),
      cluster: new Map([['log.segment.bytes', '3000000']]),
    };
    const file = nodeWith({ 'log.segment.bytes': '4000000' });
    expect(topicConfig(file, new Map([['segment.bytes', '1048576']]), dynamic).segmentBytes).toBe(1_048_576);
    expect(topicConfig(file, new Map(), dynamic).segmentBytes).toBe(2_000_000);
    expect(topicConfig(file, new Map(), { ...dynamic, node: new Map() }).segmentBytes).toBe(3_000_000);
    expect(topicConfig(file).segmentBytes).toBe(4_000_000);
  });

  it('converts hours and minutes to milliseconds, preferring the finest unit', () => {
    expect(topicConfig(nodeWith({ 'log.retention.hours': '2' })).retentionMs).toBe(7_200_000);
    expect(topicConfig(nodeWith({ 'log.retention.hours': '2', 'log.retention.minutes': '5' })).retentionMs).toBe(
      300_000,
    );
    expect(topicConfig(nodeWith({ 'log.retention.hours': '-1' })).retentionMs).toBe(-1);
    const forever = new Map([['log.retention.ms', '-2']]);
    expect(topicConfig(nodeWith(Object.fromEntries(forever))).retentionMs).toBe(-1);
    expect(topicConfig(config, new Map(), { node: new Map(), cluster: forever }).retentionMs).toBe(-1);
    expect(topicConfig(nodeWith({ 'log.roll.hours': '1' })).segmentMs).toBe(3_600_000);
  });

  it('falls back to the next layer for an unparsable override', () => {
    expect(topicConfig(config, new Map([['segment.ms', 'forever']])).segmentMs).toBe(604_800_000);
  });

  it('deletes no records because of an override that it cannot parse', () => {
    const overrides = new Map(Object.entries({ 'retention.ms': 'forever', 'cleanup.policy': 'compact,archive' }));
    expect(topicConfig(config, overrides)).toMatchObject({
      retentionMs: -1,
      cleanupPolicy: { delete: false, compact: false },
    });
  });
});

describe('withDynamicConfigs', () => {
  it('clamps intervals to the static bounds', () => {
    const file = nodeWith({ 'group.share.max.assignment.interval.ms': '3000' });
    const cluster = new Map([
      ['group.share.assignment.interval.ms', '9000'],
      ['message.max.bytes', '5'],
    ]);
    const merged = withDynamicConfigs(file, { node: new Map(), cluster });
    expect([merged['group.share.assignment.interval.ms'], merged.messageMaxBytes]).toEqual([3000, 5]);
  });

  it('applies dynamic values over the file, and skips invalid ones', () => {
    const dynamic = {
      cluster: new Map([['message.max.bytes', '5']]),
      node: new Map([
        ['node.id', '7'],
        ['num.io.threads', 'x'],
        ['log.retention.ms', '1000'],
      ]),
    };
    const changed = withDynamicConfigs(config, dynamic);
    expect([changed.messageMaxBytes, changed.nodeId, changed.logRetentionMs]).toEqual([5, 1, 1000]);
  });
});

describe('configReport', () => {
  it('reports keys without effect and unknown keys, with suggestions', () => {
    const report = configReport(
      nodeWith({
        'num.io.threads': '16',
        'num.network.threads': '3',
        'log.retention.hour': '5',
        'zookeeper.connect': 'x:2181',
        'rsm.config.anything': '1',
        'eplica.lag.time.max.ms': '10000',
        'segment.bytes': '1',
        'something.quite.else.altogether': '1',
        'log.cleanup.policy': 'delete,delete',
      }),
    );
    expect(report.withoutEffect).toEqual(['num.io.threads', 'rsm.config.anything']);
    expect(report.unknown).toEqual([
      { name: 'eplica.lag.time.max.ms', nearest: 'replica.lag.time.max.ms' },
      { name: 'log.retention.hour', nearest: 'log.retention.hours' },
      { name: 'segment.bytes', nearest: 'log.segment.bytes' },
      { name: 'something.quite.else.altogether', nearest: undefined },
    ]);
    expect(report.warnings.filter((line) => line.includes('zookeeper.connect'))).toHaveLength(1);
    expect(report.warnings[0]).toMatch(/^Configuration key "log.cleanup.policy" contains duplicate values/);
  });

  it('reports nothing for a minimal node', () => {
    expect(configReport(config).warnings).toEqual([]);
  });
});

describe('propertiesFromEnvironment', () => {
  it("maps names as the container image does, skipping the image's own variables", () => {
    const properties = propertiesFromEnvironment({
      KAFKA_NODE_ID: '1',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'A:PLAINTEXT',
      KAFKA_LISTENER_NAME_A__B_X___Y: 'v',
      KAFKA_HEAP_OPTS: '-Xmx1G',
      KAFKA_HOME: '/opt/kafka',
      KAFKA_JMX_HOSTNAME: 'h',
      CLUSTER_ID: 'x',
      PATH: '/bin',
    });
    expect(Object.fromEntries(properties)).toEqual({
      'node.id': '1',
      'listener.security.protocol.map': 'A:PLAINTEXT',
      'listener.name.a_b.x-y': 'v',
    });
  });
});
