/** The options and callbacks of a LogManager. */
import type { AssertionFailure } from '../../base/assert.ts';
import type { Logger } from '../../base/logger.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { Clock, Files, Random, Runtime, Timers } from '../../runtime/runtime.ts';
import type { CleanerSettings } from '../cleaner/cleaner-settings.ts';
import type { LogConfig } from '../log/log-config.ts';
import type { SetAsideLimits } from '../set-aside/set-aside-records.ts';

export interface LogManagerIntervals {
  /** log.initial.task.delay.ms */
  readonly initialTaskDelayMs: number;
  /** log.retention.check.interval.ms */
  readonly retentionCheckMs: number;
  /** log.flush.scheduler.interval.ms */
  readonly flushSchedulerMs: number;
  /** log.flush.offset.checkpoint.interval.ms, which also applies to log start offsets */
  readonly offsetCheckpointMs: number;
  /** replica.high.watermark.checkpoint.interval.ms */
  readonly highWatermarkCheckpointMs: number;
  /** producer.id.expiration.check.interval.ms */
  readonly producerExpiryCheckMs: number;
}

export const DEFAULT_LOG_MANAGER_INTERVALS: LogManagerIntervals = {
  initialTaskDelayMs: 30_000,
  retentionCheckMs: 300_000,
  flushSchedulerMs: Number.MAX_SAFE_INTEGER,
  offsetCheckpointMs: 60_000,
  highWatermarkCheckpointMs: 5_000,
  producerExpiryCheckMs: 600_000,
};

export interface DirectoryFailure {
  readonly path: string;
  readonly id: Uuid;
  readonly reason: string;
  /** True if no log directory is left, so the node must stop. */
  readonly last: boolean;
}

/** Producer state settings that apply to all logs. */
export interface ProducerSettings {
  /** producer.id.expiration.ms */
  readonly idExpirationMs: number;
  /** transaction.partition.verification.enable */
  readonly verifiesTransactions: boolean;
}

export interface LogManagerOptions {
  /** `log.dirs` */
  readonly directories: readonly string[];
  readonly files: Files;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  /** Returns the configuration for a topic whose log is found on disk. */
  readonly configOf: (topic: string) => LogConfig;
  readonly onDirectoryFailure: (failure: DirectoryFailure) => void;
  /** Called when a log's invariant is violated and the node must stop. */
  readonly onBug: (failure: AssertionFailure) => void;
  readonly intervals?: Partial<LogManagerIntervals>;
  readonly producerSettings?: ProducerSettings;
  /** If true, logs that are quick to open stay closed until they are needed; see DeferredLogs. */
  readonly defersLogs?: boolean;
  /** How long a stop waits for a disk that does not respond. If absent, it waits indefinitely. */
  readonly stallTimeoutMs?: number;
  /** If true, the kernel is asked which reads would wait for the disk, where the system allows that. */
  readonly asksPageCache?: boolean;
  /** The limits for each directory. If absent, truncated records are not kept. */
  readonly setAsideLimits?: SetAsideLimits;
  /** The most that may wait for the disk of each directory. */
  readonly pendingWriteBytes?: number;
  readonly maxOpenFiles?: number;
  readonly cleaner?: CleanerSettings;
  /** If absent, logs are cleaned on the main thread. */
  readonly startThread?: Runtime['startThread'];
}
