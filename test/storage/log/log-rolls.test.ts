import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { DiskMonitor } from '../../../src/storage/directories/disk-monitor.ts';
import { PRODUCER_HISTORY } from '../../../src/storage/file-names.ts';
import type { LogConfig } from '../../../src/storage/log/log-config.ts';
import type { OpenLogOptions } from '../../../src/storage/log/open-log-options.ts';
import { decodeProducerSnapshot } from '../../../src/storage/producers/producer-snapshot.ts';
import { FaultyFiles } from '../faulty-files.ts';
import { batch, logConfig, openLog, readAll, removeDirectory, temporaryDirectory, testContext } from '../support.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(() => removeDirectory(directory));

const SNAPSHOT = '00000000000000000002.snapshot';
const TIME_INDEX = '00000000000000000000.timeindex';
const NEW_LOG = '00000000000000000002.log';

function slowLog(config: Partial<LogConfig> = {}, options: Partial<OpenLogOptions> = {}) {
  const files = new FaultyFiles();
  const base = testContext({ files });
  const disk = new DiskMonitor(base.clock, directory, base.logger);
  disk.recordWrite(300);
  const context = { ...base, disk };
  const log = openLog(context, directory, { config: logConfig({ segmentBytes: 400, ...config }), ...options });
  log.assignEpochStartOffset(0);
  const append = (baseSequence: number) =>
    log.appendAsLeader(batch({ producerId: 9, producerEpoch: 0, baseSequence, valueBytes: 100 }), 0);
  const runNext = () => files.threadedWrites.values().next().value?.wait();
  const runAll = () => {
    while (files.threadedWrites.size > 0) runNext();
  };
  const read = (name: string) => fs.readFileSync(join(log.path, name));
  const names = () => fs.readdirSync(log.path).sort();
  const bases = () => log.segments.map(({ baseOffset }) => baseOffset);
  return { log, files, context, append, runNext, runAll, read, names, bases };
}

/** Returns a log with two records in a full segment, and the third and fourth waiting for a thread to roll. */
function rolling(config: Partial<LogConfig> = {}) {
  const slow = slowLog(config);
  slow.append(0);
  slow.runAll();
  for (const sequence of [1, 2, 3]) slow.append(sequence);
  slow.runNext();
  return slow;
}

/** Returns a log whose first segment a thread is about to rename, and a slice that was read from that segment. */
function deleting() {
  const slow = rolling({ retentionMs: 1 });
  slow.runAll();
  const slice = slow.log.read(0, 1000, { maxOffset: 2, minOneBatch: true });
  slow.log.updateHighWatermark(2);
  slow.context.clock.ms += 1000;
  expect(slow.log.deleteOldSegments()).toBe(1);
  return { ...slow, slice };
}

describe('a roll on a slow disk', () => {
  it('leaves every file to a thread', async () => {
    const { log, files, runNext, runAll, read, names, bases } = rolling();
    expect([bases(), log.logEndOffset, read(TIME_INDEX).length]).toEqual([[0], 2, 0]);
    expect(names().filter((name) => name.includes('2.'))).toEqual([]);
    runNext();
    expect([bases(), read(TIME_INDEX).length, read(NEW_LOG).length]).toEqual([[0, 2], 12, 0]);
    // The producer state already included the third and fourth record when the segment rolled.
    expect(decodeProducerSnapshot(read(SNAPSHOT), '').toArray()).toMatchObject([{ batches: { lastSequence: 1 } }]);
    const open = vi.spyOn(files, 'openSync');
    runAll();
    await log.flush();
    expect(open.mock.calls.filter(([path, mode]) => mode === 'create' && path.includes('2.'))).toEqual([]);
    expect(readAll(log).map(({ baseOffset }) => baseOffset)).toEqual([0, 1, 2, 3]);
    await log.close();
  });

  it.each([/timeindex$/, /snapshot$/])(
    'fails, and keeps the segment from retention, if %s does not fit',
    async (path) => {
      const { log, files, context, append, runAll, read, names, bases } = rolling({ retentionMs: 1 });
      const written = log.unfinishedWrites;
      files.failWith({ operation: 'write', path, code: 'ENOSPC' });
      runAll();
      await expect(written).rejects.toThrow('Error while appending');
      log.updateHighWatermark(2);
      context.clock.ms += 1000;
      expect([log.deleteOldSegments(), bases(), names().includes(NEW_LOG)]).toEqual([0, [0], false]);
      files.heal();
      expect(append(2)).toMatchObject({ baseOffset: 2, duplicate: false });
      expect([bases(), read(TIME_INDEX).length, context.failures]).toEqual([[0, 2], 12, []]);
      await log.close();
    },
  );

  it('truncates the index entries that a failed roll has written', () => {
    const { log, files, runAll, read } = rolling();
    files.failWith({ operation: 'write', path: /snapshot$/, code: 'ENOSPC' });
    runAll();
    log.truncateTo(0);
    expect(read(TIME_INDEX)).toHaveLength(0);
    log.abandon();
  });

  it('is undone by a truncation that arrives meanwhile', () => {
    const { log, files, append, runAll, names } = rolling();
    log.truncateTo(1);
    expect([files.threadedWrites.size, names().filter((name) => name.includes('2.'))]).toEqual([0, []]);
    expect(append(1)).toMatchObject({ baseOffset: 1, duplicate: false });
    runAll();
    log.abandon();
  });

  it('ends before the directory is renamed', () => {
    const { log, context, runAll, bases } = rolling();
    log.rename(join(directory, 'moved-0'));
    runAll();
    expect([bases(), readAll(log).length, context.failures]).toEqual([[0, 2], 4, []]);
    log.abandon();
  });

  it('takes the log offline if the disk fails', () => {
    const { log, files, context, runAll } = rolling();
    files.failWith({ operation: 'write', path: /snapshot$/, code: 'EIO' });
    runAll();
    expect(context.failures).toHaveLength(1);
    log.abandon();
  });

  it('keeps the indexes of an empty segment within segment.index.bytes', async () => {
    const { log, append, runAll } = slowLog({ segmentBytes: 1e6, segmentIndexBytes: 48, indexIntervalBytes: 0 });
    for (let sequence = 0; sequence < 20; sequence++) append(sequence);
    runAll();
    expect(Math.max(...log.segments.map(({ offsetIndex }) => offsetIndex.entries * 8))).toBeLessThanOrEqual(48);
    await log.close();
  });
});

