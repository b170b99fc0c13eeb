/**
 * Tracks transactions while the cleaner reads a log's batches in order (Kafka's CleanedTransactionMetadata): which
 * batches were aborted, and which markers have no records left. The cleaner reads nothing above the last stable offset,
 * so every transaction has ended.
 */
import {
  BATCH_HEADER_BYTES,
  batchSizeAt,
  int16At,
  isTransactionalAt,
  lastOffsetAt,
  producerIdAt,
  recordCountAt,
} from '../../protocol/batch/batch.ts';
import type { AbortedTransaction } from './cleaner-job.ts';
import { RecordSpans } from './record-spans.ts';

/** The second int16 of a control record's key. */
const ABORT = 0;
const COMMIT = 1;

interface OngoingAbort {
  readonly transaction: AbortedTransaction;
  hasRecords: boolean;
}

export class CleanedTransactions {
  /**
   * Aborted transactions whose marker has been read and that still have batches. They go into the new segment's
   * transaction index.
   */
  readonly indexed: AbortedTransaction[] = [];
  readonly #aborted: readonly AbortedTransaction[];
  #next = 0;
  readonly #ongoingAborts = new Map<number, OngoingAbort>();
  readonly #ongoingCommits = new Set<number>();
  readonly #record = new RecordSpans();

  /** `aborted` must be sorted by first offset. */
  constructor(aborted: readonly AbortedTransaction[]) {
    this.#aborted = aborted;
  }

  /** Processes a data batch. Returns true if its transaction was aborted. */
  isAborted(bytes: Uint8Array, at: number): boolean {
    if (!isTransactionalAt(bytes, at)) return false;
    const ongoing = this.#ongoingAbort(bytes, at);
    if (ongoing === undefined) this.#ongoingCommits.add(producerIdAt(bytes, at));
    else ongoing.hasRecords = true;
    return ongoing !== undefined;
  }

  /** Processes a control batch. Returns true if no records of its transaction remain. */
  isObsoleteMarker(bytes: Uint8Array, at: number): boolean {
    const ongoing = this.#ongoingAbort(bytes, at);
    if (recordCountAt(bytes, at) === 0) return true;
    const producerId = producerIdAt(bytes, at);
    const type = this.#typeOf(bytes, at);
    if (type === COMMIT) return !this.#ongoingCommits.delete(producerId);
    if (type !== ABORT) return false;
    this.#ongoingAborts.delete(producerId);
    if (ongoing?.hasRecords !== true) return true;
    this.indexed.push(ongoing.transaction);
    return false;
  }

  /** Returns the aborted transaction that the batch belongs to, if any. */
  #ongoingAbort(bytes: Uint8Array, at: number): OngoingAbort | undefined {
    const offset = lastOffsetAt(bytes, at);
    for (;;) {
      const transaction = this.#aborted[this.#next];
      if (transaction === undefined || transaction.firstOffset > offset) break;
      this.#next++;
      this.#ongoingAborts.set(transaction.producerId, { transaction, hasRecords: false });
    }
    const ongoing = this.#ongoingAborts.get(producerIdAt(bytes, at));
    // The marker of an earlier transaction may already have been removed.
    return ongoing !== undefined && offset <= ongoing.transaction.lastOffset ? ongoing : undefined;
  }

  #typeOf(bytes: Uint8Array, at: number): number {
    const record = this.#record;
    record.open(bytes, at + BATCH_HEADER_BYTES, at + batchSizeAt(bytes, at));
    return record.next() && record.keyLength >= 4 ? int16At(bytes, record.keyStart + 2) : -1;
  }
}
