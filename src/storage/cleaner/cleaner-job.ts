/**
 * The job that a cleaner thread receives, and its results. Both are plain data, because they may cross threads.
 *
 * The thread reads segments and writes `.cleaned` files next to them. It modifies nothing that the log uses: the log's
 * owner swaps the segments in, and may decline to.
 */
import type { Files } from '../../runtime/runtime.ts';

/** An aborted transaction, from the offset of its first record to the offset of its marker. */
export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly lastStableOffset: number;
}

/** The last write of an active producer. `lastOffset` is -1 if that write was a marker. */
export interface ProducerMark {
  readonly producerId: number;
  readonly epoch: number;
  readonly lastOffset: number;
}

export interface CleanerSource {
  readonly baseOffset: number;
  /** The size of the segment's complete batches. */
  readonly size: number;
}

export interface CleanerJob {
  /** `topic-partition` */
  readonly name: string;
  readonly directory: string;
  /** Every segment below `firstUncleanableOffset`, in order. */
  readonly sources: readonly CleanerSource[];
  readonly firstDirtyOffset: number;
  readonly firstUncleanableOffset: number;
  /** Tombstones and markers from this offset on are kept, because a replica may lack them. */
  readonly removalLimit: number;
  readonly nowMs: number;
  /** When the tombstones and markers that this job is the first to keep may be removed. */
  readonly deleteHorizonMs: number;
  readonly segmentBytes: number;
  readonly segmentIndexBytes: number;
  readonly indexIntervalBytes: number;
  readonly maxDecompressedBytes: number;
  readonly producers: readonly ProducerMark[];
  /** The aborted transactions of the whole log, sorted by first offset. */
  readonly abortedTransactions: readonly AbortedTransaction[];
  /** The memory budget and the maximum load factor of the offset map. */
  readonly dedupeBytes: number;
  readonly loadFactor: number;
  /** The size of the read buffer, and of the write buffer. */
  readonly ioBytes: number;
}

/** A written and synced segment that is ready to replace existing ones. */
export interface CleanedSegment {
  readonly baseOffset: number;
  readonly size: number;
  /** The number of segments that it replaces, starting with the one at the same base offset. */
  readonly count: number;
  readonly hasTransactionIndex: boolean;
  /** The offset after the last expired tombstone or marker that this cleaning has removed so far, or 0. */
  readonly removedEnd: number;
}

export interface CleanerStats {
  /** The first offset that was not cleaned. */
  readonly endOffset: number;
  readonly bytesRead: number;
  readonly bytesWritten: number;
  readonly recordsRead: number;
  readonly recordsWritten: number;
  readonly mapBytesRead: number;
  readonly invalidRecords: number;
  readonly mapUtilization: number;
  readonly mapSeconds: number;
  readonly seconds: number;
}

/** The services that a cleaning needs from its thread. */
export interface CleanerServices {
  readonly files: Files;
  monotonicMs(): number;
  /** Throttles I/O of this many bytes. Throws CleaningAborted if the cleaning has been cancelled. */
  pause(bytes: number): Promise<void>;
  /** Swaps in the cleaned segment. Throws CleaningAborted if the log has changed in the meantime. */
  replace(segment: CleanedSegment): Promise<void>;
}

/** The log was truncated, moved, deleted or closed. This does not indicate a problem with the log. */
export class CleaningAborted extends Error {
  override readonly name = 'CleaningAborted';
}
