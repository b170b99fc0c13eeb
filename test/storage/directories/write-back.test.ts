import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { unsyncedFiles } from '../../../src/runtime/files/unsynced-files.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { HintedFiles, STEP_BYTES } from '../hinted-files.ts';
import { batch } from '../support.ts';
import { a, b, DIR_A, DIR_B, open, request, useDirectories } from './managers.ts';

useDirectories();

async function setUp(isUnsynced = false) {
  const files = new HintedFiles();
  const opened = await open({ files: isUnsynced ? unsyncedFiles(files) : files });
  onTestFinished(() => opened.manager.abandon());
  const logOf = (partition: number, directoryId = DIR_A): UnifiedLog =>
    opened.manager.getOrCreateLog(request('t', partition, { directoryId }));
  const pass = async (): Promise<void> => {
    opened.timers.advance(50);
    await nextTurn();
  };
  /** Returns the hints since the last call, in steps. */
  const takeHints = (): number[][] =>
    files.hints.splice(0).map(({ position, length }) => [position / STEP_BYTES, (position + length) / STEP_BYTES]);
  return { ...opened, files, logOf, pass, takeHints };
}

function batchOf(steps: number): Buffer {
  const bytes = steps * STEP_BYTES;
  const overhead = batch({ valueBytes: bytes }).length - bytes;
  return batch({ valueBytes: bytes - overhead });
}

function grow(log: UnifiedLog, steps: number): void {
  log.appendAsLeader(batchOf(steps), 0);
}

