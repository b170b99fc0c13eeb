/** Detects that files of a log were removed, or overwritten by an older copy, while the node was down. */
import { KafkaError } from '../../protocol/kafka-error.ts';
import { DELETED_SUFFIX, INDEX_SUFFIX, LOG_SUFFIX, offsetOfName, SNAPSHOT_SUFFIX } from '../file-names.ts';
import type { EpochEntry, LeaderEpochCache } from '../log/leader-epoch-cache.ts';
import type { LogContext } from '../log/log-context.ts';
import type { ListedLog, OpenLogOptions } from '../log/open-log-options.ts';
import type { LogSegment } from '../segment/log-segment.ts';

/**
 * Compares a log with its line of the segment checkpoint. Returns the offset to recover from, or null if the log is intact
 * or is already being recovered for this reason.
 */
export function firstRestoredOffset(
  options: OpenLogOptions,
  segments: readonly LogSegment[],
  epochs: LeaderEpochCache,
): number | null {
  if (options.listed === undefined || options.checkpointedEnd !== undefined) return null;
  const shortened = firstShortenedSegment(options, segments, options.listed)?.baseOffset ?? null;
  if (Math.max(epochs.latestEpoch, 0) >= options.listed.epoch)
    return shortened ?? endOfUncleanedSegment(options, segments);
  // With an old epoch checkpoint, a follower would truncate committed records while it can still be elected.
  return Math.min(epochs.entries.at(-1)?.startOffset ?? 0, shortened ?? Number.POSITIVE_INFINITY);
}

/**
 * Returns the end of the first segment that has regained records which the cleaner had removed. The later segments may
 * have lost the tombstones of those records, so this is a gap although no offset is missing. After a crash, only
 * a gap that an earlier start has found is certain (see `warnOfPossibleRestore`).
 */
export function endOfUncleanedSegment(
  { clean, listed }: OpenLogOptions,
  segments: readonly LogSegment[],
): number | null {
  if (listed === undefined) return null;
  if (clean) return endOfGrownSegment(listed, segments);
  const gapAt = listed.segments.at(-1)?.endOffset ?? 0;
  const isStillThere = segments.some(({ baseOffset }) => baseOffset < gapAt);
  return isStillThere && sizeFrom(segments, gapAt) === listed.distrustedSize ? gapAt : null;
}

/** Returns the size of the segments that start at or after `offset`. */
export function sizeFrom(segments: readonly LogSegment[], offset: number): number {
  return segments.reduce((sum, { baseOffset, size }) => sum + (baseOffset < offset ? 0 : size), 0);
}

/** Returns the end of the first segment that is larger than listed, or that has been split again. */
function endOfGrownSegment(listed: ListedLog, segments: readonly LogSegment[]): number | null {
  const first = segments.findIndex(({ baseOffset }) => baseOffset === listed.startOffset);
  if (first < 0) return null;
  for (const [i, { size, endOffset }] of listed.segments.entries()) {
    const [segment, next] = segments.slice(first + i, first + i + 2);
    if (segment === undefined || next === undefined || next.baseOffset > endOffset) break;
    if (next.baseOffset < endOffset || segment.size > size) return next.baseOffset;
  }
  return null;
}

/**
 * Returns the first inactive segment that ends before the next one starts, unless recovery will read it or it is listed
 * as it is. kts leaves no such gap, even in a compacted log.
 */
function firstShortenedSegment(
  { clean, recoveryPoint, logStartOffset }: OpenLogOptions,
  segments: readonly LogSegment[],
  listed: ListedLog,
): LogSegment | undefined {
  const listedAt = new Map(listed.segments.map((segment) => [segment.baseOffset, segment]));
  return segments.find((segment, i) => {
    const next = segments[i + 1]?.baseOffset;
    if (next === undefined || next <= logStartOffset) return false;
    // Before a crash, the cleaner may have rewritten a segment that already ended early.
    if (!clean && (next >= recoveryPoint || next <= listed.toleratedEnd)) return false;
    const before = listedAt.get(segment.baseOffset);
    const isUnchanged = before?.size === segment.size && before.endOffset === next;
    return !isUnchanged && endsBefore(segment, next);
  });
}

/** Whether the gap after a segment has been accepted, and the segment has not changed since. */
export function isToleratedGap({ listed }: OpenLogOptions, { baseOffset, size }: LogSegment, next: number): boolean {
  if (listed === undefined || next > listed.toleratedEnd) return false;
  return listed.segments.some(
    (segment) => segment.baseOffset === baseOffset && segment.size === size && segment.endOffset === next,
  );
}

