/** ListOffsets by timestamp. The time index narrows the search to a few kilobytes, whose records are then scanned. */
import { lastOffsetAt, maxTimestampAt, recordCountAt } from '../../protocol/batch/batch.ts';
import { forEachRecord } from '../../protocol/batch/record.ts';
import { walkBatches, walkHeaders } from '../segment/batch-scan.ts';
import type { LogSegment } from '../segment/log-segment.ts';

export interface TimestampedOffset {
  readonly timestamp: number;
  readonly offset: number;
}

interface SearchScope {
  readonly segments: readonly LogSegment[];
  readonly logStartOffset: number;
}

/** Returns the first record at or after the log start offset whose timestamp is at least `timestamp`. */
export function findOffsetByTimestamp(scope: SearchScope, timestamp: number): TimestampedOffset | null {
  const first = scope.segments.findIndex((s) => s.size > 0 && s.maxTimestamp.timestamp >= timestamp);
  if (first < 0) return null;
  // One segment is enough, unless DeleteRecords has removed exactly the matching records.
  for (const segment of scope.segments.slice(first)) {
    const found = searchSegment(segment, timestamp, scope.logStartOffset);
    if (found !== null) return found;
  }
  return null;
}

/** Returns the first record with the log's largest timestamp. */
export function findOffsetOfMaxTimestamp(scope: SearchScope): TimestampedOffset | null {
  const byTimestamp = scope.segments
    .filter(({ size }) => size > 0)
    .map((segment) => ({ segment, latest: segment.maxTimestamp.timestamp }))
    .sort((a, b) => b.latest - a.latest);
  let found: TimestampedOffset | null = null;
  for (const { segment, latest } of byTimestamp) {
    if (latest < 0 || latest < (found?.timestamp ?? 0)) break;
    const left = searchSegment(segment, latest, scope.logStartOffset) ?? latestRemaining(segment, scope.logStartOffset);
    if (left !== null && left.timestamp > (found?.timestamp ?? -1)) found = left;
  }
  return found;
}

/**
 * The cleaner may have emptied the batch with the largest timestamp. Finds the largest timestamp among the remaining
 * records.
 */
function latestRemaining(segment: LogSegment, fromOffset: number): TimestampedOffset | null {
  let latest = -1;
  walkHeaders(segment.log.get(), 0, segment.size, (bytes, at) => {
    if (recordCountAt(bytes, at) > 0 && lastOffsetAt(bytes, at) >= fromOffset) {
      latest = Math.max(latest, maxTimestampAt(bytes, at));
    }
    return undefined;
  });
  return latest < 0 ? null : searchSegment(segment, latest, fromOffset);
}

function searchSegment(segment: LogSegment, timestamp: number, fromOffset: number): TimestampedOffset | null {
  const from = segment.positionForTimestamp(timestamp, fromOffset);
  let match: TimestampedOffset | null = null;
  walkBatches(segment.log.get(), from, segment.size, (bytes, at) => {
    if (maxTimestampAt(bytes, at) < timestamp) return true;
    forEachRecord(bytes, at, (record) => {
      if (record.timestamp < timestamp || record.offset < fromOffset) return true;
      match = { timestamp: record.timestamp, offset: record.offset };
      return false;
    });
    return match === null;
  });
  return match;
}