describe('early write-back', () => {
  it('covers each whole step once, after the append and without advancing the recovery point', async () => {
    const { logOf, pass, takeHints } = await setUp();
    const log = logOf(0);
    grow(log, 40.5);
    expect(takeHints()).toEqual([]);
    await pass();
    expect(takeHints()).toEqual([[0, 40]]);
    grow(log, 0.25);
    await pass();
    expect(takeHints()).toEqual([]);
    grow(log, 0.5);
    grow(log, 1);
    await pass();
    expect(takeHints()).toEqual([[40, 42]]);
    expect(log.recoveryPoint).toBe(0);
  });

  it('covers replicated records, and appends that a thread writes to a slow disk', async () => {
    const { manager, logOf, pass, takeHints } = await setUp();
    const log = logOf(0);
    log.appendAsFollower(batchOf(40.5));
    await pass();
    log.assignEpochStartOffset(0);
    manager.directories[0]?.disk.recordWrite(300);
    grow(log, 2);
    await pass();
    expect(takeHints()).toEqual([[0, 40]]);
    log.finishWrites();
    await pass();
    expect(takeHints()).toEqual([[40, 42]]);
  });

  it('leaves a quiet directory to the kernel, also after it has been busy', async () => {
    const { logOf, timers, pass, takeHints } = await setUp();
    const log = logOf(0);
    grow(log, 40.5);
    await pass();
    takeHints();
    timers.advance(20_000);
    for (let second = 0; second < 50; second++) {
      grow(log, 3);
      timers.advance(1000);
      await pass();
    }
    expect(takeHints()).toEqual([]);
  });

  it('leaves slow partitions alone in a busy directory', async () => {
    const { files, logOf, pass } = await setUp();
    grow(logOf(0), 40.5);
    for (let partition = 1; partition <= 20; partition++) grow(logOf(partition), 0.9);
    await pass();
    expect(files.hints.map(({ path }) => path)).toEqual([logOf(0).segments[0]?.log.path]);
  });

  it('spreads evenly filled partitions over the passes', async () => {
    const { logOf, pass, takeHints } = await setUp();
    grow(logOf(0), 60.5);
    const logs = Array.from({ length: 20 }, (_, index) => logOf(index + 1));
    for (const log of logs) grow(log, 1);
    await pass();
    takeHints();
    const counts: number[] = [];
    for (let quarter = 0; quarter < 4; quarter++) {
      for (const log of logs) grow(log, 0.25);
      await pass();
      counts.push(takeHints().length);
    }
    expect(counts).toEqual([5, 5, 6, 4]);
  });

  it('writes a burst back over several passes, in which the files take turns', async () => {
    const { logOf, pass, takeHints } = await setUp();
    grow(logOf(0), 150.5);
    grow(logOf(1), 5);
    const passes: number[][][] = [];
    for (let count = 0; count < 4; count++) {
      await pass();
      passes.push(takeHints());
    }
    expect(passes.map((hints) => hints.join(' '))).toEqual(['0,64', '0,4 64,124', '124,150', '']);
  });

  it('makes smaller passes for a minute after a write has waited for the disk', async () => {
    const { manager, logOf, timers, pass, takeHints } = await setUp();
    manager.directories[0]?.disk.recordWrite(100);
    grow(logOf(0), 40.5);
    for (let count = 0; count < 3; count++) await pass();
    expect(takeHints().join(' ')).toBe('0,16 16,32 32,40');
    timers.advance(60_000);
    grow(logOf(0), 40);
    await pass();
    expect(takeHints()).toEqual([[40, 80]]);
  });

  it('writes back again what replaces truncated records', async () => {
    const { logOf, pass, takeHints } = await setUp();
    const log = logOf(0);
    grow(log, 40.5);
    grow(log, 5);
    await pass();
    grow(log, 5);
    log.truncateTo(1);
    grow(log, 2);
    takeHints();
    await pass();
    expect(takeHints()).toEqual([[40, 42]]);
  });

  it('does not reopen the file of a closed log', async () => {
    const { logOf, pass, takeHints } = await setUp();
    const log = logOf(0);
    grow(log, 40.5);
    log.abandon();
    await pass();
    expect([takeHints(), log.segments[0]?.log.handle]).toEqual([[], null]);
  });

  it('delays no append, flush or other directory while a hint hangs', async () => {
    const { files, logOf, pass } = await setUp();
    files.outcome = (path) => (path.startsWith(a) ? new Promise(() => {}) : Promise.resolve());
    const logs = [logOf(0), logOf(1, DIR_B)];
    for (let round = 0; round < 3; round++) {
      for (const log of logs) grow(log, 40);
      await pass();
    }
    await logOf(0).flush();
    expect(logOf(0).recoveryPoint).toBe(3);
    expect(files.hints.map(({ path }) => (path.startsWith(a) ? a : b))).toEqual([a, b, b, b]);
  });

  it('flushes instead, in larger steps, once a hint has failed', async () => {
    const { files, logger, failures, logOf, pass } = await setUp();
    files.outcome = () => Promise.reject(new Error('no such call'));
    const log = logOf(0);
    grow(log, 40.5);
    await pass();
    await expect.poll(() => log.recoveryPoint).toBe(1);
    grow(log, 2);
    await pass();
    expect(log.recoveryPoint).toBe(1);
    grow(log, 2);
    await pass();
    await expect.poll(() => log.recoveryPoint).toBe(3);
    expect([files.hints.length, failures, logger.matching(/flushing them: no such call/).length]).toEqual([1, [], 1]);
  });

  it('takes the directory offline if the flush after a failed hint fails too', async () => {
    const { files, failures, logOf, pass } = await setUp();
    const log = logOf(0);
    files.outcome = () => Promise.reject(new Error('EIO'));
    files.failWith({ operation: 'sync', path: /\.log$/, code: 'EIO', times: 1 });
    grow(log, 40.5);
    await pass();
    await expect.poll(() => failures.length).toBe(1);
    expect(log.recoveryPoint).toBe(0);
  });

  it('leaves files that are never synced in the page cache', async () => {
    const { logOf, pass, takeHints } = await setUp(true);
    grow(logOf(0), 40.5);
    await pass();
    expect(takeHints()).toEqual([]);
  });
});
