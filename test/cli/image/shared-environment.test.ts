import { expect, it } from 'vitest';
import { isZookeeperOfBroker, type Location } from '../../../src/cli/image/shared-environment.ts';

it.each([
  // The names of this container, the broker's variables without KAFKA_, and whether the container is ZooKeeper.
  ['zookeeper', { ZOOKEEPER_CONNECT: 'zookeeper:2181', ADVERTISED_LISTENERS: 'A://localhost:9092' }, true],
  ['kafka', { ZOOKEEPER_CONNECT: 'zookeeper:2181', ADVERTISED_LISTENERS: 'A://localhost:9092' }, false],
  ['zk2', { CFG_ZOOKEEPER_CONNECT: 'zk1:2181, zk2:2181/kafka', CFG_LISTENERS: 'A://:9092,B://[::]:9093' }, true],
  ['meta', { ZOOKEEPER_CONNECT: 'meta', LISTENERS: 'A://kafka:9092' }, true],
  ['kafka', { ZOOKEEPER_CONNECT: 'localhost:2181', LISTENERS: 'A://0.0.0.0:9092' }, false],
  ['kafka', { ZOOKEEPER_CONNECT: 'kafka:2181', ADVERTISED_HOST_NAME: '192.0.2.1' }, false],
  ['kafka zookeeper', { ZOOKEEPER_CONNECT: 'zookeeper:2181', ADVERTISED_LISTENERS: 'A://kafka:9092' }, false],
  ['zookeeper', { NODE_ID: '1' }, false],
])('in the container %s with %j returns %s', async (names, variables, expected) => {
  const env = Object.fromEntries(Object.entries(variables).map(([name, value]) => [`KAFKA_${name}`, value]));
  const locate = async (host: string): Promise<Location> =>
    host === 'localhost' ? 'loopback' : names.split(' ').includes(host) ? 'here' : 'elsewhere';
  expect(await isZookeeperOfBroker(env, locate)).toBe(expected);
});
