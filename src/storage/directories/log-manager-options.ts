/** What the logs of a node are opened with, and what their manager tells its owner. */
import type { AssertionFailure } from '../../base/assert.ts';
import type { Logger } from '../../base/logger.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { Clock, Files, Random, Runtime, Timers } from '../../runtime/runtime.ts';
import type { CleanerSettings } from '../cleaner/cleaner-settings.ts';
import type { LogConfig } from '../log/log-config.ts';

export interface LogManagerIntervals {
  /** log.initial.task.delay.ms */
  readonly initialTaskDelayMs: number;
  /** log.retention.check.interval.ms */
  readonly retentionCheckMs: number;
  /** log.flush.scheduler.interval.ms */
  readonly flushSchedulerMs: number;
  /** log.flush.offset.checkpoint.interval.ms (the log start offsets go with it) */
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
  /** No log directory is left: the node has to stop. */
  readonly last: boolean;
}

/** What all logs do with the producers that write to them. */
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
  /** The settings of a topic whose log is found on disk. */
  readonly configOf: (topic: string) => LogConfig;
  readonly onDirectoryFailure: (failure: DirectoryFailure) => void;
  /** An invariant of a log does not hold: the node has to stop. */
  readonly onBug: (failure: AssertionFailure) => void;
  readonly intervals?: Partial<LogManagerIntervals>;
  readonly producerSettings?: ProducerSettings;
  readonly maxOpenFiles?: number;
  readonly cleaner?: CleanerSettings;
  /** Absent where logs are cleaned in this thread. */
  readonly startThread?: Runtime['startThread'];
}
