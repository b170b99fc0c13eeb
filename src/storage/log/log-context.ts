/** What the logs of one directory share: access to files, time and logging, and callbacks of the LogManager. */
import type { AssertionFailure } from '../../base/assert.ts';
import type { Histogram } from '../../base/histogram.ts';
import type { Logger } from '../../base/logger.ts';
import type { Clock, Files, Random, Timers } from '../../runtime/runtime.ts';
import type { SpaceGuard } from '../directories/space-guard.ts';
import type { FilePool } from '../file-pool.ts';

export interface LogContext {
  readonly files: Files;
  readonly pool: FilePool;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  readonly producerIdExpirationMs: number;
  /** `transaction.partition.verification.enable`; true when left out. */
  readonly verifiesTransactions?: boolean;
  /** Measures how long flushes take. */
  readonly flushTimes?: Histogram;
  /** Checks the disk's free space before records are written; absent where no space is reserved. */
  readonly space?: SpaceGuard;
  /** The directory, outside of every log directory, for whole batches that recovery has to drop. Null deletes them. */
  readonly recoveredDirectory: string | null;
  /** An append was refused because the disk is full. */
  onFullDisk?(): void;
  /** The disk under a log has failed: its directory has to go offline. */
  onStorageFailure(message: string, cause: unknown): void;
  /** An invariant of a log does not hold: the log takes no more calls, and the node has to stop. */
  onBug(failure: AssertionFailure): void;
}

/** Errors that a full disk gives: they pass when there is space again, so the directory stays online. */
export function isOutOfSpace(error: unknown): boolean {
  const { code, cause } = (error ?? {}) as { code?: unknown; cause?: unknown };
  return code === 'ENOSPC' || code === 'EDQUOT' || (cause !== undefined && isOutOfSpace(cause));
}

/** True for errors of the system (with an errno code), false for bugs, which Node's own codes tell of, and for answers. */
export function isDiskError(error: unknown): boolean {
  const code = (error as { code?: unknown } | null)?.code;
  return typeof code === 'string' && !code.startsWith('ERR_');
}

/** For a log that is made: other errors of the system, such as a name that is too long, may concern it alone. */
export function hasDiskFailed(error: unknown): boolean {
  const code = (error as { code?: unknown } | null)?.code;
  return code === 'EIO' || code === 'EROFS';
}
