/**
 * A partition's state for its idempotent producers: the epoch, the sequence numbers and offsets of the last five
 * batches, and the open transaction. A duplicate batch gets its original offsets. A batch that is out of order, from an
 * older epoch or outside its transaction is rejected. `check` never changes the state; `apply` does, once the batch is
 * in the log.
 */
import { type AppendOrigin, CLIENT_ORIGIN, type VerificationGuard } from '../../protocol/batch/append-origin.ts';
import {
  addSequence,
  baseOffsetAt,
  baseSequenceAt,
  isControlAt,
  isTransactionalAt,
  lastOffsetAt,
  maxTimestampAt,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  producerEpochAt,
  producerIdAt,
} from '../../protocol/batch/batch.ts';
import { readEndTxnMarker, type TransactionMarker } from '../../protocol/batch/control-batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { type EndedTransaction, OpenTransactions } from './open-transactions.ts';
import { ENTRY_BYTES } from './producer-snapshot.ts';
import { ProducerTable } from './producer-table.ts';
import { type ProducerBatch, RecentBatches } from './recent-batches.ts';
import { TransactionVerifications } from './transaction-verifications.ts';

export const NO_OFFSET = -1;
const LAST_PRODUCER_EPOCH = 0x7fff;
/** As in Kafka, a transaction is late this long after the maximum transaction timeout. */
const LATE_AFTER_MS = 5 * 60 * 1000;

/** `batches` holds the most recent batches of `epoch`. */
export interface ProducerEntry {
  readonly producerId: number;
  epoch: number;
  batches: RecentBatches;
  /** Also updated by transaction markers, which have no sequence number. */
  lastTimestamp: number;
  coordinatorEpoch: number;
  /** First offset of the open transaction, or -1. */
  currentTxnFirstOffset: number;
}

export class ProducerState {
  /** Loads the batches that the snapshot omitted. Set if that was deferred, and called when a producer needs them. */
  loadOlderBatches: (() => void) | null = null;
  /** The number of producers that have expired since the last snapshot, which a restart would load again. */
  expiredCount = 0;
  readonly transactions = new OpenTransactions();
  readonly #verifications: TransactionVerifications;
  readonly #entries = new ProducerTable();
  readonly #partition: string;

  /** `verifies` reports whether a producer's first transactional batch needs a verification guard. */
  constructor(partition: string, verifies: () => boolean = () => true) {
    this.#partition = partition;
    this.#verifications = new TransactionVerifications(partition, verifies);
  }

  get size(): number {
    return this.#entries.size;
  }

  get estimatedBytes(): number {
    return this.#entries.estimatedBytes;
  }

  get snapshotBytes(): number {
    return this.size * ENTRY_BYTES;
  }

  /** The result may be a copy, so a change takes effect only with `putBack`. */
  get(producerId: number): ProducerEntry | undefined {
    return this.#entries.get(producerId);
  }

  /** Returns a copy of a producer's current state, for `putBack`. */
  copyOf(producerId: number): ProducerEntry | undefined {
    const entry = this.#entries.get(producerId);
    return entry && { ...entry, batches: entry.batches.copy() };
  }

  /** Restores a state saved by `copyOf`, undoing non-transactional batches whose write failed. */
  putBack(producerId: number, entry: ProducerEntry | undefined): void {
    if (entry === undefined) this.#entries.delete(producerId);
    else this.#entries.set(entry);
  }

  /** The entries may be copies, and the state must not change meanwhile. */
  entries(): Generator<ProducerEntry> {
    return this.#entries.entries();
  }

  /** Returns -1 if there is none. */
  highestIdBelow(limit: number): number {
    return this.#entries.highestIdBelow(limit);
  }

  /** Adds the batches of `older` that lead up to its producer's own. */
  addOlderBatches(older: ProducerEntry): void {
    const entry = this.#entries.get(older.producerId);
    addOlderBatches(entry, older);
    if (entry !== undefined) this.#entries.set(entry);
  }