function endsBefore(segment: LogSegment, offset: number): boolean {
  try {
    return !segment.locate(offset - 1);
  } catch (error) {
    // A copy of a running node may end with a partial batch.
    if (error instanceof KafkaError) return true;
    throw error;
  } finally {
    segment.closeFiles();
  }
}

/**
 * Closing a log leaves its newest producer snapshot and its recovery point at its end. Otherwise files have been restored
 * from a copy, so records may be missing, and the epochs and the transaction index may be incomplete.
 */
export function differsFromClosedLog(
  { recoveryPoint }: OpenLogOptions,
  active: LogSegment,
  logEndOffset: number,
  names: readonly string[],
): boolean {
  if (active.misplacedAt !== null) return false;
  const snapshotOffset = names.reduce((newest, name) => Math.max(newest, offsetOfName(name, SNAPSHOT_SUFFIX)), -1);
  const hasFinalSnapshot = active.size === 0 ? snapshotOffset <= logEndOffset : snapshotOffset === logEndOffset;
  return !hasFinalSnapshot || recoveryPoint < active.baseOffset;
}

/**
 * Returns the offset at which a log should start if its oldest segments were removed by hand, or null. `names` are the
 * entries of its directory before they were cleaned up. The list is rewritten after each retention pass, and a pass that a
 * crash has interrupted leaves the renamed first segment behind.
 */
export function findRemovedStart(
  { logger }: LogContext,
  { path, listed, listedStart, logStartOffset, recoveryPoint, clean, startsAnywhere }: OpenLogOptions,
  first: LogSegment,
  { names, storedEpochs }: { readonly names: readonly string[]; readonly storedEpochs: readonly EpochEntry[] },
): number | null {
  // A log without a line had one segment at its recovery point. If that one ended there, only the epochs remember it.
  const hasEarlierEpoch = (storedEpochs[0]?.startOffset ?? recoveryPoint) < recoveryPoint;
  const hadEarlierSegment = recoveryPoint < first.baseOffset || (recoveryPoint === first.baseOffset && hasEarlierEpoch);
  const isKnown = listedStart !== undefined || (!clean && hadEarlierSegment);
  const start = Math.max(listedStart ?? 0, logStartOffset);
  if (!isKnown || startsAnywhere === true || first.baseOffset <= start) return null;
  const offsetsOf = (suffix: string) =>
    new Set(names.map((name) => offsetOfName(name, suffix)).filter((offset) => offset >= 0));
  const renamedLogs = offsetsOf(LOG_SUFFIX + DELETED_SUFFIX);
  const renamedIndexes = offsetsOf(INDEX_SUFFIX + DELETED_SUFFIX);
  const wasExpired = renamedLogs.values().some((offset) => offset <= (listedStart ?? first.baseOffset - 1));
  // Retention renames a segment's index right after its log file. Any other index has lost its log file to an operator, and the
  // renamed files are those of an earlier pass or of the cleaner.
  const hasOrphan = offsetsOf(INDEX_SUFFIX)
    .values()
    .some((offset) => offset < first.baseOffset && (!renamedLogs.has(offset) || renamedIndexes.has(offset)));
  if (wasExpired && !hasOrphan && !(clean && listed !== undefined)) return null;
  logger.warn(
    `The segments with offsets ${start} to ${first.baseOffset - 1} were removed from ${path}. This broker copies the partition again if another replica has them. To free the space for good, lower the topic's retention, or use kts delete-records or kts balance`,
  );
  return start;
}

/**
 * After a crash the list is stale, and the cleaner itself may have enlarged a segment, or rewritten one that already
 * ended early. Treating that as a gap could let a shorter replica win the election, so the operator decides.
 */
export function warnOfPossibleRestore(
  { logger }: LogContext,
  options: OpenLogOptions,
  segments: readonly LogSegment[],
): void {
  const { clean, listed, wasCleaned, recoveryPoint, path } = options;
  if (clean || listed === undefined || options.checkpointedEnd !== undefined) return;
  const grownEnd = wasCleaned ? endOfGrownSegment(listed, segments) : null;
  const hasGrown = grownEnd !== null && grownEnd <= recoveryPoint;
  const tolerated = segments.filter(({ baseOffset }) => baseOffset <= listed.toleratedEnd);
  if (!hasGrown && firstShortenedSegment(options, tolerated, { ...listed, toleratedEnd: 0 }) === undefined) return;
  logger.warn(
    `The segments of ${path} have changed since the last checkpoint. If files there were removed or restored from a copy, records may be missing or outdated; in that case, stop this broker and remove that directory while another replica is in sync`,
  );
}
