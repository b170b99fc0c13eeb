import fs from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { loadQuorumLog } from '../../../src/raft/log/quorum-log.ts';
import { SnapshotFiles, snapshotBatches } from '../../../src/raft/log/snapshot-files.ts';
import type { SnapshotId } from '../../../src/raft/raft-client.ts';
import { MetadataLog } from '../../../src/server/quorum/metadata-log.ts';
import { DiskMonitor } from '../../../src/storage/directories/disk-monitor.ts';
import { FaultyFiles } from '../../storage/faulty-files.ts';
import { batch, removeDirectory, temporaryDirectory, testContext } from '../../storage/support.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(() => removeDirectory(directory));

const context = testContext();
const settings = () => ({ directory, segmentBytes: 300, segmentMs: 1_000_000 });

function openSnapshots(): SnapshotFiles {
  const snapshots = new SnapshotFiles(context.files, context.timers, `${directory}/__cluster_metadata-0`);
  snapshots.open();
  return snapshots;
}

it('reopens a log that was trimmed at a snapshot within a segment', async () => {
  const log = MetadataLog.open(context, settings());
  for (let offset = 0; offset < 20; offset++) log.append(batch({ baseOffset: offset, partitionLeaderEpoch: 1 }));
  const snapshots = openSnapshots();
  const snapshot = { endOffset: 13, epoch: 1 };
  const head = { lastContainedLogTimestampMs: 1, kraftVersion: 0, voters: [], nowMs: 1, epoch: 1 };
  await snapshots.write(snapshot, snapshotBatches(head, []));
  log.deleteBefore(snapshot);
  expect(log.startOffset()).toBe(13);
  await log.close();

  // No checkpoint stores the log start offset, so the log starts at its first segment again.
  const again = MetadataLog.open(context, settings());
  expect(again.startOffset()).toBeGreaterThan(0);
  expect(again.startOffset()).toBeLessThan(13);
  expect(loadQuorumLog(again, openSnapshots(), []).latest).toMatchObject({ kraftVersion: 0, voters: [] });
  expect([again.startOffset(), again.endOffset()]).toEqual([again.startOffset(), 20]);
  await again.close();
});

it('truncates a batch torn by a power failure instead of reading it as a legacy message', async () => {
  const log = MetadataLog.open(context, settings());
  for (let offset = 0; offset < 3; offset++) log.append(batch({ baseOffset: offset, partitionLeaderEpoch: 1 }));
  await log.close();
  const path = `${directory}/__cluster_metadata-0/00000000000000000000.log`;
  const bytes = fs.readFileSync(path);
  // The next page was not written.
  bytes.fill(0, 2 * batch().length + 14);
  fs.writeFileSync(path, bytes);
  const again = MetadataLog.open(context, settings());
  expect(again.endOffset()).toBe(2);
  await again.close();
});

describe('a segment that lost its end in a power failure while the next one survived', () => {
  const torn = '00000000000000000003.log';
  const write = async (snapshot: SnapshotId | null) => {
    const log = MetadataLog.open(context, { ...settings(), segmentBytes: 3 * batch().length });
    for (let offset = 0; offset < 12; offset++) log.append(batch({ baseOffset: offset, partitionLeaderEpoch: 1 }));
    const snapshots = openSnapshots();
    const head = { lastContainedLogTimestampMs: 1, kraftVersion: 0, voters: [], nowMs: 1, epoch: 1 };
    if (snapshot !== null) await snapshots.write(snapshot, snapshotBatches(head, []));
    await log.close();
    fs.truncateSync(`${directory}/__cluster_metadata-0/${torn}`, batch().length);
  };
  const reopen = () => {
    const log = MetadataLog.open(context, settings());
    loadQuorumLog(log, openSnapshots(), []);
    return log;
  };

  it('ends the log at the gap, so that the voter does not claim missing records', async () => {
    await write(null);
    const log = reopen();
    expect([log.startOffset(), log.endOffset()]).toEqual([0, 4]);
    log.append(batch({ baseOffset: 4, partitionLeaderEpoch: 2 }));
    await log.close();
  });

  it('is deleted if a snapshot covers the gap, keeping the later segments', async () => {
    await write({ endOffset: 8, epoch: 1 });
    const log = reopen();
    expect([log.startOffset(), log.endOffset()]).toEqual([6, 12]);
    await log.close();
  });

  it('ends the log if the snapshot covers only part of the gap', async () => {
    await write({ endOffset: 5, epoch: 1 });
    const log = reopen();
    expect([log.startOffset(), log.endOffset(), log.lastEpoch()]).toEqual([5, 5, 1]);
    await log.close();
  });
});