  /** Runs `loadOlderBatches`, unless it has already succeeded. */
  completeBatches(): void {
    this.loadOlderBatches?.();
    this.loadOlderBatches = null;
  }

  /** Clears the state so that it can be rebuilt for a log that ends at `endOffset`. */
  clear(endOffset: number): void {
    this.#entries.clear();
    this.transactions.truncateTo(endOffset);
  }

  /** Loads the entries of a snapshot, and registers their open transactions in offset order. */
  restore(entries: Iterable<ProducerEntry>): void {
    const open: ProducerEntry[] = [];
    for (const entry of entries) {
      this.#entries.set(entry);
      if (entry.currentTxnFirstOffset !== NO_OFFSET) open.push(entry);
    }
    open.sort((a, b) => a.currentTxnFirstOffset - b.currentTxnFirstOffset);
    for (const { producerId, currentTxnFirstOffset } of open)
      this.transactions.begin(producerId, currentTxnFirstOffset);
  }

  hasOpenTransaction(producerId: number, epoch: number): boolean {
    const entry = this.#entries.get(producerId);
    return entry !== undefined && entry.epoch === epoch && entry.currentTxnFirstOffset !== NO_OFFSET;
  }

  /**
   * Reports whether the oldest open transaction has been idle for so long that its coordinator should have aborted it.
   * Such a hanging transaction blocks `read_committed` readers.
   */
  hasLateTransaction(nowMs: number, maxTimeoutMs: number): boolean {
    const lastMs = this.#entries.get(this.transactions.oldestProducerId)?.lastTimestamp ?? 0;
    return lastMs > 0 && nowMs - lastMs > maxTimeoutMs + LATE_AFTER_MS;
  }

  /**
   * Called before appending a transactional batch whose partition may be new to its transaction. Returns null if the
   * transaction is already open here; otherwise returns a guard, which may be used once the coordinator has confirmed
   * the partition. Throws INVALID_PRODUCER_EPOCH. With `supportsEpochBump` (`transaction.version` 2), a producer
   * without state must start at sequence 0.
   */
  startVerification(
    producerId: number,
    sequence: number,
    epoch: number,
    supportsEpochBump: boolean,
  ): VerificationGuard | null {
    this.#checkKnownEpoch(producerId, epoch);
    if (this.hasOpenTransaction(producerId, epoch)) return null;
    return this.#verifications.start({ producerId, sequence, epoch, supportsEpochBump });
  }

  /**
   * Validates a batch from a client or coordinator without changing any state. Returns the original batch if it is a
   * duplicate, or null if it may be appended. Otherwise throws the error that Kafka would return.
   */
  check(bytes: Uint8Array, at: number, offset: number, origin: AppendOrigin = CLIENT_ORIGIN): ProducerBatch | null {
    const producerId = producerIdAt(bytes, at);
    if (producerId === NO_PRODUCER_ID) return null;
    const entry = this.#entries.get(producerId);
    if (isControlAt(bytes, at)) {
      this.#checkMarker(readEndTxnMarker(bytes, at), entry, offset, origin.transactionVersion);
      return null;
    }
    const epoch = producerEpochAt(bytes, at);
    const first = baseSequenceAt(bytes, at);
    if (entry !== undefined && origin.isClient) {
      const delta = lastOffsetAt(bytes, at) - baseOffsetAt(bytes, at);
      const duplicate = this.#findDuplicate(entry, epoch, first, addSequence(first, delta));
      if (duplicate !== null) return duplicate;
    }
    const isTransactional = isTransactionalAt(bytes, at);
    if (isTransactional && !this.hasOpenTransaction(producerId, epoch)) {
      this.#checkKnownEpoch(producerId, epoch);
      this.#verifications.require(producerId, origin.guard);
    }
    if (entry !== undefined && epoch < entry.epoch) throw this.#fenced(entry, epoch, offset);
    if (origin.isClient) {
      if (this.#verifications.size > 0) {
        this.#verifications.checkSequence({ producerId, first, offset, isEmpty: !entry?.batches.length });
      }
      if (entry !== undefined) this.#checkSequence(entry, epoch, first, offset);
    }
    if (entry === undefined || isTransactional || entry.currentTxnFirstOffset === NO_OFFSET) return null;
    throw new KafkaError(
      ErrorCode.INVALID_TXN_STATE,
      `Expected transactional write from producer ${producerId} at offset ${offset} in partition ${this.#partition}`,
    );
  }

