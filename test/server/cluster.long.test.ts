/** Clusters with nodes of every role. A client creates topics, writes and reads while nodes stop and start. */
import fs from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { ActivityWatch } from '../../src/admin/cluster/cluster-activity.ts';
import type { Client } from '../../src/entry/client.ts';
import { SUPPORTED_FEATURES } from '../../src/metadata/features.ts';
import { errorName } from '../../src/protocol/error-codes.ts';
import {
  brokerRegistrationRequest,
  brokerRegistrationResponse,
} from '../../src/protocol/messages/broker-registration.ts';
import { nodeFiles } from '../../src/runtime/node/node-files.ts';
import { type MetaProperties, readMetaProperties } from '../../src/storage/directories/meta-properties.ts';
import { RawConnection } from '../support/raw-connection.ts';
import { type Role, TestCluster } from './cluster-harness.ts';

const clusters: TestCluster[] = [];

async function makeCluster(
  roles: Readonly<Record<number, readonly Role[]>>,
  properties: Readonly<Record<string, string>> = {},
): Promise<TestCluster> {
  const cluster = await TestCluster.of(roles, properties);
  clusters.push(cluster);
  return cluster;
}

afterEach(async () => {
  for (const cluster of clusters.splice(0)) await cluster.remove();
});

const BOTH: readonly Role[] = ['broker', 'controller'];
const WAIT = { timeout: 30_000, interval: 20 };

/** Writes each value to its own partition and reads them all back. */
async function writeAndRead(client: Client, topic: string, partitions: number): Promise<void> {
  const producer = client.producer();
  const sent = await Promise.all(
    Array.from({ length: partitions }, (_, partition) => producer.send({ topic, partition, value: `v${partition}` })),
  );
  expect(sent).toHaveLength(partitions);
  expect(await readAll(client, topic, partitions)).toEqual(Array.from({ length: partitions }, (_, i) => `v${i}`));
}

let groups = 0;

async function readAll(client: Client, topic: string, count: number): Promise<string[]> {
  const consumer = client.consumer({ groupId: `readers-${groups++}`, offsetReset: 'earliest' });
  consumer.subscribe([topic]);
  const values: string[] = [];
  for await (const record of consumer) {
    values.push(String(record.value));
    if (values.length === count) break;
  }
  await consumer.close();
  return values.sort();
}

async function leadersOf(client: Client, topic: string): Promise<number[]> {
  const described = await client.admin.describeTopics([topic]);
  const description = described.get(topic);
  if (description === undefined || description instanceof Error) throw new Error(`${topic} is not described`);
  return description.partitions.map(({ leader }) => leader);
}

describe('a cluster', () => {
  it.each<[string, Readonly<Record<number, readonly Role[]>>, string?]>([
    ['a controller and a broker', { 1: ['broker'], 100: ['controller'] }],
    ['a controller and three brokers', { 1: ['broker'], 2: ['broker'], 3: ['broker'], 100: ['controller'] }],
    [
      'three controllers and two brokers',
      { 1: ['broker'], 2: ['broker'], 101: ['controller'], 102: ['controller'], 103: ['controller'] },
    ],
    ['three nodes that are both', { 1: BOTH, 2: BOTH, 3: BOTH }],
    ['a node that is both, and a broker', { 1: BOTH, 2: ['broker'] }],
    ['two nodes that are both, a controller and a broker', { 1: BOTH, 2: BOTH, 3: ['controller'], 4: ['broker'] }],
    ['one node that is both, with a dynamic quorum', { 1: BOTH }, 'true'],
    ['a controller and a broker, with a dynamic quorum', { 1: ['broker'], 100: ['controller'] }, 'true'],
    [
      'three nodes that are both and a broker, with a dynamic quorum',
      { 1: BOTH, 2: BOTH, 3: BOTH, 4: ['broker'] },
      'true',
    ],
  ])('of %s serves topics, records and groups', async (_what, roles, dynamic = 'false') => {
    const cluster = await makeCluster(roles, { dynamic });
    await cluster.start();
    const client = cluster.client();
    await client.createTopics([{ name: 't', partitions: 6, replicationFactor: 1 }]);
    await writeAndRead(client, 't', 6);
    const brokers = cluster.members.filter(({ isBroker }) => isBroker).map(({ id }) => id);
    expect([...new Set(await leadersOf(client, 't'))].sort()).toEqual(brokers);
    expect(cluster.members.flatMap(({ fatal }) => fatal)).toEqual([]);
  });
});

