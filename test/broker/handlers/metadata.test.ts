/** Metadata, DescribeCluster and DescribeTopicPartitions. */
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { LOST_DIR, UNASSIGNED_DIR, ZERO_UUID } from '../../../src/base/uuid.ts';
import { OPERATIONS_NOT_REQUESTED } from '../../../src/broker/authorized-operations.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { Action } from '../../../src/security/authorizer/authorization.ts';
import type { Principal } from '../../../src/security/principal.ts';
import {
  type Asking,
  BrokerHarness,
  brokerRecord,
  partitionChange,
  topicId,
  topicRecords,
  unfence,
} from '../harness.ts';

const METADATA = 3;
const DESCRIBE_CLUSTER = 60;
const DESCRIBE_TOPIC_PARTITIONS = 75;
/** Bit fields of all operations that Kafka defines for a topic and for the cluster. */
const TOPIC_OPERATIONS = 0b1101_1111_1000;
const CLUSTER_OPERATIONS = 0b1_1111_1010_0000;
const versions = (min: number, max: number) => Array.from({ length: max - min + 1 }, (_, i) => min + i);

let broker: BrokerHarness;

beforeEach(async () => {
  broker = await BrokerHarness.start({ properties: { 'max.request.partition.size.limit': '5' } });
  broker.withTopics({
    b: { partitions: 2 },
    a: { partitions: 4 },
    two: { replicas: [1, 2], isr: [1] },
    lost: { replicas: [2], isr: [2], leader: 2 },
    __consumer_offsets: {},
  });
  // Registered but fenced, with one extra listener.
  const listeners = [
    { name: 'PLAINTEXT', host: 'host2', port: 9092, securityProtocol: 0 },
    { name: 'INSIDE', host: 'inside2', port: 9094, securityProtocol: 0 },
  ];
  broker.apply(brokerRecord(2, { endPoints: listeners, rack: 'r2' }));
});

afterEach(() => broker.remove());

type Topics = readonly (string | { readonly id: string })[] | null;

function metadata(version: number, topics: Topics, more: object = {}, asking: Asking = {}) {
  const wanted = topics?.map((topic) =>
    typeof topic === 'string'
      ? { ...(version >= 10 && { topicId: ZERO_UUID }), name: topic }
      : { topicId: topic.id, name: null },
  );
  const request = {
    topics: wanted ?? (version === 0 ? [] : null),
    ...(version >= 4 && { allowAutoTopicCreation: false }),
    ...more,
  };
  return broker.ask(METADATA, version, request, asking).answer;
}

const namesOf = (response: { topics: readonly { name: string }[] }) => response.topics.map(({ name }) => name);

