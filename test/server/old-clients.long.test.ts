/** A node with clients that send the request versions which Kafka 4 removed. */
import { expect, it, onTestFinished } from 'vitest';
import { brokerStatus } from '../../src/addons/diagnosis/cluster/broker-status.ts';
import { connect } from '../../src/entry/client.ts';
import { APIS, ApiKey, advertisedVersions } from '../../src/protocol/apis.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { encodeRequestFrame } from '../../src/protocol/frames.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../src/protocol/messages/api-versions.ts';
import { createTopicsRequest, createTopicsResponse } from '../../src/protocol/messages/create-topics.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../../src/protocol/messages/list-offsets.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../src/protocol/messages/offset-commit.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../../src/protocol/messages/offset-fetch.ts';
import { produceRequest, produceResponse } from '../../src/protocol/messages/produce.ts';
import { freePort } from '../support/free-port.ts';
import { RawConnection } from '../support/raw-connection.ts';
import { Home, type TestNode } from './node-harness.ts';

const NO_OFFSETS = { replicaId: -1, topics: [] };
const KAFKA_4_MINIMUMS = new Map(APIS.map((api) => [api.key, advertisedVersions(api).min]));

function start(properties: Readonly<Record<string, string>> = {}): Promise<TestNode> {
  const home = new Home({ properties });
  onTestFinished(() => home.remove());
  return home.start();
}

async function open(port: number, clientId?: string): Promise<RawConnection> {
  const connection = await RawConnection.open(`127.0.0.1:${port}`, clientId);
  onTestFinished(() => connection.close());
  return connection;
}

/** Returns the keys of the APIs that a listener advertises from a lower version than Kafka 4 does. */
async function loweredApis(port: number): Promise<number[]> {
  const { apiKeys } = await (await open(port)).send(apiVersionsRequest, apiVersionsResponse, 0, {});
  return apiKeys.flatMap(({ apiKey, minVersion }) =>
    minVersion === (KAFKA_4_MINIMUMS.get(apiKey) ?? 0) ? [] : apiKey,
  );
}

const clientLines = (node: TestNode) => node.lines.filter((line) => line.includes('Client "'));

it('serves old versions on the broker listener, and forwards them to a controller that has none', async () => {
  const node = await start();
  expect(await loweredApis(node.port)).toEqual(expect.arrayContaining([ApiKey.Fetch, ApiKey.CreateTopics]));
  expect(await loweredApis(node.controllerPort)).toEqual([]);
  const topics = [{ name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
  const controller = await open(node.controllerPort);
  await expect(controller.send(createTopicsRequest, createTopicsResponse, 0, { topics })).rejects.toThrow('lost');
  const created = await node.call(createTopicsRequest, createTopicsResponse, 0, { topics });
  expect(created.topics).toMatchObject([{ name: 'orders', errorCode: ErrorCode.NONE }]);

  await expect.poll(() => node.produce('orders', ['a', 'b'])).toBe(ErrorCode.NONE);
  const partitions = [-1n, -2n, 0n].map((timestamp) => ({ partitionIndex: 0, timestamp, maxNumOffsets: 5 }));
  const request = { replicaId: -1, topics: [{ name: 'orders', partitions }] };
  const listed = await node.call(listOffsetsRequest, listOffsetsResponse, 0, request);
  expect(listed.topics[0]?.partitions.map(({ oldStyleOffsets }) => oldStyleOffsets)).toEqual([[2, 0], [0], []]);
});

it('rejects the offset requests that need ZooKeeper, and logs the way out', async () => {
  const node = await start();
  await node.createTopic('orders');
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }];
  const commit = { groupId: 'g', memberId: '', topics: [{ name: 'orders', partitions }] };
  const fetch = { groupId: 'g', topics: [{ name: 'orders', partitionIndexes: [0] }] };
  const rejected = { topics: [{ partitions: [{ errorCode: ErrorCode.UNSUPPORTED_VERSION }] }] };
  expect(await node.call(offsetCommitRequest, offsetCommitResponse, 0, commit)).toMatchObject(rejected);
  expect(await node.call(offsetFetchRequest, offsetFetchResponse, 0, fetch)).toMatchObject(rejected);
  expect(clientLines(node)).toEqual([expect.stringMatching(/OffsetCommit version 0, which is rejected.*ZooKeeper/)]);
});

