/** Locates byte ranges in a log's segments, using only indexes and batch headers. */

import { BATCH_HEADER_BYTES, lastOffsetAt } from '../../protocol/batch/batch.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { EMPTY_SLICE, FetchSlice } from '../log/fetch-slice.ts';
import type { LogConfig } from '../log/log-config.ts';
import { corruptBatchError, found, walkHeaders } from './batch-scan.ts';
import type { LogSegment } from './log-segment.ts';
import type { AbortedTransaction } from './transaction-index.ts';

export interface ReadOptions {
  /** The exclusive upper bound of the read, such as the high watermark for consumers. */
  readonly maxOffset: number;
  /** If true, the first batch is returned even if it exceeds maxBytes. Otherwise such a read returns nothing. */
  readonly minOneBatch: boolean;
  /** If given, receives the aborted transactions that have records in the result. */
  readonly aborted?: AbortedTransaction[] | null;
  /** If true, records that are probably not in the page cache are prefetched instead. See `FetchSlice.prefetch`. */
  readonly mayPrefetch?: boolean;
  /**
   * If true, leading batches that compaction has emptied are skipped, except the last one before `maxOffset`. Some
   * consumers treat a response without records as a record that is too large to fetch. The inactive segments of a
   * compacted log are also read without their later empty batches.
   */
  readonly skipsEmptyBatches?: boolean;
  /** A lower limit than maxBytes for a prefetch. */
  readonly maxPrefetchBytes?: number;
}

interface SegmentedLog {
  readonly segments: readonly LogSegment[];
  readonly logEndOffset: number;
  readonly config: Pick<LogConfig, 'cleanupPolicy'>;
}

/** Index of the last segment whose base offset is <= `offset`; 0 when all are above. */
export function floorSegment(segments: readonly LogSegment[], offset: number): number {
  let low = 0;
  let high = segments.length - 1;
  // Nearly all reads are at the end of the log.
  if (offset >= (segments[high] as LogSegment).baseOffset) return high;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if ((segments[middle] as LogSegment).baseOffset <= offset) low = middle;
    else high = middle - 1;
  }
  return low;
}

/**
 * Returns a slice from the batch that contains `startOffset`, or the next batch after a gap, up to at most the end of
 * its segment. See `LogSegment.locate` for `isRecent`.
 */
export function sliceSegments(
  log: SegmentedLog,
  startOffset: number,
  maxBytes: number,
  options: ReadOptions,
  isRecent = false,
): FetchSlice {
  const { segments, logEndOffset } = log;
  for (let i = floorSegment(segments, startOffset); i < segments.length; i++) {
    const segment = segments[i] as LogSegment;
    // The offset is in a gap at the end of this segment, so continue with the next one.
    if (!segment.locate(startOffset, isRecent)) continue;
    const { position, size: batchSize, baseOffset, lastOffset } = found;
    const nextBase = segments[i + 1]?.baseOffset ?? logEndOffset;
    if (lastOffset >= nextBase) throw corruptBatchError(segment.log.path, position);
    if (baseOffset >= options.maxOffset) return EMPTY_SLICE;
    if (batchSize === BATCH_HEADER_BYTES && options.skipsEmptyBatches) {
      const offset = skipEmptyBatches(segments.slice(i), position, options.maxOffset) ?? startOffset;
      return withoutEmptyBatches(sliceSegments(log, offset, maxBytes, { ...options, skipsEmptyBatches: false }));
    }
    // Java consumers fail on a response that has record bytes but no complete batch.
    if (!options.minOneBatch && maxBytes < batchSize) return EMPTY_SLICE;
    const end = options.maxOffset >= nextBase ? segment.size : segment.endPositionBefore(options.maxOffset, isRecent);
    const limit = options.minOneBatch ? Math.max(maxBytes, batchSize) : maxBytes;
    const size = Math.min(end - position, limit);
    if (size <= 0) return EMPTY_SLICE;
    if (options.aborted) {
      // Searching the index may read its file, and is needed only if maxBytes has cut the slice.
      const cutOffset = position + size < end ? segment.offsetIndex.offsetAtOrAfter(position + size) : null;
      const upToOffset = Math.min(cutOffset ?? nextBase, options.maxOffset);
      findAborted(segments, { fromOffset: startOffset, upToOffset }, options.aborted);
    }
    const slice = new FetchSlice(segment.log, position, size);
    const mayBeCleaned = i < segments.length - 1 && log.config.cleanupPolicy.compact;
    return mayBeCleaned && options.skipsEmptyBatches ? withoutEmptyBatches(slice) : slice;
  }
  return EMPTY_SLICE;
}

/** Returns an offset in the first batch with records from `position` on, or else in the last batch before `maxOffset`. */
function skipEmptyBatches(segments: readonly LogSegment[], position: number, maxOffset: number): number | null {
  let offset: number | null = null;
  let continues = true;
  for (const [i, segment] of segments.entries()) {
    walkHeaders(segment.log.get(), i === 0 ? position : 0, segment.size, (bytes, at, _position, size) => {
      const isVisible = lastOffsetAt(bytes, at) < maxOffset;
      if (isVisible) offset = lastOffsetAt(bytes, at);
      continues = isVisible && size === BATCH_HEADER_BYTES;
      return continues;
    });
    if (!continues) break;
  }
  return offset;
}

/**
 * Omits the empty batches after the first batch: kafka-go panics on two in a row, and aiokafka fails on an emptied marker.
 * Ending the slice before them instead would cost every consumer a round trip for each.
 */
function withoutEmptyBatches(slice: FetchSlice): FetchSlice {
  const positions: number[] = [];
  try {
    slice.walkHeaders((_bytes, _at, position, size) => {
      if (size === BATCH_HEADER_BYTES && position > 0) positions.push(position);
      return true;
    });
  } catch (error) {
    // The records before a corrupt batch stay readable. The read that starts at that batch reports it.
    if (!(error instanceof KafkaError)) throw error;
  }
  return positions.length === 0 ? slice : new FilteredSlice(slice, positions);
}

/** A slice without the empty batches at the given positions. It can only be copied. */
class FilteredSlice extends FetchSlice {
  readonly #source: FetchSlice;
  readonly #omitted: readonly number[];

  constructor(source: FetchSlice, omitted: readonly number[]) {
    super(null, 0, source.sizeInBytes - omitted.length * BATCH_HEADER_BYTES);
    this.#source = source;
    this.#omitted = omitted;
  }

  override get isCurrent(): boolean {
    return this.#source.isCurrent;
  }

  override copyTo(target: Uint8Array, position: number): void {
    this.#source.coldReads = this.coldReads;
    this.#source.wasCached = this.wasCached;
    const bytes = this.#source.toBuffer();
    let from = 0;
    let to = position;
    for (const end of this.#omitted) {
      to += bytes.copy(target, to, from, end);
      from = end + BATCH_HEADER_BYTES;
    }
    bytes.copy(target, to, from);
  }
}

/** An aborted transaction is indexed in the segment that contains its marker, which may be far after its records. */
export function findAborted(
  segments: readonly LogSegment[],
  range: { readonly fromOffset: number; readonly upToOffset: number },
  found: AbortedTransaction[],
): void {
  for (let i = floorSegment(segments, range.fromOffset); i < segments.length; i++) {
    if ((segments[i] as LogSegment).transactionIndex.collect(range, found)) return;
  }
}
