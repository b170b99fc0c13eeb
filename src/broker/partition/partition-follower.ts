/**
 * What a follower does with its log: it appends what the leader sent, as it was sent, and truncates what the leader
 * does not have.
 *
 * Invariants: only whole batches with a valid checksum, and of no later epoch than that of the leader that was asked,
 * are appended; the high watermark never passes the leader's or the log's own end, and goes back only with a
 * truncation. The caller has made sure that the partition still follows that leader.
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
import { UNDEFINED_EPOCH, UNDEFINED_EPOCH_OFFSET } from '../../storage/log/leader-epoch-cache.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import { wakeAll } from '../fetch/fetch-waiter.ts';
import type { Partition } from './partition.ts';

export interface FetchedAppend {
  readonly bytes: number;
  /**
   * Set where `flush.messages` asks for a flush. The next fetch, which tells the leader of the records, must wait for
   * it.
   */
  readonly durable: Promise<void> | null;
}

const NOTHING: FetchedAppend = { bytes: 0, durable: null };

/**
 * Appends everything that the leader of `leaderEpoch` sent in one write. A torn batch at the end is left for the next
 * fetch. Throws a KafkaError and leaves the log unchanged.
 */
export function appendFetched(log: UnifiedLog, records: Buffer, leaderEpoch: number): FetchedAppend {
  const end = soundBytes(log, records, leaderEpoch);
  if (end === 0) return NOTHING;
  const bytes = end === records.length ? records : records.subarray(0, end);
  startWithinFirstBatch(log, bytes);
  const appended = log.appendAsFollower(bytes);
  return appended === null ? NOTHING : { bytes: end, durable: appended.durable };
}

/** Takes over the leader's high watermark and log start offset. */
export function followOffsets(partition: Partition, leader: { highWatermark: number; logStartOffset: number }): void {
  const { log } = partition;
  const rose = log.maybeIncrementHighWatermark(leader.highWatermark);
  if (rose && partition.waiters.size > 0) wakeAll(partition);
  if (leader.logStartOffset <= log.logStartOffset || leader.logStartOffset > log.highWatermark) return;
  log.deleteRecordsBefore(leader.logStartOffset, 'leader offset increment');
}

/**
 * The leader has answered where its records end for the largest epoch that is not above the asked one: at `endOffset`.
 * Truncates the log to where the two may still agree; when the epochs do not match there, the next fetch continues the
 * search.
 */
export function truncateToDivergence(
  log: UnifiedLog,
  leader: { readonly epoch: number; readonly endOffset: number },
  { logger, isInSync = false }: Truncating,
): void {
  truncateFollower(log, commonOffset(log, leader), { logger, isInSync });
}

export interface Truncating {
  readonly logger: Logger;
  /** The replica is in the ISR, and may be made the leader at any time. */
  readonly isInSync?: boolean;
}

/**
 * Truncates the log at `offset`. A truncation below the high watermark follows an unclean election and is logged.
 *
 * A damaged batch may hide the place. Then all of its segment goes, which the leader has as well, though not before the
 * replica has left the ISR: as the next leader it would lack committed records.
 */
export function truncateFollower(log: UnifiedLog, offset: number, { logger, isInSync = false }: Truncating): void {
  if (offset < log.highWatermark) {
    logger.warn(`Truncating ${log.name} to offset ${offset} below high watermark ${log.highWatermark}`);
  }
  try {
    log.truncateTo(offset);
  } catch (error) {
    if (isInSync || !(error instanceof KafkaError) || error.code !== ErrorCode.CORRUPT_MESSAGE) throw error;
    const start = log.segments.findLast(({ baseOffset }) => baseOffset < offset)?.baseOffset ?? offset;
    logger.error(`${error.message}; ${log.name} is truncated to offset ${start} and fetched again from there`);
    log.truncateTo(start);
  }
}

function commonOffset(log: UnifiedLog, leader: { readonly epoch: number; readonly endOffset: number }): number {
  if (leader.endOffset === UNDEFINED_EPOCH_OFFSET) return log.highWatermark;
  if (leader.epoch === UNDEFINED_EPOCH) return Math.min(leader.endOffset, log.logEndOffset);
  const own = log.endOffsetForEpoch(leader.epoch);
  if (own.leaderEpoch === UNDEFINED_EPOCH) return Math.min(leader.endOffset, log.logEndOffset);
  const end = Math.min(own.endOffset, log.logEndOffset);
  return own.leaderEpoch === leader.epoch ? Math.min(end, leader.endOffset) : end;
}

/** The number of bytes of whole, valid batches at the beginning. Throws when one of them is damaged. */
function soundBytes(log: UnifiedLog, records: Buffer, leaderEpoch: number): number {
  let at = 0;
  while (at < records.length) {
    const size = batchIntegrity(records, at, records.length);
    if (size === BATCH_CORRUPT) {
      throw new KafkaError(
        ErrorCode.CORRUPT_MESSAGE,
        `Found invalid messages during fetch for partition ${log.name} at offset ${log.logEndOffset}`,
      );
    }
    // The leader was replaced while it answered. Records of its successor must come from the successor itself.
    if (size <= 0 || partitionLeaderEpochAt(records, at) > leaderEpoch) break;
    at += size;
  }
  return at;
}

/**
 * An empty log may have to start within a batch whose first records the leader has deleted. It appends the whole batch,
 * as the leader has it.
 */
function startWithinFirstBatch(log: UnifiedLog, bytes: Buffer): void {
  const base = baseOffsetAt(bytes, 0);
  const end = log.logEndOffset;
  if (base >= end || lastOffsetAt(bytes, 0) < end || log.logStartOffset !== end) return;
  log.truncateFullyAndStartAt(base);
}
