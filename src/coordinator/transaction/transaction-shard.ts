/**
 * The transactional ids of one partition of `__transaction_state`: their operations and the replay of their records.
 */
import { getOrCreate } from '../../base/maps.ts';
import { TRANSACTION_VERSION } from '../../metadata/features.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { expiryTimeMs } from '../../runtime/scheduling/expiry-time.ts';
import type { StateSize } from '../coordinator.ts';
import type { CoordinatorResult, CoordinatorShard, IdleEntry, IdleFilter, ShardContext } from '../coordinator-shard.ts';
import { Deadline, type DeadlineQueue } from '../deadlines.ts';
import { type Decision, type KnownTransaction, NEEDS_PRODUCER_ID, type ProducerResponse } from './decision.ts';
import { decideEnd, decideFence, type EndTransactionRequest } from './end-transaction.ts';
import { decideInit, type InitProducerIdRequest } from './init-producer-id.ts';
import { LateRequests, type ProducerRequest } from './late-requests.ts';
import type { MarkerSender } from './marker-sender.ts';
import { TransactionCompletion } from './transaction-completion.ts';
import type { TransactionCoordinatorConfig } from './transaction-config.ts';
import {
  completed,
  containsAll,
  isEnding,
  isFinished,
  type TopicPartitions,
  type TransactionMetadata,
  TWO_PHASE_TIMEOUT_MS,
  withPartitions,
} from './transaction-metadata.ts';
import { TransactionQueries } from './transaction-queries.ts';
import type { TransactionRecord } from './transaction-records.ts';
import { TRANSACTIONAL_ID_BYTES, TransactionTable } from './transaction-table.ts';

export interface PartitionsRequest extends ProducerRequest {
  readonly partitions: TopicPartitions;
}

/** A null response means that the operation needs a new producer id and has changed nothing. */
export type ProducerResult = CoordinatorResult<TransactionRecord, ProducerResponse | null>;

export class TransactionShard implements CoordinatorShard<TransactionRecord> {
  readonly queries: TransactionQueries;
  readonly #context: ShardContext<TransactionRecord>;
  readonly #config: () => TransactionCoordinatorConfig;
  readonly #table: TransactionTable;
  readonly #completion: TransactionCompletion;
  readonly #waiters: TransitionWaiters;
  readonly #lateRequests: LateRequests;

