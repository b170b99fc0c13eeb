/**
 * Prepares a follower's log for the records of a fetch response. The log is truncated where it diverges from the leader's
 * or has a gap, and is emptied if it has missed tombstones or transaction markers that the leader no longer has.
 *
 * Invariant: records that may have been committed, and that the leader may lack, are set aside before they are truncated.
 */
import type { HandoverHistory } from '../../metadata/handover-history.ts';
import { BATCH_HEADER_BYTES, baseOffsetAt } from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { commonOffset, type TruncationOptions, truncateFollower } from '../partition/partition-follower.ts';
import type { FollowedPartition } from './followed-partition.ts';
import type { PartitionResponse } from './leader-endpoint.ts';

/**
 * With `append`, the response's records continue the log. Otherwise the partition must be fetched again: at once, after a
 * `checkpoint` of the log directory, or when the promise has resolved.
 */
export type Reconciliation = 'append' | 'refetch' | 'checkpoint' | Promise<void>;

export interface ReconcileOptions extends TruncationOptions {
  /** Without it, any election may have been unclean. */
  readonly handovers?: Pick<HandoverHistory, 'covers'> | undefined;
}

export function reconcileLog(
  followed: FollowedPartition,
  data: PartitionResponse,
  options: ReconcileOptions,
): Reconciliation {
  const { log } = followed;
  if (log.gaps.checkpointing !== null) return log.gaps.checkpointing.done;
  if (data.divergingEpoch.epoch >= 0) return resolveDivergence(followed, data, options);
  if (log.gapAt !== null) return resolveGap(followed, log.gapAt, data, options);
  // An ISR member can be elected at any time, so it never empties its log.
  return data.removedEnd < 0 || options.isInSync ? 'append' : copyFromStart(followed, data, options);
}

/**
 * Whether the records from `offset` on, which the leader lacks, were never committed. That is the usual fate of the
 * writes in flight when a leader stops. Producers with acks=all got no acknowledgement, and have sent them again.
 */
function isUncommitted(followed: FollowedPartition, offset: number, options: ReconcileOptions): boolean {
  return offset >= followed.log.highWatermark && isHandedOver(followed, options);
}

/** Whether the leader is known to have every committed record of this log. */
function isHandedOver({ log, topicId, id, leaderEpoch }: FollowedPartition, { handovers }: ReconcileOptions): boolean {
  return handovers?.covers(topicId, id, { first: log.latestEpoch, last: leaderEpoch }) === true;
}

function resolveDivergence(
  followed: FollowedPartition,
  { divergingEpoch }: PartitionResponse,
  options: ReconcileOptions,
): Reconciliation {
  const { log } = followed;
  const { logEndOffset, latestEpoch } = log;
  const offset = commonOffset(log, divergingEpoch);
  const settingAside = isUncommitted(followed, offset, options) ? null : log.setAside(offset);
  if (settingAside !== null) return settingAside;
  truncateFollower(log, offset, options);
  if (log.logEndOffset < logEndOffset || log.latestEpoch < latestEpoch) return 'refetch';
  const { epoch, endOffset } = divergingEpoch;
  throw new KafkaError(
    ErrorCode.UNKNOWN_SERVER_ERROR,
    `the leader's epoch ${epoch} ends at ${endOffset}, which does not diverge from epoch ${latestEpoch} before ${logEndOffset}`,
  );
}

/** A log with a gap fetches from the gap. It is truncated there only now that the leader has responded. */
function resolveGap(
  followed: FollowedPartition,
  gapAt: number,
  data: PartitionResponse,
  options: ReconcileOptions,
): Reconciliation {
  const { log } = followed;
  const records = data.records as Buffer | null;
  // If the leader's cleaner has removed every record in the gap, the records after the gap are kept.
  const mayClose = data.removedEnd < 0 && records !== null && records.length >= BATCH_HEADER_BYTES;
  if (mayClose && log.gaps.close(baseOffsetAt(records, 0))) return log.gaps.checkpointing?.done ?? 'refetch';
  const lacksStart = gapAt < log.localStartOffset;
  // Segments are removed from a full disk, which has no room for a second copy of records that the leader has.
  const hasSameHistory = log.latestEpoch === followed.leaderEpoch || isHandedOver(followed, options);
  const isAllOnLeader = lacksStart && hasSameHistory && data.highWatermark >= log.highWatermark;
  const settingAside = isAllOnLeader ? null : log.setAside(gapAt);
  if (settingAside !== null) return settingAside;
  truncateFollower(log, lacksStart ? Math.min(gapAt, data.logStartOffset) : gapAt, options);
  return 'checkpoint';
}

/**
 * The leader has removed a tombstone or marker that this log lacks, for example because its disk was restored from an old
 * copy. Only a copy that began at the start of this leader's log is consistent, because the leader removes nothing more
 * until that copy has it. Nothing is set aside: the leader has every record that compaction would keep.
 */
function copyFromStart(
  followed: FollowedPartition,
  { logStartOffset, removedEnd }: PartitionResponse,
  { logger }: TruncationOptions,
): Reconciliation {
  const { log, leaderEpoch } = followed;
  const mustRestart = followed.fullCopyEpoch !== leaderEpoch && log.logEndOffset > 0;
  if (mustRestart && log.sizeInBytes > 0) {
    logger.warn(
      `${log.name} ends at offset ${log.logEndOffset}, but its leader has removed tombstones or transaction markers up to offset ${removedEnd - 1}. Copying the partition again`,
    );
  }
  if (mustRestart) log.truncateFullyAndStartAt(logStartOffset);
  followed.fullCopyEpoch = leaderEpoch;
  return mustRestart ? 'checkpoint' : (log.tombstones.record(removedEnd) ?? 'append');
}