it('a live broker keeps its registration when another machine has a copy of its disk', async () => {
  const cluster = await makeCluster({ 1: ['broker'], 100: ['controller'] });
  await cluster.start();
  const [disk = ''] = cluster.member(1).logDirs;
  const { clusterId, nodeId, directoryId } = readMetaProperties(nodeFiles, disk) as MetaProperties;
  const connection = await RawConnection.open(cluster.member(100).controllerAddress);
  const response = await connection.send(brokerRegistrationRequest, brokerRegistrationResponse, 4, {
    brokerId: nodeId,
    clusterId,
    incarnationId: 'JEXY6aqzQY-32P5TStzaFg',
    listeners: [{ name: 'PLAINTEXT', host: 'elsewhere', port: 9092, securityProtocol: 0 }],
    features: SUPPORTED_FEATURES.map(({ name, min, max }) => ({
      name,
      minSupportedVersion: min,
      maxSupportedVersion: max,
    })),
    rack: null,
    logDirs: [directoryId as string],
  });
  connection.close();
  expect(errorName(response.errorCode)).toBe('DUPLICATE_BROKER_REGISTRATION');
});

it('a broker logs its progress while there is no controller', async () => {
  const cluster = await makeCluster({ 1: ['broker'], 100: ['controller'] });
  await cluster.start();
  const client = cluster.client();
  await client.createTopics([{ name: 't', partitions: 1 }]);
  await cluster.member(100).kill();
  expect(await new ActivityWatch(client.admin.cluster).sample()).toMatchObject({
    brokers: [{ id: 1, isController: false, isSilent: false }],
    topics: [{ topic: 't' }],
  });
});

it('a startup aborted after registration counts as a clean shutdown', async () => {
  const cluster = await makeCluster({ 1: ['broker'], 100: ['controller'] });
  await cluster.member(100).start();
  const { lines, logDirs } = cluster.member(1);
  const asked = Promise.withResolvers<void>();
  let epoch = '';
  lines.push = (...logged) => {
    epoch ||= /Successfully registered broker 1 with broker epoch (\d+)/.exec(logged.join())?.[1] ?? '';
    if (epoch !== '') asked.resolve();
    return Array.prototype.push.apply(lines, logged);
  };
  await expect(cluster.member(1).start({}, asked.promise)).rejects.toThrow();
  const left = fs.readFileSync(`${logDirs[0]}/.kafka_cleanshutdown`, 'utf8');
  expect(JSON.parse(left)).toMatchObject({ brokerEpoch: Number(epoch) });
});

describe('a killed broker', () => {
  it('is fenced immediately, and leads again with all its records after a restart', async () => {
    const cluster = await makeCluster({ 1: ['broker'], 2: ['broker'], 100: ['controller'] });
    await cluster.start();
    const client = cluster.client();
    await client.createTopics([{ name: 't', partitions: 4, replicationFactor: 1 }]);
    await writeAndRead(client, 't', 4);
    await cluster.member(2).kill();
    await vi.waitFor(async () => expect(await leadersOf(client, 't')).toContain(-1), WAIT);
    expect(cluster.member(100).said(/Fencing broker 2/)).toBe(true);
    await cluster.member(2).start();
    // This queries the other broker, which may learn of it slightly later.
    await vi.waitFor(async () => expect(await leadersOf(client, 't')).not.toContain(-1), WAIT);
    expect(await readAll(client, 't', 4)).toHaveLength(4);
  });

  it('does not wait for its session to expire on an immediate restart', async () => {
    const cluster = await makeCluster({ 1: ['broker'], 2: ['broker'], 100: ['controller'] });
    await cluster.start();
    const client = cluster.client();
    await client.createTopics([{ name: 't', partitions: 4, replicationFactor: 1 }]);
    for (let round = 0; round < 3; round++) {
      await cluster.member(2).kill();
      await cluster.member(2).start();
    }
    await writeAndRead(client, 't', 4);
  });

  it('is not fenced immediately when only sessions detect failures', async () => {
    const properties = {
      'kts.fast.failure.detection': 'false',
      'broker.session.timeout.ms': '1500',
      'broker.heartbeat.interval.ms': '100',
    };
    const cluster = await makeCluster({ 1: ['broker'], 2: ['broker'], 100: ['controller'] }, properties);
    await cluster.start();
    const client = cluster.client();
    await client.createTopics([{ name: 't', partitions: 4, replicationFactor: 1 }]);
    await cluster.member(2).kill();
    await vi.waitFor(async () => expect(await leadersOf(client, 't')).toContain(-1), WAIT);
    expect(cluster.member(100).said(/Fencing broker 2/)).toBe(false);
  });
});