it("has Kafka 4's minimum versions with kts.old.request.versions=false", async () => {
  const node = await start({ 'kts.old.request.versions': 'false' });
  expect(await loweredApis(node.port)).toEqual([]);
  for (let attempt = 0; attempt < 2; attempt++) {
    const connection = await open(node.port, 'shop');
    const request = { acks: 1, timeoutMs: 1000, topicData: [] };
    await expect(connection.send(produceRequest, produceResponse, 2, request)).rejects.toThrow('lost');
  }
  expect(clientLines(node)).toEqual([
    expect.stringContaining('"shop" at 127.0.0.1 sent Produce version 2, which is rejected because kts.old.request'),
  ]);
  await using client = connect({ bootstrapServers: `127.0.0.1:${node.port}`, logger: null });
  expect(await brokerStatus(client.admin.cluster, 1)).toMatchObject({
    oldClients: [{ isRejected: true }],
    rejections: [],
  });
});

it('names each old client once, counts its requests, and never reports its own clients', async () => {
  const metricsPort = await freePort();
  const node = await start({ 'kts.metrics.port': String(metricsPort) });
  await using client = connect({ bootstrapServers: `127.0.0.1:${node.port}`, logger: null });
  await client.createTopics([{ name: 'orders' }]);
  await client.producer().send({ topic: 'orders', value: 'a' });
  for (const clientId of ['shop', 'shop', 'billing']) {
    await (await open(node.port, clientId)).send(listOffsetsRequest, listOffsetsResponse, 0, NO_OFFSETS);
  }
  const future = await open(node.port);
  const frame = encodeRequestFrame(listOffsetsRequest, 6, { correlationId: 1, clientId: 'future' }, NO_OFFSETS);
  frame.writeInt16BE(99, 6);
  future.sendBytes(frame);
  await future.closed;

  expect(clientLines(node)).toEqual([
    expect.stringContaining('"shop" at 127.0.0.1 sent ListOffsets version 0, which kts serves'),
    expect.stringContaining('"billing"'),
    expect.stringMatching(/"future".*version 99, which is rejected because this broker supports versions 1 to \d+/),
  ]);
  const metrics = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
  expect(metrics.match(/^kts_network_old_requests_total.*/gm)).toEqual([
    'kts_network_old_requests_total{request="ListOffsets",outcome="served"} 3',
    'kts_network_old_requests_total{request="ListOffsets",outcome="rejected"} 1',
  ]);
  expect(await brokerStatus(client.admin.cluster, 1)).toMatchObject({
    oldClients: [
      { clientId: 'future', isRejected: true },
      { clientId: 'billing', isRejected: false },
      { clientId: 'shop', address: '127.0.0.1', requests: ['ListOffsets v0'] },
    ],
  });
});

it('shortens a status that would exceed a protocol string', async () => {
  const node = await start();
  for (let index = 0; index < 100; index++) {
    const connection = await open(node.port, `${index}${'店'.repeat(200)}`);
    await connection.send(listOffsetsRequest, listOffsetsResponse, 0, NO_OFFSETS);
  }
  await using client = connect({ bootstrapServers: `127.0.0.1:${node.port}`, logger: null });
  const status = await brokerStatus(client.admin.cluster, 1);
  const clients = status instanceof Error ? [] : (status.oldClients ?? []);
  expect(clients[0]?.clientId).toMatch(/^99店/);
  expect(clients.length).toBeLessThan(100);
});
