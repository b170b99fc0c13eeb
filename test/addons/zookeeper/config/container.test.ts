import { describe, expect, it } from 'vitest';
import { withController } from '../../../../src/addons/zookeeper/detect.ts';
import { BrokerConfig } from '../../../../src/config/broker-config.ts';
import { overDefaults } from '../../../../src/config/sources/container-defaults.ts';
import { containerConfig } from '../../../../src/config/sources/container-environment.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';
import { embeddedProperties } from '../../../../src/server/embedded-default.ts';

const DEFAULTS = embeddedProperties('/data', { port: 9092, controllerPort: 9093, ipv6: true });

async function node(env: Record<string, string>, overrides: Record<string, string> = {}) {
  const given = containerConfig(env, nodeRuntime);
  if (given === undefined) return expect.unreachable();
  const container = await withController(given, env, nodeRuntime.files, new Map(Object.entries(overrides)));
  return { container, config: BrokerConfig.from(overDefaults(container, DEFAULTS)) };
}

describe('container environments that name a ZooKeeper', () => {
  it('give a node with its own controller for the wurstmeister image', async () => {
    const { container, config } = await node({
      KAFKA_BROKER_ID: '0',
      KAFKA_ZOOKEEPER_CONNECT: '172.17.0.1:2181',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://172.17.0.1:9092',
      KAFKA_LISTENERS: 'PLAINTEXT://0.0.0.0:9092',
      KAFKA_CREATE_TOPICS: 'my_log:2:1, kept:1:1:compact,broken:x:1',
    });
    expect(config.nodeId).toBe(0);
    expect([config.isBroker, config.isController]).toEqual([true, true]);
    expect(config.brokerListeners).toMatchObject([{ host: '0.0.0.0', port: 9092 }]);
    expect(config.advertisedListeners).toMatchObject([{ host: '172.17.0.1', port: 9092 }]);
    expect(config.controllerListeners).toMatchObject([
      { host: '127.0.0.1', port: 9093 },
      // For tools that look for the ZooKeeper.
      { listener: 'ZOOKEEPER', host: '0.0.0.0', port: 2181 },
    ]);
    expect(config.quorumVoters).toMatchObject([{ nodeId: 0, port: 9093 }]);
    expect(container.topics).toEqual([
      { name: 'my_log', partitions: 2, replicationFactor: 1, cleanupPolicy: undefined },
      { name: 'kept', partitions: 1, replicationFactor: 1, cleanupPolicy: 'compact' },
    ]);
    expect(container.notes).toEqual([
      "ignoring 'broken:x:1' in KAFKA_CREATE_TOPICS: expected NAME:PARTITIONS:REPLICAS[:POLICY]",
      expect.stringContaining('KAFKA_ZOOKEEPER_CONNECT=172.17.0.1:2181: kts does not use ZooKeeper'),
    ]);
  });

  it('work for ZooKeeper-era Bitnami images', async () => {
    const { config, container } = await node({
      KAFKA_BROKER_ID: '3',
      KAFKA_CFG_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      ALLOW_PLAINTEXT_LISTENER: 'yes',
    });
    expect([config.nodeId, config.isController]).toEqual([3, true]);
    expect(container.notes[0]).toContain('KAFKA_CFG_ZOOKEEPER_CONNECT=zookeeper:2181');
  });

  it('keep the unauthenticated listener on loopback if --override secures the node', async () => {
    const env = { KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181', KAFKA_LISTENERS: 'CLIENT://:9092' };
    const map = (protocol: string) => ({ 'listener.security.protocol.map': `CLIENT:${protocol}` });
    const given = { ...env, KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CLIENT:PLAINTEXT' };
    expect((await node(given, map('PLAINTEXT'))).container.extraListener?.host).toBeUndefined();
    expect((await node(given, map('SASL_SSL'))).container.extraListener?.host).toBe('127.0.0.1');
  });

  it('supports a secured inter-broker protocol, and keeps the unauthenticated listener on loopback', async () => {
    const { config, container } = await node({
      KAFKA_BROKER_ID: '-1',
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_ADVERTISED_LISTENERS: 'SSL://broker:9091,SASL_SSL://broker:9092',
      KAFKA_SECURITY_INTER_BROKER_PROTOCOL: 'SASL_SSL',
      KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'SCRAM-SHA-256',
      KAFKA_LISTENER_NAME_SASL__SSL_SCRAM___SHA___256_SASL_JAAS_CONFIG: 'M required username="node" password="pw";',
    });
    expect(config.interBrokerListenerName).toBe('SASL_SSL');
    expect(config.brokerListeners.map(({ securityProtocol }) => securityProtocol)).toEqual(['SSL', 'SASL_SSL']);
    expect(config.controllerListeners.map(({ host }) => host)).toEqual(['127.0.0.1', '127.0.0.1']);
    expect(container.scramUsers).toEqual([{ mechanism: 'SCRAM-SHA-256', name: 'node', password: 'pw' }]);
  });
});
