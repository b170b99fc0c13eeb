/**
 * The background work on a node's logs: retention, flushing, checkpoints and producer expiry. Each log directory has its
 * own timers and waits only for its own disk, so a disk that hangs does not delay the work on the others.
 */
import { backoffMs } from '../../base/backoff.ts';
import type { Logger } from '../../base/logger.ts';
import type { Runtime, TimerHandle } from '../../runtime/runtime.ts';
import { expiryTimeMs } from '../../runtime/scheduling/expiry-time.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import { isShortage } from '../log/log-context.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import type { LogDirectory } from './log-directory.ts';
import type { LogManagerIntervals } from './log-manager-options.ts';
import type { LogScheduler } from './log-scheduler.ts';

export interface DirectoryTasksOptions {
  readonly runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly logger: Logger;
  readonly directories: readonly LogDirectory[];
  /** Whether the log is its partition's current one, and the node is not stopping. */
  readonly isInService: (log: UnifiedLog) => boolean;
  readonly isCleaning: (log: UnifiedLog) => boolean;
  readonly producerIdExpirationMs: () => number;
  readonly failDirectory: (path: string, message: string, cause: unknown) => void;
}

/** A new log may be waiting for a rewrite that has lacked space or descriptors. */
const REWRITE_BACKOFF = { firstMs: 1000, maxMs: 30_000 };

/** Without a `path`, each method works on all online directories. */
export class DirectoryTasks {
  readonly #options: DirectoryTasksOptions;
  #nextRewrite: Promise<unknown> | null = null;
  #failedRewrites = 0;
  #retry: TimerHandle | null = null;

  constructor(options: DirectoryTasksOptions) {
    this.#options = options;
  }

