/** Transaction queries for clients (KIP-664). They see only committed state. */

import { chunksOf } from '../../base/lists.ts';
import { ITEMS_PER_STEP } from '../../base/steps.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { Clock } from '../../runtime/runtime.ts';
import type { Entry } from '../packing/packed-map.ts';
import type { TransactionCompletion } from './transaction-completion.ts';
import { isFinished, type TopicPartitions, type TransactionMetadata } from './transaction-metadata.ts';
import type { PartitionsRequest } from './transaction-shard.ts';
import type { TransactionTable } from './transaction-table.ts';

export interface DescribedTransaction {
  readonly errorCode: number;
  readonly transactionalId: string;
  readonly state: string;
  readonly timeoutMs: number;
  readonly startTimestampMs: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly partitions: TopicPartitions;
}

export interface TransactionFilter {
  /** State names. An empty set matches all states. */
  readonly states: ReadonlySet<string>;
  /** An empty set matches all producers. */
  readonly producerIds: ReadonlySet<number>;
  /** Matches only transactions that have run for longer than this. A negative value matches all. */
  readonly durationMs: number;
  readonly matchesId?: (transactionalId: string) => boolean;
}

export interface ListedTransaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly state: string;
}

export class TransactionQueries {
  readonly #clock: Clock;
  readonly #table: TransactionTable;
  readonly #completion: TransactionCompletion;

  constructor(clock: Clock, table: TransactionTable, completion: TransactionCompletion) {
    this.#clock = clock;
    this.#table = table;
    this.#completion = completion;
  }

  /**
   * Checks whether partitions belong to the producer's open transaction. Returns a function that gives each one's error
   * code. Pending writes are ignored, because the append checks again.
   */
  verify(request: PartitionsRequest): (topic: string, partition: number) => number {
    const { transactionalId, producerId, producerEpoch } = request;
    const metadata = this.#table.get(transactionalId);
    const rejection = validateProducer(metadata, producerId, producerEpoch);
    if (rejection !== ErrorCode.NONE) return () => rejection;
    return (topic, partition) =>
      metadata?.partitions.get(topic)?.has(partition) ? ErrorCode.NONE : ErrorCode.TRANSACTION_ABORTABLE;
  }

  describe(transactionalId: string): DescribedTransaction {
    const metadata = this.#table.get(transactionalId);
    if (metadata === undefined) return notDescribed(transactionalId, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
    const { state, timeoutMs, startTimestampMs, producerId, producerEpoch } = metadata;
    const partitions = this.#completion.remaining(transactionalId) ?? metadata.partitions;
    return {
      errorCode: ErrorCode.NONE,
      transactionalId,
      state,
      timeoutMs,
      startTimestampMs,
      producerId,
      producerEpoch,
      partitions,
    };
  }

  /** Returns the matching ids as they are now, one page at a time. */
  list({ states, producerIds, durationMs, matchesId }: TransactionFilter): Iterable<ListedTransaction[]> {
    const now = this.#clock.nowMs();
    const listed = ([transactionalId, metadata]: Entry<TransactionMetadata>): ListedTransaction[] => {
      const { producerId, state, startTimestampMs } = metadata;
      if (producerIds.size > 0 && !producerIds.has(producerId)) return [];
      if (states.size > 0 && !states.has(state)) return [];
      if (durationMs >= 0 && now - startTimestampMs <= durationMs) return [];
      return matchesId?.(transactionalId) === false ? [] : [{ transactionalId, producerId, state }];
    };
    const wantsFinished = states.size === 0 || states.values().some((state) => isFinished({ state }));
    const pages = wantsFinished ? this.#table.snapshot() : [[...this.#table.objects]].values();
    // A pattern can take long to match, and the first page can be large.
    return pages.flatMap((page) => chunksOf(page, ITEMS_PER_STEP)).map((page) => page.flatMap(listed));
  }
}

function validateProducer(
  metadata: TransactionMetadata | undefined,
  producerId: number,
  producerEpoch: number,
): number {
  if (metadata === undefined || metadata.producerId !== producerId) return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
  if (metadata.producerEpoch !== producerEpoch) return ErrorCode.PRODUCER_FENCED;
  const isBeingEnded = metadata.state === 'PrepareCommit' || metadata.state === 'PrepareAbort';
  return isBeingEnded ? ErrorCode.CONCURRENT_TRANSACTIONS : ErrorCode.NONE;
}

export function notDescribed(transactionalId: string, errorCode: number): DescribedTransaction {
  return {
    errorCode,
    transactionalId,
    state: '',
    timeoutMs: 0,
    startTimestampMs: 0,
    producerId: 0,
    producerEpoch: 0,
    partitions: new Map(),
  };
}
