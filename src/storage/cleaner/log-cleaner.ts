/**
 * Cleans a node's compacted logs, dirtiest first (Kafka's LogCleaner). Worker threads do the file I/O; this class
 * chooses logs and swaps in their segments, which takes a few renames.
 *
 * A log may be truncated, moved or deleted at any time, in which case the work is discarded and the log is chosen again
 * later. A log that cannot be cleaned is skipped until the next restart.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Logger } from '../../base/logger.ts';
import type { Clock, Files, Runtime, Timers } from '../../runtime/runtime.ts';
import { expiryTimeMs } from '../../runtime/scheduling/expiry-time.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import { isDiskError, isShortage } from '../log/log-context.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import { syncDirectory } from '../sync-directory.ts';
import { buildCleanerJob } from './build-job.ts';
import { type CleanableRange, cleanableRange } from './cleanable.ts';
import { removeAllCleaned } from './cleaned-files.ts';
import { type CleanedSegment, type CleanerStats, CleaningAborted } from './cleaner-job.ts';
import type { CleanerSettings } from './cleaner-settings.ts';
import { type CleanerThread, WorkerCleanerThread } from './cleaner-thread.ts';
import { firstTimestampMs } from './first-timestamp.ts';

export interface LogCleanerOptions {
  readonly files: Files;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly settings: CleanerSettings;
  readonly logs: () => Iterable<UnifiedLog>;
  /** Reports whether the log is still one of `logs`. */
  readonly isCurrent: (log: UnifiedLog) => boolean;
  readonly startThread: () => Promise<CleanerThread>;
  /** Writes the checkpoint of the log's directory. */
  readonly checkpoint: (log: UnifiedLog) => Promise<void>;
  readonly onDirectoryFailure: (path: string, message: string, cause: unknown) => void;
}

interface Choice {
  readonly log: UnifiedLog;
  readonly range: CleanableRange;
}

/** One of the `log.cleaner.threads`. Its thread exists only while there is work. */
interface Lane {
  readonly id: number;
  thread: CleanerThread | null;
  /** Set if the thread could not be started or exited unexpectedly. */
  isDead: boolean;
  last: CleanerStats | null;
  wake: () => void;
  /** Resolves when the lane has stopped. */
  done: Promise<void>;
}

export class LogCleaner {
  /** The highest dirty ratio seen in the last check. */
  dirtiestRatio = 0;
  /** The most by which `max.compaction.lag.ms` was exceeded in the last check. */
  maxOverdueMs = 0;
  #lastRunMs: number;
  readonly #options: LogCleanerOptions;
  readonly #logger: Logger;
  #settings: CleanerSettings;
  #lanes: Lane[] = [];
  readonly #inProgress = new Set<UnifiedLog>();
  readonly #uncleanable = new Set<UnifiedLog>();
  readonly #requested = new WeakSet<UnifiedLog>();
  /** Logs that could not be cleaned for lack of space, and the time at which to retry each. */
  readonly #postponed = new Map<UnifiedLog, number>();

  constructor(options: LogCleanerOptions) {
    this.#options = options;
    this.#logger = options.logger.named('kafka.log.LogCleaner');
    this.#settings = options.settings;
    this.#lastRunMs = options.clock.monotonicMs();
  }

  get lanes(): readonly Readonly<Pick<Lane, 'isDead' | 'last'>>[] {
    return this.#lanes;
  }

  get msSinceLastRun(): number {
    return this.#options.clock.monotonicMs() - this.#lastRunMs;
  }

  get uncleanable(): ReadonlySet<UnifiedLog> {
    return this.#uncleanable;
  }

  isCleaning(log: UnifiedLog): boolean {
    return this.#inProgress.has(log);
  }

