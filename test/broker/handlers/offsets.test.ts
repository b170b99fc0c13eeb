/** ListOffsets, OffsetForLeaderEpoch and DeleteRecords. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { FileHandle } from '../../../src/runtime/runtime.ts';
import { BrokerHarness, configRecord, partitionChange, records, topicId, turn } from '../harness.ts';

const LIST_OFFSETS = 2;
const DELETE_RECORDS = 21;
const OFFSET_FOR_LEADER_EPOCH = 23;
const [LATEST, EARLIEST, MAX_TIMESTAMP, EARLIEST_LOCAL, LATEST_TIERED, PENDING_UPLOAD] = [-1, -2, -3, -4, -5, -6];
const T0 = 1_700_000_000_000;

let broker: BrokerHarness;

beforeEach(async () => {
  broker = await BrokerHarness.start();
  broker.withTopics({
    t: {},
    empty: {},
    waiting: { replicas: [1, 2], isr: [1, 2] },
    following: { replicas: [1, 2], leader: 2, isr: [1, 2] },
    compacted: { configs: { 'cleanup.policy': 'compact' } },
    __consumer_offsets: { configs: { 'cleanup.policy': 'compact' } },
  });
});

afterEach(() => broker.remove());

/** Offsets 0 and 1 in epoch 0, and 2 to 4 in epoch 1, with non-monotonic timestamps. */
function fill(topic = 't', id = topicId(0)) {
  const put = (...times: number[]) => {
    for (const time of times) broker.partition(topic).append(records({ timestamp: T0 + time }, 'a'), false);
  };
  put(100, 200);
  broker.apply(partitionChange(id, 0, { leader: 1 }));
  put(400, 300, 400);
}

interface ListShape {
  readonly version?: number;
  readonly topic?: string;
  readonly index?: number;
  readonly currentLeaderEpoch?: number;
  readonly replicaId?: number;
}

async function list(time: number | bigint, shape: ListShape = {}) {
  const { version = 11, topic = 't', index = 0, currentLeaderEpoch = -1, replicaId = -1 } = shape;
  const partition = { partitionIndex: index, timestamp: BigInt(time), ...(version >= 4 && { currentLeaderEpoch }) };
  const request = {
    replicaId,
    ...(version >= 2 && { isolationLevel: 0 }),
    topics: [{ name: topic, partitions: [partition] }],
  };
  return (await broker.ask(LIST_OFFSETS, version, request).answer).topics[0].partitions[0];
}

