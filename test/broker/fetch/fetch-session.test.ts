import { describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import type { CachedPartition, FetchPartitionRequest } from '../../../src/broker/fetch/cached-partition.ts';
import type { PartitionUpdate } from '../../../src/broker/fetch/fetch-session.ts';
import { FetchSessionCache } from '../../../src/broker/fetch/fetch-session-cache.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';

function wanted(topic: string, partition: number, fetchOffset = 0): FetchPartitionRequest {
  const common = { currentLeaderEpoch: -1, lastFetchedEpoch: -1, logStartOffset: -1, maxBytes: 1000 };
  return { topic, topicId: ZERO_UUID, partition, fetchOffset, ...common };
}

const QUIET: PartitionUpdate = {
  errorCode: 0,
  highWatermark: 5,
  logStartOffset: 0,
  hasRecords: false,
  diverging: false,
  isRedirected: false,
};

const CONSUMER = { replicaId: -1, brokerEpoch: -1, aclVersion: 0, isBroker: false };
const FOLLOWER = { ...CONSUMER, replicaId: 2, isBroker: true };

function cacheOf(slots: number) {
  let next = 0;
  return new FetchSessionCache({ slots, evictionMs: 120_000 }, () => next++);
}

function full(cache: FetchSessionCache, partitions: FetchPartitionRequest[], nowMs = 0, sessionId = 0) {
  return cache.open({ sessionId, epoch: 0, byTopicId: false, reader: CONSUMER, partitions, forgotten: [] }, nowMs);
}

describe('fetch sessions', () => {
  it('creates a session for a full request but not for a final one', () => {
    const cache = cacheOf(10);
    expect(full(cache, [wanted('a', 0)]).session?.id).toBe(1);
    const final = cache.open(
      { sessionId: 1, epoch: -1, byTopicId: false, reader: CONSUMER, partitions: [wanted('a', 0)], forgotten: [] },
      0,
    );
    expect(final.session).toBeNull();
    expect(cache.size).toBe(0);
  });

  it('includes only changed partitions in an incremental response', () => {
    const cache = cacheOf(10);
    const first = full(cache, [wanted('a', 0), wanted('a', 1)]);
    const { session } = first;
    const [zero] = [...first.entries] as [CachedPartition, CachedPartition];
    expect(session?.recordResponse(zero, QUIET)).toBe(true);
    const next = cache.open(
      { sessionId: 1, epoch: 1, byTopicId: false, reader: CONSUMER, partitions: [], forgotten: [] },
      0,
    );
    expect(next.incremental).toBe(true);
    expect(Array.from(next.entries, ({ request }) => request.partition)).toEqual([0, 1]);
    expect(session?.recordResponse(zero, QUIET)).toBe(false);
    expect(session?.recordResponse(zero, { ...QUIET, isRedirected: true })).toBe(true);
    expect(session?.recordResponse(zero, { ...QUIET, highWatermark: 6 })).toBe(true);
    expect(session?.recordResponse(zero, { ...QUIET, highWatermark: 6, hasRecords: true })).toBe(true);
    expect(Array.from(next.entries, ({ request }) => request.partition)).toEqual([1, 0]);
  });

  it('repeats an error until it clears, then reports the partition once more', () => {
    const cache = cacheOf(10);
    const { session, entries } = full(cache, [wanted('a', 0)]);
    const entry = [...entries][0] as CachedPartition;
    expect(session?.recordResponse(entry, QUIET)).toBe(true);
    const failed = { ...QUIET, errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
    expect(session?.recordResponse(entry, failed)).toBe(true);
    expect(session?.recordResponse(entry, failed)).toBe(true);
    expect(session?.recordResponse(entry, QUIET)).toBe(true);
    expect(session?.recordResponse(entry, QUIET)).toBe(false);
  });

  it('repeats the offsets after a diverging response, whose own offsets the follower ignores', () => {
    const { session, entries } = full(cacheOf(10), [wanted('a', 0)]);
    const entry = [...entries][0] as CachedPartition;
    expect(session?.recordResponse(entry, { ...QUIET, diverging: true })).toBe(true);
    expect(session?.recordResponse(entry, QUIET)).toBe(true);
    expect(session?.recordResponse(entry, QUIET)).toBe(false);
  });

  it('rejects unknown sessions, wrong epochs and switching between topic names and ids', () => {
    const cache = cacheOf(10);
    full(cache, [wanted('a', 0)]);
    const ask = (sessionId: number, epoch: number, byTopicId = false) =>
      cache.open({ sessionId, epoch, byTopicId, reader: CONSUMER, partitions: [], forgotten: [] }, 0).errorCode;
    expect(ask(9, 1)).toBe(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    expect(ask(1, 2)).toBe(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
    expect(ask(1, 1, true)).toBe(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR);
    expect(ask(1, 1)).toBe(ErrorCode.NONE);
    expect(ask(1, 1)).toBe(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
    expect(ask(1, 2)).toBe(ErrorCode.NONE);
  });

  it('closes a session when its last partition is forgotten', () => {
    const cache = cacheOf(10);
    full(cache, [wanted('a', 0)]);
    const forgotten = [{ topic: 'a', topicId: ZERO_UUID, partitions: [0] }];
    const ended = cache.open(
      { sessionId: 1, epoch: 1, byTopicId: false, reader: CONSUMER, partitions: [], forgotten },
      0,
    );
    expect(ended.session).toBeNull();
    expect(cache.size).toBe(0);
  });

  it('evicts only a sufficiently idle session when the cache is full', () => {
    const cache = cacheOf(1);
    full(cache, [wanted('a', 0)], 0);
    expect(full(cache, [wanted('b', 0)], 119_999).session).toBeNull();
    expect(cache.evictions).toBe(0);
    expect(full(cache, [wanted('b', 0), wanted('b', 1)], 120_000).session).not.toBeNull();
    expect(cache).toMatchObject({ size: 1, evictions: 1, partitionCount: 2 });
  });

  it("lets a follower evict a consumer's session but not another follower's", () => {
    const cache = cacheOf(1);
    const follow = () =>
      cache.open(
        { sessionId: 0, epoch: 0, byTopicId: false, reader: FOLLOWER, partitions: [wanted('a', 0)], forgotten: [] },
        1,
      );
    full(cache, [wanted('a', 0)], 0);
    expect(follow().session).not.toBeNull();
    expect(follow().session).toBeNull();
  });
});
