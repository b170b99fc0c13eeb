/**
 * Brings transactions to their end once the decision is committed: a marker into every partition, then the record that
 * the transaction is complete. A marker is sent again until the partition's leader has answered.
 *
 * Invariant: the completing record is written only when no partition lacks the marker. After a restart or a move the next
 * coordinator starts anew with all partitions of the record; a second marker changes nothing.
 */
import { AssertionFailure } from '../../base/assert.ts';
import { type Backoff, backoffMs } from '../../base/backoff.ts';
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
  /** The partitions that have not answered yet. */
  remaining: TopicPartitions;
  failures: number;
}

export interface CompletionOptions {
  readonly context: ShardContext<TransactionRecord>;
  readonly markers: MarkerSender;
  /** The operation that writes the completing record. */
  readonly complete: (transactionalId: string) => CoordinatorResult<TransactionRecord, void>;
}

export class TransactionCompletion {
  readonly #options: CompletionOptions;
  readonly #endings = new Map<string, Ending>();
  #isClosed = false;

  constructor(options: CompletionOptions) {
    this.#options = options;
  }

  /** The partitions of an ending transaction that still lack the marker. */
  remaining(transactionalId: string): TopicPartitions | undefined {
    return this.#endings.get(transactionalId)?.remaining;
  }

  /** A partition has not taken the marker at the first attempt. */
  isRetrying(transactionalId: string): boolean {
    return (this.#endings.get(transactionalId)?.failures ?? 0) > 0;
  }

  /** `metadata` is the committed decision. */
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
    // The commit of the decision is still being applied when it starts this.
    await null;
    // A record whose commit took too long was committed after all, and the next transaction may be ending already.
    if (this.#endings.get(ending.transactionalId) !== ending) return;
    if (ending.remaining.size > 0) {
      const answers = await markers.send(this.#marker(ending.metadata), ending.remaining);
      if (this.#isClosed) return;
      if (answers.some(({ errorCode }) => errorCode === ErrorCode.TRANSACTION_COORDINATOR_FENCED)) {
        context.logger.warn(`A newer coordinator ends the transaction of ${ending.transactionalId}`);
        return;
      }
      ending.remaining = this.#unanswered(ending, answers);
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

  #unanswered({ transactionalId }: Ending, answers: readonly PartitionMarkerResult[]): TopicPartitions {
    const remaining = new Map<string, Set<number>>();
    for (const { topic, partition, errorCode } of answers) {
      if (isDone(errorCode)) continue;
      this.#options.context.logger.info(
        `Sending ${transactionalId}'s transaction marker for partition ${topic}-${partition} has failed with error ` +
          `${errorName(errorCode)}, retrying`,
      );
      const partitions = remaining.get(topic) ?? new Set();
      remaining.set(topic, partitions.add(partition));
    }
    return remaining;
  }

  #retryLater(ending: Ending): void {
    const { deadlines } = this.#options.context;
    deadlines.schedule(new Deadline(() => this.#run(ending)), backoffMs(BACKOFF, ending.failures++));
  }
}

/**
 * With INVALID_PRODUCER_EPOCH the partition knows a later epoch of the producer, so it has ended this transaction already.
 * The other two come from logs in an old format, which hold no transactions.
 */
function isDone(errorCode: number): boolean {
  return (
    errorCode === ErrorCode.NONE ||
    errorCode === ErrorCode.INVALID_PRODUCER_EPOCH ||
    errorCode === ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT ||
    errorCode === ErrorCode.UNSUPPORTED_VERSION
  );
}
