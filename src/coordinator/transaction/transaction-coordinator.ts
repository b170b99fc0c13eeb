/**
 * A broker's transaction coordinator. It manages the transactional ids in the partitions of `__transaction_state` that
 * this broker leads. Each method serves one API and returns errors as error codes.
 */
import { AssertionFailure } from '../../base/assert.ts';
import type { Histogram } from '../../base/histogram.ts';
import type { Logger } from '../../base/logger.ts';
import type { PureSteps } from '../../base/steps.ts';
import { tryOr } from '../../base/try-or.ts';
import type { MetadataDelta } from '../../metadata/delta.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import { expiryTimeMs } from '../../runtime/scheduling/expiry-time.ts';
import type { Coordinator, CoordinatorOptions, CoordinatorServices, StateSize } from '../coordinator.ts';
import { CoordinatorRuntime, type Sweep } from '../coordinator-runtime.ts';
import type { IdleEntry, IdleFilter } from '../coordinator-shard.ts';
import { withPrefix } from '../log-prefix.ts';
import { collectListing } from '../packing/listing.ts';
import type { PartitionLoader } from '../partition-writer.ts';
import { errorResponse, type ProducerResponse } from './decision.ts';
import type { EndTransactionRequest } from './end-transaction.ts';
import type { InitProducerIdRequest } from './init-producer-id.ts';
import type { TransactionCoordinatorConfig } from './transaction-config.ts';
import { TWO_PHASE_TIMEOUT_MS } from './transaction-metadata.ts';
import {
  type DescribedTransaction,
  type ListedTransaction,
  notDescribed,
  type TransactionFilter,
} from './transaction-queries.ts';
import { TRANSACTION_RECORD_SERDE, type TransactionRecord } from './transaction-records.ts';
import { type PartitionsRequest, type ProducerResult, TransactionShard } from './transaction-shard.ts';

/** No longer than a client's shortest backoff after CONCURRENT_TRANSACTIONS. */
const TRANSITION_WAIT_MS = 20;

export interface TransactionCoordinatorOptions
  extends CoordinatorOptions,
    Pick<CoordinatorServices, 'markers' | 'producerIds'> {
  /** Read on each use. */
  readonly config: () => TransactionCoordinatorConfig;
}

function idleSweep(isSelected: IdleFilter): Sweep<TransactionShard, TransactionRecord, IdleEntry, string[]> {
  return { pagesOf: (shard) => shard.idle(isSelected), operation: (shard, found) => shard.deleteIdle(found) };
}

export class TransactionCoordinator implements Coordinator {
  readonly #options: TransactionCoordinatorOptions;
  readonly #logger: Logger;
  readonly #runtime: CoordinatorRuntime<TransactionShard, TransactionRecord>;
  readonly #timers = new Map<string, TimerHandle>();
  #isActive = true;

