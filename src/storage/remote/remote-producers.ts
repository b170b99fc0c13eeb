/**
 * Reads the recent batches of producers from the tail of a log's remote segments. A replica that continues after those
 * segments needs them to recognize retries once it leads; see producer-history.ts.
 */
import { batchSizeAt, isControlAt } from '../../protocol/batch/batch.ts';
import { LeaderEpochCache } from '../log/leader-epoch-cache.ts';
import type { RemoteStart } from '../log/open-log-options.ts';
import { RETRY_WINDOW_MS, TAIL_BYTES } from '../producers/producer-history.ts';
import { addOlderBatches, type ProducerEntry, ProducerState } from '../producers/producer-state.ts';
import { joinViews } from './buffer-views.ts';
import { CHUNK_BYTES } from './chunk-cache.ts';
import { whenLoaded } from './load-cache.ts';
import { readBatches } from './remote-batches.ts';
import { logObject, type RemoteFiles } from './remote-files.ts';
import type { RemoteSegment, RemoteSegments } from './remote-segments.ts';

/** Bounds the number of requests if segments are tiny. */
export const MAX_TAIL_SEGMENTS = 16;

/** Adds older batches to the entries of the snapshot at `start`. If a read fails, the batches already added are kept. */
export async function addRemoteBatches(
  files: RemoteFiles,
  segments: RemoteSegments,
  start: Pick<RemoteStart, 'localStartOffset' | 'epochs'>,
  producers: readonly ProducerEntry[],
): Promise<void> {
  const epochs = new LeaderEpochCache(start.epochs);
  const oldestMs = files.runtime.clock.nowMs() - RETRY_WINDOW_MS;
  let endOffset = start.localStartOffset;
  let leftBytes = TAIL_BYTES;
  for (let count = 0; count < MAX_TAIL_SEGMENTS && leftBytes > 0; count++) {
    const incomplete = producers.filter(({ batches }) => batches.mayHaveOlder);
    const segment = segments.find(endOffset - 1, epochs);
    if (segment === null || incomplete.length === 0) return;
    // The records of a backfill have old timestamps.
    if (Math.max(segment.maxTimestampMs, segment.recordedMs ?? oldestMs) < oldestMs) return;
    const startOffset = await whenLoaded(() => files.startOfTail(segment, leftBytes));
    const found = await readProducers(files, segment, startOffset, endOffset);
    for (const producer of incomplete) addOlderBatches(producer, found.get(producer.producerId));
    endOffset = segment.startOffset;
    leftBytes -= segment.sizeInBytes;
  }
}

async function readProducers(
  files: RemoteFiles,
  segment: RemoteSegment,
  startOffset: number,
  maxOffset: number,
): Promise<ProducerState> {
  const producers = new ProducerState('');
  const range = { segment, object: logObject(segment), startOffset, maxOffset };
  let from = await whenLoaded(() => files.positionOf(segment, startOffset));
  for (;;) {
    // The cache may reuse the memory of the batches after the next `await`.
    const read = readBatches(files.store, files.chunks, { ...range, from, maxBytes: CHUNK_BYTES, minOneBatch: true });
    if (read instanceof Promise) {
      await read;
      continue;
    }
    const bytes = joinViews(read.parts);
    for (let at = 0; at < bytes.length; at += batchSizeAt(bytes, at)) {
      if (!isControlAt(bytes, at)) producers.apply(bytes, at);
    }
    if (read.isAtEnd) return producers;
    from = read.end;
  }
}
