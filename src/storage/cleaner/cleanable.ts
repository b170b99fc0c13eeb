/**
 * Decides how much of a log can be cleaned and whether cleaning is due, by Kafka's rules and from the log's own state
 * only.
 *
 * Only whole segments are cleaned. The active segment, anything above the last stable offset, and segments with a
 * record newer than `min.compaction.lag.ms` are never cleaned.
 */
import { type LogConfig, NEVER_MS } from '../log/log-config.ts';

export interface CleanableSegment {
  readonly baseOffset: number;
  readonly size: number;
  readonly largestTimestampMs: number;
}

export interface CleanableLog<Segment extends CleanableSegment = CleanableSegment> {
  readonly name: string;
  readonly config: LogConfig;
  readonly segments: readonly Segment[];
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly cleaning: { readonly checkpoint: number | null };
}

export interface CleanableAt<Segment extends CleanableSegment = CleanableSegment> {
  readonly nowMs: number;
  /** Every transaction below this offset has ended on all in-sync replicas. */
  readonly lastStableOffset: number;
  /** Returns the max timestamp of a segment's first batch, or -1. */
  readonly firstTimestampMs: (segment: Segment) => number;
}

export interface CleanableRange {
  readonly firstDirtyOffset: number;
  /** The base offset of the first segment that may not be cleaned. */
  readonly firstUncleanableOffset: number;
  readonly cleanableBytes: number;
  /** Dirty bytes as a fraction of the clean and cleanable bytes. */
  readonly dirtyRatio: number;
  /** How far `max.compaction.lag.ms` has been exceeded. */
  readonly overdueMs: number;
  readonly isDue: boolean;
  /** A warning to log if the checkpoint is invalid. */
  readonly warning: string | null;
}

export function cleanableRange<Segment extends CleanableSegment>(
  log: CleanableLog<Segment>,
  at: CleanableAt<Segment>,
): CleanableRange {
  const { segments, config } = log;
  const { offset: firstDirtyOffset, warning } = firstDirty(log);
  const active = segments.length - 1;
  const dirty = Math.max(
    0,
    segments.findLastIndex(({ baseOffset }) => baseOffset <= firstDirtyOffset),
  );
  let end = dirty;
  while (end < active && isCleanable(log, end, at)) end++;
  const cleanBytes = sizeOf(segments.slice(0, dirty));
  const cleanableBytes = sizeOf(segments.slice(dirty, end));
  const dirtyRatio = cleanableBytes === 0 ? 0 : cleanableBytes / (cleanBytes + cleanableBytes);
  const overdueMs = overdue(segments.slice(dirty, active), config, at);
  const firstUncleanableOffset = Math.max(firstDirtyOffset, segments[end]?.baseOffset ?? 0);
  const isDue = cleanableBytes > 0 && (overdueMs > 0 || dirtyRatio > config.minCleanableDirtyRatio);
  return { firstDirtyOffset, firstUncleanableOffset, cleanableBytes, dirtyRatio, overdueMs, isDue, warning };
}

function firstDirty(log: CleanableLog): { readonly offset: number; readonly warning: string | null } {
  const { name, config, logStartOffset, logEndOffset } = log;
  const checkpoint = log.cleaning.checkpoint ?? logStartOffset;
  if (checkpoint > logEndOffset) {
    const warning = `The last checkpoint dirty offset for partition ${name} is ${checkpoint}, which is larger than the log end offset ${logEndOffset}. Resetting to the log start offset ${logStartOffset}.`;
    return { offset: logStartOffset, warning };
  }
  if (checkpoint >= logStartOffset) return { offset: checkpoint, warning: null };
  // If the policy also includes delete, it is normal for retention to be ahead of the cleaner.
  const warning = `Resetting first dirty offset of ${name} to log start offset ${logStartOffset} since the checkpointed offset ${checkpoint} is invalid.`;
  return { offset: logStartOffset, warning: config.cleanupPolicy.delete ? null : warning };
}

function isCleanable(
  { segments, config }: CleanableLog,
  index: number,
  at: Pick<CleanableAt, 'nowMs' | 'lastStableOffset'>,
): boolean {
  const next = segments[index + 1] as CleanableSegment;
  if (next.baseOffset > at.lastStableOffset) return false;
  const lagMs = config.minCompactionLagMs;
  return lagMs <= 0 || (segments[index] as CleanableSegment).largestTimestampMs <= at.nowMs - lagMs;
}

function overdue<Segment extends CleanableSegment>(
  dirty: readonly Segment[],
  { maxCompactionLagMs }: LogConfig,
  { nowMs, firstTimestampMs }: CleanableAt<Segment>,
): number {
  if (maxCompactionLagMs >= NEVER_MS) return 0;
  const times = dirty.map(firstTimestampMs).filter((timestamp) => timestamp > 0);
  return Math.max(0, ...times.map((timestamp) => nowMs - timestamp - maxCompactionLagMs));
}

function sizeOf(segments: readonly CleanableSegment[]): number {
  let size = 0;
  for (const segment of segments) size += segment.size;
  return size;
}
