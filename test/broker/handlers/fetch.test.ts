import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { RecordBatch } from '../../../src/protocol/batch/batch.ts';
import { readRecords } from '../../../src/protocol/batch/record.ts';
import { CODEC } from '../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { FileHandle } from '../../../src/runtime/runtime.ts';
import type { Action } from '../../../src/security/authorizer/authorization.ts';
import { ColdReads } from '../../../src/storage/directories/cold-reads.ts';
import { readAll } from '../../storage/support.ts';
import {
  type Asked,
  type Asking,
  BrokerHarness,
  configRecord,
  partitionChange,
  records,
  removeTopic,
  topicId,
  topicRecords,
  turn,
} from '../harness.ts';

const FETCH = 1;

let broker: BrokerHarness;

interface Shape {
  readonly version?: number;
  readonly maxWaitMs?: number;
  readonly minBytes?: number;
  readonly maxBytes?: number;
  readonly sessionId?: number;
  readonly sessionEpoch?: number;
  readonly isolationLevel?: number;
  readonly forgotten?: readonly {
    readonly topic: string;
    readonly id: string;
    readonly partitions: readonly number[];
  }[];
}

interface Wanted {
  readonly topic?: string;
  readonly id?: string;
  readonly partition?: number;
  readonly fetchOffset?: number;
  readonly currentLeaderEpoch?: number;
  readonly lastFetchedEpoch?: number;
  readonly partitionMaxBytes?: number;
}

function request(wanted: readonly Wanted[], shape: Shape) {
  const { version = 12, maxWaitMs = 0, minBytes = 1, maxBytes = 1 << 20, isolationLevel = 0 } = shape;
  const { sessionId = 0, sessionEpoch = version >= 7 ? -1 : undefined, forgotten } = shape;
  const name = (topic: string, id: string) => (version >= 13 ? { topicId: id } : { topic });
  return {
    ...(version <= 14 && { replicaId: -1 }),
    maxWaitMs,
    minBytes,
    maxBytes,
    isolationLevel,
    ...(version >= 7 && { sessionId, sessionEpoch }),
    topics: wanted.map(({ topic = 't', id = topicId(0), ...one }) => ({
      ...name(topic, id),
      partitions: [
        {
          partition: one.partition ?? 0,
          fetchOffset: one.fetchOffset ?? 0,
          partitionMaxBytes: one.partitionMaxBytes ?? 1 << 20,
          ...(version >= 9 && { currentLeaderEpoch: one.currentLeaderEpoch ?? -1 }),
          ...(version >= 12 && { lastFetchedEpoch: one.lastFetchedEpoch ?? -1 }),
        },
      ],
    })),
    ...(version >= 7 && {
      forgottenTopicsData: (forgotten ?? []).map(({ topic, id, partitions }) => ({ ...name(topic, id), partitions })),
    }),
  };
}

const ask = (wanted: readonly Wanted[], shape: Shape = {}, asking: Asking = {}) =>
  broker.ask(FETCH, shape.version ?? 12, request(wanted, shape), asking);
const fetch = async (wanted: Wanted = {}, shape: Shape = {}) =>
  (await ask([wanted], shape).answer).responses[0].partitions[0];

function values(response: { readonly records: Uint8Array | null }): string[] {
  return RecordBatch.all(Buffer.from(response.records ?? []))
    .flatMap((batch) => readRecords(batch.bytes, batch.start))
    .map(({ value }) => String(value));
}

const sizeOf = (response: { readonly records: Uint8Array | null }) => response.records?.length ?? 0;

beforeEach(async () => {
  broker = await BrokerHarness.start();
  broker.withTopics({
    t: { partitions: 2 },
    u: {},
    waiting: { replicas: [1, 2], isr: [1, 2] },
    elsewhere: { replicas: [2], leader: 2 },
    following: { replicas: [1, 2], leader: 2, isr: [1, 2] },
  });
});

afterEach(() => broker.remove());

