/**
 * Repeats a short run of a log directory. Each time, a different disk call fails or is the last before a kill or power
 * failure. What the next start-up finds is compared with the operations that were requested.
 */
import { describe, expect, it } from 'vitest';
import { KtsError } from '../../../src/base/kts-error.ts';
import type { RecordBatch } from '../../../src/protocol/batch/batch.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { LogManager } from '../../../src/storage/directories/log-manager.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import type { CrashKind, DiskOperation } from '../../support/sim/disk.ts';
import { outside } from '../../support/sim/outside.ts';
import { DIRECTORY, hostOf, NEEDS_SPACE, run, SEED } from '../simulated-runs.ts';
import { batch, LineLogger, logConfig, readAll, TOPIC_ID } from '../support.ts';

/** Longer than a page, so that a power failure can lose a page from its middle. */
const recordOf = (number: number) => `v${String(number).padStart(2, '0')}`.padEnd(3000, '.');
const config = logConfig({
  retentionMs: -1,
  segmentBytes: 3 * batch({ value: recordOf(0) }).length,
  indexIntervalBytes: 1,
});
const request = { topic: 't', partition: 0, topicId: TOPIC_ID, config };

/** The possible content of the log, indexed by offset from 0. */
type Content = readonly string[];

/** The operations requested so far, which determine what the log may and must contain. */
class History {
  now: Content = [];
  /** Every state of the log since it was last fully durable, including the one being written. */
  versions: Content[] = [[]];
  /** The content that must survive a power failure. */
  durable: Content = [];
  start = 0;
  refused = 0;

  /** Returns a copy of the current state. Work in the rest of the turn after a crash has no effect. */
  copy(): History {
    return Object.assign(new History(), this, { versions: [...this.versions] });
  }

  /** Changes the log. A rejected change leaves it as it was, unless the log fails partway through. */
  change(log: UnifiedLog, next: Content, change: () => void): boolean {
    if (log.health.failure !== null) return this.attempt(change);
    this.versions.push(next);
    this.durable = this.durable.slice(0, next.length);
    const isDone = this.attempt(change);
    if (isDone || (log.health.failure !== null && next.length < this.now.length)) this.now = next;
    if (log.health.failure === null) expect(log.logEndOffset).toBe(this.now.length);
    return isDone;
  }

  attempt(run: () => void): boolean {
    try {
      run();
      return true;
    } catch (error) {
      this.#refused(error);
      return false;
    }
  }

  async flush(log: UnifiedLog): Promise<void> {
    const { now } = this;
    try {
      await log.flush();
      // A change that a failed log rejected may still be in its file.
      if (log.health.failure !== null) return;
      this.durable = now;
      this.versions = [now];
    } catch (error) {
      this.#refused(error);
    }
  }

  #refused(error: unknown): void {
    if (!(error instanceof KafkaError)) throw error;
    this.refused++;
  }
}

interface OpenLog {
  readonly manager: LogManager;
  readonly log: UnifiedLog;
}

function openManager(runtime: Runtime, failures: string[] = []): Promise<LogManager> {
  return LogManager.open({
    ...runtime,
    directories: [DIRECTORY],
    logger: new LineLogger(),
    configOf: () => config,
    onDirectoryFailure: ({ reason }) => failures.push(reason),
    onBug: (failure) => {
      throw failure;
    },
  });
}

async function open(runtime: Runtime, failures: string[] = []): Promise<OpenLog> {
  const manager = await openManager(runtime, failures);
  return { manager, log: manager.getOrCreateLog(request) };
}

