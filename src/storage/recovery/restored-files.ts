/** Detects that files of a log were removed, or overwritten by an older copy, while the node was down. */
import { KafkaError } from '../../protocol/kafka-error.ts';
import { offsetOfName, SNAPSHOT_SUFFIX } from '../file-names.ts';
import type { OpenLogOptions } from '../log/open-log-options.ts';
import type { LogSegment } from '../segment/log-segment.ts';

/**
 * Returns the first inactive segment that ends before the next one starts, unless recovery will read it or the segment
 * checkpoint lists it as it is. kts leaves no such gap, even in a compacted log.
 */
export function firstShortenedSegment(
  { listedSegments: listed, clean, recoveryPoint, logStartOffset }: OpenLogOptions,
  segments: readonly LogSegment[],
): LogSegment | undefined {
  if (listed === undefined) return undefined;
  const unchanged = new Set<string>();
  for (let i = 0; i + 2 < listed.length; i += 2) unchanged.add(listed.slice(i, i + 3).join());
  return segments.find((segment, i) => {
    const next = segments[i + 1]?.baseOffset;
    if (next === undefined || next <= logStartOffset || (!clean && next >= recoveryPoint)) return false;
    return !unchanged.has([segment.baseOffset, segment.size, next].join()) && endsBefore(segment, next);
  });
}

function endsBefore(segment: LogSegment, offset: number): boolean {
  try {
    return !segment.locate(offset - 1);
  } catch (error) {
    // Corruption is reported when it is read. Recovering from here would truncate the log at it.
    if (error instanceof KafkaError) return false;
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
