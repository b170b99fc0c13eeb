/**
 * One partition of an internal topic and the shard that it is replayed into (Kafka's CoordinatorContext). Loads the
 * shard, appends and replays the records that operations return, and responds once the high watermark has passed them.
 *
 * Invariant: replayed records are in the log of this leader epoch, in the same order. A rejected batch is not replayed.
 * If a replayed batch can no longer be committed, the shard is dropped and reloaded from the committed records, and
 * waiting operations fail with NOT_COORDINATOR.
 *
 * A wide operation takes several turns. Everything else that changes the shard waits for it: operations, markers,
 * commits, timers and metadata. Queries do not wait, and see all or none of a batch.
 */

import { AssertionFailure, assert } from '../base/assert.ts';
import type { Histogram } from '../base/histogram.ts';
import { causeText, type Logger } from '../base/logger.ts';
import { COSTLY_ITEMS_PER_STEP, ITEMS_PER_STEP, oneStep, type PureSteps } from '../base/steps.ts';
import type { MetadataDelta } from '../metadata/delta.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { type AppendOrigin, COORDINATOR_ORIGIN } from '../protocol/batch/append-origin.ts';
import { NO_PRODUCER_ID } from '../protocol/batch/batch.ts';
import { encodeEndTxnMarker, type TransactionMarker } from '../protocol/batch/control-batch.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import { StepQueue } from '../runtime/scheduling/step-queue.ts';
import { CommitQueue } from './commit-queue.ts';
import { asCoordinatorError, notCoordinator } from './coordinator-error.ts';
import type { CoordinatorRuntimeOptions } from './coordinator-runtime.ts';
import type {
  CoordinatorResult,
  CoordinatorShard,
  OperationOutcome,
  RecordBytes,
  TransactionalWrite,
} from './coordinator-shard.ts';
import { DeadlineQueue } from './deadlines.ts';
import { ShardLoad } from './load-shard.ts';
import type { PartitionLoader } from './partition-writer.ts';
import { buildRecordBatch, planBatches } from './record-batches.ts';
import { Timeline } from './timeline.ts';

/** A transaction's end marker for one partition, as sent by the transaction coordinator. */
export interface EndOfTransaction extends Omit<TransactionMarker, 'timestampMs'> {
  /** Defaults to 0. Version 2 markers must have a higher epoch than the records before them. */
  readonly transactionVersion?: number;
}

type State = 'loading' | 'active' | 'failed' | 'closed';

/** A shard and the resources that are released with it. */
interface Hosted<Shard> {
  readonly shard: Shard;
  readonly deadlines: DeadlineQueue;
  readonly timeline: Timeline;
  readonly commits: CommitQueue;
}

export class PartitionCoordinator<Shard extends CoordinatorShard<Record>, Record> {
  readonly #options: CoordinatorRuntimeOptions<Shard, Record>;
  readonly #partition: number;
  readonly #image: () => MetadataImage;
  readonly #logger: Logger;
  readonly #loadTimes: Histogram;
  readonly #queue: StepQueue;
  /** During a step of an operation, the metadata with which that operation began. */
  #pinnedImage: MetadataImage | null = null;
  #state: State = 'loading';
  #leaderEpoch = -1;
  #loader: PartitionLoader | null = null;
  /** Null before the first load, and while this broker does not lead the partition. */
  #hosted: Hosted<Shard> | null = null;

  constructor(
    options: CoordinatorRuntimeOptions<Shard, Record>,
    partition: number,
    image: () => MetadataImage,
    loadTimes: Histogram,
  ) {
    this.#options = options;
    this.#queue = new StepQueue(options);
    this.#loadTimes = loadTimes;
    this.#partition = partition;
    this.#image = image;
    this.#logger = options
      .partitionLogger(partition)
      .named('org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime');
  }

  get isActive(): boolean {
    return this.#state === 'active';
  }

  get leaderEpoch(): number {
    return this.#leaderEpoch;
  }