/** Appends across several segments, flushes, truncates, deletes records, and closes cleanly. */
async function runWorkload({ manager, log }: OpenLog, history: History): Promise<void> {
  let written = 0;
  const sequences = [0, 0, 0];
  const append = (epoch: 1 | 2) => {
    const number = written++;
    const bytes = batch({
      value: recordOf(number),
      producerId: 7,
      producerEpoch: epoch,
      baseSequence: sequences[epoch] ?? 0,
    });
    if (
      history.change(log, [...history.now, `v${String(number).padStart(2, '0')}`], () =>
        log.appendAsLeader(bytes, epoch),
      )
    )
      sequences[epoch] = (sequences[epoch] ?? 0) + 1;
  };
  for (let i = 0; i < 5; i++) append(1);
  await history.flush(log);
  await manager.tasks.checkpointOffsets();
  for (let i = 0; i < 4; i++) append(1);
  history.change(log, history.now.slice(0, 2), () => log.truncateTo(2));
  await manager.tasks.checkpointOffsets();
  for (let i = 0; i < 6; i++) append(2);
  log.updateHighWatermark(6);
  await manager.tasks.checkpointHighWatermarks();
  history.attempt(() => {
    log.deleteRecordsBefore(4);
    history.start = 4;
    log.deleteOldSegments();
  });
  append(2);
  await history.flush(log);
  append(2);
  await manager.shutdown(3);
}

function textOf(one: RecordBatch): string {
  const bytes = Buffer.from(one.bytes.subarray(one.start, one.end)).toString('latin1');
  return (/v\d\d/.exec(bytes) as RegExpExecArray)[0];
}

interface Found {
  readonly start: number;
  /** The content before the first gap. */
  readonly whole: Content;
  readonly isWhole: boolean;
}

/** Returns what the next start-up finds. The log must also accept appends and close cleanly. */
async function restart(runtime: Runtime): Promise<Found> {
  const { manager, log } = await open(runtime);
  const whole: string[] = [];
  let end = log.logStartOffset;
  for (const one of readAll(log)) {
    if (one.baseOffset > end) break;
    whole[one.baseOffset] = textOf(one);
    end = one.nextOffset;
  }
  // A power failure may lose a segment and keep the next one. The log must then report a gap.
  if (end < log.logEndOffset) expect(log.gapAt).not.toBeNull();
  whole.length = end;
  const isWhole = end === log.logEndOffset;
  log.appendAsLeader(batch({ value: recordOf(99) }), 9);
  expect(textOf(readAll(log).at(-1) as RecordBatch)).toBe('v99');
  await manager.shutdown(4);
  return { start: log.logStartOffset, whole, isWhole };
}

function holds({ start, whole }: Found, version: Content): boolean {
  return whole.length <= version.length && whole.every((value, offset) => offset < start || value === version[offset]);
}

describe(`a log directory (KTS_TEST_SEED=${SEED})`, () => {
  it.each<CrashKind>(['kill', 'power'])('keeps durable records after a %s between any two writes', async (kind) => {
    await outside(() => {
      for (let step = 1; ; step++) {
        const what = `${kind} at change ${step}`;
        const host = hostOf(what);
        const history = new History();
        let before: History | null = null;
        host.disk.crashIn(step, () => {
          before = history.copy();
          host.crash(kind);
        });
        run(host, async (runtime) => runWorkload(await open(runtime), history));
        host.disk.noCrash();
        if (before === null) {
          expect(step).toBeGreaterThan(100);
          return;
        }
        expectKept(run(host, restart) as Found, before, kind, what);
      }
    });
  });

  it('rejects any one change that runs out of space, and completes all others', async () => {
    await outside(() => {
      expect(eachFault('ENOSPC', (operation) => NEEDS_SPACE.includes(operation))).toBeGreaterThan(30);
    });
  });

  it('keeps durable records when any disk call fails', async () => {
    await outside(() => {
      expect(eachFault('EIO', () => true)).toBeGreaterThan(150);
    });
  });

  it.each(['ENOSPC', 'EIO'])('keeps the flushed records of a log that was created after %s', async (code) => {
    await outside(() => {
      let refused = 0;
      for (let step = 1; isRefused(step, code); step++) refused++;
      expect(refused).toBeGreaterThan(3);
    });
  });
});

/**
 * Fails one call while creating a log, creates it on the second attempt, and expects a flushed record to survive a
 * power failure. Returns false if the first attempt makes fewer calls than `step`.
 */
