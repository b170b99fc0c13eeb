/**
 * Recovers the recent batches that a producer snapshot omits. A snapshot records only each producer's last batch, but
 * the responses to earlier batches may never have reached the producer. If it resends them, they must be recognized as
 * duplicates; rejecting them as out of order would make it bump its epoch and write them twice. So the tail of the log
 * before the snapshot is scanned: immediately after an unclean shutdown, and on demand after a clean one. (Kafka does
 * neither.)
 *
 * Only batches that lead up to the snapshot's own batch are restored, and no producer that the snapshot lacks is added.
 */

import { lastOffsetAt } from '../../protocol/batch/batch.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { PRODUCER_HISTORY } from '../file-names.ts';
import type { LocalLog } from '../log/local-log.ts';
import { isDiskError, type LogContext } from '../log/log-context.ts';
import { walkProducers } from '../segment/batch-scan.ts';
import { CorruptIndexError } from '../segment/entry-file.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import { encodeDeletedBatches } from './deleted-batches.ts';
import { ProducerState } from './producer-state.ts';

/** More than clients commonly have in flight. */
export const TAIL_BYTES = 4 * 1024 * 1024;
/** Several times the default delivery timeout of the common clients. */
export const RETRY_WINDOW_MS = 15 * 60_000;

/** `producers` must hold exactly the state loaded from a snapshot at `snapshotOffset`. */
export function restoreRecentBatches(
  segments: readonly LogSegment[],
  snapshotOffset: number,
  producers: ProducerState,
): void {
  if (producers.size === 0) return;
  const history = new ProducerState('');
  try {
    for (const { segment, position } of tail(segments.filter((other) => other.baseOffset < snapshotOffset))) {
      walkProducers(segment.log.get(), position, segment.size, (bytes, at) => {
        if (lastOffsetAt(bytes, at) >= snapshotOffset) return false;
        history.apply(bytes, at);
        return undefined;
      });
    }
  } catch (error) {
    // Corrupt batches are reported when they are read. The snapshot's state is valid without them.
    if (!(error instanceof KafkaError)) throw error;
    return;
  }
  for (const known of history.entries()) {
    const entry = producers.get(known.producerId);
    const last = entry?.batches.last;
    if (entry === undefined || last === undefined || known.epoch !== entry.epoch) continue;
    if (known.batches.last?.lastOffset === last.lastOffset && known.batches.length > entry.batches.length)
      producers.putBack(entry.producerId, { ...entry, batches: known.batches });
  }
}

/** Saves the batches that producers may still retry, if deleting the oldest `count` segments removes a part of the tail. */
export function saveBeforeDeletion(
  log: LocalLog,
  count: number,
  producers: ProducerState,
  { clock, logger }: LogContext,
): void {
  const remaining = log.segments.slice(count);
  if (producers.size === 0 || remaining.reduce((bytes, { size }) => bytes + size, 0) >= TAIL_BYTES) return;
  const nowMs = clock.nowMs();
  const isRecent = (ms: number) => nowMs - ms < RETRY_WINDOW_MS;
  try {
    // The records of a backfill have old timestamps.
    const wasWrittenRecently = isRecent((log.segments[count - 1] as LogSegment).lastModifiedMs);
    if (!wasWrittenRecently && !producers.entries().some(({ lastTimestamp }) => isRecent(lastTimestamp))) return;
    producers.completeBatches();
    const warn = (message: string) => logger.warn(`${log.path}: ${message}`);
    const bytes = encodeDeletedBatches(producers.entries(), (remaining[0] as LogSegment).baseOffset, warn);
    if (bytes !== null) log.writeOptionalFile(PRODUCER_HISTORY, bytes);
  } catch (error) {
    // An expired segment that cannot be read must not take the log offline.
    if (!isDiskError(error)) throw error;
  }
}

/** Returns the start position in each segment that covers at least the last TAIL_BYTES. */
function tail(segments: readonly LogSegment[]): { readonly segment: LogSegment; readonly position: number }[] {
  const parts: { segment: LogSegment; position: number }[] = [];
  let left = TAIL_BYTES;
  for (let i = segments.length - 1; i >= 0 && left > 0; i--) {
    const segment = segments[i] as LogSegment;
    parts.unshift({ segment, position: startOfTail(segment, segment.size - left) });
    left -= segment.size;
  }
  return parts;
}

/** If the index is corrupt, the whole segment is read. */
function startOfTail(segment: LogSegment, position: number): number {
  if (position <= 0) return 0;
  try {
    return batchAtOrBefore(segment, position);
  } catch (error) {
    if (error instanceof CorruptIndexError) return 0;
    throw error;
  }
}

/** Returns the position of the last indexed batch at or before `position`. */
function batchAtOrBefore(segment: LogSegment, position: number): number {
  const index = segment.offsetIndex;
  let low = -1;
  let high = index.entries - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (index.entry(middle).position <= position) low = middle;
    else high = middle - 1;
  }
  return low < 0 ? 0 : index.entry(low).position;
}
