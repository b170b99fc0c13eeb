/**
 * Reconciles the start of a tiered log with its remote segments. The log start offset is checkpointed only now and then,
 * and reaches followers late, so after a crash or an election it may lie before the first remote segment.
 *
 * Invariant: the start never moves past records that may still exist. Without proof that they are gone, reading them
 * remains an error.
 */
import { SegmentState } from '../../protocol/records/remote-log-events.ts';
import { epochAt, type RemoteSegment } from '../../storage/remote/remote-segments.ts';
import { parseObjectKey, partitionPrefix, verifyObjects } from '../../storage/remote/segment-objects.ts';
import type { TieredLog } from './tiered-log.ts';

export function advanceLogStart({ log }: TieredLog, offset: number, reason: string): void {
  if (offset > log.logStartOffset) log.deleteRecordsBefore(offset, reason);
}

/** Takes the leader epochs of the remote records from their segments, if the log has lost them and they are unambiguous. */
export function restoreEpochs({ log, segments }: TieredLog): void {
  const epochs = log.leaderEpochCache;
  for (;;) {
    const { epoch = Number.POSITIVE_INFINITY, startOffset = log.localStartOffset } = epochs.earliest ?? {};
    const offset = startOffset - 1;
    if (offset < log.logStartOffset) return;
    const fits = (segment: RemoteSegment): boolean =>
      epochAt(segment, offset) >= 0 &&
      epochAt(segment, offset) <= epoch &&
      (segment.endOffset === offset || epochs.earliest === undefined || epochAt(segment, startOffset) === epoch);
    const [found, ...others] = segments.containing(offset).filter(fits);
    if (found === undefined || others.some((other) => epochAt(other, offset) !== epochAt(found, offset))) return;
    const earlier = found.epochs.filter((entry) => entry.startOffset <= offset);
    epochs.replace([...earlier, ...epochs.entries], log.logStartOffset);
  }
}

/** Moves a leader's log start offset past records that are neither local nor remote. */
export async function settleLogStart(tiered: TieredLog): Promise<void> {
  const { log } = tiered;
  const firstOffset = gapEnd(tiered);
  if (firstOffset === null) return;
  advanceLogStart(tiered, Math.min(firstOffset, tiered.segments.deletedEnd), 'remote segment deletion');
  const end = gapEnd(tiered);
  if (end === null) return;
  // Local retention may have deleted the records before the topic became tiered. Then they are not in the store either.
  const next = tiered.segments.find(end, log.leaderEpochCache);
  const remembersRecords = log.leaderEpochCache.epochFor(end - 1) >= 0;
  if (remembersRecords && next === null) return;
  // An empty listing proves nothing if it comes from the wrong store.
  await tiered.context.checkStore();
  if (next !== null) await verifyObjects(tiered.context.store, next);
  if (await hasUnknownObjects(tiered, end)) return;
  if (tiered.isLeading && tiered.log === log && gapEnd(tiered) === end) {
    advanceLogStart(tiered, end, 'the absence of earlier records in remote storage');
  }
}

/** Throws if a log that is no longer copied cannot expire, because the age of its first records is unknown. */
export function checkCanExpire(tiered: TieredLog): void {
  const { config, logStartOffset, localStartOffset, leaderEpochCache } = tiered.log;
  if (!config.remoteCopyDisabled || !config.cleanupPolicy.delete || config.retentionMs < 0) return;
  if (gapEnd(tiered) !== localStartOffset) return;
  // The log start offset passes the gap once a later copy has expired.
  if (tiered.segments.copiedEnd(localStartOffset, leaderEpochCache, localStartOffset) > localStartOffset) return;
  throw new Error(
    `the remote log metadata has no usable segment for offset ${logStartOffset}, so its age is unknown; restore the ` +
      `metadata, or give up the remote records with kts delete-records up to offset ${localStartOffset}`,
  );
}

/** Returns the first offset with a record, if that is after the log start offset. */
function gapEnd({ log, segments }: TieredLog): number | null {
  const { logStartOffset, localStartOffset, leaderEpochCache: epochs } = log;
  if (logStartOffset === localStartOffset || segments.find(logStartOffset, epochs) !== null) return null;
  return segments.firstCopied(logStartOffset, epochs, localStartOffset);
}

/** Reports whether the store holds objects with records before `end` that the log cannot account for. */
async function hasUnknownObjects(tiered: TieredLog, end: number): Promise<boolean> {
  const { context, owner } = tiered;
  for await (const { key } of context.store.list(partitionPrefix(owner))) {
    const { startOffset, id } = parseObjectKey(owner, key);
    if (startOffset >= end) return false;
    const segment = tiered.segments.get(id);
    if (segment === undefined) return true;
    const isGone = segment.state === SegmentState.DELETE_STARTED || segment.endOffset < tiered.log.logStartOffset;
    if (!isGone && segment.endOffset < end) return true;
  }
  return false;
}