describe('a fetch', () => {
  it.each([4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18])(
    'v%i returns the records from an offset',
    async (version) => {
      broker.append('t', 'a', 'b', 'c');
      const response = await ask([{ fetchOffset: 1 }], { version }).answer;
      expect(response.responses[0]).toMatchObject(version >= 13 ? { topicId: topicId(0) } : { topic: 't' });
      const partition = response.responses[0].partitions[0];
      expect(partition).toMatchObject({ partitionIndex: 0, errorCode: 0, highWatermark: 3, lastStableOffset: 3 });
      expect(values(partition)).toEqual(['b', 'c']);
    },
  );

  it.each([12, 13])('v%i keeps the order of partitions whose topics alternate', async (version) => {
    const wanted = [{ partition: 1 }, { topic: 'u', id: topicId(1) }, { partition: 0 }];
    const { responses } = await ask(wanted, { version }).answer;
    expect(responses).toMatchObject([1, 0, 0].map((partitionIndex) => ({ partitions: [{ partitionIndex }] })));
  });

  it('authorizes an empty topic name like any other', async () => {
    const authorizer = { authorize: () => false, authorizeByResourceType: () => false };
    const secured = await BrokerHarness.start({ authorizer });
    onTestFinished(() => secured.remove());
    const { responses } = await secured.ask(FETCH, 12, request([{ topic: '' }], {})).answer;
    expect(responses[0].partitions[0].errorCode).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  });

  it('returns the whole batch that contains the offset, as stored', async () => {
    broker.partition('t').append(records({ compression: CODEC.gzip }, 'a', 'b', 'c'), false);
    const response = await fetch({ fetchOffset: 2 });
    expect(Buffer.from(response.records).equals(readAll(broker.partition('t').log)[0]?.bytes as Buffer)).toBe(true);
  });

  it('returns nothing above the high watermark', async () => {
    broker.append('waiting', 'a', 'b');
    expect(await fetch({ topic: 'waiting' })).toMatchObject({ errorCode: 0, highWatermark: 0 });
    expect(sizeOf(await fetch({ topic: 'waiting', fetchOffset: 2 }))).toBe(0);
    broker.apply(partitionChange(topicId(2), 0, { isr: [1] }));
    expect(values(await fetch({ topic: 'waiting' }))).toEqual(['a', 'b']);
  });

  it('lists no aborted transactions for read_committed when there are none', async () => {
    broker.append('t', 'a');
    expect((await fetch({}, { isolationLevel: 1 })).abortedTransactions).toEqual([]);
    expect((await fetch({}, { isolationLevel: 0 })).abortedTransactions).toBeNull();
  });
});

describe('fetch limits', () => {
  const SIZE = records({}, 'x'.repeat(1000)).length;

  beforeEach(() => {
    for (const topic of ['t', 'u']) broker.append(topic, ...Array.from({ length: 5 }, () => 'x'.repeat(1000)));
  });

  it('apply per partition and per response', async () => {
    expect(sizeOf(await fetch({ partitionMaxBytes: 2 * SIZE }))).toBe(2 * SIZE);
    const both = await ask([{}, { topic: 'u' }], { maxBytes: 7 * SIZE }).answer;
    expect(both.responses.map(({ partitions }: { partitions: never[] }) => sizeOf(partitions[0] as never))).toEqual([
      5 * SIZE,
      2 * SIZE,
    ]);
  });

  it.each([0, 1, SIZE - 1])('of %i bytes still allow the first batch of a response', async (limit) => {
    const both = await ask([{ partitionMaxBytes: limit }, { topic: 'u', partitionMaxBytes: limit }], {
      maxBytes: limit,
    }).answer;
    expect(sizeOf(both.responses[0].partitions[0])).toBe(SIZE);
    expect(sizeOf(both.responses[1].partitions[0])).toBeLessThan(SIZE);
  });

  it('skip a partition whose first batch exceeds the remaining bytes', async () => {
    const both = await ask([{ fetchOffset: 4 }, { topic: 'u' }], { maxBytes: 2 * SIZE - 1 }).answer;
    expect(sizeOf(both.responses[0].partitions[0])).toBe(SIZE);
    expect(sizeOf(both.responses[1].partitions[0])).toBe(0);
    const small = await ask([{}, { topic: 'u', partitionMaxBytes: SIZE - 1 }]).answer;
    expect(sizeOf(small.responses[1].partitions[0])).toBe(0);
  });

  it('are waived for the first partition that has data', async () => {
    const both = await ask([{ partition: 1 }, { topic: 'u' }], { maxBytes: 1 }).answer;
    expect(sizeOf(both.responses[0].partitions[0])).toBe(0);
    expect(sizeOf(both.responses[1].partitions[0])).toBe(SIZE);
  });

  it('stop adding small slices, which a stalled reader would keep, at an eighth of the free memory', async () => {
    broker.append('t', 'x'.repeat(100_000));
    broker.append('u', 'x'.repeat(100_000));
    broker.responseBytesLeft = 800_000;
    const { responses } = await ask([{}, { topic: 'u' }], { minBytes: 150_000, maxWaitMs: 500 }).answer;
    expect([sizeOf(responses[0].partitions[0]) > 0, sizeOf(responses[1].partitions[0])]).toEqual([true, 0]);
  });

  it('shrink to 64 KB when the response memory budget is exhausted', async () => {
    broker.append('t', ...Array.from({ length: 3 }, () => 'x'.repeat(40_000)));
    broker.responseBytesLeft = 0;
    const size = sizeOf(await fetch());
    expect(size).toBeGreaterThan(5 * SIZE);
    expect(size).toBeLessThanOrEqual(65_536);
    const patient = ask([{}], { minBytes: 100_000, maxWaitMs: 500 });
    await turn();
    expect(patient.settled()).toBeDefined();
  });
});

