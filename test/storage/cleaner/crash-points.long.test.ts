/**
 * Cleans a compacted log repeatedly, each time with a fault at a different step: a failed call, a kill or a power
 * failure. All records were durable beforehand, so the next start-up must find the last value of each key.
 */
import { describe, expect, it } from 'vitest';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { DEFAULT_CLEANER_SETTINGS } from '../../../src/storage/cleaner/cleaner-settings.ts';
import { LogManager } from '../../../src/storage/directories/log-manager.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import type { CrashKind, DiskOperation } from '../../support/sim/disk.ts';
import { outside } from '../../support/sim/outside.ts';
import type { SimHost } from '../../support/sim/sim-host.ts';
import { DIRECTORY, hostOf, NEEDS_SPACE, run, SEED } from '../simulated-runs.ts';
import { LineLogger, logConfig, TOPIC_ID } from '../support.ts';
import { committedRecords, type Keyed, keyedBatch, tableOf } from './support.ts';
// The simulation cannot wait for a module that loads while it runs.
import '../../../src/storage/cleaner/main-thread-cleaner.ts';

const config = logConfig({
  cleanupPolicy: { delete: false, compact: true },
  segmentBytes: 600,
  minCleanableDirtyRatio: 0,
  indexIntervalBytes: 100,
  deleteRetentionMs: 0,
});
const request = { topic: 't', partition: 0, topicId: TOPIC_ID, config };

const KEYS = 7;
const WRITTEN: readonly Keyed[] = Array.from({ length: 20 }, (_, i) => ({
  key: `k${i % KEYS}`,
  value: i % 5 === 4 ? null : `v${i}`.padEnd(30, '.'),
}));
/** The final record fills a segment, so that everything before it can be cleaned. */
const LAST: Keyed = { key: 'last', value: 'x'.repeat(500) };
const TABLE = tableOf([...WRITTEN, LAST]);

function open(runtime: Runtime, failures: string[]): Promise<LogManager> {
  return LogManager.open({
    ...runtime,
    directories: [DIRECTORY],
    logger: new LineLogger(),
    configOf: () => config,
    onDirectoryFailure: ({ reason }) => failures.push(reason),
    onBug: (failure) => {
      throw failure;
    },
    cleaner: { ...DEFAULT_CLEANER_SETTINGS, backoffMs: 100 },
  });
}

/** Cleans until nothing is left to clean or the disk has failed. */
async function clean(runtime: Runtime, manager: LogManager, log: UnifiedLog): Promise<void> {
  manager.cleaner.start();
  for (let i = 0; i < 100 && log.health.failure === null; i++) {
    if (log.cleaning.checkpoint === log.segments.at(-1)?.baseOffset) break;
    await new Promise<void>((resolve) => runtime.timers.after(50, resolve));
  }
  await manager.cleaner.stop();
}

/** `begin` is called once all records are durable. */
async function live(runtime: Runtime, failures: string[], begin: () => void): Promise<void> {
  const manager = await open(runtime, failures);
  const log = manager.getOrCreateLog(request);
  for (const record of [...WRITTEN, LAST]) log.appendAsLeader(keyedBatch([record]), 1);
  log.highWatermark = log.logEndOffset;
  await log.flush();
  await manager.tasks.checkpointOffsets();
  begin();
  await clean(runtime, manager, log);
  await manager.shutdown();
}

/** Checks what the next start-up finds, before and after it cleans the log itself. */
function expectWhole(host: SimHost, what: string): void {
  const found = run(host, async (runtime) => {
    const manager = await open(runtime, []);
    const log = manager.getOrCreateLog(request);
    log.highWatermark = log.logEndOffset;
    const before = { gapAt: log.gapAt, table: tableOf(committedRecords(log)) };
    await clean(runtime, manager, log);
    const left = committedRecords(log);
    // Tombstones may remain.
    const after = { table: tableOf(left), isClean: left.length <= KEYS + 1 };
    const names = runtime.files.listSync(`${DIRECTORY}/t-0`).filter((name) => /cleaned|swap/.test(name));
    await manager.shutdown();
    return { before, after, names };
  });
  expect(found, what).toEqual({
    before: { gapAt: null, table: TABLE },
    after: { table: TABLE, isClean: true },
    names: [],
  });
}

describe(`cleaning a log (KTS_TEST_SEED=${SEED})`, () => {
  it.each<CrashKind>(['kill', 'power'])(
    'neither loses nor resurrects records after a %s between any two writes',
    async (kind) => {
      await outside(() => {
        for (let step = 1; ; step++) {
          const host = hostOf(`clean ${kind} ${step}`);
          let hasCrashed = false;
          const crash = (): void => {
            hasCrashed = true;
            host.crash(kind);
          };
          run(host, (runtime) => live(runtime, [], () => host.disk.crashIn(step, crash)));
          host.disk.noCrash();
          expectWhole(host, `${kind} at change ${step}`);
          if (hasCrashed) continue;
          expect(step).toBeGreaterThan(50);
          return;
        }
      });
    },
  );

  it('resumes when there is space again', async () => {
    await outside(() => expect(eachFault('ENOSPC', (operation) => NEEDS_SPACE.includes(operation))).toBeGreaterThan(8));
  });

  it('loses nothing when any call to the disk fails', async () => {
    await outside(() => expect(eachFault('EIO', () => true)).toBeGreaterThan(100));
  });
});

/** Cleans once for each possible fault. Returns the number of calls that can fail. */
function eachFault(code: string, concerns: (operation: DiskOperation) => boolean): number {
  for (let step = 1; ; step++) {
    const host = hostOf(`clean ${code} ${step}`);
    let calls = 0;
    let what = '';
    const failures: string[] = [];
    run(host, (runtime) =>
      live(runtime, failures, () => {
        host.disk.fault = (operation, path) => {
          if (!concerns(operation) || ++calls !== step) return null;
          what = `${code} at call ${step}: ${operation} ${path}`;
          return code;
        };
      }),
    );
    host.disk.fault = null;
    if (what === '') return calls;
    if (code === 'ENOSPC') expect(failures, what).toEqual([]);
    expectWhole(host, what);
  }
}