describe('ListOffsets', () => {
  it.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11])('v%i finds the earliest and latest offsets', async (version) => {
    fill();
    broker.partition('t').deleteRecordsBefore(1);
    const epoch = (leaderEpoch: number) => (version >= 4 ? { leaderEpoch } : {});
    expect(await list(LATEST, { version })).toMatchObject({ errorCode: 0, offset: 5, timestamp: -1, ...epoch(1) });
    expect(await list(EARLIEST, { version })).toMatchObject({ errorCode: 0, offset: 1, timestamp: -1, ...epoch(0) });
  });

  it('finds the first record at or after a timestamp', async () => {
    fill();
    const at = async (time: number) => (await list(T0 + time)).offset;
    expect(await Promise.all([0, 100, 101, 200, 201, 300, 400, 401].map(at))).toEqual([0, 0, 1, 1, 2, 2, 2, -1]);
    expect(await list(T0 + 150)).toMatchObject({ offset: 1, timestamp: T0 + 200, leaderEpoch: 0 });
    const nothing = { errorCode: 0, offset: -1, timestamp: -1, leaderEpoch: -1 };
    expect(await list(T0 + 900)).toMatchObject(nothing);
    expect(await list(2n ** 63n - 1n)).toMatchObject(nothing);
    expect((await list(-(2n ** 63n))).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
    expect(await list(0)).toMatchObject({ offset: 0 });
  });

  it('searches within batches', async () => {
    const times = [100, 500, 300];
    const bytes = buildBatch(
      times.map((time) => ({ value: Buffer.from('a'), timestamp: T0 + time })),
      { compression: 1 },
    );
    broker.partition('t').append(bytes, false);
    expect(await list(T0 + 101)).toMatchObject({ offset: 1, timestamp: T0 + 500 });
    expect(await list(MAX_TIMESTAMP)).toMatchObject({ offset: 1, timestamp: T0 + 500 });
  });

  it('finds the maximum timestamp', async () => {
    fill();
    expect(await list(MAX_TIMESTAMP)).toMatchObject({ errorCode: 0, offset: 2, timestamp: T0 + 400, leaderEpoch: 1 });
    expect(await list(MAX_TIMESTAMP, { topic: 'empty' })).toMatchObject({ errorCode: 0, offset: -1, timestamp: -1 });
  });

  it('returns a retriable error if records are offloaded while a search by time waits for the disk', async () => {
    fill();
    const { log } = broker.partition('t');
    vi.spyOn(log, 'prefetchTimestamp').mockImplementation(async () => {
      vi.spyOn(log, 'localStartOffset', 'get').mockReturnValue(2);
    });
    expect(await list(T0)).toMatchObject({ errorCode: ErrorCode.OFFSET_NOT_AVAILABLE });
  });

  it('reports no tiered records and treats all records as local', async () => {
    fill();
    expect(await list(EARLIEST_LOCAL)).toMatchObject({ errorCode: 0, offset: 0 });
    expect(await list(LATEST_TIERED)).toMatchObject({ errorCode: 0, offset: -1 });
    expect(await list(PENDING_UPLOAD)).toMatchObject({ errorCode: 0, offset: -1 });
  });

  it.each([
    [MAX_TIMESTAMP, 7],
    [EARLIEST_LOCAL, 8],
    [LATEST_TIERED, 9],
    [PENDING_UPLOAD, 11],
  ])('supports special timestamp %i from version %i', async (timestamp, since) => {
    expect((await list(timestamp, { version: since - 1 })).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
    expect((await list(timestamp, { version: since })).errorCode).toBe(0);
  });

  it('rejects unknown special timestamps', async () => {
    expect((await list(-7)).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
  });

  it('hides uncommitted records from clients', async () => {
    broker.append('waiting', 'a', 'b');
    expect(await list(LATEST, { topic: 'waiting' })).toMatchObject({ offset: 0 });
    expect(await list(T0, { topic: 'waiting' })).toMatchObject({ errorCode: 0, offset: -1 });
    expect(await list(MAX_TIMESTAMP, { topic: 'waiting' })).toMatchObject({ errorCode: 0, offset: -1 });
  });

  it("returns a retriable error until a new leader's high watermark reaches its epoch", async () => {
    for (const value of ['a', 'b']) broker.append('waiting', value);
    broker.apply(partitionChange(topicId(2), 0, { leader: 1 }));
    const waiting = { topic: 'waiting' };
    expect((await list(LATEST, waiting)).errorCode).toBe(ErrorCode.OFFSET_NOT_AVAILABLE);
    expect((await list(LATEST, { ...waiting, version: 4 })).errorCode).toBe(ErrorCode.LEADER_NOT_AVAILABLE);
    expect((await list(T0, waiting)).errorCode).toBe(ErrorCode.OFFSET_NOT_AVAILABLE);
    expect(await list(EARLIEST, waiting)).toMatchObject({ errorCode: 0, offset: 0 });
    expect(await list(LATEST, { ...waiting, replicaId: 2 })).toMatchObject({ errorCode: 0, offset: 2 });
    broker.apply(partitionChange(topicId(2), 0, { isr: [1] }));
    expect(await list(LATEST, waiting)).toMatchObject({ errorCode: 0, offset: 2 });
  });

  it('serves the debugging replica id from a follower', async () => {
    const following = { topic: 'following' };
    expect((await list(LATEST, following)).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(await list(LATEST, { ...following, replicaId: -2 })).toMatchObject({ errorCode: 0, offset: 0 });
  });

  it('rejects a duplicate partition with a single error', async () => {
    const partition = { partitionIndex: 0, timestamp: BigInt(LATEST), currentLeaderEpoch: -1 };
    const topics = [{ name: 't', partitions: [partition, partition] }];
    const response = await broker.ask(LIST_OFFSETS, 7, { replicaId: -1, isolationLevel: 0, topics }).answer;
    const codes = response.topics[0].partitions.map((one: { errorCode: number }) => one.errorCode);
    expect(codes).toEqual([ErrorCode.INVALID_REQUEST]);
  });

  it('rejects unknown partitions, non-leader partitions and mismatched epochs', async () => {
    fill();
    expect((await list(LATEST, { topic: 'nobody' })).errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect((await list(LATEST, { topic: 'following' })).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect((await list(LATEST, { currentLeaderEpoch: 0 })).errorCode).toBe(ErrorCode.FENCED_LEADER_EPOCH);
    expect((await list(LATEST, { currentLeaderEpoch: 2 })).errorCode).toBe(ErrorCode.UNKNOWN_LEADER_EPOCH);
    expect((await list(LATEST, { currentLeaderEpoch: 1 })).errorCode).toBe(0);
  });
});

describe('OffsetForLeaderEpoch', () => {
  async function endOf(
    leaderEpoch: number,
    more: { version?: number; topic?: string; currentLeaderEpoch?: number } = {},
  ) {
    const { version = 4, topic = 't', currentLeaderEpoch = -1 } = more;
    const partitions = [{ partition: 0, leaderEpoch, currentLeaderEpoch }];
    const request = { ...(version >= 3 && { replicaId: -1 }), topics: [{ topic, partitions }] };
    return (await broker.ask(OFFSET_FOR_LEADER_EPOCH, version, request).answer).topics[0].partitions[0];
  }

  it.each([2, 3, 4])('v%i returns the end offset of an epoch', async (version) => {
    fill();
    expect(await endOf(0, { version })).toMatchObject({ errorCode: 0, leaderEpoch: 0, endOffset: 2 });
    expect(await endOf(1, { version })).toMatchObject({ errorCode: 0, leaderEpoch: 1, endOffset: 5 });
  });

  it('returns no offset for future epochs', async () => {
    fill();
    expect(await endOf(7)).toMatchObject({ errorCode: 0, leaderEpoch: -1, endOffset: -1 });
  });

  it('returns the previous epoch for an epoch without records', async () => {
    fill();
    broker.apply(partitionChange(topicId(0), 0, { leader: 1 }));
    broker.apply(partitionChange(topicId(0), 0, { leader: 1 }));
    broker.append('t', 'a');
    expect(await endOf(2)).toMatchObject({ errorCode: 0, endOffset: 5 });
    expect(await endOf(3)).toMatchObject({ errorCode: 0, leaderEpoch: 3, endOffset: 6 });
  });

  it('rejects unknown partitions, non-leader partitions and mismatched epochs', async () => {
    expect((await endOf(0, { topic: 'nobody' })).errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect((await endOf(0, { topic: 'following' })).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect((await endOf(0, { currentLeaderEpoch: 5 })).errorCode).toBe(ErrorCode.UNKNOWN_LEADER_EPOCH);
  });
});

describe('DeleteRecords', () => {
  async function deleteBefore(offset: number, more: { version?: number; topic?: string } = {}) {
    const { version = 2, topic = 't' } = more;
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset }] }];
    const response = await broker.ask(DELETE_RECORDS, version, { topics, timeoutMs: 1000 }).answer;
    return response.topics[0].partitions[0];
  }

  it.each([0, 1, 2])('v%i raises the log start offset and never lowers it', async (version) => {
    fill();
    expect(await deleteBefore(3, { version })).toMatchObject({ errorCode: 0, lowWatermark: 3 });
    expect(await deleteBefore(1, { version })).toMatchObject({ errorCode: 0, lowWatermark: 3 });
    expect(broker.partition('t').log.logStartOffset).toBe(3);
  });

  it('treats -1 as the high watermark', async () => {
    fill();
    expect(await deleteBefore(-1)).toMatchObject({ errorCode: 0, lowWatermark: 5 });
  });

  it('rejects uncommitted and invalid offsets', async () => {
    broker.append('waiting', 'a');
    expect(await deleteBefore(1, { topic: 'waiting' })).toMatchObject({
      errorCode: ErrorCode.OFFSET_OUT_OF_RANGE,
      lowWatermark: -1,
    });
    expect((await deleteBefore(-2)).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
  });

  it('rejects internal topics, and compact-only topics until their policy changes', async () => {
    expect((await deleteBefore(0, { topic: '__consumer_offsets' })).errorCode).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION);
    expect((await deleteBefore(0, { topic: 'compacted' })).errorCode).toBe(ErrorCode.POLICY_VIOLATION);
    broker.apply(configRecord(2, 'compacted', 'cleanup.policy', 'compact,delete'));
    expect((await deleteBefore(0, { topic: 'compacted' })).errorCode).toBe(0);
  });

  it('rejects unknown and non-leader partitions', async () => {
    expect((await deleteBefore(0, { topic: 'nobody' })).errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect((await deleteBefore(0, { topic: 'following' })).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  it('wakes consumers waiting below the new log start offset', async () => {
    fill();
    const partition = { partition: 0, fetchOffset: 5, partitionMaxBytes: 1000 };
    const topics = [{ topic: 't', partitions: [partition] }];
    const waiting = broker.ask(1, 6, {
      replicaId: -1,
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: 1000,
      isolationLevel: 0,
      topics,
    });
    await deleteBefore(-1);
    broker.time.advance(500);
    expect((await waiting.answer).responses[0].partitions[0]).toMatchObject({ errorCode: 0, logStartOffset: 5 });
  });
});

describe('DescribeProducers', () => {
  const describeProducers = async (topic: string) =>
    (await broker.ask(61, 0, { topics: [{ name: topic, partitionIndexes: [0] }] }).answer).topics[0].partitions[0];

  it('lists the producers of a partition', async () => {
    const numbered = { producerId: 9, producerEpoch: 2, baseSequence: 4 };
    broker.partition('t').append(records({ ...numbered, timestamp: T0 + 5 }, 'a', 'b'), false);
    expect(await describeProducers('t')).toMatchObject({
      errorCode: 0,
      activeProducers: [
        {
          producerId: 9,
          producerEpoch: 2,
          lastSequence: 5,
          lastTimestamp: T0 + 5,
          coordinatorEpoch: -1,
          currentTxnStartOffset: -1,
        },
      ],
    });
    expect(await describeProducers('following')).toMatchObject({ errorCode: 0, activeProducers: [] });
  });

  it('rejects partitions that are not hosted', async () => {
    expect((await describeProducers('nobody')).errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });
});

it.each([
  [T0 + 250, 2],
  [MAX_TIMESTAMP, 2],
])('a lookup of timestamp %i on a busy disk first reads the records in the thread pool', async (time, offset) => {
  fill();
  broker.logs.directories[0]?.context?.coldReads?.timed(() => broker.time.sleep(60));
  const file = broker.partition('t').log.segments[0]?.log.get() as FileHandle;
  const [read, readSync] = [vi.spyOn(file, 'read'), vi.spyOn(file, 'readSync')];
  expect(await list(time)).toMatchObject({ offset });
  expect(read).toHaveBeenCalledBefore(readSync);
});

it.each([
  [11, 5000],
  [9, 30_000],
])('a lookup by timestamp in version %i times out after %i ms if the disk hangs', async (version, timeoutMs) => {
  fill();
  broker.logs.directories[0]?.context?.coldReads?.timed(() => broker.time.sleep(60));
  const file = broker.partition('t').log.segments[0]?.timeIndex.file.get() as FileHandle;
  vi.spyOn(file, 'size').mockReturnValue(new Promise(() => {}));
  const topics = [
    { name: 't', partitions: [{ partitionIndex: 0, timestamp: BigInt(T0) }] },
    { name: 'empty', partitions: [{ partitionIndex: 0, timestamp: BigInt(LATEST) }] },
  ];
  const asked = broker.ask(LIST_OFFSETS, version, { replicaId: -1, topics, ...(version >= 10 && { timeoutMs }) });
  await turn();
  broker.time.advance(timeoutMs);
  await turn();
  broker.time.advance(0);
  expect((await asked.answer).topics).toMatchObject([
    { partitions: [{ errorCode: ErrorCode.REQUEST_TIMED_OUT }] },
    { partitions: [{ errorCode: ErrorCode.NONE, offset: 0 }] },
  ]);
});
