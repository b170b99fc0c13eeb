/**
 * Completes transactions once their decision is committed: writes a marker to every partition, then the completion
 * record. Each marker is resent until the partition's leader acknowledges it.
 *
 * Invariant: the completion record is written only after every partition has the marker. After a restart or a move, the
 * next coordinator starts over with all partitions; a duplicate marker is harmless.
 */
import { AssertionFailure } from '../../base/assert.ts';
import { type Backoff, backoffMs } from '../../base/backoff.ts';
import { getOrCreate } from '../../base/maps.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { CoordinatorResult, ShardContext } from '../coordinator-shard.ts';
import { Deadline } from '../deadlines.ts';
import type { EndMarker, MarkerSender, PartitionMarkerResult } from './marker-sender.ts';
import type { TopicPartitions, TransactionMetadata } from './transaction-metadata.ts';
import type { TransactionRecord } from './transaction-records.ts';

const BACKOFF: Backoff = { firstMs: 20, maxMs: 1_000 };

interface Ending {
  readonly transactionalId: string;
  readonly metadata: TransactionMetadata;
  /** The partitions that have not acknowledged the marker yet. */
  remaining: TopicPartitions;
  failures: number;
}

export interface CompletionOptions {
  readonly context: ShardContext<TransactionRecord>;
  readonly markers: MarkerSender;
  /** The operation that writes the completion record. */
  readonly complete: (transactionalId: string) => CoordinatorResult<TransactionRecord, void>;
}

export class TransactionCompletion {
  readonly #options: CompletionOptions;
  readonly #endings = new Map<string, Ending>();
  #isClosed = false;

  constructor(options: CompletionOptions) {
    this.#options = options;
  }

  /** Returns the partitions of a completing transaction that still lack the marker. */
  remaining(transactionalId: string): TopicPartitions | undefined {
    return this.#endings.get(transactionalId)?.remaining;
  }

  /** Reports whether the first attempt to write the markers failed for any partition. */
  isRetrying(transactionalId: string): boolean {
    return (this.#endings.get(transactionalId)?.failures ?? 0) > 0;
  }

  /** Starts completing a transaction. `metadata` is the committed decision. */
  start(transactionalId: string, metadata: TransactionMetadata): void {
    const ending = { transactionalId, metadata, remaining: metadata.partitions, failures: 0 };
    this.#endings.set(transactionalId, ending);
    this.#run(ending);
  }

  close(): void {
    this.#isClosed = true;
    this.#endings.clear();
  }

  #run(ending: Ending): void {
    this.#attempt(ending).catch((error: unknown) => {
      if (this.#isClosed) return;
      if (error instanceof AssertionFailure) {
        this.#options.context.onBug(error);
        return;
      }
      const code = error instanceof KafkaError ? error.code : ErrorCode.UNKNOWN_SERVER_ERROR;
      this.#options.context.logger.info(
        `Completing the transaction of ${ending.transactionalId} failed with ${errorName(code)}, retrying`,
      );
      this.#retryLater(ending);
    });
  }

  async #attempt(ending: Ending): Promise<void> {
    const { context, markers, complete } = this.#options;
    // Yield first: this is called while the decision's commit is still being applied.
    await null;
    // A completion record that timed out may have been committed after all, and the next transaction may already be
    // ending.
    if (this.#endings.get(ending.transactionalId) !== ending) return;
    if (ending.remaining.size > 0) {
      const results = await markers.send(this.#marker(ending.metadata), ending.remaining);
      if (this.#isClosed) return;
      if (results.some(({ errorCode }) => errorCode === ErrorCode.TRANSACTION_COORDINATOR_FENCED)) {
        context.logger.warn(`A newer coordinator will complete the transaction of ${ending.transactionalId}`);
        return;
      }
      ending.remaining = this.#unacknowledged(ending, results);
    }
    if (ending.remaining.size > 0) {
      this.#retryLater(ending);
      return;
    }
    await context.write(() => complete(ending.transactionalId));
    if (this.#endings.get(ending.transactionalId) === ending) this.#endings.delete(ending.transactionalId);
  }

  #marker({ producerId, producerEpoch, state, clientTransactionVersion }: TransactionMetadata): EndMarker {
    return {
      producerId,
      producerEpoch,
      coordinatorEpoch: this.#options.context.leaderEpoch(),
      isCommit: state === 'PrepareCommit',
      transactionVersion: clientTransactionVersion,
    };
  }

  #unacknowledged({ transactionalId }: Ending, results: readonly PartitionMarkerResult[]): TopicPartitions {
    const remaining = new Map<string, Set<number>>();
    for (const { topic, partition, errorCode } of results) {
      if (isDone(errorCode)) continue;
      this.#options.context.logger.info(
        `Sending ${transactionalId}'s transaction marker for partition ${topic}-${partition} has failed with error ` +
          `${errorName(errorCode)}, retrying`,
      );
      getOrCreate(remaining, topic, () => new Set()).add(partition);
    }
    return remaining;
  }

  #retryLater(ending: Ending): void {
    const { deadlines } = this.#options.context;
    deadlines.schedule(new Deadline(() => this.#run(ending)), backoffMs(BACKOFF, ending.failures++));
  }
}

/**
 * INVALID_PRODUCER_EPOCH means that the partition has a later producer epoch, so it has already ended this transaction.
 * The other two errors come from logs in an old format, which hold no transactions.
 */
function isDone(errorCode: number): boolean {
  return (
    errorCode === ErrorCode.NONE ||
    errorCode === ErrorCode.INVALID_PRODUCER_EPOCH ||
    errorCode === ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT ||
    errorCode === ErrorCode.UNSUPPORTED_VERSION
  );
}
