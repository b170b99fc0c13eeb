/**
 * Pending checks with the transaction coordinator that a partition belongs to a transaction (KIP-890). A producer's
 * first transactional batch is rejected without a valid guard, so that a late batch cannot open a transaction that
 * would never end.
 */
import type { VerificationGuard } from '../../protocol/batch/append-origin.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

interface Verification {
  readonly guard: VerificationGuard;
  readonly supportsEpochBump: boolean;
  lowestSequence: number;
  epoch: number;
  /** The time at which `expire` first saw this entry, or null. */
  seenMs: number | null;
}

export class TransactionVerifications {
  readonly #partition: string;
  readonly #isRequired: () => boolean;
  readonly #byProducer = new Map<number, Verification>();

  /** `isRequired` returns `transaction.partition.verification.enable`, and is called on each use. */
  constructor(partition: string, isRequired: () => boolean) {
    this.#partition = partition;
    this.#isRequired = isRequired;
  }

  get size(): number {
    return this.#byProducer.size;
  }

  start(batch: {
    readonly producerId: number;
    readonly sequence: number;
    readonly epoch: number;
    readonly supportsEpochBump: boolean;
  }): VerificationGuard {
    const { producerId, sequence, epoch, supportsEpochBump } = batch;
    const known = this.#byProducer.get(producerId);
    if (known === undefined) {
      const guard = { producerId };
      this.#byProducer.set(producerId, { guard, supportsEpochBump, lowestSequence: sequence, epoch, seenMs: null });
      return guard;
    }
    if (epoch > known.epoch || (epoch === known.epoch && sequence < known.lowestSequence)) {
      known.epoch = epoch;
      known.lowestSequence = sequence;
    }
    return known.guard;
  }

  /** Called once the transaction is open in the partition. */
  end(producerId: number): void {
    if (this.#byProducer.size > 0) this.#byProducer.delete(producerId);
  }

  /**
   * Called when a marker ends a transaction. From `transaction.version` 2, the marker has the epoch of the next
   * transaction, whose first batch may already be awaiting verification; that guard is kept.
   */
  endWithMarker(producerId: number, markerEpoch: number): void {
    const known = this.#byProducer.get(producerId);
    const isOfNext = known?.supportsEpochBump === true && known.epoch >= markerEpoch;
    if (!isOfNext) this.end(producerId);
  }

  require(producerId: number, guard: VerificationGuard | null): void {
    if (!this.#isRequired()) return;
    if (guard !== null && this.#byProducer.get(producerId)?.guard === guard) return;
    throw new KafkaError(ErrorCode.INVALID_TXN_STATE, 'Record was not part of an ongoing transaction');
  }

  /**
   * If a batch was rejected because the coordinator was unavailable, later batches must wait for its retry. Appending
   * them first would make the retry permanently out of order.
   */
  checkSequence(batch: {
    readonly producerId: number;
    readonly first: number;
    readonly offset: number;
    /** Whether the partition has no batch from this producer. */
    readonly isEmpty: boolean;
  }): void {
    const { producerId, first, offset, isEmpty } = batch;
    const known = this.#byProducer.get(producerId);
    if (known === undefined) return;
    const where = `for producer ${producerId} at offset ${offset} in partition ${this.#partition}: ${first} (incoming seq. number)`;
    if (known.supportsEpochBump && first !== 0 && isEmpty) {
      const text = `Invalid sequence number ${where}. Expected sequence 0 for transactions v2 idempotent producer with no existing state.`;
      throw new KafkaError(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, text);
    }
    if (first <= known.lowestSequence) return;
    const text = `Out of order sequence number ${where}, ${known.lowestSequence} (earliest seen sequence)`;
    throw new KafkaError(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, text);
  }

  expire(nowMs: number, expirationMs: number): void {
    for (const [producerId, verification] of this.#byProducer) {
      verification.seenMs ??= nowMs;
      if (nowMs - verification.seenMs >= expirationMs) this.#byProducer.delete(producerId);
    }
  }
}