  start(scheduler: LogScheduler, intervals: LogManagerIntervals): void {
    const { logger, directories } = this.#options;
    logger.info(`Starting log cleanup with a period of ${intervals.retentionCheckMs} ms.`);
    // Long.MAX_VALUE, which means never, is not exactly representable as a number.
    const period = intervals.flushSchedulerMs < 2 ** 63 ? intervals.flushSchedulerMs : '9223372036854775807';
    logger.info(`Starting log flusher with a default period of ${period} ms.`);
    const firstMs = intervals.initialTaskDelayMs;
    // In Kafka, the initial delay does not postpone this check.
    const firstExpiryMs = Math.min(firstMs, intervals.producerExpiryCheckMs);
    for (const { path } of directories) {
      scheduler.every(intervals.retentionCheckMs, firstMs, () => this.deleteOldSegments(path));
      scheduler.every(intervals.flushSchedulerMs, firstMs, () => this.flushDirtyLogs(path));
      scheduler.every(intervals.offsetCheckpointMs, firstMs, () => this.checkpointOffsets(path));
      scheduler.every(intervals.highWatermarkCheckpointMs, 0, () => this.checkpointHighWatermarks(path));
      scheduler.every(intervals.producerExpiryCheckMs, firstExpiryMs, () => this.#expireProducers(path));
    }
  }

  /** Applies retention. It waits while the disk might block the node. Logs that are being cleaned wait for the next run. */
  async deleteOldSegments(path?: string): Promise<void> {
    let deleted = 0;
    const applyRetention = (log: UnifiedLog): void => {
      if (!this.#options.isCleaning(log)) deleted += log.deleteOldSegments();
    };
    for (const directory of this.#online(path)) {
      if (directory.logs.values().some((log) => log.start.awaitsTieredCheckpoint))
        await this.checkpointOffsets(directory.path);
    }
    await this.#eachLog(path, applyRetention, { avoidsBlocking: true });
    for (const { context, disk } of this.#online(path)) if (!disk.mayBlock) context?.setAside?.prune();
    // The next start would take the listed segments that are missing for damage.
    if (deleted > 0) await this.eachDirectory((directory) => directory.segmentCheckpoint.write(), path);
  }

  /** Flushes the logs whose `flush.ms` has elapsed. */
  async flushDirtyLogs(path?: string): Promise<void> {
    const nowMs = this.#options.runtime.clock.monotonicMs();
    await this.#eachLog(path, (log) => {
      const isDue = log.recoveryPoint !== log.logEndOffset && nowMs - log.lastFlushedMs >= log.config.flushMs;
      return isDue ? log.flush().catch(() => {}) : undefined;
    });
  }

  /** Writes recovery points, log start offsets and changed leader epochs. Resolves with false if that must be retried. */
  checkpointOffsets(path?: string): Promise<boolean> {
    return this.eachDirectory(async (directory) => {
      await inSlices(this.#options.runtime, [...directory.logs], (log) =>
        log.health.failure === null ? log.writeEpochs() : undefined,
      );
      await directory.writeOffsetCheckpoints();
    }, path);
  }

  async checkpointHighWatermarks(path?: string): Promise<void> {
    await this.eachDirectory((directory) => directory.writeHighWatermarks(), path);
  }

  /**
   * Rewrites the checkpoints without the offsets of removed logs. After a crash, stale offsets would apply to the next
   * log with the same name, which would lose everything below the old log start offset. That log may be in any
   * directory.
   */
  rewriteCheckpoints(): Promise<unknown> {
    // The removals of one slice share a rewrite.
    this.#nextRewrite ??= Promise.resolve().then(async () => {
      this.#nextRewrite = null;
      const isComplete = await this.eachDirectory(async (directory) => {
        await directory.writeOffsetCheckpoints();
        await directory.writeHighWatermarks();
      });
      if (isComplete) this.#failedRewrites = 0;
      if (isComplete || this.#retry !== null || !this.#online().some(({ hasStaleStarts }) => hasStaleStarts)) return;
      const retry = (): void => {
        this.#retry = null;
        void this.rewriteCheckpoints();
      };
      const delayMs = backoffMs(REWRITE_BACKOFF, this.#failedRewrites++);
      this.#retry = this.#options.runtime.timers.after(delayMs, retry, { unref: true });
    });
    return this.#nextRewrite;
  }

  /** A disk error takes its directory offline. Resolves with false if space or descriptors were lacking instead. */
  async eachDirectory(work: (directory: LogDirectory) => Promise<void>, path?: string): Promise<boolean> {
    const { logger, failDirectory } = this.#options;
    let isComplete = true;
    const run = async (directory: LogDirectory): Promise<void> => {
      try {
        await work(directory);
      } catch (error) {
        const text = `Disk error while writing to files of log directory ${directory.path}`;
        if (!isShortage(error)) return failDirectory(directory.path, text, error);
        logger.error(text, error);
        isComplete = false;
      }
    };
    await Promise.all(this.#online(path).map(run));
    return isComplete;
  }

  async #expireProducers(path: string): Promise<void> {
    const { runtime, producerIdExpirationMs } = this.#options;
    await this.#eachLog(
      path,
      (log) => void log.producers.expire(expiryTimeMs(runtime.clock), producerIdExpirationMs()),
    );
  }

  async #eachLog(
    path: string | undefined,
    work: (log: UnifiedLog) => Promise<void> | void,
    { avoidsBlocking = false } = {},
  ): Promise<void> {
    const { runtime, logger, isInService } = this.#options;
    for (const { logs, disk } of this.#online(path)) {
      const visit = (log: UnifiedLog): Promise<void> | void => {
        // A pass that began before the shutdown must not roll or delete segments of a log that is being closed.
        if (!isInService(log)) return;
        if (avoidsBlocking && disk.mayBlock) return disk.whenCallEnds().then(() => visit(log));
        try {
          return work(log);
        } catch (error) {
          return logger.error(`Background work on ${log.name} failed`, error);
        }
      };
      await inSlices(runtime, [...logs], visit);
    }
  }

  #online(path?: string): readonly LogDirectory[] {
    return this.#options.directories.filter(
      (directory) => !directory.offline && (path ?? directory.path) === directory.path,
    );
  }
}
