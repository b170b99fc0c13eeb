/** The objects of an uploaded segment, and the local retention around the upload. */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { RemoteSegment } from '../../../src/storage/remote/remote-segments.ts';
import { MemoryStore } from '../../support/memory-store.ts';
import { batch, openLog, TOPIC_ID } from '../support.ts';
import { OffloadedLog } from './offloaded-log.ts';

let logs: OffloadedLog;

beforeEach(() => {
  logs = new OffloadedLog();
  for (let i = 0; i < 6; i++) {
    logs.append(batch({ valueBytes: 300, timestamp: 1000 + i }), i >> 1);
    if (i % 3 === 2) logs.log.roll();
  }
});

afterEach(() => logs.remove());

describe('an upload', () => {
  it('reads an intact producer snapshot in the thread pool', async () => {
    const rebuild = vi.spyOn(logs.log, 'snapshotBefore');
    const torn = logs.local(2);
    writeFileSync(torn.pathOf('.snapshot'), 'torn');
    await logs.offload();
    expect(rebuild.mock.calls.map(([segment]) => segment.baseOffset)).toEqual([torn.baseOffset]);
  });

  it("writes the objects of Aiven's plugin", async () => {
    const local = logs.local(1);
    const read = (suffix: string) => readFileSync(local.pathOf(suffix));
    const [log, index, timeIndex] = [read('.log'), read('.index'), read('.timeindex')];
    const snapshot = readFileSync(logs.local(2).pathOf('.snapshot'));
    const epochs = Buffer.from('0\n3\n0 0\n1 2\n2 4\n');
    await logs.offload();
    const segment = logs.segments.finished[1] as RemoteSegment;
    expect(logs.pathOf(segment, '.log')).toContain(`t-${TOPIC_ID}/0/00000000000000000003-${segment.id}.log`);
    expect(readFileSync(logs.pathOf(segment, '.log'))).toEqual(log);
    expect(readFileSync(logs.pathOf(segment, '.indexes'))).toEqual(Buffer.concat([index, timeIndex, snapshot, epochs]));
    expect(JSON.parse(readFileSync(logs.pathOf(segment, '.rsm-manifest'), 'utf8'))).toMatchObject({
      version: '1',
      chunkIndex: { type: 'fixed', originalFileSize: log.length, finalTransformedChunkSize: log.length },
      segmentIndexes: { timestamp: { position: index.length, size: timeIndex.length }, transaction: null },
      compression: false,
      remoteLogSegmentMetadata: {
        startOffset: 3,
        endOffset: 5,
        maxTimestampMs: 1005,
        segmentLeaderEpochs: { 1: 3, 2: 4 },
      },
    });
  });

  it.each([7, 11, 400, -1])('rejects a segment with a flipped byte at %i', async (position) => {
    const { path } = logs.local(0).log;
    const bytes = readFileSync(path);
    const at = (position + bytes.length) % bytes.length;
    bytes.writeUInt8(bytes.readUInt8(at) ^ 4, at);
    writeFileSync(path, bytes);
    await expect(logs.uploadOf(0).checkRecords()).rejects.toThrow(path);
  });

  it('writes the same bytes in every attempt', async () => {
    const store = new MemoryStore();
    const upload = logs.uploadOf(1);
    const attempt = async (nowMs: number) => {
      await upload.run({ store, admit: async () => {}, chunkBytes: 1, brokerId: 1, nowMs });
      return new Map(store.bucket.objects);
    };
    const first = await attempt(1);
    logs.log.deleteRecordsBefore(3);
    logs.log.start.beginCheckpoint()?.();
    expect(await attempt(2)).toEqual(first);
  });

  it('fails if the log is truncated meanwhile', async () => {
    const admit = async () => void logs.log.truncateTo(5);
    const upload = logs.uploadOf(1).run({ store: logs.store, admit, chunkBytes: 1, brokerId: 1, nowMs: 0 });
    await expect(upload).rejects.toThrow(/ends early|has changed/);
  });
});

describe('the local log', () => {
  const baseOffsets = () => logs.log.segments.map(({ baseOffset }) => baseOffset);

  it('keeps expired segments until they have been copied, and keeps its start and its epochs', () => {
    expect(logs.log.deleteOldSegments()).toBe(0);
    logs.log.offloadedEnd = 5;
    logs.log.deleteOldSegments();
    expect(baseOffsets()).toEqual([3, 6]);
    expect(logs.log).toMatchObject({ logStartOffset: 0, localStartOffset: 3 });
    expect(logs.log.leaderEpochCache.epochFor(0)).toBe(0);
  });

  it('rolls an expired active segment, so that it can be copied', async () => {
    logs.append(batch(), 2);
    await logs.offload();
    expect(baseOffsets()).toEqual([6, 7]);
  });

  it('starts at its first local segment once it is no longer tiered', async () => {
    await logs.offload();
    logs.log.updateConfig(logs.twin.config);
    expect(logs.log).toMatchObject({ logStartOffset: 6, offloadedEnd: 0 });
    expect(logs.log.leaderEpochCache.entries).toEqual([{ epoch: 2, startOffset: 6 }]);
  });

  it('starts over if it is truncated before its first local segment', async () => {
    await logs.offload();
    logs.log.truncateTo(4);
    expect(logs.log).toMatchObject({ logStartOffset: 0, logEndOffset: 0, offloadedEnd: 0 });
  });

  it.each([
    ['keeps a start beyond the records that a crash has left', 6, 16],
    ["ignores a deleted predecessor's start if it has never had a record", 0, 0],
  ])('%s', (_, endOffset, expected) => {
    const { path, config } = logs.log;
    if (endOffset === 0) logs.log.truncateFullyAndStartAt(0);
    logs.log.abandon();
    const reopened = openLog(logs.context, '', { path, config, topicId: null, clean: false, logStartOffset: 16 });
    expect(reopened).toMatchObject({ logStartOffset: expected, logEndOffset: expected });
    reopened.abandon();
  });

  it('has its epochs and open transactions after a restart from remote storage and a crash', async () => {
    logs.append(batch({ producerId: 7, producerEpoch: 0, isTransactional: true }), 2);
    logs.log.roll();
    const { twin, log } = logs;
    twin.updateConfig(log.config);
    const snapshot = log.snapshotBefore(logs.local(3));
    twin.restartAfterRemote({ logStartOffset: 1, localStartOffset: 7, epochs: log.leaderEpochCache.entries, snapshot });
    twin.abandon();
    const options = { path: twin.path, config: log.config, topicId: null, clean: false, logStartOffset: 1 };
    const reopened = openLog(logs.context, '', options);
    expect(reopened).toMatchObject({ logStartOffset: 1, localStartOffset: 7, highWatermark: 7, lastStableOffset: 6 });
    expect([1, 3, 6].map((offset) => reopened.leaderEpochCache.epochFor(offset))).toEqual([0, 1, 2]);
    reopened.abandon();
  });
});