describe('Metadata', () => {
  it.each(versions(0, 13))('v%i returns all topics', async (version) => {
    const response = await metadata(version, null);
    expect(namesOf(response)).toEqual(['__consumer_offsets', 'a', 'b', 'lost', 'two']);
    expect(response.brokers).toMatchObject([{ nodeId: 1, host: 'host1', port: 9092 }]);
    if (version >= 1) expect(response.controllerId).toBe(1);
    if (version >= 2) expect(response.clusterId).toBe('c');
    const [offsets, , b, lost, two] = response.topics;
    if (version >= 1) expect([offsets.isInternal, b.isInternal]).toEqual([true, false]);
    if (version >= 10) expect(b.topicId).toBe(topicId(0));
    expect(b.partitions).toHaveLength(2);
    expect(b.partitions[1]).toMatchObject({
      errorCode: 0,
      partitionIndex: 1,
      leaderId: 1,
      replicaNodes: [1],
      isrNodes: [1],
    });
    expect(lost.partitions[0]).toMatchObject({ errorCode: ErrorCode.LEADER_NOT_AVAILABLE, leaderId: -1 });
    if (version >= 5) expect(two.partitions[0].offlineReplicas).toEqual([2]);
    if (version >= 7) expect(two.partitions[0].leaderEpoch).toBe(0);
  });

  it('v1 and later treat an empty list as no topics', async () => {
    expect((await metadata(1, [])).topics).toEqual([]);
    expect((await metadata(13, [])).topics).toEqual([]);
  });

  it.each(versions(0, 13))('v%i returns errors for unknown topics', async (version) => {
    const response = await metadata(version, ['b', 'nobody', 'no topic ']);
    expect(response.topics[1]).toMatchObject({
      name: 'nobody',
      errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      partitions: [],
    });
    expect(response.topics[2]).toMatchObject({ name: 'no topic ', errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION });
  });

  it.each([10, 11])('v%i has a topic id field but rejects topic ids', async (version) => {
    const response = await metadata(version, [{ id: topicId(1) }, 'b']);
    const codes = response.topics.map(({ errorCode }: { errorCode: number }) => errorCode);
    expect(codes).toEqual([ErrorCode.INVALID_REQUEST, ErrorCode.INVALID_REQUEST]);
    const named = await metadata(version, null, { topics: [{ topicId: topicId(1), name: 'a' }] });
    expect(named.topics[0].errorCode).toBe(ErrorCode.INVALID_REQUEST);
  });

  it.each([12, 13])('v%i finds topics by id', async (version) => {
    const response = await metadata(version, [{ id: topicId(1) }, { id: topicId(20) }]);
    expect(response.topics[0]).toMatchObject({ name: 'a', topicId: topicId(1), errorCode: 0 });
    expect(response.topics[1]).toMatchObject({
      name: null,
      topicId: topicId(20),
      errorCode: ErrorCode.UNKNOWN_TOPIC_ID,
    });
  });

  it('returns a topic once when it is requested twice', async () => {
    expect(namesOf(await metadata(9, ['b', 'nobody', 'b', 'nobody']))).toEqual(['b', 'nobody']);
    expect(namesOf(await metadata(12, [{ id: topicId(1) }, { id: topicId(1) }]))).toEqual(['a']);
  });

  it('reflects metadata changes', async () => {
    broker.apply(unfence(2));
    const response = await metadata(12, ['lost', 'two']);
    expect(response.brokers).toMatchObject([{ nodeId: 1 }, { nodeId: 2, rack: 'r2' }]);
    expect(response.topics[0].partitions[0]).toMatchObject({ errorCode: 0, leaderId: 2 });
    broker.apply(partitionChange(topicId(2), 0, { leader: -1 }));
    const leaderless = (await metadata(12, ['two'])).topics[0].partitions[0];
    expect(leaderless).toMatchObject({ errorCode: ErrorCode.LEADER_NOT_AVAILABLE, leaderId: -1, leaderEpoch: 1 });
  });

  it("returns addresses for the request's listener and omits leaders without it", async () => {
    broker.apply(unfence(2));
    const response = await metadata(12, ['b', 'lost'], {}, { listenerName: 'INSIDE' });
    expect(response.brokers).toMatchObject([{ nodeId: 2, host: 'inside2', port: 9094 }]);
    expect(response.controllerId).toBe(2);
    expect(response.topics[0].partitions[0]).toMatchObject({ errorCode: ErrorCode.LISTENER_NOT_FOUND, leaderId: -1 });
    expect(response.topics[1].partitions[0]).toMatchObject({ errorCode: 0, leaderId: 2 });
  });

  it.each([0, 5, 6])('v%i uses the error codes that it supports', async (version) => {
    const codeOf = async (topic: string, listenerName?: string) =>
      (await metadata(version, [topic], {}, listenerName ? { listenerName } : {})).topics[0].partitions[0].errorCode;
    expect(await codeOf('two')).toBe(version === 0 ? ErrorCode.REPLICA_NOT_AVAILABLE : 0);
    broker.apply(unfence(2));
    expect(await codeOf('two')).toBe(0);
    expect(await codeOf('b', 'INSIDE')).toBe(
      version >= 6 ? ErrorCode.LISTENER_NOT_FOUND : ErrorCode.LEADER_NOT_AVAILABLE,
    );
  });

  it('marks a replica offline when its directory is lost or its broker lacks the listener', async () => {
    broker.apply(unfence(2));
    const offline = async (listenerName?: string) =>
      (await metadata(12, ['two'], {}, listenerName ? { listenerName } : {})).topics[0].partitions[0].offlineReplicas;
    expect(await offline()).toEqual([]);
    expect(await offline('INSIDE')).toEqual([1]);
    broker.apply(partitionChange(topicId(2), 0, { directories: [UNASSIGNED_DIR, LOST_DIR] }));
    expect(await offline()).toEqual([2]);
  });

  it('returns authorized operations on request', async () => {
    const flags = { includeTopicAuthorizedOperations: true, includeClusterAuthorizedOperations: true };
    const response = await metadata(8, ['b'], flags);
    expect(response.topics[0].topicAuthorizedOperations).toBe(TOPIC_OPERATIONS);
    expect(response.clusterAuthorizedOperations).toBe(CLUSTER_OPERATIONS);
    expect((await metadata(8, ['nobody'], flags)).topics[0].topicAuthorizedOperations).toBe(TOPIC_OPERATIONS);
    expect((await metadata(8, ['b'])).topics[0].topicAuthorizedOperations).toBe(OPERATIONS_NOT_REQUESTED);
  });
});