it('a log that continues after a snapshot knows the epoch before its start, even after reopening', async () => {
  const log = MetadataLog.open(context, settings());
  const snapshots = openSnapshots();
  const snapshot = { endOffset: 200, epoch: 5 };
  const head = { lastContainedLogTimestampMs: 1, kraftVersion: 0, voters: [], nowMs: 1, epoch: 5 };
  await snapshots.write(snapshot, snapshotBatches(head, []));
  log.truncateFully(snapshot);
  log.append(batch({ baseOffset: 200, partitionLeaderEpoch: 7 }));
  await log.close();

  const again = MetadataLog.open(context, settings());
  loadQuorumLog(again, openSnapshots(), []);
  expect([again.startOffset(), again.endOffset(), again.lastEpoch()]).toEqual([200, 201, 7]);
  again.truncateTo(200);
  expect([again.startOffset(), again.endOffset(), again.lastEpoch()]).toEqual([200, 200, 5]);
  await again.close();
});

it('records buffered on a full disk count as part of the log in epoch lookups', () => {
  const files = new FaultyFiles();
  const log = MetadataLog.open(testContext({ files }), { ...settings(), segmentBytes: 1_000_000 });
  log.append(batch({ baseOffset: 0, partitionLeaderEpoch: 1 }));
  log.append(batch({ baseOffset: 1, partitionLeaderEpoch: 3 }));
  files.failWith({ operation: 'write', path: /\.log$/, code: 'ENOSPC' });
  log.append(batch({ baseOffset: 2, partitionLeaderEpoch: 3 }));
  log.append(batch({ baseOffset: 3, partitionLeaderEpoch: 5 }));
  expect([log.endOffset(), log.lastEpoch()]).toEqual([4, 5]);
  expect([1, 2, 3, 4, 5, 6].map((epoch) => log.endOffsetForEpoch(epoch))).toEqual([
    { offset: 1, epoch: 1 },
    { offset: 1, epoch: 1 },
    { offset: 3, epoch: 3 },
    { offset: 3, epoch: 3 },
    { offset: 4, epoch: 5 },
    { offset: 4, epoch: 5 },
  ]);
});

it('records buffered on a full disk are readable, so that a committed topic deletion can free space', () => {
  const files = new FaultyFiles();
  const log = MetadataLog.open(testContext({ files }), { ...settings(), segmentBytes: 1_000_000 });
  const batches = [0, 1, 2, 3].map((baseOffset) => batch({ baseOffset, partitionLeaderEpoch: 1 }));
  log.append(batches[0] as Buffer);
  files.failWith({ operation: 'write', path: /\.log$/, code: 'ENOSPC' });
  log.append(Buffer.concat(batches.slice(1, 3)));
  log.append(batches[3] as Buffer);
  expect(log.waitsForSpace()).toBe(true);
  const found = [0, 1, 2, 3, 4].map((offset) => Buffer.from(log.read(offset, 1)));
  expect(found).toEqual([batches[0], Buffer.concat(batches.slice(1, 3)), batches[2], batches[3], Buffer.alloc(0)]);
  // A snapshot may extend beyond the file.
  log.deleteBefore({ endOffset: 3, epoch: 1 });
  expect([log.startOffset(), log.endOffset()]).toEqual([0, 4]);
});

it('is also stalled when only the epoch checkpoint lacks space, so that the node can stop', async () => {
  const files = new FaultyFiles();
  const log = MetadataLog.open(testContext({ files }), settings());
  files.failWith({ operation: 'replace', path: /leader-epoch-checkpoint/, code: 'ENOSPC' });
  log.append(batch({ baseOffset: 0, partitionLeaderEpoch: 1 }));
  void log.sync();
  await log.whenStalled();
});

it('stays stalled when changes are buffered while the epoch checkpoint is finally written', async () => {
  const files = new FaultyFiles();
  const context = testContext({ files });
  const log = MetadataLog.open(context, settings());
  files.failWith({ operation: 'replace', path: /leader-epoch-checkpoint/, code: 'ENOSPC', times: 1 });
  log.append(batch({ baseOffset: 0, partitionLeaderEpoch: 1 }));
  const synced = log.sync();
  await log.whenStalled();
  context.timers.advance(500);
  // The next attempt is now in progress.
  await Promise.resolve();
  files.failWith({ operation: 'write', path: /\.log$/, code: 'ENOSPC' });
  log.append(batch({ baseOffset: 1, partitionLeaderEpoch: 1 }));
  await synced;
  await log.whenStalled();
});

