/**
 * A follower's log operations: appending the leader's batches unchanged, and truncating records that the leader does
 * not have.
 *
 * Invariants: only complete batches with a valid checksum, and from no later epoch than the queried leader's, are
 * appended. The high watermark never exceeds the leader's or the local log end offset, and decreases only on
 * truncation. The caller ensures that the partition still follows that leader.
 */
import type { Logger } from '../../base/logger.ts';
import {
  BATCH_CORRUPT,
  baseOffsetAt,
  batchIntegrity,
  lastOffsetAt,
  partitionLeaderEpochAt,
} from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { COMPLETE, type Completion } from '../../storage/log/completion.ts';
import { UNDEFINED_EPOCH, UNDEFINED_EPOCH_OFFSET } from '../../storage/log/leader-epoch-cache.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import { wakeAll } from '../fetch/delayed-fetch.ts';
import type { Partition } from './partition.ts';

export interface FetchedAppend {
  readonly bytes: number;
  /** The next fetch acknowledges the records to the leader, so it must wait for this. */
  readonly completion: Completion;
}

const NOTHING: FetchedAppend = { bytes: 0, completion: COMPLETE };

/**
 * Appends the batches from the leader of `leaderEpoch` in one write. A partial batch at the end is left for the next
 * fetch. On failure, throws a KafkaError and leaves the log unchanged.
 */
export function appendFetched(
  log: UnifiedLog,
  records: Buffer,
  leaderEpoch: number,
  mayFinishLater = false,
): FetchedAppend {
  const end = validBytes(log, records, leaderEpoch);
  if (end === 0) return NOTHING;
  const bytes = end === records.length ? records : records.subarray(0, end);
  startWithinFirstBatch(log, bytes);
  const appended = log.appendAsFollower(bytes, mayFinishLater);
  if (appended === null) return NOTHING;
  return { bytes: end, completion: appended.completion };
}

/** Adopts the leader's high watermark and log start offset. */
export function followOffsets(partition: Partition, leader: { highWatermark: number; logStartOffset: number }): void {
  const { log } = partition;
  const advanced = log.maybeIncrementHighWatermark(leader.highWatermark);
  if (advanced && partition.waiters.size > 0) wakeAll(partition);
  if (leader.logStartOffset <= log.replicatedStart || leader.logStartOffset > log.highWatermark) return;
  log.deleteRecordsBefore(leader.logStartOffset, 'leader offset increment');
}

export interface TruncationOptions {
  readonly logger: Logger;
  /** The replica is in the ISR and may be elected leader at any time. */
  readonly isInSync?: boolean;
  /** The caller waits for `log.unfinishedWrites` before it relies on the truncation. */
  readonly mayFinishLater?: boolean;
}

/**
 * Truncates the log at `offset`. Truncation below the high watermark follows an unclean election and is logged.
 *
 * A corrupt batch may prevent finding the offset. In that case the whole segment is dropped and fetched again, but only
 * once the replica has left the ISR: if it were elected, it would lack committed records.
 */
export function truncateFollower(
  log: UnifiedLog,
  offset: number,
  { logger, isInSync = false, mayFinishLater = false }: TruncationOptions,
): void {
  if (offset < log.highWatermark) {
    logger.warn(`Truncating ${log.name} to offset ${offset} below high watermark ${log.highWatermark}`);
  }
  try {
    log.truncateTo(offset, mayFinishLater);
  } catch (error) {
    if (isInSync || !(error instanceof KafkaError) || error.code !== ErrorCode.CORRUPT_MESSAGE) throw error;
    const start = log.segments.findLast(({ baseOffset }) => baseOffset < offset)?.baseOffset ?? offset;
    logger.error(`${error.message}; truncating ${log.name} to offset ${start} and fetching again from there`);
    log.truncateTo(start);
  }
}

/**
 * Returns the last offset where the log may still match the leader's. `leader` is the leader's largest epoch not above
 * the requested one, with its end offset. If the epochs still differ there, the next fetch continues the search.
 */
export function commonOffset(log: UnifiedLog, leader: { readonly epoch: number; readonly endOffset: number }): number {
  if (leader.endOffset === UNDEFINED_EPOCH_OFFSET) return log.highWatermark;
  if (leader.epoch === UNDEFINED_EPOCH) return Math.min(leader.endOffset, log.logEndOffset);
  const own = log.endOffsetForEpoch(leader.epoch);
  if (own.leaderEpoch === UNDEFINED_EPOCH) return Math.min(leader.endOffset, log.logEndOffset);
  const end = Math.min(own.endOffset, log.logEndOffset);
  return own.leaderEpoch === leader.epoch ? Math.min(end, leader.endOffset) : end;
}

/** Returns the size of the leading complete, valid batches. Throws if a batch is corrupt. */
function validBytes(log: UnifiedLog, records: Buffer, leaderEpoch: number): number {
  let at = 0;
  while (at < records.length) {
    const size = batchIntegrity(records, at, records.length);
    if (size === BATCH_CORRUPT) {
      throw new KafkaError(
        ErrorCode.CORRUPT_MESSAGE,
        `Found invalid messages during fetch for partition ${log.name} at offset ${log.logEndOffset}`,
      );
    }
    // The leader was replaced while it responded. The new leader's records must be fetched from the new leader.
    if (size <= 0 || partitionLeaderEpochAt(records, at) > leaderEpoch) break;
    at += size;
  }
  return at;
}

/**
 * An empty log may have to start inside a batch whose first records the leader has deleted. The log is restarted at the
 * batch's base offset, so that it holds the whole batch like the leader.
 */
function startWithinFirstBatch(log: UnifiedLog, bytes: Buffer): void {
  const base = baseOffsetAt(bytes, 0);
  const end = log.logEndOffset;
  if (base >= end || lastOffsetAt(bytes, 0) < end || log.logStartOffset !== end) return;
  log.truncateFullyAndStartAt(base);
}
