import {
  closeSync,
  cpSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { RecordBatch } from '../../../src/protocol/batch/batch.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import type { Thread } from '../../../src/runtime/runtime.ts';
import { DEFAULT_CLEANER_SETTINGS } from '../../../src/storage/cleaner/cleaner-settings.ts';
import type { LogDirectory } from '../../../src/storage/directories/log-directory.ts';
import { LogManager } from '../../../src/storage/directories/log-manager.ts';
import type { LogManagerOptions } from '../../../src/storage/directories/log-manager-options.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { LineLogger, logConfig, readAll, removeDirectory, TOPIC_ID, temporaryDirectory } from '../support.ts';
import { type Keyed, keyedBatch, recordsOf, tableOf } from './support.ts';

let directory: string;
let logger: LineLogger;
const managers: LogManager[] = [];
/** The machine may be busy. */
const POLL_OPTIONS = { timeout: 10_000 };

const config = logConfig({
  cleanupPolicy: { delete: false, compact: true },
  segmentBytes: 2000,
  minCleanableDirtyRatio: 0.01,
});

async function open(options: Partial<LogManagerOptions> = {}): Promise<LogManager> {
  const manager = await LogManager.open({
    ...nodeRuntime,
    startThread: undefined,
    directories: [directory],
    logger,
    configOf: () => config,
    onDirectoryFailure: ({ reason }) => {
      throw new Error(reason);
    },
    onBug: (failure) => {
      throw failure;
    },
    cleaner: { ...DEFAULT_CLEANER_SETTINGS, backoffMs: 10 },
    ...options,
  });
  managers.push(manager);
  return manager;
}

function logOf(manager: LogManager, overrides: Partial<typeof config> = {}): UnifiedLog {
  return manager.getOrCreateLog({ topic: 't', partition: 0, topicId: TOPIC_ID, config: { ...config, ...overrides } });
}

function write(log: UnifiedLog, records: readonly Keyed[]): void {
  for (const record of records) log.appendAsLeader(keyedBatch([record]), 1);
  log.highWatermark = log.logEndOffset;
}

const updates = (count: number, keys: number, word = 'v'): Keyed[] =>
  Array.from({ length: count }, (_, i) => ({ key: `k${i % keys}`, value: `${word}${i}` }));

/** With the clock stopped, the search for a dirty log fits into one slice, so the cleaning starts at once. */
function startCleaning(manager: LogManager, log: UnifiedLog): void {
  const nowMs = nodeRuntime.clock.monotonicMs();
  using _ = vi.spyOn(nodeRuntime.clock, 'monotonicMs').mockReturnValue(nowMs);
  manager.start();
  expect(manager.cleaner.isCleaning(log)).toBe(true);
}

/** Waits until everything below the active segment is clean. */
async function cleaned(log: UnifiedLog): Promise<void> {
  const end = () => log.segments.at(-1)?.baseOffset ?? 0;
  await expect.poll(() => log.cleaning.checkpoint, POLL_OPTIONS).toBe(end());
}

beforeEach(() => {
  directory = temporaryDirectory();
  logger = new LineLogger();
});

afterEach(() => {
  for (const manager of managers.splice(0)) manager.abandon();
  removeDirectory(directory);
});

describe('the log cleaner', () => {
  it('gives a cleaned segment the modification time of the newest one that it replaces', async () => {
    let most = 0;
    // The second cleaning merges the segments that the first one shrank.
    for (const word of ['first', 'second']) {
      const manager = await open();
      const log = logOf(manager);
      write(log, updates(300, 5, word));
      const ages = log.segments.map(({ baseOffset, log: { path } }, i) => {
        utimesSync(path, 1_600_000_000 + i, 1_600_000_000 + i);
        return { baseOffset, seconds: 1_600_000_000 + i };
      });
      manager.start();
      await cleaned(log);
      const { segments } = log;
      for (const [i, segment] of segments.slice(0, -1).entries()) {
        const end = segments[i + 1]?.baseOffset ?? 0;
        const replaced = ages.filter(({ baseOffset }) => baseOffset >= segment.baseOffset && baseOffset < end);
        most = Math.max(most, replaced.length);
        expect(Math.floor(statSync(segment.log.path).mtimeMs / 1000)).toBe(replaced.at(-1)?.seconds);
      }
      await manager.shutdown();
    }
    expect(most).toBeGreaterThan(1);
  });

  it.each([false, true])(
    'keeps the last value of each key, its order and its offset (in a thread: %s)',
    async (own) => {
      const manager = await open(own ? { startThread: nodeRuntime.startThread } : {});
      const log = logOf(manager);
      write(log, updates(500, 7));
      const before = recordsOf(log);
      const size = log.sizeInBytes;
      manager.start();
      await cleaned(log);
      const after = recordsOf(log);
      expect(tableOf(after)).toEqual(tableOf(before));
      const byOffset = new Map(before.map((record) => [record.offset, record]));
      for (const record of after) expect(record).toEqual(byOffset.get(record.offset));
      expect(after.map(({ offset }) => offset)).toEqual(after.map(({ offset }) => offset).sort((a, b) => a - b));
      expect(log.sizeInBytes).toBeLessThan(size / 10);
      await manager.shutdown();
      expect(readFileSync(join(directory, 'cleaner-offset-checkpoint'), 'utf8')).toBe(
        `0\n1\nt 0 ${log.cleaning.checkpoint}\n`,
      );
      expect(readdirSync(join(directory, 't-0')).filter((name) => /cleaned|swap/.test(name))).toEqual([]);
    },
  );

  it('keeps a segment readable for a reader while it is replaced twice', async () => {
    const manager = await open();
    const log = logOf(manager);
    write(log, updates(60, 3));
    const slice = log.read(0, 1 << 20, { maxOffset: log.logEndOffset, minOneBatch: true });
    const before = Buffer.from(slice.toBuffer());
    manager.start();
    await cleaned(log);
    write(log, updates(60, 3, 'w'));
    await cleaned(log);
    expect(slice.toBuffer()).toEqual(before);
  });

  it('is idle while log.cleaner.enable is false, and starts when that changes', async () => {
    const settings = { ...DEFAULT_CLEANER_SETTINGS, backoffMs: 5 };
    const manager = await open({ cleaner: { ...settings, threads: 0 } });
    const log = logOf(manager);
    write(log, updates(100, 3));
    manager.start();
    expect(manager.cleaner.lanes).toEqual([]);
    manager.cleaner.update({ ...settings, isEnabled: false });
    manager.cleaner.start();
    expect(manager.cleaner.lanes).toEqual([]);
    manager.cleaner.update(settings);
    manager.cleaner.start();
    await cleaned(log);
    expect(recordsOf(log).length).toBeLessThan(40);
  });

  it('reads and writes no more than log.cleaner.io.max.bytes.per.second', async () => {
    const manager = await open({
      cleaner: { ...DEFAULT_CLEANER_SETTINGS, backoffMs: 5, ioBufferBytes: 2000, ioMaxBytesPerSecond: 100_000 },
    });
    const log = logOf(manager);
    write(log, updates(400, 3));
    const bytes = log.sizeInBytes;
    const started = performance.now();
    manager.start();
    await cleaned(log);
    // Everything is read twice.
    expect(performance.now() - started).toBeGreaterThan((2 * bytes) / 100 - 200);
  });

  it('keeps the cleaner checkpoint of a log that moved to another directory', async () => {
    const directories = ['a', 'b'].map((name) => join(directory, name));
    const manager = await open({ directories });
    const log = logOf(manager);
    write(log, updates(100, 3));
    manager.start();
    await cleaned(log);
    const target = manager.directories.find(({ logs }) => !logs.has(log)) as LogDirectory;
    const future = manager.futures.create(log, target);
    for (const { bytes, start, end } of readAll(log)) future.appendAsFollower(Buffer.from(bytes.subarray(start, end)));
    expect(manager.futures.promote(log, future)).toBe(true);
    expect(manager.getLog('t', 0)?.cleaning.checkpoint).toBe(log.cleaning.checkpoint);
    expect(tableOf(recordsOf(future)).size).toBe(3);
    await manager.shutdown();
    expect(readFileSync(join(target.path, 'cleaner-offset-checkpoint'), 'utf8')).toContain('t 0 ');
  });

  it('does not resurrect deleted keys in a log that was cleaned while it moved', async () => {
    const directories = ['a', 'b'].map((name) => join(directory, name));
    const manager = await open({ directories });
    const log = logOf(manager, { deleteRetentionMs: 0 });
    write(log, [{ key: 'deleted', value: 'old' }]);
    write(log, updates(100, 3));
    write(log, [{ key: 'deleted', value: null }]);
    write(log, updates(100, 3));
    const target = manager.directories.find(({ logs }) => !logs.has(log)) as LogDirectory;
    const future = manager.futures.create(log, target);
    for (const { bytes, start, end } of readAll(log)) future.appendAsFollower(Buffer.from(bytes.subarray(start, end)));
    future.highWatermark = future.logEndOffset;
    manager.start();
    await cleaned(log);
    expect(manager.futures.promote(log, future)).toBe(true);
    for (let round = 0; round < 3; round++) {
      write(future, updates(100, 3));
      await cleaned(future);
    }
    expect([...tableOf(recordsOf(future)).keys()].sort()).toEqual(['k0', 'k1', 'k2']);
  });

  it('leaves the reserved disk space to metadata, and resumes when space is freed', async () => {
    let usableBytes = 1 << 20;
    const freeBytesSync = () => ({ totalBytes: 1 << 30, usableBytes });
    const files = Object.assign(Object.create(nodeRuntime.files), { freeBytesSync });
    const manager = await open({ files, cleaner: { ...DEFAULT_CLEANER_SETTINGS, backoffMs: 5 } });
    usableBytes = 1 << 30;
    const log = logOf(manager);
    write(log, updates(100, 3));
    usableBytes = 1 << 20;
    manager.start();
    await expect.poll(() => logger.matching(/; will retry/).length, POLL_OPTIONS).toBeGreaterThan(1);
    expect(log.cleaning.checkpoint).toBeNull();
    usableBytes = 1 << 30;
    await cleaned(log);
  });

  it('leaves a corrupt log unchanged and logs an error', async () => {
    const manager = await open();
    const log = logOf(manager);
    write(log, updates(100, 3));
    const size = log.sizeInBytes;
    const file = openSync(join(directory, 't-0', '00000000000000000000.log'), 'r+');
    writeSync(file, 'damage', 70);
    closeSync(file);
    manager.start();
    await expect.poll(() => manager.cleaner.uncleanable.size, POLL_OPTIONS).toBe(1);
    expect(log.sizeInBytes).toBe(size);
    expect(log.health.failure).toBeNull();
    expect(logger.matching(/Marking its partition \(t-0\) as uncleanable: Record batch at position 0/)).toHaveLength(1);
  });

  it('continues with other logs if one cannot be read', async () => {
    const manager = await open();
    const broken = manager.getOrCreateLog({
      ...{ topic: 'broken', partition: 0, topicId: TOPIC_ID },
      config: { ...config, maxCompactionLagMs: 1 },
    });
    const log = logOf(manager);
    for (const each of [broken, log]) write(each, updates(100, 3));
    const file = openSync(join(directory, 'broken-0', '00000000000000000000.log'), 'r+');
    writeSync(file, Buffer.alloc(20), 0, 20, 0);
    closeSync(file);
    manager.start();
    await cleaned(log);
    expect([...manager.cleaner.uncleanable]).toEqual([broken]);
  });

  it('starts a new thread if one exits unexpectedly', async () => {
    let threads = 0;
    const startThread = (worker: string): Promise<Thread> => {
      if (++threads > 1) return nodeRuntime.startThread?.(worker) as Promise<Thread>;
      let ended = (_: Error | null): void => {};
      return Promise.resolve({
        post: () => ended(Object.assign(new Error('out of memory'), { code: 'ERR_WORKER_OUT_OF_MEMORY' })),
        onMessage: () => {},
        onEnd: (call) => {
          ended = call;
        },
        stop: async () => {},
      });
    };
    const manager = await open({ startThread });
    const logs = ['a', 'b'].map((topic) => manager.getOrCreateLog({ topic, partition: 0, topicId: TOPIC_ID, config }));
    for (const log of logs) write(log, updates(100, 3));
    manager.start();
    await expect.poll(() => logs.filter(({ cleaning }) => cleaning.checkpoint !== null).length, POLL_OPTIONS).toBe(1);
    expect(manager.cleaner.uncleanable.size).toBe(1);
  });

  it('stops even while a thread is starting', async () => {
    const ended: string[] = [];
    let begin = () => {};
    const startThread = async (): Promise<Thread> => {
      await new Promise<void>((resolve) => {
        begin = resolve;
      });
      const stop = async () => void ended.push('thread');
      return { post: () => {}, onMessage: () => {}, onEnd: () => {}, stop };
    };
    const manager = await open({ startThread });
    const log = logOf(manager);
    write(log, updates(100, 3));
    startCleaning(manager, log);
    const stopped = manager.cleaner.stop();
    begin();
    await stopped;
    expect(ended).toEqual(['thread']);
  });

  it('caps the checkpoint of a log that a crash has truncated', async () => {
    const manager = await open();
    const log = logOf(manager);
    write(log, updates(200, 50));
    manager.start();
    await cleaned(log);
    const wasClean = log.cleaning.checkpoint as number;
    await manager.shutdown();
    for (const name of readdirSync(join(directory, 't-0'))) {
      if (/^\d{20}\./.test(name) && Number.parseInt(name, 10) > 0) rmSync(join(directory, 't-0', name));
    }
    const again = (await open()).getLog('t', 0) as UnifiedLog;
    expect(again.logEndOffset).toBeLessThan(wasClean);
    expect(again.cleaning.checkpoint).toBe(again.logEndOffset);
  });

  it('discards its work if the log is truncated meanwhile', async () => {
    const manager = await open();
    const log = logOf(manager);
    write(log, updates(200, 3));
    startCleaning(manager, log);
    log.truncateTo(35);
    expect(recordsOf(log).length).toBe(35);
    write(log, updates(200, 3, 'w'));
    const table = tableOf(recordsOf(log));
    await cleaned(log);
    expect(tableOf(recordsOf(log))).toEqual(table);
  });

  it('finds the largest remaining timestamp after the record with the largest one was cleaned', async () => {
    const manager = await open();
    const log = logOf(manager);
    // The batch is its producer's last, so it is retained without its record.
    const old = keyedBatch([{ key: 'a', value: 'old', timestamp: 1_700_000_009_000 }], {
      producerId: 7,
      producerEpoch: 0,
      baseSequence: 0,
    });
    log.appendAsLeader(old, 1);
    write(log, updates(100, 3));
    write(log, [{ key: 'a', value: 'new', timestamp: 1_700_000_005_000 }]);
    write(log, updates(100, 3));
    manager.start();
    await cleaned(log);
    const latest = recordsOf(log).find(({ key }) => key === 'a');
    expect(log.offsetOfMaxTimestamp()).toEqual({ offset: latest?.offset, timestamp: 1_700_000_005_000 });
  });
});

describe('tombstones', () => {
  const deletion: Keyed[] = [
    { key: 'gone', value: 'v' },
    { key: 'gone', value: null },
  ];
  const remains = (log: UnifiedLog) => recordsOf(log).flatMap(({ key, value }) => (key === 'gone' ? [value] : []));
  const cleanAgain = (log: UnifiedLog) => {
    write(log, updates(30, 2));
    return cleaned(log);
  };

  it.each(['replicas', 'future'] as const)(
    'are kept until the %s have them, and the removal is recorded',
    async (copy) => {
      const manager = await open();
      const log = logOf(manager, { deleteRetentionMs: 0 });
      log.tombstones[copy] = { replicatedEnd: 1, logEndOffset: 1 };
      write(log, deletion);
      manager.start();
      for (const _ of [1, 2]) await cleanAgain(log);
      expect([remains(log), log.tombstones.removedEnd]).toEqual([[null], 0]);
      log.tombstones[copy] = { replicatedEnd: 2, logEndOffset: 2 };
      for (const _ of [1, 2]) await cleanAgain(log);
      expect(remains(log)).toEqual([]);
      await manager.shutdown();
      expect(logOf(await open()).tombstones.removedEnd).toBe(2);
    },
  );

  it('get their full time although the expiry time lagged when they were first cleaned', async () => {
    let lagMs = 3 * 86_400_000;
    const { clock } = nodeRuntime;
    const manager = await open({ clock: { ...clock, expiryMs: () => clock.nowMs() - lagMs } });
    const log = logOf(manager, { deleteRetentionMs: 86_400_000 });
    write(log, deletion);
    manager.start();
    for (const _ of [1, 2]) await cleanAgain(log);
    lagMs = 0;
    for (const _ of [1, 2]) await cleanAgain(log);
    expect(remains(log)).toEqual([null]);
  });

  it('are kept for a replica that starts over while the cleaner runs', async () => {
    const manager = await open();
    const log = logOf(manager, { deleteRetentionMs: 0 });
    write(log, deletion);
    manager.start();
    await cleanAgain(log);
    const { tombstones } = log;
    vi.spyOn(tombstones, 'record').mockImplementationOnce(async () => {
      tombstones.replicas = { replicatedEnd: 0 };
    });
    await cleanAgain(log);
    expect(remains(log)).toEqual([null]);
  });

  it('delete their records in an old copy that the cleaner checkpoint calls clean', async () => {
    const manager = await open();
    const log = logOf(manager, { deleteRetentionMs: 0 });
    write(log, deletion);
    log.cleaning.checkpoint = 2;
    manager.start();
    for (const _ of [1, 2]) await cleanAgain(log);
    expect(remains(log)).toEqual([]);
  });

  it('delete their records in old segments that were copied over the cleaned ones', async () => {
    const start = async () => {
      const manager = await open({ configOf: () => ({ ...config, deleteRetentionMs: 0 }) });
      return { manager, log: logOf(manager, { deleteRetentionMs: 0 }) };
    };
    const first = await start();
    const copy = temporaryDirectory();
    onTestFinished(() => removeDirectory(copy));
    write(first.log, [...deletion, ...updates(30, 2)]);
    await first.log.flush();
    cpSync(first.log.path, copy, { recursive: true });
    first.manager.start();
    await cleaned(first.log);
    await first.manager.shutdown();

    const unchanged = await start();
    expect(unchanged.log.tombstones.cleanEnd).toBeGreaterThan(2);
    await unchanged.manager.shutdown();

    cpSync(copy, first.log.path, { recursive: true });
    const { manager, log } = await start();
    expect(remains(log)).toEqual(['v', null]);
    // No other replica can fill the gap.
    log.gaps.accept();
    manager.start();
    for (const _ of [1, 2]) await cleanAgain(log);
    expect(remains(log)).toEqual([]);
  });
});

describe('emptied batches', () => {
  it('are not kept for segments that retain nothing', async () => {
    const manager = await open();
    const log = logOf(manager);
    write(log, updates(300, 2));
    manager.start();
    await cleaned(log);
    expect([log.segments.length, readAll(log).filter(({ recordCount }) => recordCount === 0)]).toEqual([2, []]);
  });

  it("are omitted from the middle of a consumer's read", async () => {
    const manager = await open();
    const log = logOf(manager);
    for (const [producerId, key] of [...'abbbcc'].entries())
      log.appendAsLeader(keyedBatch([{ key, value: 'v' }], { producerId, producerEpoch: 0, baseSequence: 0 }), 1);
    log.highWatermark = 6;
    log.roll();
    manager.start();
    await cleaned(log);
    const slice = log.read(0, 1 << 20, { maxOffset: 6, minOneBatch: true, skipsEmptyBatches: true });
    expect(RecordBatch.all(slice.toBuffer()).map(({ baseOffset }) => baseOffset)).toEqual([0, 3, 5]);
    expect(readAll(log)).toHaveLength(6);
  });

  it('are skipped for consumers across segments, except the last visible one', async () => {
    const manager = await open();
    const log = logOf(manager);
    for (let producerId = 0; producerId < 80; producerId++)
      log.appendAsLeader(keyedBatch(updates(1, 1), { producerId, producerEpoch: 0, baseSequence: 0 }), 1);
    log.highWatermark = 80;
    log.roll();
    manager.start();
    await cleaned(log);
    const firstOffset = (maxOffset: number, skipsEmptyBatches: boolean) =>
      log.read(0, 1, { maxOffset, minOneBatch: true, skipsEmptyBatches }).toBuffer().readInt32BE(4);
    expect([firstOffset(80, false), firstOffset(80, true), firstOffset(50, true)]).toEqual([0, 79, 49]);
  });
});