  /**
   * Records a batch that a leader or follower has appended. Control batches must be complete; for other batches the
   * header suffices. Returns the transaction that the batch ended, if any.
   */
  apply(bytes: Uint8Array, at: number): EndedTransaction | null {
    const producerId = producerIdAt(bytes, at);
    if (producerId === NO_PRODUCER_ID) return null;
    const isTransactional = isTransactionalAt(bytes, at);
    if (isControlAt(bytes, at)) {
      if (isTransactional) this.#verifications.endWithMarker(producerId, producerEpochAt(bytes, at));
      const marker = readEndTxnMarker(bytes, at);
      return marker === null ? null : this.#applyMarker(marker, baseOffsetAt(bytes, at));
    }
    if (isTransactional) this.#verifications.end(producerId);
    const entry = this.#entryOf(producerId, producerEpochAt(bytes, at));
    entry.lastTimestamp = maxTimestampAt(bytes, at);
    const base = baseOffsetAt(bytes, at);
    const lastOffset = lastOffsetAt(bytes, at);
    const delta = lastOffset - base;
    entry.batches.add({
      lastSequence: addSequence(baseSequenceAt(bytes, at), delta),
      lastOffset,
      offsetDelta: delta,
      timestamp: entry.lastTimestamp,
    });
    if (isTransactional && entry.currentTxnFirstOffset === NO_OFFSET) {
      entry.currentTxnFirstOffset = base;
      this.transactions.begin(producerId, base);
    }
    return null;
  }

  /** Forgets producers that wrote nothing for `expirationMs` and have no open transaction. */
  expire(nowMs: number, expirationMs: number): number {
    this.#verifications.expire(nowMs, expirationMs);
    const count = this.#entries.deleteIf((entry) => isExpired(entry, nowMs, expirationMs));
    this.expiredCount += count;
    return count;
  }

