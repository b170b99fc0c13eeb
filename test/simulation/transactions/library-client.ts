/**
 * Adapts the real transactional producer to the interface of the minimal test client. After an error it aborts,
 * continues or creates a new producer, as the error requires.
 */
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { TransactionError } from '../../../src/client/producer/transaction/transaction-error.ts';
import type { InputOffset, KeyedRecord, TransactionalClient } from '../../support/transaction-client.ts';

const MAX_BLOCK_MS = 15_000;

export interface LibraryClientOptions {
  readonly newCluster: () => ClusterClient;
  readonly transactionalId: string;
  readonly timeoutMs: number;
}

export class LibraryClient implements TransactionalClient {
  readonly #options: LibraryClientOptions;
  #producer: Producer<string, string> | undefined;
  #isOpen = false;
  #lastError: unknown;

  constructor(options: LibraryClientOptions) {
    this.#options = options;
  }

  async init(): Promise<void> {
    const { transactionalId, timeoutMs: transactionTimeoutMs, newCluster } = this.#options;
    const error = this.#lastError;
    this.#lastError = undefined;
    const mayGoOn = error instanceof TransactionError && (error.outcome === 'aborted' || error.outcome === 'mustAbort');
    if (this.#producer !== undefined && mayGoOn) {
      if (error.outcome === 'mustAbort') await this.#noting(() => this.#current.abortTransaction());
      this.#isOpen = false;
      return;
    }
    this.#producer?.abort(new Error('another producer takes over'));
    this.#producer?.cluster.close();
    this.#isOpen = false;
    this.#producer = new Producer<string, string>(newCluster(), {
      transactionalId,
      transactionTimeoutMs,
      maxBlockMs: MAX_BLOCK_MS,
      requestTimeoutMs: 1_500,
      deliveryTimeoutMs: MAX_BLOCK_MS,
    });
    await this.#noting(() => this.#current.initTransactions());
  }

  async send(topic: string, partition: number, records: readonly KeyedRecord[]): Promise<number> {
    this.#begin();
    const sent = records.map(({ key, value }) => this.#current.send({ topic, partition, key, value }));
    const [first] = await this.#noting(() => Promise.all(sent));
    return first?.offset ?? -1;
  }

  async commitOffsets(groupId: string, offsets: readonly InputOffset[]): Promise<void> {
    this.#begin();
    await this.#noting(() => this.#current.sendOffsetsToTransaction(offsets, { groupId }));
  }

  async end(committed: boolean): Promise<void> {
    await this.#noting(() => (committed ? this.#current.commitTransaction() : this.#current.abortTransaction()));
    this.#isOpen = false;
  }

  get #current(): Producer<string, string> {
    return this.#producer as Producer<string, string>;
  }

  #begin(): void {
    if (this.#isOpen) return;
    this.#current.beginTransaction();
    this.#isOpen = true;
  }

  async #noting<T>(run: () => Promise<T>): Promise<T> {
    try {
      return await run();
    } catch (error) {
      this.#lastError = error;
      throw error;
    }
  }
}
