/**
 * Commits each partition's offset below which every record has finished, one commit at a time.
 *
 * With a transactional id, the output of exactly those records goes into the same transaction. Output stays in memory
 * until then, so an aborted transaction is repeated without calling a handler again.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import { isHarmless } from '../consumer/commits.ts';
import type { Consumer } from '../consumer/consumer.ts';
import type { OffsetToCommit } from '../consumer/record.ts';
import type { TopicPartitionState } from '../consumer/topic-partition-state.ts';
import { groupMetadata } from '../consumer/transactional-offsets.ts';
import { ignoreRejection } from '../ignore-rejection.ts';
import type { Producer } from '../producer/producer.ts';
import { TransactionError } from '../producer/transaction/transaction-error.ts';
import type { Job } from './job.ts';
import type { Obstacles } from './obstacles.ts';
import type { PartitionWork } from './partition-work.ts';
import type { Scheduler } from './scheduler.ts';
import type { WorkerSettings } from './settings.ts';

/** Besides retriable errors and rebalances, these abort a transaction that can succeed when it is repeated. */
const TEMPORARY_ABORTS: ReadonlySet<number> = new Set([
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.TRANSACTION_ABORTABLE,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.UNKNOWN_PRODUCER_ID,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.GROUP_ID_NOT_FOUND,
]);

export interface CommitterOptions {
  readonly consumer: Consumer;
  readonly producer: Producer;
  readonly scheduler: Scheduler;
  readonly settings: WorkerSettings;
  readonly obstacles: Obstacles;
  readonly onCommitted: ((offsets: readonly OffsetToCommit[]) => void) | undefined;
  readonly onFatal: (error: Error) => void;
}

interface Progress {
  readonly state: TopicPartitionState;
  readonly offset: OffsetToCommit;
  readonly jobs: readonly Job[];
}

export class Committer {
  readonly #options: CommitterOptions;
  #running: Promise<void> = Promise.resolve();
  /** The commit that starts when the running one has ended. */
  #queued: Promise<void> | undefined;
  #timer: TimerHandle | undefined;
  #isHurried = false;
  #isClosed = false;

  constructor(options: CommitterOptions) {
    this.#options = options;
    this.#commitIn(options.settings.commitIntervalMs);
  }

  /** Commits what has finished by now. Never rejects. */
  commit(): Promise<void> {
    if (this.#queued !== undefined) return this.#queued;
    this.#running = this.#running.then(async () => {
      this.#queued = undefined;
      await this.#commit().catch((error: Error) => {
        if (!this.#isClosed) this.#options.onFatal(error);
        this.close();
      });
    });
    this.#queued = this.#running;
    return this.#queued;
  }

  /** Starts the next transaction early, because only its commit frees the buffer. */
  hurry(): void {
    if (this.#isHurried || this.#options.settings.transactionalId === undefined) return;
    this.#isHurried = true;
    this.#commitIn(0);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #commitIn(ms: number): void {
    const { consumer, settings } = this.#options;
    this.#timer?.cancel();
    if (this.#isClosed) return;
    this.#timer = consumer.cluster.runtime.timers.after(ms, () => {
      this.#commitIn(settings.commitIntervalMs);
      void this.commit();
    });
  }

  async #commit(): Promise<void> {
    const { consumer, scheduler, settings, obstacles, onCommitted } = this.#options;
    const isTransactional = settings.transactionalId !== undefined;
    const commitOnce = async (): Promise<void> => {
      const all = scheduler.assigned.flatMap((work) => this.#progressOf(work) ?? []);
      if (all.length === 0) return;
      const offsets = all.map(({ offset }) => offset);
      await (isTransactional ? this.#transact(all) : consumer.commit(offsets));
      onCommitted?.(offsets);
    };
    if (isTransactional) await obstacles.retry('committing', commitOnce, () => this.#isClosed, isTemporaryAbort);
    // The next commit covers the offsets of one that a rebalance or an outage has interrupted.
    else if (!this.#isClosed) await commitOnce().catch((error: unknown) => isHarmless(error) || Promise.reject(error));
    // A partition whose own jobs are stuck may have room again, now that others have finished theirs.
    for (const work of scheduler.assigned) scheduler.wake(work);
    this.#isHurried = false;
  }

  /** Returns undefined if the partition has nothing to commit. */
  #progressOf(work: PartitionWork): Progress | undefined {
    const state = this.#options.consumer.stateOf(work);
    if (state?.position === undefined || state.consumed === undefined) return undefined;
    const { position, jobs } = work.progress();
    // The starting point is committed too. With `latest`, the next owner would otherwise skip to a later end.
    const reached = position.offset < 0 ? state.consumed : position;
    const limit = Math.min(state.position.offset, work.chunks.restartOffset);
    const { offset, leaderEpoch } = reached.offset > limit ? { offset: limit, leaderEpoch: -1 } : reached;
    if (offset === state.committedOffset && jobs.length === 0) return undefined;
    return { state, jobs, offset: { topic: work.topic, partition: work.partition, offset, leaderEpoch } };
  }

  /**
   * The offsets carry the member's identity from the moment at which they were collected. The coordinator rejects them
   * if a partition has been given to another member since.
   */
  async #transact(all: readonly Progress[]): Promise<void> {
    const { consumer, producer } = this.#options;
    const jobs = all.flatMap((progress) => progress.jobs);
    const offsets = all.map(({ offset }) => offset);
    producer.beginTransaction();
    try {
      ignoreRejection(producer.sendOffsetsToTransaction(offsets, groupMetadata(consumer)));
      for (const { output = [] } of jobs) for (const record of output) void producer.send(record);
      await this.#untilKnown(() => producer.commitTransaction());
    } catch (error) {
      if (!hasOutcome(error, 'unknown')) await this.#untilKnown(() => producer.abortTransaction());
      throw hasOutcome(error, 'mustAbort') ? error.cause : error;
    }
    for (const { state, offset } of all) state.committedOffset = offset.offset;
    for (const job of jobs) if (!job.isDiscarded) job.work.remove(job);
  }

  async #untilKnown(end: () => Promise<void>): Promise<void> {
    const isUnknown = (error: unknown): boolean => hasOutcome(error, 'unknown') && !this.#isClosed;
    await this.#options.obstacles.retry('ending a transaction', end, () => false, isUnknown);
  }
}

function hasOutcome(error: unknown, outcome: TransactionError['outcome']): error is TransactionError {
  return error instanceof TransactionError && error.outcome === outcome;
}

function isTemporaryAbort(error: unknown): boolean {
  if (hasOutcome(error, 'over')) return false;
  return isHarmless(error) || (error instanceof KafkaError && TEMPORARY_ABORTS.has(error.code));
}
