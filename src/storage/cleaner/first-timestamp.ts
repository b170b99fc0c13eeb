/** The timestamp of a segment's first batch, from which `max.compaction.lag.ms` is measured. */
import { maxTimestampAt } from '../../protocol/batch/batch.ts';
import { walkHeaders } from '../segment/batch-scan.ts';
import type { LogSegment } from '../segment/log-segment.ts';

/** The first batch of an inactive segment does not change, so its timestamp can be cached. */
const known = new WeakMap<LogSegment, number>();

/** Returns -1 if the segment is empty or its records have no timestamps. */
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
