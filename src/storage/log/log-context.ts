/** What the logs of one directory share: access to files, time and logging, and the LogManager's callbacks. */
import type { AssertionFailure } from '../../base/assert.ts';
import type { Histogram } from '../../base/histogram.ts';
import type { Logger } from '../../base/logger.ts';
import type { Clock, Files, Random, Timers } from '../../runtime/runtime.ts';
import type { ColdReads } from '../directories/cold-reads.ts';
import type { DiskMonitor } from '../directories/disk-monitor.ts';
import type { SpaceGuard } from '../directories/space-guard.ts';
import type { WriteBack } from '../directories/write-back.ts';
import type { FilePool } from '../file-pool.ts';
import type { SetAsideRecords } from '../set-aside/set-aside-records.ts';

export interface LogContext {
  /** The log directory as `log.dirs` spells it. If absent, it is derived from each log's path. */
  readonly directory?: string;
  readonly files: Files;
  readonly pool: FilePool;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  producerIdExpirationMs(): number;
  /** `transaction.partition.verification.enable`. Defaults to true. */
  verifiesTransactions?(): boolean;
  /** Measures how long flushes take. */
  readonly flushTimes?: Histogram;
  /** Checks free disk space before records are written. Absent if no space is reserved. */
  readonly space?: SpaceGuard;
  /** Detects a slow disk. If absent, all writes are synchronous. */
  readonly disk?: DiskMonitor;
  /** Starts the write-back of growing segments. If absent, that is left to the system. */
  readonly writeBack?: WriteBack | undefined;
  /** Detects and prefetches reads that miss the page cache. */
  readonly coldReads?: ColdReads;
  /**
   * A directory outside of all log directories, for valid batches that recovery has to remove. If null, they are
   * deleted.
   */
  readonly recoveredDirectory: string | null;
  /** If absent, truncated records are not kept. */
  readonly setAside?: SetAsideRecords;
  /** Writes the directory's log start offsets, and never rejects. Absent if they are not checkpointed. */
  checkpointStarts?(): Promise<unknown>;
  /** Writes the recovery points and segment lists, if they are checkpointed. Resolves with false on a full disk. */
  checkpointOffsets?(): Promise<boolean>;
  /** Deletes a file with the `.deleted` suffix in the background. If absent, obsolete files are deleted at once. */
  removeInBackground?(path: string): void;
  /** Whether the checkpoint still has the start offset of a removed log with this name. */
  hasStaleStart?(name: string): boolean;
  /** Called when an append is rejected because the disk is full. */
  onFullDisk?(): void;
  /** Called when a log's disk has failed and its directory must go offline. */
  onStorageFailure(message: string, cause: unknown): void;
  /** Called when a log's invariant is violated. The log rejects all further calls, and the node must stop. */
  onBug(failure: AssertionFailure): void;
}

/** Lets the directory's monitor, if there is one, notice that the sync does not end. */
export function watchSync<T>({ disk }: Pick<LogContext, 'disk'>, sync: Promise<T>): Promise<T> {
  return disk?.watchSync(sync) ?? sync;
}

/** Reports whether an error means that the disk is full. That is temporary, so the directory stays online. */
export function isOutOfSpace(error: unknown): boolean {
  const { code, cause } = (error ?? {}) as { code?: unknown; cause?: unknown };
  return code === 'ENOSPC' || code === 'EDQUOT' || (cause !== undefined && isOutOfSpace(cause));
}

/** Reports whether the process or the system has reached its limit of open files, which says nothing about the disk. */
export function isOutOfDescriptors(error: unknown): boolean {
  const { code, cause } = (error ?? {}) as { code?: unknown; cause?: unknown };
  return code === 'EMFILE' || code === 'ENFILE' || (cause !== undefined && isOutOfDescriptors(cause));
}

/** Reports whether the failed call may succeed later, because only space or descriptors were lacking. */
export function isShortage(error: unknown): boolean {
  return isOutOfSpace(error) || isOutOfDescriptors(error);
}

/** Returns true for system errors (with an errno code), and false for bugs (Node's `ERR_` codes) and KafkaErrors. */
export function isDiskError(error: unknown): boolean {
  const code = (error as { code?: unknown } | null)?.code;
  return typeof code === 'string' && !code.startsWith('ERR_');
}

/**
 * Reports whether an error while creating a log means that the disk has failed. Other system errors, such as a name
 * that is too long, may affect only that log.
 */
export function hasDiskFailed(error: unknown): boolean {
  const code = (error as { code?: unknown } | null)?.code;
  return code === 'EIO' || code === 'EROFS';
}