  constructor(options: TransactionCoordinatorOptions) {
    this.#options = options;
    const { logger, nodeId, config } = options;
    this.#logger = withPrefix(
      logger.named('kafka.coordinator.transaction.TransactionCoordinator'),
      `[TransactionCoordinator id=${nodeId}]`,
    );
    this.#runtime = this.#makeRuntime();
    this.#repeat(
      'transaction-abort',
      () => config().abortIntervalMs,
      () => this.#abortTimedOut(),
    );
    this.#repeat(
      'transactionalId-expiration',
      () => config().expirationIntervalMs,
      () => this.#expire(),
    );
    this.#logger.info('Startup complete.');
  }

  get loadTimes(): Histogram {
    return this.#runtime.loadTimes;
  }

  get size(): StateSize {
    return {
      count: this.#runtime.sum(({ size }) => size),
      bytes: this.#runtime.sum(({ estimatedBytes }) => estimatedBytes),
    };
  }

  /** Returns what initializing the id would add, or null if it exists or its partition is not loaded. */
  growthOf(transactionalId: string): StateSize | null {
    const partition = this.#options.partitionOf(transactionalId);
    return tryOr(() => this.#runtime.read(partition, (shard) => shard.growthOf(transactionalId)), null);
  }

  // Notifications from the broker.

  onElected(partition: number, leaderEpoch: number, loader: PartitionLoader): void {
    this.#runtime.onElected(partition, leaderEpoch, loader);
  }

  onResigned(partition: number, leaderEpoch?: number): void {
    this.#runtime.onResigned(partition, leaderEpoch);
  }

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    this.#runtime.onMetadataUpdate(delta, image);
  }

  shutdown(): void {
    if (!this.#isActive) return;
    this.#logger.info('Shutting down.');
    this.#isActive = false;
    for (const timer of this.#timers.values()) timer.cancel();
    this.#runtime.close();
    this.#logger.info('Shutdown complete.');
  }

  // Client requests.

  /** InitProducerId with a transactional id. */
  async initProducerId(request: InitProducerIdRequest): Promise<ProducerResponse> {
    const rejection = this.#validateInit(request);
    if (rejection !== ErrorCode.NONE) return errorResponse(rejection);
    const { transactionalId } = request;
    const timeoutMs = request.enableTwoPhaseCommit ? TWO_PHASE_TIMEOUT_MS : request.timeoutMs;
    const initialize = () =>
      this.#writeProducer(transactionalId, (shard, freshProducerId) =>
        shard.initProducerId({ ...request, timeoutMs }, freshProducerId),
      );
    const response = await this.#whenFree(transactionalId, initialize, ({ errorCode }) => errorCode).catch(
      this.#toResponse,
    );
    if (response.errorCode === ErrorCode.NONE) {
      const { producerId, producerEpoch } = response;
      this.#logger.info(
        `Initialized transactionalId ${transactionalId} with producerId ${producerId} and producer epoch ` +
          `${producerEpoch} on partition __transaction_state-${this.#options.partitionOf(transactionalId)}`,
      );
    }
    return response;
  }

  /**
   * Adds partitions to the producer's transaction, which starts with the first one. Resolves with one error code for
   * all of them. `clientTransactionVersion` is 2 if a partition's broker sent the request (AddPartitionsToTxn 4 and
   * later), otherwise 0.
   */
  async addPartitions(request: PartitionsRequest, clientTransactionVersion: number): Promise<number> {
    const rejection = this.#validate(request.transactionalId);
    if (rejection !== ErrorCode.NONE) return rejection;
    const partition = this.#options.partitionOf(request.transactionalId);
    const add = () => this.#runtime.write(partition, (shard) => shard.addPartitions(request, clientTransactionVersion));
    try {
      return await this.#whenFree(request.transactionalId, add, (code) => code);
    } catch (error) {
      return this.#codeOf('add-partitions', error);
    }
  }

  /**
   * Checks whether partitions belong to the producer's open transaction. Returns a function that gives each one's error
   * code.
   */
  verifyPartitions(request: PartitionsRequest): (topic: string, partition: number) => number {
    const rejection = this.#validate(request.transactionalId);
    if (rejection !== ErrorCode.NONE) return () => rejection;
    try {
      return this.#runtime.read(this.#options.partitionOf(request.transactionalId), (shard) =>
        shard.queries.verify(request),
      );
    } catch (error) {
      const code = this.#codeOf('verify-partitions', error);
      return () => code;
    }
  }

  /** Resolves once the decision is committed. The markers are written afterwards. */
  async endTransaction(request: EndTransactionRequest): Promise<ProducerResponse> {
    const rejection = this.#validate(request.transactionalId);
    if (rejection !== ErrorCode.NONE) return errorResponse(rejection);
    const end = () =>
      this.#writeProducer(request.transactionalId, (shard, freshProducerId) => shard.end(request, freshProducerId));
    return this.#whenFree(request.transactionalId, end, ({ errorCode }) => errorCode).catch(this.#toResponse);
  }

  describe(transactionalId: string): DescribedTransaction {
    const rejection = this.#validate(transactionalId);
    if (rejection !== ErrorCode.NONE) return notDescribed(transactionalId, rejection);
    try {
      return this.#runtime.read(this.#options.partitionOf(transactionalId), (shard) =>
        shard.queries.describe(transactionalId),
      );
    } catch (error) {
      return notDescribed(transactionalId, this.#codeOf('describe-transactions', error));
    }
  }

  /** Lists the transactional ids of all partitions that this broker leads. Throws a KafkaError while any is loading. */
  list(filter: TransactionFilter): PureSteps<ListedTransaction[]> {
    if (!this.#isActive) throw new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'The coordinator is not available.');
    const shards = this.#runtime.readAll((shard) => shard.queries.list(filter));
    return collectListing(shards, this.#options.maxListed);
  }

  /** An id is idle if it has no open transaction. See `IdleIds`. */
  async deleteIdle(isSelected: IdleFilter, isDone?: () => boolean): Promise<string[]> {
    return (await this.#runtime.sweep({ ...idleSweep(isSelected), isDone })).flat();
  }

  #expire(): void {
    const usedBeforeMs = expiryTimeMs(this.#options.clock) - this.#options.config().idExpirationMs;
    this.#runtime.submitSweep(
      'transactionalId-expiration',
      idleSweep((_id, idleSinceMs) => idleSinceMs <= usedBeforeMs),
    );
  }

  #validate(transactionalId: string): number {
    if (!this.#isActive) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    return transactionalId === '' ? ErrorCode.INVALID_REQUEST : ErrorCode.NONE;
  }

  #validateInit(request: InitProducerIdRequest): number {
    const { transactionalId, timeoutMs, enableTwoPhaseCommit, keepPreparedTransaction } = request;
    const { maxTimeoutMs, isTwoPhaseCommitEnabled } = this.#options.config();
    const rejection = this.#validate(transactionalId);
    if (rejection !== ErrorCode.NONE) return rejection;
    if (enableTwoPhaseCommit && !isTwoPhaseCommitEnabled) return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    // Kafka 4.4 has this KIP-939 field but does not implement it yet.
    if (keepPreparedTransaction) return ErrorCode.UNSUPPORTED_VERSION;
    const isPossible = enableTwoPhaseCommit || (timeoutMs > 0 && timeoutMs <= maxTimeoutMs);
    return isPossible ? ErrorCode.NONE : ErrorCode.INVALID_TRANSACTION_TIMEOUT;
  }

  /** Retries an operation that was rejected because of a transition in progress, if that is likely to finish soon. */
  async #whenFree<Result>(
    transactionalId: string,
    attempt: () => Promise<Result>,
    codeOf: (response: Result) => number,
  ): Promise<Result> {
    const { clock, partitionOf } = this.#options;
    const giveUpAtMs = clock.monotonicMs() + TRANSITION_WAIT_MS;
    for (;;) {
      const response = await attempt();
      const leftMs = giveUpAtMs - clock.monotonicMs();
      if (codeOf(response) !== ErrorCode.CONCURRENT_TRANSACTIONS || leftMs <= 0) return response;
      try {
        const free = this.#runtime.read(partitionOf(transactionalId), (shard) =>
          shard.whenFree(transactionalId, leftMs),
        );
        if (free === null) return response;
        await free;
      } catch (error) {
        this.#codeOf('wait-for-transition', error);
        return response;
      }
    }
  }

  /** Runs the operation, and runs it again with a new producer id if it needs one. */
  async #writeProducer(
    transactionalId: string,
    operation: (shard: TransactionShard, freshProducerId: number | null) => ProducerResult,
  ): Promise<ProducerResponse> {
    const partition = this.#options.partitionOf(transactionalId);
    const response = await this.#runtime.write(partition, (shard) => operation(shard, null));
    if (response !== null) return response;
    const freshProducerId = await this.#options.producerIds.next();
    const second = await this.#runtime.write(partition, (shard) => operation(shard, freshProducerId));
    return second ?? errorResponse(ErrorCode.CONCURRENT_TRANSACTIONS);
  }

  readonly #toResponse = (error: unknown): ProducerResponse => errorResponse(this.#codeOf('transaction', error));

  #abortTimedOut(): void {
    const ids: string[] = [];
    this.#runtime.submitToAll('transaction-abort', (shard) => {
      ids.push(...shard.timedOut());
      return { records: [], response: undefined, replay: true, isAtomic: true };
    });
    const nowMs = this.#options.clock.nowMs();
    for (const transactionalId of ids) this.abortIfTimedOut(transactionalId, nowMs).catch(this.#onBug);
  }

  /** Aborts the open transaction if its timeout ends before `atMs`. Resolves with the error code. */
  async abortIfTimedOut(transactionalId: string, atMs: number): Promise<number> {
    const { errorCode } = await this.#writeProducer(transactionalId, (shard, freshProducerId) =>
      shard.abortTimedOut(transactionalId, freshProducerId, atMs),
    ).catch(this.#toResponse);
    this.#reportTimeout(transactionalId, errorCode);
    return errorCode;
  }

  #reportTimeout(transactionalId: string, errorCode: number): void {
    if (errorCode === ErrorCode.NONE) {
      this.#logger.info(
        `Completed rollback of ongoing transaction for transactionalId ${transactionalId} due to timeout`,
      );
    } else if (errorCode !== ErrorCode.CONCURRENT_TRANSACTIONS) {
      this.#logger.warn(
        `Rollback of ongoing transaction for transactionalId ${transactionalId} failed due to error ${errorName(errorCode)}`,
      );
    }
  }

  readonly #onBug = (error: unknown): void => {
    if (!(error instanceof AssertionFailure)) throw error;
    this.#options.onBug(error);
  };

  /**
   * Returns the error code for a thrown error. Unexpected errors are logged. A failed assertion is a bug and is
   * rethrown.
   */
  #codeOf(operation: string, error: unknown): number {
    if (error instanceof AssertionFailure) throw error;
    if (error instanceof KafkaError) return error.code;
    this.#logger.error(`Operation ${operation} hit an unexpected exception`, error);
    return ErrorCode.UNKNOWN_SERVER_ERROR;
  }

  #repeat(name: string, intervalMs: () => number, run: () => void): void {
    const again = () => {
      run();
      this.#repeat(name, intervalMs, run);
    };
    this.#timers.set(name, this.#options.timers.after(intervalMs(), again, { unref: true }));
  }

  #makeRuntime(): CoordinatorRuntime<TransactionShard, TransactionRecord> {
    const { nodeId, clock, timers, random, logger, config, writer, onBug, markers } = this.#options;
    return new CoordinatorRuntime({
      topic: '__transaction_state',
      clock,
      timers,
      random,
      partitionLogger: (partition) =>
        withPrefix(
          logger.named('kafka.coordinator.transaction.TransactionStateManager'),
          `[TransactionCoordinator id=${nodeId} topic=__transaction_state partition=${partition}]`,
        ),
      writer,
      serde: TRANSACTION_RECORD_SERDE,
      build: (context) => new TransactionShard(context, config, markers),
      commitTimeoutMs: () => config().commitTimeoutMs,
      baseSequence: -1,
      unpackedBytes: this.#options.unpackedBytes,
      compressionCodec: () => 0,
      onBug,
    });
  }
}