describe('the first append on a slow disk', () => {
  it('opens no file before a thread has, and then rolls a full segment', async () => {
    const first = slowLog();
    for (const sequence of [0, 1]) first.append(sequence);
    await first.log.close();
    const { log, files, append, runAll, bases } = slowLog({}, { topicId: null, recoveryPoint: 2 });
    // Loads the producer's older batches.
    append(1);
    const open = vi.spyOn(files, 'openSync');
    append(2);
    append(3);
    expect(open).not.toHaveBeenCalled();
    runAll();
    expect([bases(), log.logEndOffset]).toEqual([[0, 2], 4]);
    await log.close();
  });
});

describe('retention on a slow disk', () => {
  const firstSegment = (names: string[]) => names.filter((name) => /^0+\.\w+$/.test(name));

  it('renames in a thread, and removes the files after the delay', async () => {
    const { log, context, runAll, names, slice } = deleting();
    expect([log.logStartOffset, firstSegment(names()).length]).toEqual([2, 3]);
    runAll();
    expect([firstSegment(names()), slice.toBuffer().length]).toEqual([[], slice.sizeInBytes]);
    context.timers.advance(log.config.fileDeleteDelayMs);
    await vi.waitFor(() => expect(context.logger.matching(/Deleted log/)).toHaveLength(1), 30_000);
    expect(names().filter((name) => name.endsWith('.deleted'))).toEqual([]);
    await log.close();
  });

  it("saves the producer's deleted batches in a thread", async () => {
    const { log, runAll, names } = deleting();
    expect(names()).not.toContain(PRODUCER_HISTORY);
    runAll();
    expect(decodeProducerSnapshot(fs.readFileSync(join(log.path, PRODUCER_HISTORY)), '').toArray()).toHaveLength(2);
    await log.close();
  });

  it('lets a reader find a segment that the thread has just renamed', () => {
    const { log, slice } = deleting();
    const path = join(log.path, '00000000000000000000.log');
    fs.renameSync(path, `${path}.deleted`);
    expect(slice.toBuffer()).toHaveLength(slice.sizeInBytes);
    log.abandon();
  });

  it('leaves no records without their indexes if it is interrupted', () => {
    const { log, files, context, runAll, names } = deleting();
    files.failWith({ operation: 'rename', path: /\d{20}\./, code: 'EIO', after: 1 });
    runAll();
    expect([names().includes('00000000000000000000.log'), context.failures.length]).toEqual([false, 1]);
    log.abandon();
  });

  it('does not rename the files of a new segment with the same name', () => {
    const { log, append, runAll } = deleting();
    log.truncateFullyAndStartAt(0);
    append(0);
    runAll();
    expect(fs.statSync(join(log.path, '00000000000000000000.log')).size).toBeGreaterThan(0);
    log.abandon();
  });

  it('ends before the log is closed', async () => {
    const { log, files, names } = deleting();
    await log.close();
    expect([files.threadedWrites.size, firstSegment(names())]).toEqual([0, []]);
  });

  it('rolls an expired active segment in a thread, while appends wait', async () => {
    const { log, context, append, runAll, bases } = slowLog({ retentionMs: 1 });
    append(0);
    runAll();
    log.updateHighWatermark(1);
    context.clock.ms += 1000;
    expect([log.deleteOldSegments(), append(1).baseOffset, bases()]).toEqual([0, 1, [0]]);
    runAll();
    expect([log.deleteOldSegments(), bases(), log.logEndOffset]).toEqual([1, [1], 2]);
    await log.close();
  });
});

describe('a truncation on a slow disk', () => {
  it('is synced in a thread before the next append is written', () => {
    const { log, files, append, runNext, runAll } = rolling({ segmentBytes: 1e6 });
    runAll();
    const synced = vi.spyOn(files, 'noteSynced');
    log.truncateTo(1, true);
    append(1);
    expect(synced).not.toHaveBeenCalled();
    runNext();
    expect([synced.mock.calls.length, log.logEndOffset]).toEqual([1, 1]);
    runAll();
    expect(log.logEndOffset).toBe(2);
    log.abandon();
  });

  it('takes the log offline if the sync fails, even on a full disk', () => {
    const { log, files, context, runAll } = rolling({ segmentBytes: 1e6 });
    runAll();
    files.failWith({ operation: 'sync', path: /log$/, code: 'ENOSPC' });
    log.truncateTo(1, true);
    runAll();
    expect(context.failures).toEqual([expect.stringContaining('after a truncation')]);
    log.abandon();
  });
});