  #entryOf(producerId: number, epoch: number): ProducerEntry {
    const entry = this.#entries.get(producerId) ?? newEntry(producerId);
    this.#entries.set(entry);
    if (entry.epoch !== epoch) {
      entry.epoch = epoch;
      entry.batches = new RecentBatches();
    }
    return entry;
  }

  #applyMarker(marker: TransactionMarker, offset: number): EndedTransaction | null {
    const { producerId, producerEpoch, coordinatorEpoch, isCommit, timestampMs } = marker;
    const entry = this.#entryOf(producerId, producerEpoch);
    entry.lastTimestamp = timestampMs;
    entry.coordinatorEpoch = coordinatorEpoch;
    const firstOffset = entry.currentTxnFirstOffset;
    if (firstOffset === NO_OFFSET) return null;
    entry.currentTxnFirstOffset = NO_OFFSET;
    this.#entries.packLater(producerId);
    return this.transactions.end({ producerId, firstOffset, lastOffset: offset, isAborted: !isCommit });
  }

  #findDuplicate(entry: ProducerEntry, epoch: number, first: number, last: number): ProducerBatch | null {
    if (epoch !== entry.epoch || addSequence(entry.batches.lastSequence, 1) === first) return null;
    const duplicate = entry.batches.find(first, last);
    if (duplicate !== null || this.loadOlderBatches === null || entry.batches.isFull) return duplicate;
    this.completeBatches();
    return this.#entries.get(entry.producerId)?.batches.find(first, last) ?? null;
  }

  #checkSequence(entry: ProducerEntry, epoch: number, first: number, offset: number): void {
    const { producerId } = entry;
    if (epoch !== entry.epoch) {
      if (first === 0 || entry.epoch === NO_PRODUCER_EPOCH) return;
      throw new KafkaError(
        ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
        `Invalid sequence number for new epoch of producer ${producerId} at offset ${offset} in partition ${this.#partition}: ${epoch} (request epoch), ${first} (seq. number), ${entry.epoch} (current producer epoch)`,
      );
    }
    const last = entry.batches.lastSequence;
    if (first === addSequence(last, 1)) return;
    throw new KafkaError(
      ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
      `Out of order sequence number for producer ${producerId} at offset ${offset} in partition ${this.#partition}: ${first} (incoming seq. number), ${last} (current end sequence number)`,
    );
  }

  #checkMarker(
    marker: TransactionMarker | null,
    entry: ProducerEntry | undefined,
    offset: number,
    transactionVersion: number,
  ): void {
    if (marker === null || entry === undefined) return;
    if (!isMarkerEpochValid(marker.producerEpoch, entry, transactionVersion)) {
      throw this.#fenced(entry, marker.producerEpoch, offset);
    }
    if (marker.coordinatorEpoch >= entry.coordinatorEpoch) return;
    throw new KafkaError(
      ErrorCode.TRANSACTION_COORDINATOR_FENCED,
      `Invalid coordinator epoch for producerId ${marker.producerId} at offset ${offset} in partition ${this.#partition}: ${marker.coordinatorEpoch} (zombie), ${entry.coordinatorEpoch} (current)`,
    );
  }

  #checkKnownEpoch(producerId: number, epoch: number): void {
    const current = this.#entries.get(producerId)?.epoch ?? NO_PRODUCER_EPOCH;
    if (epoch >= current) return;
    throw new KafkaError(
      ErrorCode.INVALID_PRODUCER_EPOCH,
      `Epoch of producer ${producerId} is ${epoch}, which is smaller than the last seen epoch ${current}`,
    );
  }

  #fenced(entry: ProducerEntry, epoch: number, offset: number): KafkaError {
    const how = epoch === entry.epoch ? 'not larger' : 'smaller';
    return new KafkaError(
      ErrorCode.INVALID_PRODUCER_EPOCH,
      `Epoch of producer ${entry.producerId} at offset ${offset} in ${this.#partition} is ${epoch}, which is ${how} than the last seen epoch ${entry.epoch}`,
    );
  }
}

/**
 * With `transaction.version` 2, a marker has a higher epoch than its transaction's records. An equal epoch is valid
 * only for a marker resent after the transaction ended, or at the maximum epoch.
 */
function isMarkerEpochValid(epoch: number, entry: ProducerEntry, transactionVersion: number): boolean {
  if (epoch !== entry.epoch) return epoch > entry.epoch;
  return transactionVersion < 2 || entry.currentTxnFirstOffset === NO_OFFSET || epoch === LAST_PRODUCER_EPOCH;
}

export function isExpired(entry: ProducerEntry, nowMs: number, expirationMs: number): boolean {
  return entry.currentTxnFirstOffset === NO_OFFSET && nowMs - entry.lastTimestamp >= expirationMs;
}

/** Adds the batches of `older` that lead up to the entry's own. */
export function addOlderBatches(entry: ProducerEntry | undefined, older: ProducerEntry | undefined): void {
  if (entry === undefined || entry.epoch !== older?.epoch) return;
  for (const batch of older.batches.toArray().reverse()) entry.batches.prepend(batch);
}

function newEntry(producerId: number): ProducerEntry {
  return {
    producerId,
    epoch: NO_PRODUCER_EPOCH,
    batches: new RecentBatches(),
    lastTimestamp: -1,
    coordinatorEpoch: -1,
    currentTxnFirstOffset: NO_OFFSET,
  };
}
