/**
 * The polled batches whose records Kafka has not all acknowledged. A batch's offsets become committable only when the whole
 * batch and every earlier one is acknowledged, so records that share an offset are never separated within a batch.
 */
import type { Waiter } from '../../../client/producer/accumulator.ts';
import type { SourceOffset } from '../../plugin/plugin.ts';

/** Bounds the number of waiting batches that have few records or none. */
const BATCH_OVERHEAD_BYTES = 512;

export class PendingBatch implements Waiter {
  /** The latest offset of each source partition, by its id. */
  readonly offsets = new Map<string, SourceOffset>();
  bytes = BATCH_OVERHEAD_BYTES;
  /** The unacknowledged records, plus one until the batch is sealed. A failed record is never subtracted. */
  outstanding = 1;
  readonly #onComplete: () => void;
  readonly #onError: (error: Error) => void;

  constructor(onComplete: () => void, onError: (error: Error) => void) {
    this.#onComplete = onComplete;
    this.#onError = onError;
  }

  ended(error: Error | null): void {
    if (error !== null) this.#onError(error);
    else if (--this.outstanding === 0) this.#onComplete();
  }
}

export class PendingBatches {
  readonly #queue: PendingBatch[] = [];
  readonly #onError: (error: Error) => void;
  #committable = new Map<string, SourceOffset>();
  #progress: PromiseWithResolvers<void> | undefined;
  #bytes = 0;
  #hasFailed = false;

  constructor(onError: (error: Error) => void) {
    this.#onError = (error) => {
      this.#hasFailed = true;
      onError(error);
      this.#wake();
    };
  }

  open(): PendingBatch {
    return new PendingBatch(() => this.#advance(), this.#onError);
  }

  /** Called when all records of the batch have been sent. The offsets of a batch that is never sealed are never committed. */
  seal(batch: PendingBatch): void {
    this.#queue.push(batch);
    this.#bytes += batch.bytes;
    batch.ended(null);
  }

  #advance(): void {
    for (let [first] = this.#queue; first?.outstanding === 0; [first] = this.#queue) {
      this.#queue.shift();
      this.#bytes -= first.bytes;
      for (const [id, offset] of first.offsets) this.#committable.set(id, offset);
    }
    this.#wake();
  }

  #wake(): void {
    this.#progress?.resolve();
    this.#progress = undefined;
  }

  /** Resolves when the pending batches have at most this size, or when a record has failed. */
  async shrinkTo(maxBytes: number): Promise<void> {
    while (!this.#hasFailed && this.#bytes > maxBytes) {
      this.#progress ??= Promise.withResolvers();
      await this.#progress.promise;
    }
  }

  /** Removes and returns the committable offsets. */
  take(): Map<string, SourceOffset> {
    const offsets = this.#committable;
    this.#committable = new Map();
    return offsets;
  }

  /** Returns offsets whose commit has failed. Offsets that became committable meanwhile replace them. */
  putBack(offsets: ReadonlyMap<string, SourceOffset>): void {
    this.#committable = new Map([...offsets, ...this.#committable]);
  }
}
