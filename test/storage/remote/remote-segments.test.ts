/** Lookups and retention among remote segments that overlap, are unfinished, or predate an unclean election. */
import { beforeEach, describe, expect, it } from 'vitest';
import { SegmentState } from '../../../src/protocol/records/remote-log-events.ts';
import { LeaderEpochCache } from '../../../src/storage/log/leader-epoch-cache.ts';
import { planDeletions, planLogStart } from '../../../src/storage/remote/remote-retention.ts';
import { matchingEnd, RemoteSegments } from '../../../src/storage/remote/remote-segments.ts';
import { logConfig } from '../support.ts';
import { described, OWNER } from './offloaded-log.ts';

const { COPY_STARTED, COPY_FINISHED, DELETE_STARTED, DELETE_FINISHED } = SegmentState;
const epochsOf = (starts: Record<number, number>) =>
  new LeaderEpochCache(Object.entries(starts).map(([epoch, startOffset]) => ({ epoch: Number(epoch), startOffset })));

let segments: RemoteSegments;

beforeEach(() => {
  segments = new RemoteSegments(OWNER);
});

describe('a lookup', () => {
  it('follows overlapping segments up to the first offset without a complete copy', () => {
    described(segments, [5, 19]);
    described(segments, [0, 9]);
    described(segments, [20, 29], { state: COPY_STARTED });
    described(segments, [30, 39]);
    expect(segments.copiedEnd(0, epochsOf({ 0: 0 }))).toBe(20);
    expect(segments.find(25, epochsOf({ 0: 0 }))).toBeNull();
  });

  it('uses only the part of a segment that an unclean election has left in the log', () => {
    const old = described(segments, [0, 9], { epochs: { 0: 0, 1: 8 } });
    const epochs = epochsOf({ 0: 0, 2: 6 });
    expect(segments.find(5, epochs)).toBe(old);
    expect(matchingEnd(old, epochs, 2)).toBe(6);
    expect(segments.find(6, epochs)).toBeNull();
    expect(segments.copiedEnd(0, epochs)).toBe(0);
    const current = described(segments, [0, 11], { epochs: { 0: 0, 2: 6 } });
    expect(segments.find(5, epochs)).toBe(current);
  });

  it('no longer counts records as deleted once they have been copied again', () => {
    segments.update(described(segments, [0, 99]).id, DELETE_STARTED, null);
    expect(segments.deletedEnd).toBe(100);
    described(segments, [20, 49]);
    expect(segments.deletedEnd).toBe(20);
  });

  it("ignores a deposed leader's late finish of a deleted upload", () => {
    const { id } = described(segments, [0, 9], { state: DELETE_STARTED });
    segments.update(id, COPY_FINISHED, null);
    expect(segments).toMatchObject({ finished: [], deletedEnd: 0, size: 1 });
    segments.update(id, DELETE_FINISHED, null);
    expect(segments.size).toBe(0);
  });
});

const logWith = (config: object = {}, more: object = {}) => ({
  config: logConfig({ retentionMs: -1, ...config }),
  logStartOffset: 0,
  localStartOffset: 20,
  highWatermark: 40,
  leaderEpochCache: epochsOf({ 0: 0 }),
  segments: [20, 30].map((baseOffset) => ({ baseOffset, size: 100 })),
  ...more,
});

describe('the retention of records that only a cut or a longer segment holds', () => {
  const elected = { leaderEpochCache: epochsOf({ 0: 0, 1: 25 }) };

  it('expires them up to the first local segment', () => {
    described(segments, [0, 49], { maxTimestampMs: 500 });
    expect(planLogStart(logWith({ retentionMs: 50 }, elected), segments, 200)).toBe(0);
    expect(planLogStart(logWith({ retentionMs: 50 }, elected), segments, 900)).toBe(20);
  });

  it('counts their share of the segment for retention.bytes', () => {
    described(segments, [0, 49]);
    expect(planLogStart(logWith({ retentionBytes: 201 }, elected), segments, 0)).toBe(0);
    expect(planLogStart(logWith({ retentionBytes: 200 }, elected), segments, 0)).toBe(20);
  });

  it('keeps them if only a later segment has expired', () => {
    described(segments, [0, 49], { maxTimestampMs: 500 });
    described(segments, [20, 29], { maxTimestampMs: 100, epochs: { 0: 20, 1: 25 } });
    expect(planLogStart(logWith({ retentionMs: 50 }, elected), segments, 200)).toBe(0);
    expect(planLogStart(logWith({ retentionMs: 50 }, elected), segments, 900)).toBe(30);
  });

  it('keeps them if records without a copy come before them', () => {
    described(segments, [5, 49], { maxTimestampMs: 500 });
    described(segments, [20, 29], { maxTimestampMs: 100, epochs: { 0: 20, 1: 25 } });
    expect(segments.firstCopied(0, elected.leaderEpochCache, 20)).toBe(5);
    expect(planLogStart(logWith({ retentionMs: 50 }, elected), segments, 200)).toBe(0);
  });

  it('keeps them if only a segment within that one has expired', () => {
    described(segments, [0, 29], { maxTimestampMs: 500 });
    described(segments, [5, 19], { maxTimestampMs: 100 });
    expect(planLogStart(logWith({ retentionMs: 50 }), segments, 200)).toBe(0);
  });
});

