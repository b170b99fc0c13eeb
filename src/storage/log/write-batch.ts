/** Record batches that have their offsets and are written with one call, so that they succeed or fail together. */
import { isControlAt, isTransactionalAt, NO_PRODUCER_ID, producerIdAt } from '../../protocol/batch/batch.ts';
import type { EndedTransaction } from '../producers/open-transactions.ts';
import type { ProducerEntry, ProducerState } from '../producers/producer-state.ts';
import { PendingCompletion } from './completion.ts';

export class WriteBatch {
  readonly completion = new PendingCompletion();
  parts: Buffer[] = [];
  bytes = 0;
  /** The offset after the last record. */
  nextOffset = -1;
  /** The transactions that the write batch aborts. Null if it has no transactional batches. */
  aborted: EndedTransaction[] | null = null;
  /** The previous state of each producer in the write batch, by producer id. Null if no batch has a producer id. */
  #before: Map<number, ProducerEntry | undefined> | null = null;

  add(bytes: Buffer, nextOffset: number): void {
    this.parts.push(bytes);
    this.bytes += bytes.length;
    this.nextOffset = nextOffset;
  }

  /** Counts a record batch in the producer state before it is written, so that the next one can be checked. */
  applyTo(producers: ProducerState, bytes: Buffer): void {
    const producerId = producerIdAt(bytes, 0);
    if (isTransactionalAt(bytes, 0) || isControlAt(bytes, 0)) this.aborted ??= [];
    if (producerId === NO_PRODUCER_ID) return;
    this.#before ??= new Map();
    if (!this.#before.has(producerId)) this.#before.set(producerId, producers.copyOf(producerId));
    const ended = producers.apply(bytes, 0);
    if (ended?.isAborted === true) this.aborted?.push(ended);
  }

  /** Restores the producers' entries after a failed write. These do not include the list of open transactions. */
  rollBack(producers: ProducerState): void {
    for (const [producerId, entry] of this.#before ?? []) producers.putBack(producerId, entry);
  }
}
