/**
 * The partitions of an open transaction, for clusters whose brokers do not add them (`transaction.version` below 2).
 * Each partition must be registered with the coordinator before its first batch is sent. Partitions that become ready
 * together are added in one request.
 */
import type { Timers } from '../../../runtime/runtime.ts';
import { partitionKey, type TopicPartition } from '../../offsets.ts';

export interface TransactionPartitionsOptions {
  readonly timers: Timers;
  readonly add: (partitions: readonly TopicPartition[]) => Promise<void>;
  readonly added: () => void;
  readonly failed: (error: Error) => void;
}

export class TransactionPartitions {
  readonly #options: TransactionPartitionsOptions;
  #added = new Set<string>();
  #wanted = new Map<string, TopicPartition>();
  #isAdding = false;
  #adding: Promise<void> | undefined;

  constructor(options: TransactionPartitionsOptions) {
    this.#options = options;
  }

  /**
   * Returns false for a partition that has not been added yet. It is then requested, and `added` is called afterwards.
   */
  admits({ topic, partition }: TopicPartition): boolean {
    const key = partitionKey(topic, partition);
    if (this.#added.has(key)) return true;
    this.#wanted.set(key, { topic, partition });
    if (!this.#isAdding) {
      this.#isAdding = true;
      this.#options.timers.soon(() => {
        this.#adding = this.#add(this.#added);
      });
    }
    return false;
  }

  /** Adds no more partitions, and resolves when no request is in flight. After EndTxn, one would open a new transaction. */
  async stop(): Promise<void> {
    this.#wanted.clear();
    await this.#adding;
  }

  /** Called when the transaction has ended. */
  clear(): void {
    this.#added = new Set();
    this.#wanted = new Map();
  }

  async #add(added: Set<string>): Promise<void> {
    const { add, failed } = this.#options;
    const wanted = this.#wanted;
    this.#wanted = new Map();
    try {
      if (wanted.size > 0) await add([...wanted.values()]);
      for (const key of wanted.keys()) added.add(key);
    } catch (error) {
      // Ignore the failure if the transaction has ended in the meantime.
      if (added === this.#added) failed(error as Error);
    }
    this.#isAdding = false;
    this.#options.added();
  }
}