  constructor(
    context: ShardContext<TransactionRecord>,
    config: () => TransactionCoordinatorConfig,
    markers: MarkerSender,
  ) {
    this.#context = context;
    this.#config = config;
    this.#completion = new TransactionCompletion({ context, markers, complete: (id) => this.#complete(id) });
    this.#table = new TransactionTable(context, {
      committed: (transactionalId, metadata) => {
        if (isEnding(metadata)) this.#completion.start(transactionalId, metadata);
        else this.#waiters.wake(transactionalId);
      },
      retired: ({ producerId }) => this.#lateRequests.forget(producerId),
    });
    this.#waiters = new TransitionWaiters(context.deadlines);
    this.#lateRequests = new LateRequests(context.clock, context.logger);
    this.queries = new TransactionQueries(context.clock, this.#table, this.#completion);
  }

  get size(): number {
    return this.#table.size;
  }

  get estimatedBytes(): number {
    return this.#table.estimatedBytes;
  }

  growthOf(transactionalId: string): StateSize | null {
    return this.#table.get(transactionalId) === undefined ? { count: 1, bytes: TRANSACTIONAL_ID_BYTES } : null;
  }

  replay(offset: number, _producerId: number, { transactionalId, metadata }: TransactionRecord): void {
    this.#table.set(transactionalId, metadata, offset);
  }

  /** Completes transactions that the previous coordinator decided but did not finish. */
  onLoaded(): void {
    const expiredBeforeMs = expiryTimeMs(this.#context.clock) - this.#config().idExpirationMs;
    for (const [transactionalId, metadata] of this.#table.objects) {
      // Ending such a transaction again is harmless, because its producer id is never reused.
      if ((isEnding(metadata) || this.#isTimedOut(metadata)) && metadata.lastUpdateTimestampMs <= expiredBeforeMs) {
        this.#context.logger.warn(
          `Ending the transaction of ${transactionalId}, which has been in state ${metadata.state} for longer than ` +
            'transactional.id.expiration.ms. The log may lack its tombstone.',
        );
      }
      if (isEnding(metadata)) this.#completion.start(transactionalId, metadata);
    }
  }

  onUnloaded(): void {
    this.#completion.close();
    this.#waiters.wakeAll();
  }

  /** Resolves when the transition in progress ends, or after `maxMs`. Returns null if it may take long. */
  whenFree(transactionalId: string, maxMs: number): Promise<void> | null {
    if (!this.#known(transactionalId).isPending) return Promise.resolve();
    return this.#completion.isRetrying(transactionalId) ? null : this.#waiters.wait(transactionalId, maxMs);
  }

  initProducerId(request: InitProducerIdRequest, freshProducerId: number | null): ProducerResult {
    const { transactionalId } = request;
    const context = { nowMs: this.#nowMs, freshProducerId, serverVersion: this.#serverVersion };
    const known = this.#known(transactionalId);
    const { metadata } = known;
    // Older admin clients fence a producer without retrying, which in Kafka succeeds unless a transaction is open.
    if (metadata !== undefined && (metadata.state === 'Ongoing' || request.expected !== null)) {
      if (this.#lateRequests.rejects('start an epoch', { ...request, ...metadata })) throw lateRequestError();
    }
    const decision = decideInit(known, request, context);
    if (isAccepted(decision)) this.#lateRequests.accepted('start an epoch', { ...request, ...decision.response });
    return this.#applyDecision(transactionalId, decision);
  }

  end(request: EndTransactionRequest, freshProducerId: number | null): ProducerResult {
    const { transactionalId } = request;
    const context = { nowMs: this.#nowMs, freshProducerId };
    const decision = decideEnd(this.#known(transactionalId), request, context);
    if (isAccepted(decision)) {
      if (decision.next !== null && this.#lateRequests.rejects('end a transaction', request)) throw lateRequestError();
      this.#lateRequests.accepted('end a transaction', request, true);
    }
    return this.#applyDecision(transactionalId, decision);
  }

  /** Returns one error code for all partitions. */
  addPartitions(
    request: PartitionsRequest,
    clientTransactionVersion: number,
  ): CoordinatorResult<TransactionRecord, number> {
    const { transactionalId, producerId, producerEpoch, partitions } = request;
    const { metadata, isPending } = this.#known(transactionalId);
    // A transition may be changing the producer id, so it must finish before ids can be compared.
    if (isPending) return unchanged(ErrorCode.CONCURRENT_TRANSACTIONS);
    if (metadata === undefined || metadata.producerId !== producerId) {
      return unchanged(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    }
    if (metadata.producerEpoch !== producerEpoch) return unchanged(ErrorCode.PRODUCER_FENCED);
    const isOpen = metadata.state === 'Ongoing';
    if (!isOpen && this.#lateRequests.rejects('begin a transaction', request)) throw lateRequestError();
    this.#lateRequests.accepted('begin a transaction', request, metadata.state !== 'Empty');
    if (isOpen && containsAll(metadata.partitions, partitions)) return unchanged(ErrorCode.NONE);
    const next = withPartitions(metadata, { partitions, clientTransactionVersion, nowMs: this.#nowMs });
    return { ...unchanged(ErrorCode.NONE), records: [this.#record(transactionalId, next)] };
  }

  /** Aborts the transaction if its timeout ends before `atMs`. */
  abortTimedOut(transactionalId: string, freshProducerId: number | null, atMs = this.#nowMs): ProducerResult {
    const { metadata, isPending } = this.#known(transactionalId);
    if (metadata === undefined || isPending || !this.#isTimedOut(metadata, atMs)) {
      return unchanged({ errorCode: ErrorCode.CONCURRENT_TRANSACTIONS, producerId: -1, producerEpoch: -1 });
    }
    const context = { nowMs: this.#nowMs, freshProducerId, serverVersion: this.#serverVersion };
    const next = decideFence(metadata, context);
    if (next === NEEDS_PRODUCER_ID) return unchanged(null);
    const response = { errorCode: ErrorCode.NONE, producerId: next.producerId, producerEpoch: next.producerEpoch };
    return this.#applyDecision(transactionalId, { next, response });
  }

  timedOut(): string[] {
    const ids: string[] = [];
    for (const [transactionalId, metadata] of this.#table.objects) {
      if (this.#isTimedOut(metadata) && !this.#table.hasPendingWrite(transactionalId)) ids.push(transactionalId);
    }
    return ids;
  }

  /** Returns the finished ids that match, one page at a time. */
  idle(isSelected: IdleFilter): Iterable<IdleEntry[]> {
    return this.#table.snapshot().map((page) =>
      page.flatMap(([id, metadata]) => {
        const idleSinceMs = metadata.lastUpdateTimestampMs;
        return isFinished(metadata) && isSelected(id, idleSinceMs) ? { id, idleSinceMs } : [];
      }),
    );
  }

  /** Writes a tombstone for each id that has not been used since it was found, and responds with those ids. */
  deleteIdle(found: readonly IdleEntry[]): CoordinatorResult<TransactionRecord, string[]> {
    const ids = found.flatMap(({ id, idleSinceMs }) => {
      const { metadata, isPending } = this.#known(id);
      return !isPending && metadata?.lastUpdateTimestampMs === idleSinceMs && isFinished(metadata) ? id : [];
    });
    return { records: ids.map((id) => this.#record(id, null)), response: ids, replay: true, isAtomic: false };
  }

  #complete(transactionalId: string): CoordinatorResult<TransactionRecord, void> {
    const { metadata } = this.#known(transactionalId);
    const isStillEnding = metadata !== undefined && isEnding(metadata) && !this.#table.hasPendingWrite(transactionalId);
    const records = isStillEnding ? [this.#record(transactionalId, completed(metadata, this.#nowMs))] : [];
    return { ...unchanged(undefined), records };
  }

  #applyDecision(transactionalId: string, decision: Decision | typeof NEEDS_PRODUCER_ID): ProducerResult {
    if (decision === NEEDS_PRODUCER_ID) return unchanged(null);
    const { next, response } = decision;
    return { ...unchanged(response), records: next === null ? [] : [this.#record(transactionalId, next)] };
  }

  #known(transactionalId: string): KnownTransaction {
    const metadata = this.#table.get(transactionalId);
    const isPending = this.#table.hasPendingWrite(transactionalId) || (metadata !== undefined && isEnding(metadata));
    return { metadata, isPending };
  }

  #isTimedOut({ state, startTimestampMs, timeoutMs }: TransactionMetadata, atMs = this.#nowMs): boolean {
    return state === 'Ongoing' && timeoutMs !== TWO_PHASE_TIMEOUT_MS && startTimestampMs + timeoutMs < atMs;
  }

  #record(transactionalId: string, metadata: TransactionMetadata | null): TransactionRecord {
    return { transactionalId, metadata, valueVersion: this.#serverVersion >= 1 ? 1 : 0 };
  }

  get #nowMs(): number {
    return this.#context.clock.nowMs();
  }

  get #serverVersion(): number {
    return this.#context.image().features.get(TRANSACTION_VERSION) ?? 0;
  }
}

function isAccepted(decision: Decision | typeof NEEDS_PRODUCER_ID): decision is Decision {
  return decision !== NEEDS_PRODUCER_ID && decision.response.errorCode === ErrorCode.NONE;
}

/** The error is thrown because the coordinator itself retries a returned CONCURRENT_TRANSACTIONS. */
function lateRequestError(): KafkaError {
  return new KafkaError(ErrorCode.CONCURRENT_TRANSACTIONS, 'the request may belong to an earlier transaction');
}

function unchanged<Response>(response: Response): CoordinatorResult<TransactionRecord, Response> {
  return { records: [], response, replay: true, isAtomic: true, isCommitted: true };
}

// Requests that arrived during a transition of their transactional id. They are retried as soon as it commits, because
// an error would cost the client a backoff of 20 ms or more, and most transitions take less than 1 ms.

class TransitionWaiters {
  readonly #deadlines: DeadlineQueue;
  readonly #waiting = new Map<string, Set<() => void>>();

  constructor(deadlines: DeadlineQueue) {
    this.#deadlines = deadlines;
  }

  /** Resolves after `maxMs` at the latest. */
  wait(transactionalId: string, maxMs: number): Promise<void> {
    return new Promise((resolve) => {
      const waiting = getOrCreate(this.#waiting, transactionalId, () => new Set());
      const deadline = new Deadline(() => {
        waiting.delete(settle);
        if (waiting.size === 0 && this.#waiting.get(transactionalId) === waiting) this.#waiting.delete(transactionalId);
        resolve();
      });
      const settle = () => {
        this.#deadlines.cancel(deadline);
        resolve();
      };
      waiting.add(settle);
      this.#deadlines.schedule(deadline, maxMs);
    });
  }

  /** Wakes the requests waiting for the id's transition. */
  wake(transactionalId: string): void {
    const waiting = this.#waiting.get(transactionalId);
    if (waiting === undefined) return;
    this.#waiting.delete(transactionalId);
    for (const settle of waiting) settle();
  }

  wakeAll(): void {
    for (const transactionalId of [...this.#waiting.keys()]) this.wake(transactionalId);
  }
}