function isRefused(step: number, code: string): boolean {
  let refusedAt = '';
  // What a power failure loses is random.
  for (let draw = 0; draw < 5; draw++) {
    const host = hostOf(`${code} ${step} ${draw}`);
    run(host, async (runtime) => {
      const manager = await openManager(runtime);
      let calls = 0;
      host.disk.fault = (operation, path) => {
        if (++calls !== step) return null;
        refusedAt = `${operation} ${path}`;
        return code;
      };
      new History().attempt(() => manager.getOrCreateLog(request));
      host.disk.fault = null;
      const log = manager.getOrCreateLog(request);
      log.appendAsLeader(batch({ value: recordOf(0) }), 1);
      await log.flush();
      host.crash('power');
    });
    expect(run(host, restart)?.whole, `${code} at call ${step}: ${refusedAt}`).toEqual(['v00']);
  }
  return refusedAt !== '';
}

/** Runs once for each possible fault. Returns the number of calls that can fail. */
function eachFault(code: string, concerns: (operation: DiskOperation) => boolean): number {
  for (let step = 1; ; step++) {
    const host = hostOf(`${code} ${step}`);
    const history = new History();
    let calls = 0;
    let what = '';
    host.disk.fault = (operation, path) => {
      if (!concerns(operation) || ++calls !== step) return null;
      what = `${code} at call ${step}: ${operation} ${path}`;
      return code;
    };
    const failures: string[] = [];
    try {
      run(host, async (runtime) => runWorkload(await open(runtime, failures), history));
    } catch (error) {
      // The directory could not be opened and reported that.
      if (!(error instanceof KtsError || error instanceof KafkaError)) throw new Error(what, { cause: error });
    }
    host.disk.fault = null;
    if (what === '') return calls;
    if (code === 'ENOSPC') expect(failures, what).toEqual([]);
    expectKept(run(host, restart) as Found, history, 'kill', what);
  }
}

function expectKept(found: Found, history: History, kind: CrashKind, step: string): void {
  const what = `${step}: ${JSON.stringify({ found, history })}`;
  const { now, durable, versions } = history;
  // A change in progress may be left in any state between before and after.
  if (kind === 'kill') expect(found.isWhole, what).toBe(true);
  const guaranteed = kind === 'power' ? durable : now.slice(0, versions.at(-1)?.length);
  expect(
    versions.some((version) => holds(found, version)),
    what,
  ).toBe(true);
  expect(found.whole.length, what).toBeGreaterThanOrEqual(guaranteed.length);
  if (guaranteed.length > 0) expect(found.start, what).toBeLessThanOrEqual(history.start);
}

it('an offset repaired at start-up survives a power failure', async () => {
  await outside(() => {
    for (let seed = 0; seed < 10; seed++) {
      const host = hostOf(`offset ${seed}`);
      const values = [0, 1].map(recordOf);
      run(host, async (runtime) => {
        const { manager, log } = await open(runtime);
        for (const value of values) log.appendAsLeader(batch({ value }), 1);
        await manager.shutdown();
        const file = runtime.files.openSync(`${DIRECTORY}/t-0/00000000000000000000.log`, 'rw');
        file.writeSync(Buffer.of(1), 0, 1, batch({ value: recordOf(0) }).length);
        file.syncSync();
        file.close();
      });
      run(host, async (runtime) => {
        const { log } = await open(runtime);
        expect(log.logEndOffset).toBe(values.length);
        host.crash('power');
      });
      run(host, async (runtime) => {
        const { manager, log } = await open(runtime);
        expect([seed, ...readAll(log).map(({ baseOffset }) => baseOffset)]).toEqual([seed, 0, 1]);
        manager.abandon();
      });
    }
  });
});

it('a power failure does not bring truncated records back in place of their successors', async () => {
  await outside(() => {
    for (let seed = 0; seed < 30; seed++) {
      const host = hostOf(`truncation ${seed}`);
      run(host, async (runtime) => {
        const { log } = await open(runtime);
        for (const number of [0, 1, 2]) log.appendAsLeader(batch({ value: recordOf(number) }), 1);
        await log.flush();
        log.truncateTo(2);
        for (const number of [3, 4, 5]) log.appendAsLeader(batch({ value: recordOf(number) }), 2);
        host.crash('power');
      });
      expect(run(host, restart)?.whole, `seed ${seed}`).not.toContain('v02');
    }
  });
});
