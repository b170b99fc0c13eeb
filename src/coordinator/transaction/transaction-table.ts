/**
 * The transactional ids of one coordinator partition. Decisions and clients see the committed state. An uncommitted
 * write only blocks the next one (Kafka's pending transition).
 */
import { PendingWrites, type Timeline, type TimelineState } from '../timeline.ts';
import type { TransactionMetadata } from './transaction-metadata.ts';

export class TransactionTable implements TimelineState {
  readonly #timeline: Timeline;
  readonly #onCommitted: (transactionalId: string, metadata: TransactionMetadata) => void;
  readonly #committed = new Map<string, TransactionMetadata>();
  readonly #pending = new PendingWrites<TransactionMetadata | null>();

  /** `onCommitted` is called, in log order, for each write that was not committed immediately. */
  constructor(timeline: Timeline, onCommitted: (transactionalId: string, metadata: TransactionMetadata) => void) {
    this.#timeline = timeline;
    this.#onCommitted = onCommitted;
    timeline.register(this);
  }

  get(transactionalId: string): TransactionMetadata | undefined {
    return this.#committed.get(transactionalId);
  }

  hasPendingWrite(transactionalId: string): boolean {
    return this.#pending.get(transactionalId) !== undefined;
  }

  /** Applies the record at `offset`. Null removes the id. */
  set(transactionalId: string, metadata: TransactionMetadata | null, offset: number): void {
    if (offset <= this.#timeline.committedOffset) this.#apply(transactionalId, metadata);
    else this.#pending.put(transactionalId, metadata, offset);
  }

  commit(offset: number): void {
    this.#pending.commit(offset, (transactionalId, metadata) => {
      this.#apply(transactionalId, metadata);
      if (metadata !== null) this.#onCommitted(transactionalId, metadata);
    });
  }

  committed(): ReadonlyMap<string, TransactionMetadata> {
    return this.#committed;
  }

  #apply(transactionalId: string, metadata: TransactionMetadata | null): void {
    if (metadata === null) this.#committed.delete(transactionalId);
    else this.#committed.set(transactionalId, metadata);
  }
}