describe('the leader', () => {
  beforeEach(() => {
    for (const start of [0, 10, 20])
      described(segments, [start, start + 9], { maxTimestampMs: start === 10 ? 500 : 100 });
  });

  it.each([
    [400, 0],
    [301, 0],
    [300, 10],
    [0, 30],
  ])('counts duplicate and local copies once for retention.bytes=%i', (retentionBytes, start) => {
    described(segments, [10, 19]);
    expect(planLogStart(logWith({ retentionBytes }), segments, 0)).toBe(start);
  });

  it('stops at the first segment that has not expired, and at its high watermark', () => {
    expect(planLogStart(logWith({ retentionMs: 50 }), segments, 200)).toBe(10);
    expect(planLogStart(logWith({ retentionMs: 50 }, { highWatermark: 25 }), segments, 900)).toBe(20);
  });

  it('keeps everything under an empty cleanup policy', () => {
    const config = { retentionMs: 1, retentionBytes: 0, cleanupPolicy: { delete: false, compact: false } };
    expect(planLogStart(logWith(config), segments, 900)).toBe(0);
  });

  it('deletes an unfinished upload only after a finished one has replaced it', () => {
    const replaced = described(segments, [5, 24], { state: COPY_STARTED });
    described(segments, [25, 34], { state: COPY_STARTED });
    expect(planDeletions(logWith(), segments)).toEqual([replaced]);
  });

  it('deletes the segments before its start, but not those before its first epoch', () => {
    const [first] = segments.finished;
    expect(planDeletions(logWith({}, { logStartOffset: 19 }), segments)).toEqual([first]);
    const elected = { logStartOffset: 15, leaderEpochCache: epochsOf({ 1: 15 }) };
    expect(planDeletions(logWith({}, elected), segments)).toEqual([first]);
  });

  it("deletes none of its successor's segments after it was deposed", () => {
    described(segments, [5, 9], { epochs: { 1: 5 } });
    described(segments, [10, 14], { epochs: { 1: 10 }, state: COPY_STARTED });
    expect(planDeletions(logWith({}, { logStartOffset: 10 }), segments)).toEqual([segments.finished[0]]);
  });

  it('deletes nothing because it has lost its old epochs', () => {
    expect(planDeletions(logWith({}, { leaderEpochCache: epochsOf({ 3: 30 }) }), segments)).toEqual([]);
  });
});

describe('retention', () => {
  it('expires a segment that starts within an epoch and overlaps the log start (KAFKA-16511)', () => {
    const overlapping = described(segments, [4, 19], { epochs: { 1: 4, 2: 6, 3: 15 } });
    const log = logWith({ retentionMs: 1 }, { logStartOffset: 10, leaderEpochCache: epochsOf({ 2: 10, 3: 15 }) });
    expect(planLogStart(log, segments, 900)).toBe(20);
    expect(planDeletions({ ...log, logStartOffset: 20 }, segments)).toEqual([overlapping]);
  });

  it('does not count failed uploads for retention.bytes (KAFKA-17062)', () => {
    described(segments, [0, 19]);
    for (let i = 0; i < 5; i++) described(segments, [20, 29], { state: COPY_STARTED });
    expect(planLogStart(logWith({ retentionBytes: 201 }), segments, 0)).toBe(0);
  });

  it('counts a segment with several epochs once (KAFKA-15479)', () => {
    described(segments, [0, 9], { epochs: { 0: 0, 1: 3, 2: 6 } });
    described(segments, [10, 19], { epochs: { 2: 10 } });
    const epochs = { leaderEpochCache: epochsOf({ 0: 0, 1: 3, 2: 6 }) };
    const startFor = (retentionBytes: number) => planLogStart(logWith({ retentionBytes }, epochs), segments, 0);
    expect([400, 300, 200].map(startFor)).toEqual([0, 10, 20]);
  });

  it('deletes an expired segment only after the log start has passed it (KAFKA-15352)', () => {
    described(segments, [0, 19]);
    const log = logWith({ retentionBytes: 0 });
    expect([planLogStart(log, segments, 0), planDeletions(log, segments)]).toEqual([20, []]);
  });
});
