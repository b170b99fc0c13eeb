/**
 * Decides which segments of a log can be deleted, by Kafka's rules. The decision is pure and uses only the log's own
 * state.
 */
import { offsetName } from '../file-names.ts';
import type { LogConfig } from './log-config.ts';

interface RetentionSegment {
  readonly baseOffset: number;
  readonly size: number;
  readonly largestTimestampMs: number;
}

export interface RetentionLog {
  readonly name: string;
  readonly config: LogConfig;
  readonly segments: readonly RetentionSegment[];
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly sizeInBytes: number;
}

export interface RetentionPlan {
  /** How many of the oldest segments are to be deleted. */
  readonly count: number;
  readonly lines: readonly string[];
}

/**
 * Only segments entirely below the high watermark are deleted. Time and size limits apply only if the cleanup policy
 * includes delete.
 */
export function planRetention(log: RetentionLog, nowMs: number): RetentionPlan {
  const { config, segments } = log;
  let excess = config.retentionBytes >= 0 ? log.sizeInBytes - config.retentionBytes : -1;
  const lines: string[] = [];
  let count = 0;
  for (const segment of segments) {
    const next = segments[count + 1];
    const upperOffset = next?.baseOffset ?? log.logEndOffset;
    if (upperOffset > log.highWatermark || (next === undefined && segment.size === 0)) break;
    const reason = deletionReason(log, segment, { excess, hasNext: next !== undefined, upperOffset, nowMs });
    if (reason === null) break;
    lines.push(`Deleting segment ${offsetName(segment.baseOffset)} of ${log.name} due to ${reason}`);
    excess -= segment.size;
    count++;
  }
  return { count, lines };
}

function deletionReason(
  log: RetentionLog,
  segment: RetentionSegment,
  at: { readonly excess: number; readonly hasNext: boolean; readonly upperOffset: number; readonly nowMs: number },
): string | null {
  const { config } = log;
  if (at.hasNext && at.upperOffset <= log.logStartOffset) return `log start offset ${log.logStartOffset} breach`;
  if (!config.cleanupPolicy.delete) return null;
  if (config.retentionMs >= 0 && at.nowMs - segment.largestTimestampMs > config.retentionMs) {
    return `log retention time ${config.retentionMs}ms breach based on the largest record timestamp in the segment`;
  }
  if (config.retentionBytes >= 0 && at.excess - segment.size >= 0) {
    return `log retention size ${config.retentionBytes} breach. Log size is above the limit by ${at.excess}`;
  }
  return null;
}
