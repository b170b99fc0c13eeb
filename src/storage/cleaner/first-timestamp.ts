/** When a segment began, by its first batch: `max.compaction.lag.ms` counts from there. */
import { maxTimestampAt } from '../../protocol/batch/batch.ts';
import { walkHeaders } from '../segment/batch-scan.ts';
import type { LogSegment } from '../segment/log-segment.ts';

/** Segments that take no more records keep their first one until they are replaced. */
const known = new WeakMap<LogSegment, number>();

/** -1 for a segment without records, or whose records have no timestamps. */
export function firstTimestampMs(segment: LogSegment): number {
  let timestamp = known.get(segment);
  if (timestamp !== undefined) return timestamp;
  timestamp = -1;
  walkHeaders(segment.log.get(), 0, segment.size, (bytes, at) => {
    timestamp = maxTimestampAt(bytes, at);
    return false;
  });
  known.set(segment, timestamp);
  return timestamp;
}