describe('a delayed fetch', () => {
  it('completes as soon as enough bytes are available', async () => {
    const asked = ask([{}, { topic: 'u' }], { maxWaitMs: 500, minBytes: 100 });
    await turn();
    expect(asked.settled()).toBeUndefined();
    broker.append('t', 'short');
    await turn();
    expect(asked.settled()).toBeUndefined();
    broker.append('u', 'x'.repeat(100));
    const response = await asked.answer;
    expect(values(response.responses[0].partitions[0])).toEqual(['short']);
    expect(broker.time.timerCount).toBe(0);
    expect(broker.partition('t').waiters.size).toBe(0);
  });

  it('returns the available data when it times out', async () => {
    const asked = ask([{}], { maxWaitMs: 500, minBytes: 1000 });
    broker.append('t', 'a');
    broker.time.advance(499);
    await turn();
    expect(asked.settled()).toBeUndefined();
    broker.time.advance(1);
    expect(values((await asked.answer).responses[0].partitions[0])).toEqual(['a']);
  });

  it('waits for committed records, not just appended ones', async () => {
    const asked = ask([{ topic: 'waiting' }], { maxWaitMs: 500 });
    broker.append('waiting', 'a');
    await turn();
    expect(asked.settled()).toBeUndefined();
    broker.apply(partitionChange(topicId(2), 0, { isr: [1] }));
    expect(values((await asked.answer).responses[0].partitions[0])).toEqual(['a']);
  });

  it.each([12, 13])('completes when its topic is deleted (v%i)', async (version) => {
    const asked = ask([{}], { version, maxWaitMs: 500 });
    await turn();
    broker.apply(removeTopic(topicId(0)));
    const { errorCode } = (await asked.answer).responses[0].partitions[0];
    // The id was resolved before the wait began, so the topic is reported missing by name.
    expect(errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect(broker.time.timerCount).toBeLessThanOrEqual(2);
  });

  it('completes when the topic is deleted and immediately recreated', async () => {
    const asked = ask([{}], { version: 13, maxWaitMs: 500 });
    await turn();
    broker.apply(removeTopic(topicId(0)), ...topicRecords('t', { id: topicId(9) }));
    expect((await asked.answer).responses[0].partitions[0].errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });

  it('completes when leadership is lost', async () => {
    const asked = ask([{ id: topicId(2), currentLeaderEpoch: 0 }], { maxWaitMs: 500, version: 16 });
    await turn();
    broker.apply(partitionChange(topicId(2), 0, { leader: 2 }));
    expect((await asked.answer).responses[0].partitions[0]).toMatchObject({
      errorCode: ErrorCode.FENCED_LEADER_EPOCH,
      currentLeader: { leaderId: 2, leaderEpoch: 1 },
    });
  });

  it('completes when its log directory fails', async () => {
    const asked = ask([{}], { maxWaitMs: 500 });
    await turn();
    broker.logs.failDirectory(broker.directories[0] as string, 'the disk is gone', new Error('EIO'));
    expect((await asked.answer).responses[0].partitions[0].errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect((await fetch()).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  });

  it('is dropped when its connection closes', async () => {
    const asked = ask([{}, { topic: 'u' }], { maxWaitMs: 500 });
    await turn();
    expect(broker.partition('u').waiters.size).toBe(1);
    asked.closeConnection();
    expect(broker.partition('t').waiters.size).toBe(0);
    expect(broker.partition('u').waiters.size).toBe(0);
    expect(broker.time.timerCount).toBe(0);
    broker.append('t', 'a');
    await turn();
    expect(asked.settled()).toBeUndefined();
  });

  it('is checked once for all appends in one turn', async () => {
    const asked = ask([{}], { maxWaitMs: 500, minBytes: 1 });
    await turn();
    broker.append('t', 'a', 'b', 'c');
    expect(values((await asked.answer).responses[0].partitions[0])).toEqual(['a', 'b', 'c']);
  });

  it('is not delayed if it has an error or no partitions', async () => {
    const rejected = await ask([{}, { topic: 'nobody' }], { maxWaitMs: 500 }).answer;
    expect(rejected.responses[1].partitions[0].errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect((await ask([], { maxWaitMs: 500 }).answer).responses).toEqual([]);
    expect(broker.time.timerCount).toBe(0);
  });
});

describe('fetch errors', () => {
  it.each([-1, 4])('offset %i is out of range', async (fetchOffset) => {
    broker.append('t', 'a', 'b', 'c');
    expect((await fetch({ fetchOffset })).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
  });

  it('offsets below the log start offset after DeleteRecords', async () => {
    broker.append('t', 'a', 'b', 'c');
    broker.partition('t').deleteRecordsBefore(2);
    expect((await fetch({ fetchOffset: 1 })).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    expect(await fetch({ fetchOffset: 2 })).toMatchObject({ errorCode: 0, logStartOffset: 2 });
  });

  it('stale or unknown leader epochs', async () => {
    broker.apply(partitionChange(topicId(0), 0, { leader: 1 }));
    expect(await fetch({ currentLeaderEpoch: 0 }, { version: 16 })).toMatchObject({
      errorCode: ErrorCode.FENCED_LEADER_EPOCH,
      currentLeader: { leaderId: 1, leaderEpoch: 1 },
    });
    expect((await fetch({ currentLeaderEpoch: 2 })).errorCode).toBe(ErrorCode.UNKNOWN_LEADER_EPOCH);
    expect((await fetch({ currentLeaderEpoch: 1 })).errorCode).toBe(0);
  });

  it('unknown partitions and partitions led by other brokers', async () => {
    expect((await fetch({ topic: 'following' }, { version: 10 })).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect((await fetch({ topic: 'elsewhere' })).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect((await fetch({ partition: 9 })).errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect((await fetch({ partition: -1 })).errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const byId = await fetch({ id: topicId(20) }, { version: 13 });
    expect(byId.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_ID);
  });

  it('an offset beyond the end of its epoch returns the diverging epoch', async () => {
    broker.append('t', 'a', 'b');
    broker.apply(partitionChange(topicId(0), 0, { leader: 1 }));
    broker.append('t', 'c');
    const diverging = await fetch({ fetchOffset: 3, lastFetchedEpoch: 0 }, { maxWaitMs: 500 });
    expect(diverging).toMatchObject({ errorCode: 0, divergingEpoch: { epoch: 0, endOffset: 2 } });
    expect(sizeOf(diverging)).toBe(0);
    expect(await fetch({ fetchOffset: 2, lastFetchedEpoch: 0 })).toMatchObject({ errorCode: 0, highWatermark: 3 });
    expect(values(await fetch({ fetchOffset: 2, lastFetchedEpoch: 0 }))).toEqual(['c']);
  });
});

describe('corrupt records on disk', () => {
  it('return an error to readers and are logged once', async () => {
    broker.append('t', 'a', 'b', 'c');
    const file = join(broker.partition('t').log.path, '00000000000000000000.log');
    const bytes = fs.readFileSync(file);
    const one = bytes.length / 3;
    // The headers of batches that were just appended are not read again.
    broker.time.advance(2000);
    bytes.fill(0xff, one, 2 * one);
    fs.writeFileSync(file, bytes);
    expect(values(await fetch({ partitionMaxBytes: one }))).toEqual(['a']);
    for (let i = 0; i < 3; i++) expect((await fetch({ fetchOffset: 2 })).errorCode).toBe(ErrorCode.CORRUPT_MESSAGE);
    expect(broker.logger.matching(/^ERROR .*Record batch at position/)).toEqual([expect.stringContaining(file)]);
    broker.append('t', 'd');
    expect(broker.partition('t').log.logEndOffset).toBe(4);
  });
});

describe('fetch sessions', () => {
  it.each([7, 12, 13, 18])('v%i: send only changes in the request and the response', async (version) => {
    broker.append('t', 'a');
    const wanted = [{}, { partition: 1 }, { topic: 'u', id: topicId(1) }];
    const full = await ask(wanted, { version, sessionEpoch: 0 }).answer;
    expect(full.sessionId).toBeGreaterThan(0);
    expect(full.responses).toHaveLength(2);
    expect(full.responses[0].partitions).toHaveLength(2);
    const session = { version, sessionId: full.sessionId };
    const second = await ask([{ fetchOffset: 1 }], { ...session, sessionEpoch: 1 }).answer;
    expect(second.responses).toEqual([]);
    broker.append('u', 'b');
    const third = await ask([], { ...session, sessionEpoch: 2, maxWaitMs: 500 }).answer;
    expect(third.responses).toHaveLength(1);
    expect(values(third.responses[0].partitions[0])).toEqual(['b']);
    const forgotten = [{ topic: 'u', id: topicId(1), partitions: [0] }];
    const fourth = await ask([], { ...session, sessionEpoch: 3, forgotten }).answer;
    expect(fourth).toMatchObject({ sessionId: full.sessionId, responses: [] });
    const wrong = await ask([], { ...session, sessionEpoch: 9 }).answer;
    expect(wrong).toMatchObject({ errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH, sessionId: 0, responses: [] });
  });

  it('wait on all of their partitions', async () => {
    const full = await ask([{}, { topic: 'u' }], { sessionEpoch: 0 }).answer;
    const waiting = ask([], { sessionId: full.sessionId, sessionEpoch: 1, maxWaitMs: 500 });
    await turn();
    broker.append('u', 'a');
    const response = await waiting.answer;
    expect(response.responses.map(({ topic }: { topic: string }) => topic)).toEqual(['u']);
  });

  it('first serve the partitions that returned nothing last time', async () => {
    for (const topic of ['t', 'u']) broker.append(topic, 'x'.repeat(100), 'y'.repeat(100));
    const full = await ask([{}, { topic: 'u' }], { sessionEpoch: 0, maxBytes: 100 }).answer;
    expect(sizeOf(full.responses[1].partitions[0])).toBe(0);
    const next = await ask([], { sessionId: full.sessionId, sessionEpoch: 1, maxBytes: 100 }).answer;
    expect(next.responses.map(({ topic }: { topic: string }) => topic)).toEqual(['u']);
  });

  it('are rejected when unknown, and are closed by epoch -1', async () => {
    const unknown = await ask([], { sessionId: 77, sessionEpoch: 1 }).answer;
    expect(unknown).toMatchObject({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND, responses: [] });
    const full = await ask([{}], { sessionEpoch: 0 }).answer;
    await ask([{}], { sessionId: full.sessionId, sessionEpoch: -1 }).answer;
    expect(broker.services.fetchSessions.size).toBe(0);
  });

  it('report a deleted topic as unknown until the client forgets it', async () => {
    const full = await ask([{}, { topic: 'u' }], { version: 12, sessionEpoch: 0 }).answer;
    broker.apply(removeTopic(topicId(1)));
    for (const sessionEpoch of [1, 2]) {
      const response = await ask([], { version: 12, sessionId: full.sessionId, sessionEpoch, maxWaitMs: 500 }).answer;
      expect(response.responses[0]).toMatchObject({
        topic: 'u',
        partitions: [{ errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }],
      });
    }
  });
});

describe('librdkafka', () => {
  it('is the only client whose large responses are briefly delayed', async () => {
    broker.apply(configRecord(2, 't', 'max.message.bytes', '2000000'));
    broker.append('t', 'x'.repeat(300_000));
    const paced = ask([{}], {}, { clientSoftwareName: 'librdkafka' });
    const plain = ask([{}], {}, { clientSoftwareName: 'apache-kafka-java' });
    await turn();
    expect(plain.settled()).toBeDefined();
    expect(paced.settled()).toBeUndefined();
    broker.time.advance(2);
    expect(sizeOf((await paced.answer).responses[0].partitions[0])).toBeGreaterThan(300_000);
  });

  it('gets a smaller response if others take the memory during the delay', async () => {
    broker.append('t', 'x'.repeat(200_000));
    broker.append('u', 'x'.repeat(200_000));
    const paced = ask([{}, { topic: 'u' }], {}, { clientSoftwareName: 'librdkafka' });
    await turn();
    broker.responseBytesLeft = 0;
    broker.time.advance(2);
    const { responses } = await paced.answer;
    expect([sizeOf(responses[0].partitions[0]) > 0, sizeOf(responses[1].partitions[0])]).toEqual([true, 0]);
  });
});

describe('after a read that missed the page cache', () => {
  beforeEach(() => {
    broker.append('t', 'old');
    broker.time.sleep(3000);
    broker.append('t', 'new');
    broker.logs.directories[0]?.context?.coldReads?.timed(() => broker.time.sleep(60));
  });

  it('a fetch of old records waits for a prefetch, even if it may not wait for new records', async () => {
    const prefetches = vi.spyOn(ColdReads.prototype, 'prefetch');
    onTestFinished(() => prefetches.mockRestore());
    expect(values(await fetch({ fetchOffset: 1 }))).toEqual(['new']);
    expect(prefetches).not.toHaveBeenCalled();
    expect(values(await fetch())).toEqual(['old', 'new']);
    expect(prefetches).toHaveBeenCalledOnce();
    broker.time.sleep(60_000);
    expect(values(await fetch())).toEqual(['old', 'new']);
    expect(prefetches).toHaveBeenCalledOnce();
  });

  it('a fetch returns after maxWaitMs without the records of a disk that hangs, and its retry reads nothing twice', async () => {
    broker.append('u', 'recent');
    const hanging = Promise.withResolvers<number>();
    const read = vi.spyOn(broker.partition('t').log.segments[0]?.log.get() as FileHandle, 'read');
    read.mockReturnValue(hanging.promise);
    const asked = ask([{}, { topic: 'u' }], { maxWaitMs: 500 });
    await expect.poll(() => read).toHaveBeenCalled();
    broker.time.advance(500);
    const { responses } = await asked.answer;
    expect([0, 1].map((at) => values(responses[at].partitions[0]))).toEqual([[], ['recent']]);
    const retried = fetch();
    await turn();
    hanging.resolve(0);
    expect(values(await retried)).toEqual(['old', 'new']);
    expect(read).toHaveBeenCalledOnce();
  });

  it('a topic that is created during the prefetch is not read without authorization', async () => {
    const authorize = (_context: unknown, { resource }: Action) => resource.name === 't';
    const secured = await BrokerHarness.start({ authorizer: { authorize, authorizeByResourceType: () => false } });
    onTestFinished(() => secured.remove());
    secured.withTopics({ t: {} }).append('t', 'old');
    secured.time.sleep(3000);
    secured.append('t', 'new');
    secured.logs.directories[0]?.context?.coldReads?.timed(() => secured.time.sleep(60));
    const asked = secured.ask(FETCH, 13, request([{}, { id: topicId(1) }], { version: 13 }));
    secured.apply(...topicRecords('secret', { id: topicId(1) }));
    secured.append('secret', 'private');
    const [allowed, denied] = (await asked.answer).responses;
    expect(values(allowed.partitions[0])).toEqual(['old', 'new']);
    expect(values(denied.partitions[0])).toEqual([]);
    expect(denied.partitions[0].errorCode).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  });

  it('a topic that is deleted during the prefetch is unknown', async () => {
    const asked = ask([{}], { version: 13 });
    broker.apply(removeTopic(topicId(0)));
    expect((await asked.answer).responses[0].partitions[0].errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_ID);
  });
});

describe('a fetch that takes several slices', () => {
  const wanted = Array.from({ length: 6 }, (_, partition) => ({ topic: 'wide', partition, currentLeaderEpoch: 0 }));
  /** Too large to be copied, so it stays in its file until the response is encoded. */
  const large = 'x'.repeat(40_000);
  const contents = [large, 'b', 'c', 'd', 'e', 'f'];
  const logOf = (partition: number) => broker.partition('wide', partition).log;
  const partitionsOf = async ({ answer }: Asked) => (await answer).responses[0].partitions;
  let reads: number;

  beforeEach(() => {
    broker.apply(...topicRecords('wide', { id: topicId(9), partitions: wanted.length }));
    reads = 0;
    for (const [partition, value] of contents.entries()) {
      broker.partition('wide', partition).append(records({}, value), false);
      const log = logOf(partition);
      const read = log.read.bind(log);
      vi.spyOn(log, 'read').mockImplementation((...args) => {
        reads++;
        return read(...args);
      });
    }
    // Each read takes a whole slice.
    const monotonicMs = broker.time.monotonicMs.bind(broker.time);
    vi.spyOn(broker.time, 'monotonicMs').mockImplementation(() => monotonicMs() + 2 * reads);
  });

  it('lets another fetch pass, and reads every partition once', async () => {
    const asked = ask(wanted);
    await fetch();
    expect(reads).toBeLessThan(wanted.length);
    expect((await partitionsOf(asked)).flatMap(values)).toEqual(contents);
    expect(reads).toBe(wanted.length);
  });

  it('is not interrupted before it has its minimum size, so it misses no append', async () => {
    const asked = ask(wanted, { minBytes: 60_000, maxWaitMs: 500 });
    expect(reads).toBe(wanted.length);
    broker.partition('wide', 0).append(records({}, large), false);
    expect((await partitionsOf(asked)).flatMap(values)).toEqual([large, ...contents]);
  });

  it('reports a change of leader for a partition that it has already read', async () => {
    const asked = ask(wanted);
    broker.apply(partitionChange(topicId(9), 1, { leader: -1 }));
    const partitions = await partitionsOf(asked);
    expect(partitions[1].errorCode).toBe(ErrorCode.FENCED_LEADER_EPOCH);
    expect(partitions.flatMap(values)).toEqual(contents.toSpliced(1, 1));
  });

  it.each([
    ['truncated', () => logOf(0).truncateTo(0)],
    ['deleted', () => logOf(0).truncateFullyAndStartAt(5)],
  ])('serves the other partitions if a segment is %s meanwhile', async (_, change) => {
    const asked = ask(wanted);
    change();
    expect((await partitionsOf(asked)).flatMap(values)).toEqual(contents.slice(1));
  });

  it('shrinks if the memory for responses fills up meanwhile', async () => {
    broker.partition('wide', 1).append(records({}, large), false);
    const asked = ask(wanted);
    broker.responseBytesLeft = 0;
    const sizes: number[] = (await partitionsOf(asked)).map(sizeOf);
    expect(sizes.reduce((sum, size) => sum + size)).toBe(64 * 1024);
  });

  it('stops reading when its connection closes', async () => {
    const asked = ask(wanted);
    asked.closeConnection();
    await asked.answer;
    expect(reads).toBe(2);
  });
});