it.each([
  ['the leader of a later epoch does not have it', (log: MetadataLog) => log.truncateTo(1)],
  ['a snapshot has it', (log: MetadataLog) => log.truncateFully({ endOffset: 9, epoch: 1 })],
])('nothing is waiting for space once %s', async (_why, cut) => {
  const files = new FaultyFiles();
  const log = MetadataLog.open(testContext({ files }), { ...settings(), segmentBytes: 1_000_000 });
  log.append(batch({ baseOffset: 0, partitionLeaderEpoch: 1 }));
  files.failWith({ operation: 'write', path: /\.log$/, code: 'ENOSPC' });
  log.append(batch({ baseOffset: 1, partitionLeaderEpoch: 1 }));
  await log.whenStalled();
  cut(log);
  const stalled = vi.fn();
  void log.whenStalled().then(stalled);
  await new Promise(setImmediate);
  // A stopping node hands over its partitions unless its metadata is stalled.
  expect(stalled).not.toHaveBeenCalled();
});

describe('on a slow disk', () => {
  const at = (baseOffset: number, partitionLeaderEpoch: number) => batch({ baseOffset, partitionLeaderEpoch });

  function openSlow() {
    const files = new FaultyFiles();
    const slow = testContext({ files });
    const disk = new DiskMonitor(slow.clock, directory, slow.logger);
    const log = MetadataLog.open({ ...slow, disk }, { ...settings(), segmentBytes: 1_000_000 });
    log.append(at(0, 1));
    disk.recordWrite(300);
    const runWrites = () => {
      for (const write of files.threadedWrites) write.wait();
    };
    return { files, log, runWrites, timers: slow.timers };
  }

  it('serves appended batches from memory, and syncs them after a thread has written them', async () => {
    const { log, runWrites } = openSlow();
    log.append(Buffer.concat([at(1, 3), at(2, 5)]));
    const synced = log.sync();
    log.append(at(3, 5));
    expect([log.partitionLog.logEndOffset, log.endOffset(), log.waitsForSpace()]).toEqual([1, 4, false]);
    expect(Buffer.from(log.read(2, 1000))).toEqual(at(2, 5));
    runWrites();
    await synced;
    expect([log.partitionLog.recoveryPoint, log.endOffset()]).toEqual([3, 4]);
    await log.close();
    expect(log.partitionLog.logEndOffset).toBe(4);
  });

  it('reports the epochs of batches that are not written yet', async () => {
    const { log } = openSlow();
    log.append(Buffer.concat([at(1, 3), at(2, 5)]));
    expect(log.lastEpoch()).toBe(5);
    expect([2, 4, 6].map((epoch) => log.endOffsetForEpoch(epoch))).toEqual([
      { epoch: 1, offset: 1 },
      { epoch: 3, offset: 2 },
      { epoch: 5, offset: 3 },
    ]);
    await log.close();
  });

  it('truncates exactly at the offset while a write is in progress', async () => {
    const { log } = openSlow();
    log.append(Buffer.concat([at(1, 1), at(2, 1)]));
    const synced = log.sync();
    log.append(at(3, 1));
    log.truncateTo(2);
    expect([log.endOffset(), log.partitionLog.logEndOffset]).toEqual([2, 2]);
    await synced;
    await log.close();
  });

  it('leaves the backlog of a full disk to a thread once a write has succeeded', async () => {
    const { files, log, runWrites, timers } = openSlow();
    log.append(at(1, 1));
    files.failWith({ operation: 'write', path: /\.log$/, code: 'ENOSPC', times: 1 });
    const synced = log.sync();
    runWrites();
    await log.whenStalled();
    for (let offset = 2; offset < 10; offset++) log.append(at(offset, 1));
    await new Promise(setImmediate);
    timers.advance(500);
    await new Promise(setImmediate);
    expect([log.partitionLog.logEndOffset, log.waitsForSpace()]).toEqual([2, false]);
    runWrites();
    await synced;
    expect(log.partitionLog.recoveryPoint).toBe(10);
    await log.close();
  });

  it('waits for space if the thread finds the disk full', async () => {
    const { files, log, runWrites, timers } = openSlow();
    log.append(at(1, 1));
    files.failWith({ operation: 'write', path: /\.log$/, code: 'ENOSPC', partialBytes: 9, times: 1 });
    const synced = log.sync();
    runWrites();
    await log.whenStalled();
    expect([log.waitsForSpace(), log.endOffset()]).toEqual([true, 2]);
    await new Promise(setImmediate);
    timers.advance(500);
    await synced;
    expect(log.partitionLog.recoveryPoint).toBe(2);
    await log.close();
  });
});