describe('Metadata with automatic topic creation', () => {
  const asked: (readonly string[])[] = [];

  beforeEach(() => {
    asked.length = 0;
    broker.controller.autoCreate = async (names) => {
      asked.push(names);
      const good = names.filter((name) => !name.includes('!'));
      broker.apply(...good.flatMap((name, n) => topicRecords(name, { id: topicId(10 + n) })));
      return new Map(
        names.map((name) => [name, name.includes('!') ? ErrorCode.INVALID_TOPIC_EXCEPTION : ErrorCode.NONE]),
      );
    };
  });

  it.each([0, 3, 4, 12])('v%i returns the leader of the created topic', async (version) => {
    const response = await metadata(version, ['b', 'new'], version >= 4 ? { allowAutoTopicCreation: true } : {});
    expect(asked).toEqual([['new']]);
    expect(response.topics[1]).toMatchObject({
      name: 'new',
      errorCode: 0,
      partitions: [{ errorCode: 0, leaderId: 1 }],
    });
    expect(broker.partition('new').isLeader).toBe(true);
  });

  it('reports why a topic could not be created', async () => {
    const response = await metadata(4, ['not!good'], { allowAutoTopicCreation: true });
    expect(response.topics[0]).toMatchObject({ errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, partitions: [] });
  });

  it('creates topics only by name, and only if both client and config allow it', async () => {
    await metadata(4, ['new']);
    await metadata(12, [{ id: topicId(20) }], { allowAutoTopicCreation: true });
    await metadata(4, null, { allowAutoTopicCreation: true });
    broker.remove();
    broker = await BrokerHarness.start({ properties: { 'auto.create.topics.enable': 'false' } });
    broker.controller.autoCreate = () => Promise.reject(new Error('must not be asked'));
    expect((await metadata(4, ['new'], { allowAutoTopicCreation: true })).topics[0].errorCode).toBe(
      ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    );
    expect(asked).toEqual([]);
  });
});

describe('DescribeCluster', () => {
  const describeCluster = (version: number, request: object = {}) =>
    broker.ask(DESCRIBE_CLUSTER, version, { includeClusterAuthorizedOperations: false, ...request }).answer;

  it.each([0, 1, 2])('v%i lists the unfenced brokers', async (version) => {
    expect(await describeCluster(version)).toMatchObject({
      errorCode: 0,
      clusterId: 'c',
      controllerId: 1,
      brokers: [{ brokerId: 1, host: 'host1', port: 9092, rack: null }],
      clusterAuthorizedOperations: OPERATIONS_NOT_REQUESTED,
    });
  });

  it('v2 includes fenced brokers on request', async () => {
    const response = await describeCluster(2, { includeFencedBrokers: true, includeClusterAuthorizedOperations: true });
    expect(response.brokers).toMatchObject([
      { brokerId: 1, isFenced: false },
      { brokerId: 2, isFenced: true, rack: 'r2' },
    ]);
    expect(response.clusterAuthorizedOperations).toBe(CLUSTER_OPERATIONS);
  });

  it('supports only the broker endpoint type', async () => {
    expect((await describeCluster(1, { endpointType: 2 })).errorCode).toBe(ErrorCode.MISMATCHED_ENDPOINT_TYPE);
    expect((await describeCluster(1, { endpointType: 9 })).errorCode).toBe(ErrorCode.UNSUPPORTED_ENDPOINT_TYPE);
  });
});

