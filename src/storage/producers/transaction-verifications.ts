/**
 * Transactions whose coordinator is being asked whether a partition belongs to them (KIP-890). Without a valid guard the
 * first transactional batch of a producer is refused, so that no late batch opens a transaction that nothing would end.
 */
import type { VerificationGuard } from '../../protocol/batch/append-origin.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

interface Verification {
  readonly guard: VerificationGuard;
  readonly supportsEpochBump: boolean;
  lowestSequence: number;
  epoch: number;
  /** When `expire` first saw it; null before. */
  seenMs: number | null;
}

export class TransactionVerifications {
  readonly #partition: string;
  readonly #isRequired: () => boolean;
  readonly #byProducer = new Map<number, Verification>();

  /** `isRequired`: `transaction.partition.verification.enable`, read at each use. */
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

  /** The transaction is open in the partition. */
  end(producerId: number): void {
    if (this.#byProducer.size > 0) this.#byProducer.delete(producerId);
  }

  /**
   * A marker has ended a transaction. From `transaction.version` 2 on its epoch is that of the next one, whose first batch
   * may be on its way through the coordinator already: that guard stays.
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
   * A batch whose predecessor was refused while the coordinator could not be asked has to wait for that one's retry;
   * appended first, it would make the retry out of order for good.
   */
  checkSequence(batch: {
    readonly producerId: number;
    readonly first: number;
    readonly offset: number;
    /** The partition remembers no batch of the producer. */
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