  start(): void {
    if (!this.#settings.isEnabled || this.#lanes.length > 0) return;
    this.#logger.info('Starting the log cleaner');
    for (let id = 0; id < this.#settings.threads; id++) {
      const lane: Lane = { id, thread: null, isDead: false, last: null, wake: () => {}, done: Promise.resolve() };
      this.#lanes.push(lane);
      lane.done = this.#run(lane);
    }
  }

  /** Aborts cleanings in progress and removes their files. */
  async stop(): Promise<void> {
    if (this.#lanes.length === 0) return;
    this.#logger.info('Shutting down the log cleaner.');
    await Promise.all(this.abandon().map(({ done }) => done));
  }

  /** Stops immediately without removing any files. */
  abandon(): readonly Lane[] {
    const lanes = this.#lanes;
    this.#lanes = [];
    for (const lane of lanes) {
      lane.wake();
      void this.#endThread(lane);
    }
    return lanes;
  }

  /** Makes these logs due whatever their dirty ratio, until each has been cleaned or has nothing to clean. */
  request(logs: Iterable<UnifiedLog>): void {
    for (const log of logs) this.#requested.add(log);
    for (const lane of this.#lanes) lane.wake();
  }

  isRequested(log: UnifiedLog): boolean {
    return this.#requested.has(log);
  }

  /** As in Kafka, changing the settings restarts the cleaner. */
  update(settings: CleanerSettings): void {
    if (isDeepStrictEqual(settings, this.#settings)) return;
    const isRunning = this.#lanes.length > 0;
    this.#settings = settings;
    if (!isRunning) return;
    void this.stop();
    this.start();
  }

  async #run(lane: Lane): Promise<void> {
    while (this.#lanes.includes(lane)) {
      if (await this.#cleanFilthiest(lane)) continue;
      await this.#endThread(lane);
      await this.#sleep(lane);
    }
  }

  #sleep(lane: Lane): Promise<void> {
    return new Promise((resolve) => {
      if (!this.#lanes.includes(lane)) return resolve();
      const timer = this.#options.timers.after(this.#settings.backoffMs, resolve, { unref: true });
      lane.wake = () => {
        timer.cancel();
        resolve();
      };
    });
  }

  /** Returns false if there was nothing to do. */
  async #cleanFilthiest(lane: Lane): Promise<boolean> {
    const scan = this.#findFilthiest(lane);
    const filthiest = scan instanceof Promise ? await scan : scan;
    if (filthiest === null) return false;
    // The log may have changed since its slice, or another lane may have taken it.
    const { log } = filthiest;
    const range = this.#isServed(log) ? this.#rangeOf(lane, log, expiryTimeMs(this.#options.clock)) : null;
    if (range?.isDue !== true) return true;
    const choice = { log, range };
    this.#inProgress.add(log);
    try {
      lane.thread ??= await this.#startThread();
      lane.isDead = false;
    } catch (error) {
      lane.isDead = true;
      this.#inProgress.delete(choice.log);
      this.#logger.error(`${nameOf(lane)}: The thread cannot be started`, error);
      return false;
    }
    try {
      // The cleaner may have been stopped while the thread was starting.
      if (!this.#lanes.includes(lane)) throw new CleaningAborted();
      await this.#clean(lane, lane.thread, choice);
    } catch (error) {
      // The thread itself may have failed. A thread that was terminated leaves its files on disk.
      await this.#endThread(lane);
      removeAllCleaned(this.#options.files, choice.log.path);
      this.#failed(choice.log, error);
    } finally {
      this.#inProgress.delete(choice.log);
    }
    return true;
  }

  async #startThread(): Promise<CleanerThread> {
    const thread = await this.#options.startThread();
    thread.setRate(this.#settings.ioMaxBytesPerSecond / this.#settings.threads);
    return thread;
  }

  /** Finds the dirtiest log that is due. Returns a promise if that takes more than one slice. */
  #findFilthiest(lane: Lane): Choice | null | Promise<Choice | null> {
    const nowMs = expiryTimeMs(this.#options.clock);
    this.#lastRunMs = this.#options.clock.monotonicMs();
    for (const log of this.#uncleanable) if (!this.#isServed(log)) this.#uncleanable.delete(log);
    for (const log of this.#postponed.keys()) if (!this.#isServed(log)) this.#postponed.delete(log);
    const found = { dirtiestRatio: 0, maxOverdueMs: 0, filthiest: null as Choice | null };
    const scanning = inSlices(this.#options, this.#options.logs(), (log) => {
      const range = this.#rangeOf(lane, log, nowMs);
      if (range === null) return;
      found.dirtiestRatio = Math.max(found.dirtiestRatio, range.dirtyRatio);
      found.maxOverdueMs = Math.max(found.maxOverdueMs, range.overdueMs);
      if (range.isDue && range.dirtyRatio > (found.filthiest?.range.dirtyRatio ?? 0)) found.filthiest = { log, range };
    });
    const finish = (): Choice | null => {
      this.dirtiestRatio = found.dirtiestRatio;
      this.maxOverdueMs = found.maxOverdueMs;
      return found.filthiest;
    };
    return scanning?.then(finish) ?? finish();
  }

  /** Returns null if the lane may not clean the log, or the log's files cannot be read. */
  #rangeOf(lane: Lane, log: UnifiedLog, nowMs: number): CleanableRange | null {
    if (!this.#isCandidate(log) || !this.#lanes.includes(lane)) return null;
    try {
      const range = cleanableRange(log, { nowMs, lastStableOffset: log.lastStableOffset, firstTimestampMs });
      if (range.warning !== null) this.#logger.warn(range.warning);
      if (range.warning !== null) log.cleaning.checkpoint = range.firstDirtyOffset;
      if (range.cleanableBytes === 0) this.#requested.delete(log);
      return this.#requested.has(log) ? { ...range, isDue: true } : range;
    } catch (error) {
      this.#failed(log, error);
      return null;
    }
  }

  #isCandidate(log: UnifiedLog): boolean {
    if (!log.config.cleanupPolicy.compact || log.health.failure !== null) return false;
    // A log with a gap must first be refilled from other replicas.
    if (this.#inProgress.has(log) || this.#uncleanable.has(log) || log.gapAt !== null) return false;
    const until = this.#postponed.get(log);
    if (until === undefined) return true;
    if (until > this.#options.clock.monotonicMs()) return false;
    return this.#postponed.delete(log);
  }

  async #clean(lane: Lane, thread: CleanerThread, { log, range }: Choice): Promise<void> {
    const { truncations } = log.cleaning;
    const segments = log.segments.filter(({ baseOffset }) => baseOffset < range.firstUncleanableOffset);
    this.#logger.info(`${nameOf(lane)}: Beginning cleaning of log ${log.name}`);
    const job = buildCleanerJob(log, { range, segments, settings: this.#settings, clock: this.#options.clock });
    const isUnchanged = () => log.cleaning.truncations === truncations && this.#lanes.includes(lane);
    const replace = async (cleaned: CleanedSegment): Promise<boolean> => {
      // A replica may have been added, or lost its disk, since the job was built.
      const mayReplace = () => isUnchanged() && cleaned.removedEnd <= log.tombstones.limit;
      if (!mayReplace()) return false;
      await log.tombstones.record(cleaned.removedEnd);
      return mayReplace() && (await this.#replace(log, segments, cleaned));
    };
    const stats = await thread.clean(job, replace).catch((error: unknown) => {
      // A file that is truncated while it is being read looks corrupt.
      throw isUnchanged() ? error : new CleaningAborted();
    });
    lane.last = stats;
    if (!isUnchanged()) return;
    log.cleaning.checkpoint = stats.endOffset;
    await Promise.all([this.#options.checkpoint(log), log.tombstones.recordCleaned(stats.endOffset)]);
    this.#logger.info(`${nameOf(lane)}: ${statsText(log.name, job.firstDirtyOffset, stats)}`);
    if (stats.invalidRecords > 0) {
      this.#logger.warn(`\tFound ${stats.invalidRecords} invalid messages during compaction.`);
    }
  }

  /** The next group of segments is written only after this swap is durable. */
  async #replace(log: UnifiedLog, segments: readonly LogSegment[], cleaned: CleanedSegment): Promise<boolean> {
    const first = segments.findIndex(({ baseOffset }) => baseOffset === cleaned.baseOffset);
    if (!log.cleaning.replaceSegments(segments.slice(first, first + cleaned.count), cleaned)) return false;
    await syncDirectory(this.#options.files, log.path);
    return true;
  }

  #failed(log: UnifiedLog, error: unknown): void {
    // Closing or moving a log makes its files disappear for the thread, which is not a failure.
    if (error instanceof CleaningAborted || !this.#isServed(log)) return;
    const text = `Failed to clean up log for ${log.name} in dir ${log.directory}`;
    if (isShortage(error)) {
      this.#logger.error(`${text}; will retry`, error);
      this.#postponed.set(log, this.#options.clock.monotonicMs() + this.#settings.backoffMs);
    } else if (isDiskError(error)) this.#options.onDirectoryFailure(log.directory, `${text} due to IOException`, error);
    else {
      const what = `Unexpected exception thrown when cleaning log ${log.path}`;
      this.#logger.error(`${what}. Marking its partition (${log.name}) as uncleanable`, error);
      this.#uncleanable.add(log);
    }
  }

  #isServed(log: UnifiedLog): boolean {
    return this.#options.isCurrent(log) && log.health.failure === null;
  }

  async #endThread(lane: Lane): Promise<void> {
    const { thread } = lane;
    lane.thread = null;
    await thread?.stop();
  }
}

function nameOf({ id }: Lane): string {
  return `[kafka-log-cleaner-thread-${id}]`;
}

const MEGABYTE = 1024 * 1024;

/** Formats the statistics that Kafka logs after a cleaning. */
function statsText(name: string, from: number, stats: CleanerStats): string {
  const { bytesRead, bytesWritten, recordsRead, recordsWritten, seconds, mapSeconds } = stats;
  const cleanSeconds = seconds - mapSeconds;
  const share = (part: number) => fixed((100 * part) / seconds);
  return [
    `\n\tLog cleaner cleaned log ${name} (dirty section = [${from}, ${stats.endOffset}])`,
    `\t${mb(bytesRead)} MB of log processed in ${fixed(seconds)} seconds (${mb(bytesRead / seconds)} MB/sec).`,
    `\tIndexed ${mb(stats.mapBytesRead)} MB in ${fixed(mapSeconds)} seconds (${mb(stats.mapBytesRead / mapSeconds)} Mb/sec, ${share(mapSeconds)}% of total time)`,
    `\tBuffer utilization: ${fixed(100 * stats.mapUtilization)}%`,
    `\tCleaned ${mb(bytesRead)} MB in ${fixed(cleanSeconds)} seconds (${mb(bytesRead / cleanSeconds)} Mb/sec, ${share(cleanSeconds)}% of total time)`,
    `\tStart size: ${mb(bytesRead)} MB (${count(recordsRead)} messages)`,
    `\tEnd size: ${mb(bytesWritten)} MB (${count(recordsWritten)} messages)`,
    `\t${reduction(bytesRead, bytesWritten)}% size reduction (${reduction(recordsRead, recordsWritten)}% fewer messages)\n`,
  ].join('\n');
}

function reduction(before: number, after: number): string {
  return fixed(100 * (1 - after / before));
}

function mb(bytes: number): string {
  return count(bytes / MEGABYTE, 1);
}

function fixed(value: number): string {
  return Number.isFinite(value) ? value.toFixed(1) : '0.0';
}

function count(value: number, digits = 0): string {
  if (!Number.isFinite(value)) return '0';
  return value.toLocaleString('en-US', { minimumFractionDigits: digits, maximumFractionDigits: digits });
}

type CleanerRuntime = Pick<Runtime, 'files' | 'clock' | 'timers' | 'startThread'>;

/** Starts a worker thread for the cleaner if the runtime supports threads. */
export async function startCleanerThread(runtime: CleanerRuntime): Promise<CleanerThread> {
  if (runtime.startThread === undefined) {
    const { MainThreadCleaner } = await import('./main-thread-cleaner.ts');
    return new MainThreadCleaner(runtime);
  }
  return new WorkerCleanerThread(await runtime.startThread('storage/cleaner/cleaner-worker'));
}