  /** Called when this broker becomes the leader. A loaded shard is kept across epochs of the same leader. */
  elect(leaderEpoch: number, loader: PartitionLoader): void {
    if (leaderEpoch <= this.#leaderEpoch) return;
    const isServing = this.#state === 'active';
    this.#leaderEpoch = leaderEpoch;
    this.#loader = loader;
    if (!isServing) void this.#load();
  }

  /** Called when this broker no longer leads the partition, or is shutting down. */
  close(): void {
    this.#unload('closed');
  }

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    this.#queue.call(() => {
      if (this.#state === 'active') this.#hosted?.shard.onMetadataUpdate?.(delta, image);
    });
  }

  /**
   * Runs an operation and resolves with its response once its records, and all earlier ones, are committed. Rejects
   * with a KafkaError that coordinator clients understand.
   */
  write<Response>(
    operation: (shard: Shard) => OperationOutcome<Record, Response>,
    transaction: TransactionalWrite | null = null,
  ): Promise<Response> {
    return this.#queue.run(this.#write(operation, transaction));
  }

  *#write<Response>(
    operation: (shard: Shard) => OperationOutcome<Record, Response>,
    transaction: TransactionalWrite | null,
  ): PureSteps<Response | Promise<Response>> {
    try {
      const hosted = this.#requireActive();
      if (hosted.commits.isFull) {
        throw new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'too many operations are waiting to commit');
      }
      const outcome = operation(hosted.shard);
      const result = 'records' in outcome ? outcome : yield* this.#compute(hosted, outcome);
      if (result.records.length === 0 && result.isCommitted) return result.response;
      try {
        if (result.records.length > 0) yield* this.#append(hosted, result, transaction);
      } catch (error) {
        result.onSettled?.(error instanceof KafkaError ? error.code : ErrorCode.UNKNOWN_SERVER_ERROR);
        throw error;
      }
      return this.#whenCommitted(hosted, result);
    } catch (error) {
      throw error instanceof KafkaError ? asCoordinatorError(error) : error;
    }
  }

  /**
   * Ends a producer's transaction in this partition. It is never rejected for overload: markers release what
   * transactions hold, and there are only as many as there are transactions.
   */
  completeTransaction(marker: EndOfTransaction): Promise<void> {
    return this.#queue.run(oneStep(() => this.#appendMarker(marker)));
  }

  #appendMarker(marker: EndOfTransaction): Promise<void> {
    try {
      const hosted = this.#requireActive();
      const bytes = encodeEndTxnMarker({ ...marker, timestampMs: this.#options.clock.nowMs() });
      const { transactionVersion = 0 } = marker;
      const offset = this.#appendBytes(hosted, bytes, 1, { ...COORDINATOR_ORIGIN, transactionVersion });
      this.#replaying(offset, () =>
        hosted.shard.replayEndTransactionMarker?.(offset, marker.producerId, marker.isCommit),
      );
      return this.#whenCommitted(hosted, { response: undefined });
    } catch (error) {
      return Promise.reject(error instanceof KafkaError ? asCoordinatorError(error) : error);
    }
  }

  /** Runs a query, which must read committed state only. */
  read<Response>(query: (shard: Shard) => Response): Response {
    return query(this.#requireActive().shard);
  }

  /** Runs an internal operation if the shard is active. */
  submit(name: string, operation: (shard: Shard) => OperationOutcome<Record, unknown>): void {
    if (this.isActive) this.logFailure(name, this.write(operation));
  }

  logFailure(name: string, work: Promise<unknown>): void {
    work.catch((error: unknown) => {
      if (error instanceof AssertionFailure) this.#options.onBug(error);
      else this.#logger.warn(`${name} in ${this.#name} failed: ${causeText(error)}`);
    });
  }

  get #name(): string {
    return `${this.#options.topic}-${this.#partition}`;
  }

  #requireActive(): Hosted<Shard> {
    if (this.#state === 'loading') {
      throw new KafkaError(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 'The coordinator is loading.');
    }
    if (this.#state !== 'active' || this.#hosted === null) throw notCoordinator();
    return this.#hosted;
  }

  /** Resolves once everything currently in the log is committed. */
  #whenCommitted<Response>(
    hosted: Hosted<Shard>,
    { response, onSettled }: Pick<CoordinatorResult<Record, Response>, 'response' | 'onSettled'>,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      hosted.commits.wait(this.#options.commitTimeoutMs(), (error) => {
        onSettled?.(error === null ? ErrorCode.NONE : error.code);
        if (error === null) resolve(response);
        else reject(asCoordinatorError(error));
      });
    });
  }

  /**
   * Appends batch by batch and replays each after appending it. If a later batch is rejected, the earlier ones stay in
   * the log and in the state. Only non-atomic operations are split.
   */
  *#append(
    hosted: Hosted<Shard>,
    result: CoordinatorResult<Record, unknown>,
    transaction: TransactionalWrite | null,
  ): PureSteps<void> {
    assert(result.replay || result.isAtomic, 'records that are not replayed must be written atomically');
    const { writer, serde, clock } = this.#options;
    const isWide = result.replay && this.#options.isWide?.(result.records);
    // A wide operation has many small records, or a few large ones.
    const perStep = result.records.length > ITEMS_PER_STEP ? COSTLY_ITEMS_PER_STEP : 1;
    const encoded: RecordBytes[] = [];
    for (const record of result.records) {
      if (isWide && encoded.length % perStep === 0) yield* this.#pause(hosted);
      encoded.push(serde.encode(record));
    }
    const producerId = transaction?.producerId ?? NO_PRODUCER_ID;
    let from = 0;
    let lastOffset = -1;
    for (const count of planBatches(encoded, writer.maxBatchBytes(this.#partition), result.isAtomic)) {
      const baseOffset = this.#appendBatch(hosted, encoded.slice(from, from + count), transaction);
      for (let i = 0; result.replay && i < count; i++) {
        if (isWide && i % perStep === 0) yield* this.#pause(hosted);
        const offset = baseOffset + i;
        const record = result.records[from + i] as Record;
        this.#replaying(offset, () => hosted.shard.replay(offset, producerId, record, clock.nowMs()));
      }
      lastOffset = baseOffset + count - 1;
      from += count;
    }
    result.onWritten?.(lastOffset);
  }

  *#compute<Result>(hosted: Hosted<Shard>, steps: PureSteps<Result>): PureSteps<Result> {
    const image = this.#image();
    for (let count = 0; ; count++) {
      // An ordinary operation ends before its first pause.
      if (count > ITEMS_PER_STEP) yield* this.#pause(hosted);
      this.#pinnedImage = image;
      try {
        const step = steps.next();
        if (step.done) return step.value;
      } finally {
        this.#pinnedImage = null;
      }
    }
  }

  *#pause(hosted: Hosted<Shard>): PureSteps<void> {
    yield;
    if (hosted !== this.#hosted) throw notCoordinator();
  }

  /** A failure here is a bug: the state would differ from the log from this offset on. */
  #replaying(offset: number, replay: () => void): void {
    try {
      replay();
    } catch (error) {
      throw new AssertionFailure(`${this.#name} cannot replay its own record ${offset}: ${causeText(error)}`);
    }
  }

  /** Returns the offset of the first record. */
  #appendBatch(hosted: Hosted<Shard>, records: readonly RecordBytes[], transaction: TransactionalWrite | null): number {
    const { clock, compressionCodec, baseSequence } = this.#options;
    const bytes = buildRecordBatch(records, clock.nowMs(), {
      baseSequence,
      compression: compressionCodec(),
      partitionLeaderEpoch: this.#leaderEpoch,
      ...(transaction && {
        producerId: transaction.producerId,
        producerEpoch: transaction.producerEpoch,
        isTransactional: true,
      }),
    });
    const origin = transaction ? { ...COORDINATOR_ORIGIN, guard: transaction.guard } : COORDINATOR_ORIGIN;
    return this.#appendBytes(hosted, bytes, records.length, origin);
  }

  #appendBytes(hosted: Hosted<Shard>, bytes: Uint8Array, recordCount: number, origin: AppendOrigin): number {
    const { offset, committed } = this.#options.writer.append(this.#partition, bytes, this.#leaderEpoch, origin);
    assert(offset > hosted.timeline.committedOffset, `${this.#name} reused offset ${offset}`);
    const append = hosted.commits.add(offset + recordCount - 1);
    committed.then(
      () => this.#queue.call(() => hosted.commits.committed(append)),
      (error: unknown) => this.#onLost(hosted, error),
    );
    return offset;
  }

  /** Handles an appended batch that this leader cannot commit, by reloading the committed state. */
  #onLost(hosted: Hosted<Shard>, error: unknown): void {
    if (hosted !== this.#hosted || this.#state !== 'active') return;
    this.#logger.error(`Writing records to ${this.#name} failed`, error);
    this.#unload('failed');
    void this.#load();
  }

  #unload(state: 'failed' | 'closed'): void {
    this.#state = state;
    const hosted = this.#hosted;
    this.#hosted = null;
    if (hosted === null) return;
    hosted.commits.fail(notCoordinator);
    hosted.shard.onUnloaded();
    hosted.deadlines.close();
  }

  async #load(): Promise<void> {
    const { clock, serde } = this.#options;
    const loader = this.#loader;
    if (loader === null) return;
    this.#hosted?.deadlines.close();
    this.#state = 'loading';
    const startMs = clock.monotonicMs();
    const hosted = this.#host();
    this.#hosted = hosted;
    // Another load, or a loss of leadership, replaces the hosted shard.
    const isWanted = () => this.#hosted === hosted;
    try {
      const load = new ShardLoad(hosted.shard, serde, hosted.timeline);
      const { recordCount, bytes, unknownRecords } = await load.run(loader, isWanted);
      if (!isWanted()) return;
      // Rejects the operations that still wait, because they may refer to the previous shard.
      this.#queue.flush();
      this.#state = 'active';
      const loadMs = clock.monotonicMs() - startMs;
      this.#loadTimes.record(Math.round(loadMs * 1000));
      if (unknownRecords > 0) this.#logger.warn(`Ignored ${unknownRecords} records of unknown types.`);
      // `onLoaded` relies on the effects of the operations that it submits, so they must not be sliced.
      this.#queue.call(() => hosted.shard.onLoaded());
      if (recordCount > 0) {
        this.#logger.info(
          `Finished loading of metadata from ${this.#name} with epoch ${this.#leaderEpoch} in ` +
            `${Math.round(loadMs)}ms. Loaded ${recordCount} records which total to ${bytes} bytes.`,
        );
      }
    } catch (error) {
      if (!isWanted()) return;
      this.#logger.error(`Failed to load metadata from ${this.#name} with epoch ${this.#leaderEpoch}`, error);
      this.#unload('failed');
    }
  }

  #host(): Hosted<Shard> {
    const { clock, timers, random, partitionLogger, build } = this.#options;
    const deadlines = new DeadlineQueue(clock, timers, (expire) => this.#queue.call(expire));
    const timeline = new Timeline();
    const shard: Shard = build({
      partition: this.#partition,
      clock,
      random,
      logger: partitionLogger(this.#partition),
      unpackedBytes: this.#options.unpackedBytes ?? Number.POSITIVE_INFINITY,
      deadlines,
      timeline,
      image: () => this.#pinnedImage ?? this.#image(),
      submit: (name, operation) => {
        if (this.#hosted?.shard === shard) this.submit(name, operation);
      },
      write: (operation) => (this.#hosted?.shard === shard ? this.write(operation) : Promise.reject(notCoordinator())),
      leaderEpoch: () => this.#leaderEpoch,
      onBug: this.#options.onBug,
    });
    return { shard, deadlines, timeline, commits: new CommitQueue(clock, deadlines, (at) => timeline.commit(at)) };
  }
}