describe('DescribeTopicPartitions', () => {
  type Page = { topics: { name: string; partitions: { partitionIndex: number }[] }[]; nextCursor: object | null };
  const page = (names: readonly string[], more: object = {}): Promise<Page> =>
    broker.ask(DESCRIBE_TOPIC_PARTITIONS, 0, {
      topics: names.map((name) => ({ name })),
      responsePartitionLimit: 2000,
      cursor: null,
      ...more,
    }).answer;
  const rows = ({ topics }: Page) =>
    topics.map(({ name, partitions }) => `${name} ${partitions.map(({ partitionIndex }) => partitionIndex).join('')}`);

  it('returns topics sorted by name, without duplicates', async () => {
    const response = await page(['b', 'a', 'nobody', 'b']);
    expect(rows(response)).toEqual(['a 0123', 'b 0']);
    expect(response.nextCursor).toEqual({ topicName: 'b', partitionIndex: 1 });
  });

  it('reports unknown topics', async () => {
    const response = await page(['nobody']);
    expect(response.topics[0]).toMatchObject({ errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, partitions: [] });
    expect((await page(['no topic'])).topics[0]).toMatchObject({ errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION });
  });

  it('rejects an invalid cursor', async () => {
    for (const cursor of [
      { topicName: 'a', partitionIndex: 0 },
      { topicName: 'b', partitionIndex: -1 },
    ])
      expect((await page(['b'], { cursor })).topics[0]).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST });
  });

  it.each([1, 2, 3, 4, 5, 100])('pages of %i partitions return each partition once', async (responsePartitionLimit) => {
    const seen: string[] = [];
    let cursor: object | null = null;
    let pages = 0;
    do {
      const response: Page = await page([], { responsePartitionLimit, cursor });
      for (const { name, partitions } of response.topics)
        for (const { partitionIndex } of partitions) seen.push(`${name}-${partitionIndex}`);
      cursor = response.nextCursor;
      pages++;
    } while (cursor !== null);
    expect(seen).toEqual(['__consumer_offsets-0', 'a-0', 'a-1', 'a-2', 'a-3', 'b-0', 'b-1', 'lost-0', 'two-0']);
    expect(pages).toBe(Math.ceil(9 / Math.min(responsePartitionLimit, 5)));
  });

  it('respects the page size after a topic was recreated with fewer partitions', async () => {
    const response = await page([], { responsePartitionLimit: 2, cursor: { topicName: 'a', partitionIndex: 9 } });
    expect(rows(response)).toEqual(['a ', 'b 01']);
    expect(response.nextCursor).toEqual({ topicName: 'lost', partitionIndex: 0 });
  });

  it('continues after a topic that was deleted between pages', async () => {
    const response = await page([], { cursor: { topicName: 'aa', partitionIndex: 3 } });
    expect(rows(response)).toEqual(['b 01', 'lost 0', 'two 0']);
  });

  it('returns eligible leader replicas', async () => {
    const change = { isr: [1], eligibleLeaderReplicas: [2], lastKnownElr: [2] };
    broker.apply(partitionChange(topicId(2), 0, change));
    const response = await page(['two']);
    expect(response.topics[0]?.partitions[0]).toMatchObject({ eligibleLeaderReplicas: [2], lastKnownElr: [2] });
    expect(response.topics[0]).toMatchObject({ topicAuthorizedOperations: TOPIC_OPERATIONS });
    expect((await page(['nobody'])).topics[0]).toMatchObject({ topicAuthorizedOperations: TOPIC_OPERATIONS });
  });
});

it('shares the metadata of all topics only between clients that may see the same', async () => {
  const authorize = ({ principal }: { readonly principal: Principal }, { resource }: Action) =>
    resource.name === 'wide' || resource.name === principal.name;
  const secured = await BrokerHarness.start({ authorizer: { authorize, authorizeByResourceType: () => false } });
  onTestFinished(() => secured.remove());
  secured.withTopics({ wide: { partitions: 1000, replicas: [2], isr: [2], leader: 2 }, ada: {}, bob: {} });
  const visibleTo = async (name: string): Promise<string[]> => {
    const asking = { principal: { type: 'User', name } };
    const { topics } = await secured.ask(METADATA, 9, { topics: null }, asking).answer;
    return topics.map((topic: { name: string }) => topic.name);
  };
  expect(await Promise.all(['ada', 'bob', 'eve', 'ada'].map(visibleTo))).toEqual([
    ['ada', 'wide'],
    ['bob', 'wide'],
    ['wide'],
    ['ada', 'wide'],
  ]);
  secured.apply(...topicRecords('eve', { id: topicId(90) }));
  expect(await visibleTo('eve')).toEqual(['eve', 'wide']);
});
