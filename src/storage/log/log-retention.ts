/**
 * Decides which segments of a log can be deleted, by Kafka's rules. The decision is pure and uses only the log's own
 * state.
 */
import { offsetName } from '../file-names.ts';
import { isOffloading, type LogConfig } from './log-config.ts';

interface RetentionSegment {
  readonly baseOffset: number;
  readonly size: number;
  readonly largestTimestampMs: number;
  readonly lastModifiedMs: number;
}

export interface RetentionLog {
  readonly name: string;
  readonly config: LogConfig;
  readonly segments: readonly RetentionSegment[];
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly sizeInBytes: number;
  /** See UnifiedLog. */
  readonly offloadedEnd: number;
}

export interface RetentionPlan {
  /** How many of the oldest segments are to be deleted. */
  readonly count: number;
  readonly lines: readonly string[];
  /** Whether the active segment has expired. A tiered log rolls it, so that it can be copied. */
  readonly mustRoll: boolean;
}

/**
 * Only segments entirely below the high watermark are deleted. Time and size limits apply only if the cleanup policy
 * includes delete. A log that is being offloaded has the local limits instead, and keeps what has not been copied.
 */
export function planRetention(log: RetentionLog, nowMs: number): RetentionPlan {
  const { segments } = log;
  const limits = limitsOf(log);
  const keepsFrom = isOffloading(log.config) ? Math.max(log.offloadedEnd, log.logStartOffset) : log.logEndOffset;
  let excess = limits.bytes >= 0 ? log.sizeInBytes - limits.bytes : -1;
  const lines: string[] = [];
  let count = 0;
  for (const segment of segments) {
    const next = segments[count + 1];
    const upperOffset = next?.baseOffset ?? log.logEndOffset;
    if (upperOffset > log.highWatermark || (next === undefined && segment.size === 0)) break;
    const reason = deletionReason(log, segment, { limits, excess, hasNext: next !== undefined, upperOffset, nowMs });
    if (reason === null) break;
    if (upperOffset > keepsFrom) return { count, lines, mustRoll: next === undefined };
    lines.push(`Deleting segment ${offsetName(segment.baseOffset)} of ${log.name} due to ${reason}`);
    excess -= segment.size;
    count++;
  }
  return { count, lines, mustRoll: count === segments.length };
}

/** -1 means unlimited. */
interface Limits {
  readonly name: string;
  readonly ms: number;
  readonly bytes: number;
}

function limitsOf({ config, segments, logStartOffset }: RetentionLog): Limits {
  // An empty cleanup policy keeps records forever, but in remote storage.
  if (isOffloading(config)) {
    return { name: 'local log retention', ms: config.localRetentionMs, bytes: config.localRetentionBytes };
  }
  const name = 'log retention';
  if (!config.cleanupPolicy.delete) return { name, ms: -1, bytes: -1 };
  // Deleting a local segment moves the log start offset past all remote segments, whose timestamps may be later. So
  // `retention.ms` applies only after the remote segments have expired.
  const hasRemoteRecords = config.isTiered && logStartOffset < (segments[0]?.baseOffset ?? 0);
  return { name, ms: hasRemoteRecords ? -1 : config.retentionMs, bytes: config.retentionBytes };
}

interface Position {
  readonly limits: Limits;
  readonly excess: number;
  readonly hasNext: boolean;
  readonly upperOffset: number;
  readonly nowMs: number;
}

function deletionReason(log: RetentionLog, segment: RetentionSegment, at: Position): string | null {
  const { name, ms, bytes } = at.limits;
  if (at.hasNext && at.upperOffset <= log.logStartOffset) return `log start offset ${log.logStartOffset} breach`;
  if (ms >= 0 && at.nowMs - segment.largestTimestampMs > ms) {
    return `${name} time ${ms}ms breach based on the largest record timestamp in the segment`;
  }
  // One future timestamp would keep this segment and all later ones on the disk, although they have copies (KAFKA-20609).
  const isFuture = isOffloading(log.config) && segment.largestTimestampMs > at.nowMs;
  if (ms >= 0 && isFuture && at.nowMs - segment.lastModifiedMs > ms) {
    return `${name} time ${ms}ms breach based on the last modified time of the segment`;
  }
  if (bytes >= 0 && at.excess - segment.size >= 0) {
    return `${name} size ${bytes} breach. Log size is above the limit by ${at.excess}`;
  }
  return null;
}
