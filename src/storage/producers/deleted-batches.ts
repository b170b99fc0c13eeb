/**
 * `.kts_producer_history` holds the recent batches of producers whose segments were deleted, so that their retries are
 * still recognized after a restart. It has the format of a producer snapshot, with one entry for each batch, oldest
 * first. Like a snapshot, it is not synced, and its checksum detects a torn write.
 */
import type { Files } from '../../runtime/runtime.ts';
import { childPath, PRODUCER_HISTORY } from '../file-names.ts';
import { CorruptSnapshotError, decodeProducerSnapshot, encodeProducerSnapshot } from './producer-snapshot.ts';
import type { ProducerEntry, ProducerState } from './producer-state.ts';
import { RecentBatches } from './recent-batches.ts';

/** Encodes the batches before `offset`. Returns null if there are none. */
export function encodeDeletedBatches(producers: readonly ProducerEntry[], offset: number): Buffer | null {
  const entries: ProducerEntry[] = [];
  for (const producer of producers) {
    for (const batch of producer.batches.toArray().filter(({ lastOffset }) => lastOffset < offset)) {
      const batches = new RecentBatches();
      batches.add(batch);
      entries.push({ ...producer, batches, lastTimestamp: batch.timestamp });
    }
  }
  return entries.length === 0 ? null : encodeProducerSnapshot(entries, entries.length);
}

/** Adds the saved batches that lead up to a producer's known ones. Others are out of date. */
export function restoreDeletedBatches(files: Files, directory: string, producers: ProducerState): void {
  const path = childPath(directory, PRODUCER_HISTORY);
  if (files.statSync(path) === null) return;
  try {
    for (const { producerId, epoch, batches } of decodeProducerSnapshot(files.readFileSync(path), path).reverse()) {
      const entry = producers.get(producerId);
      if (entry?.epoch === epoch && batches.last !== undefined) entry.batches.prepend(batches.last);
    }
  } catch (error) {
    if (!(error instanceof CorruptSnapshotError)) throw error;
  }
}