describe('a broker without a controller', () => {
  it('keeps serving and stops within a bounded time', async () => {
    const cluster = await makeCluster({ 1: ['broker'], 100: ['controller'] });
    await cluster.start();
    const client = cluster.client();
    await client.createTopics([{ name: 't', partitions: 2, replicationFactor: 1 }]);
    await writeAndRead(client, 't', 2);
    await cluster.member(100).stop();
    await client.producer().send({ topic: 't', partition: 0, value: 'late' });
    expect(await readAll(client, 't', 3)).toContain('late');
    await client.close();
    await cluster.member(1).stop();
    expect(cluster.member(1).said(/Skipping the controlled shutdown/)).toBe(true);
    expect(cluster.member(1).said(/shut down completed/)).toBe(true);
  });

  it('logs that it is waiting for one and can be stopped meanwhile', async () => {
    const cluster = await makeCluster({ 1: ['broker'], 100: ['controller'] });
    const asked = Promise.withResolvers<void>();
    const starting = cluster.member(1).start({ 'broker.session.timeout.ms': '300' }, asked.promise);
    await vi.waitFor(() => expect(cluster.member(1).said(/Unable to register broker 1/)).toBe(true), WAIT);
    asked.resolve();
    await expect(starting).rejects.toThrow();
    expect(cluster.member(1).said(/no controller is known/)).toBe(true);
  });

  it('does not start waiting if it was already stopped', async () => {
    const cluster = await makeCluster({ 1: ['broker'], 100: ['controller'] });
    await expect(cluster.member(1).start({}, Promise.resolve())).rejects.toThrow(/the node stopped/);
  });

  it('gives up after the registration timeout and names the controllers', async () => {
    const cluster = await makeCluster({ 1: ['broker'], 100: ['controller'] });
    const starting = cluster.member(1).start({
      'initial.broker.registration.timeout.ms': '10',
      'broker.session.timeout.ms': '300',
    });
    await expect(starting).rejects.toMatchObject({
      message: expect.stringContaining('could not be registered with the controller quorum'),
      hint: expect.stringContaining(`100@${cluster.member(100).controllerAddress}`),
    });
  });

  it('joins one that starts later', async () => {
    const cluster = await makeCluster({ 1: ['broker'], 100: ['controller'] });
    const starting = cluster.member(1).start();
    await vi.waitFor(() => expect(cluster.member(1).said(/Awaiting socket connections/)).toBe(true), WAIT);
    await cluster.member(100).start();
    await starting;
    await cluster.client().createTopics([{ name: 't', partitions: 1, replicationFactor: 1 }]);
  });
});

describe('when the active controller fails', () => {
  const THREE: Readonly<Record<number, readonly Role[]>> = {
    1: ['broker'],
    2: ['broker'],
    101: ['controller'],
    102: ['controller'],
    103: ['controller'],
  };

  it.each(['stop', 'kill'] as const)('topics being created exist once another controller leads (%s)', async (how) => {
    const cluster = await makeCluster(THREE);
    await cluster.start();
    const client = cluster.client();
    await client.createTopics([{ name: 'first', partitions: 1, replicationFactor: 1 }]);
    const names = Array.from({ length: 20 }, (_, i) => `t${i}`);
    const creating = Promise.allSettled(
      names.map((name) => client.createTopics([{ name, partitions: 1, replicationFactor: 1 }])),
    );
    const active = cluster.activeController();
    await active?.[how]();
    const outcomes = await creating;
    // If the response to a creation was lost, the retry finds that the topic exists.
    const failures = outcomes.flatMap((one) => (one.status === 'rejected' ? [String(one.reason)] : []));
    for (const failure of failures) expect(failure).toContain('already exists');
    expect(cluster.activeController()).not.toBe(active);
    const listed = (await client.admin.listTopics()).map(({ name }) => name);
    for (const name of names) expect(listed).toContain(name);
    await writeAndRead(client, 'first', 1);
  });

  it('the other nodes can be stopped in turn, the last two without a quorum', async () => {
    const cluster = await makeCluster({ 1: BOTH, 2: BOTH, 3: BOTH });
    await cluster.start();
    const client = cluster.client();
    await client.createTopics([{ name: 't', partitions: 3, replicationFactor: 3 }]);
    await writeAndRead(client, 't', 3);
    for (const id of [1, 2, 3]) await cluster.member(id).stop();
    for (const member of cluster.members) expect(member.said(/shut down completed/)).toBe(true);
    await cluster.start();
    expect(await readAll(client, 't', 3)).toHaveLength(3);
    expect(cluster.members.flatMap(({ fatal }) => fatal)).toEqual([]);
    for (const member of cluster.members) expect(member.lines.filter((line) => / ERROR /.test(line))).toEqual([]);
  });

  it('killing all nodes at once loses no acknowledged record', async () => {
    const cluster = await makeCluster({ 1: BOTH, 2: BOTH, 3: BOTH });
    await cluster.start();
    const client = cluster.client();
    await client.createTopics([{ name: 't', partitions: 3, replicationFactor: 3 }]);
    await writeAndRead(client, 't', 3);
    await Promise.all(cluster.members.map((member) => member.kill()));
    await cluster.start();
    expect(await readAll(client, 't', 3)).toHaveLength(3);
    expect(cluster.members.flatMap(({ fatal }) => fatal)).toEqual([]);
  });
});
