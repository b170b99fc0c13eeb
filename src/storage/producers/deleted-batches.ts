/**
 * `.kts_producer_history` holds the recent batches of producers whose segments were deleted, so that their retries are
 * still recognized after a restart. It has the format of a producer snapshot, with one entry for each batch, oldest
 * first. Retention does not sync it, and its checksum detects a torn write.
 */
import { causeText } from '../../base/logger.ts';
import { childPath, PRODUCER_HISTORY } from '../file-names.ts';
import { isDiskError, type LogContext } from '../log/log-context.ts';
import { CorruptSnapshotError, decodeProducerSnapshot, encodeProducerSnapshot } from './producer-snapshot.ts';
import type { ProducerEntry, ProducerState } from './producer-state.ts';
import { RecentBatches } from './recent-batches.ts';

/** Bounds the time that a deletion or a restart spends on the file. */
const MAX_PRODUCERS = 200;

const lastOffsetOf = ({ batches }: ProducerEntry): number => batches.last?.lastOffset ?? -1;

function latestOf(producers: ProducerEntry[]): ProducerEntry[] {
  return producers.sort((a, b) => lastOffsetOf(a) - lastOffsetOf(b)).slice(-MAX_PRODUCERS);
}

/**
 * Encodes the batches before `offset` of the producers that wrote last, and calls `warn` if others are left out. Returns
 * null if there are no such batches.
 */
export function encodeDeletedBatches(
  producers: Iterable<ProducerEntry>,
  offset: number,
  warn: (message: string) => void,
): Buffer | null {
  let latest: ProducerEntry[] = [];
  let count = 0;
  for (const producer of producers) {
    if ((producer.batches.first?.lastOffset ?? offset) >= offset) continue;
    count++;
    if (latest.push(producer) > 2 * MAX_PRODUCERS) latest = latestOf(latest);
  }
  if (count > MAX_PRODUCERS) {
    warn(
      `the producer history keeps only the latest ${MAX_PRODUCERS} of ${count} producers; if one of the others retries a deleted batch (before offset ${offset}), the batch may be written again`,
    );
  }
  const entries: ProducerEntry[] = [];
  for (const producer of latestOf(latest)) {
    for (const batch of producer.batches.before(offset).toArray()) {
      const batches = new RecentBatches();
      batches.add(batch);
      entries.push({ ...producer, batches, lastTimestamp: batch.timestamp });
    }
  }
  return entries.length === 0 ? null : encodeProducerSnapshot(entries, entries.length);
}

/** Adds the saved batches that lead up to a producer's known ones. Others are out of date. */
export function restoreDeletedBatches(
  { files, logger }: LogContext,
  directory: string,
  producers: ProducerState,
): void {
  const path = childPath(directory, PRODUCER_HISTORY);
  try {
    if (files.statSync(path) === null) return;
    for (const saved of decodeProducerSnapshot(files.readFileSync(path), path).toArray().reverse())
      producers.addOlderBatches(saved);
  } catch (error) {
    if (!(error instanceof CorruptSnapshotError) && !isDiskError(error)) throw error;
    logger.warn(`${path} is ignored, so a retry of a deleted batch may be written again: ${causeText(error)}`);
  }
}
