/**
 * The state of a transactional producer, like Kafka's TransactionManager. It decides which partitions the sender may
 * send to, and after each error whether to retry, abort, or close the producer.
 *
 * Invariants: a transaction commits only when all its records and offsets are acknowledged. After a failure, nothing
 * more of it is sent. A new transaction begins only after the previous one has ended, and in a new epoch if that one
 * may have left a gap in the sequence numbers.
 */
import { KtsError } from '../../../base/kts-error.ts';
import type { Deadline } from '../../../runtime/scheduling/deadline.ts';
import type { ClusterClient } from '../../cluster/cluster-client.ts';
import type { OffsetToCommit } from '../../consumer/record.ts';
import type { GroupMetadata } from '../../consumer/transactional-offsets.ts';
import type { TopicPartition } from '../../offsets.ts';
import type { IdentitySource, ProducerIdentity } from '../sender/producer-ids.ts';
import { TransactionEnding } from './transaction-ending.ts';
import { classifyBatchError, isFinal, TransactionError, type TransactionOutcome } from './transaction-error.ts';
import { TransactionPartitions } from './transaction-partitions.ts';
import { TransactionRequests, type TransactionSettings } from './transaction-requests.ts';

/** The manager's access to the producer's records. */
export interface TransactionRecords {
  /** Resolves when all records sent so far have been delivered or have failed. */
  readonly flush: () => Promise<void>;
  /** Fails the undelivered records. Resolves when no request is in flight. */
  readonly drop: (error: Error) => Promise<void>;
  /** Called when partitions were added to the transaction, so that their batches may be sent. */
  readonly resume: () => void;
}

type State = 'new' | 'ready' | 'open' | 'ending' | 'over';

/** The last Produce version with which clients add partitions to the transaction themselves. */
const LAST_CLASSIC_PRODUCE = 11;

export class TransactionManager implements IdentitySource {
  readonly #cluster: ClusterClient;
  readonly #settings: TransactionSettings & { readonly maxBlockMs: number };
  readonly #records: TransactionRecords;
  readonly #requests: TransactionRequests;
  readonly #partitions: TransactionPartitions;
  #state: State = 'new';
  #identity: ProducerIdentity | undefined;
  /** Why the open transaction cannot be committed, or why the producer has failed permanently. */
  #failure: Error | undefined;
  #whenFailed = Promise.withResolvers<void>();
  #initializing: Promise<void> | undefined;
  #ending: TransactionEnding | undefined;
  #endAttempt: Promise<void> | undefined;
  #isCommit = false;
  /** Whether the commit is waiting for pending records. */
  #isFlushing = false;
  /** Whether the coordinator may know about the open transaction. */
  #hasBegun = false;
  /** Whether sequence numbers are missing from the log, so that the next transaction needs a new epoch. */
  #hasGap = false;
  #offsets: Promise<void> = Promise.resolve();

  constructor(
    cluster: ClusterClient,
    settings: TransactionSettings & { readonly maxBlockMs: number },
    records: TransactionRecords,
  ) {
    this.#cluster = cluster;
    this.#settings = settings;
    this.#records = records;
    this.#requests = new TransactionRequests(cluster, settings);
    this.#partitions = new TransactionPartitions({
      timers: cluster.runtime.timers,
      add: (partitions) =>
        this.#requests.addPartitions(this.#owner, partitions, this.#deadline(), () => this.#failure !== undefined),
      added: records.resume,
      failed: (error) => this.refused(error),
    });
  }

  // ---- for the sender ----

  get current(): ProducerIdentity | undefined {
    return this.#identity;
  }

  get failure(): Error | undefined {
    return this.#failure;
  }

  get maxProduceVersion(): number | undefined {
    return this.#requests.isAddedByBrokers ? undefined : LAST_CLASSIC_PRODUCE;
  }

  /** Whether the partition is part of the transaction. If not, it is added, and `resume` is called afterwards. */
  admits(partition: TopicPartition): boolean {
    this.#hasBegun = true;
    return this.#requests.isAddedByBrokers || this.#partitions.admits(partition);
  }

  /** Called when a batch failed or has an unknown outcome. The transaction can no longer be committed. */
  gaveUp(error: Error): void {
    this.#hasGap = true;
    this.refused(error);
  }

  /**
   * Fails the transaction for an error that involves no sequence numbers, such as a failed offset commit or partition
   * registration.
   */
  refused(error: Error): void {
    // Log only the first failure. The program learns of the failed transaction through an error.
    this.#cluster.reporter.limitLines(error, this.#failure === undefined ? 1 : 0);
    // Between two transactions there is nothing to fail.
    if (this.#state === 'over' || this.#state === 'ready') return;
    if (classifyBatchError(error) === 'close') this.#close(error);
    else this.#fail(error);
  }

  /**
   * Fails the transaction for a record that the producer rejected locally. Outside a transaction, only that send fails.
   */
  rejectedLocally(error: Error): void {
    if (this.#state === 'open' && this.#failure === undefined) this.refused(error);
  }

  bump(): void {
    this.#hasGap = true;
  }

  forget(): void {
    this.#hasGap = true;
  }

  // ---- for the program ----

  get isNew(): boolean {
    return this.#state === 'new';
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  /** Throws when nothing can be sent now. */
  checkOpen(): void {
    this.#checkActive();
    // The commit would not wait for this record, which would then be sent after the transaction has ended.
    if (!this.#isFlushing) return;
    const late = stateError('the transaction is being committed', 'await all of its sends before committing');
    this.refused(late);
    throw late;
  }

  #checkActive(): void {
    if (this.#state === 'over') throw this.#failure;
    if (this.#state !== 'open') throw stateError('no transaction is open', 'begin one, or send within transaction()');
    if (this.#failure !== undefined) throw this.describe('mustAbort', this.#failure);
  }

  /** Fences earlier producers with the same transactional id, and aborts their open transaction. */
  initialize(): Promise<void> {
    this.#initializing ??= this.#initialize().finally(() => {
      this.#initializing = undefined;
    });
    return this.#initializing;
  }

  async #initialize(): Promise<void> {
    if (this.#state === 'over') throw this.#failure;
    if (this.#state !== 'new') throw stateError('initTransactions was called already');
    try {
      this.#identity = await this.#requests.initialize(this.#deadline());
    } catch (error) {
      throw isFinal(error) ? this.#close(error) : error;
    }
    this.#state = 'ready';
  }

  begin(): void {
    if (this.#state === 'over') throw this.#failure;
    if (this.#state === 'new')
      throw stateError('the producer is not ready for transactions', 'await initTransactions()');
    if (this.#state === 'open') throw stateError('a transaction is open', 'a producer runs one transaction at a time');
    if (this.#state === 'ending')
      throw stateError('the previous transaction has not ended', 'repeat its commit or abort');
    this.#state = 'open';
    this.#requests.resetEvidence();
  }

  sendOffsets(group: GroupMetadata, offsets: readonly OffsetToCommit[]): Promise<void> {
    this.checkOpen();
    if (offsets.length === 0) return Promise.resolve();
    this.#hasBegun = true;
    const sent = this.#offsets.then(() => this.#requests.commitOffsets(this.#owner, group, offsets, this.#deadline()));
    this.#offsets = sent.catch((error: Error) => this.refused(error));
    return sent;
  }

  /** May be called again after the outcome `unknown`. */
  async commit(): Promise<void> {
    if (this.#state !== 'ending' || !this.#isCommit) {
      this.#checkActive();
      this.#isFlushing = true;
      try {
        await Promise.race([this.#records.flush().then(() => this.#offsets), this.#whenFailed.promise]);
      } finally {
        this.#isFlushing = false;
      }
      this.#checkActive();
      this.#state = 'ending';
      this.#isCommit = true;
    }
    await this.#end();
  }

  /** Aborts the transaction, whether or not it has failed. */
  async abort(): Promise<void> {
    if (this.#state === 'ending' && this.#isCommit) {
      throw stateError(
        'the transaction may be committed already, and cannot be aborted',
        'call commitTransaction again',
      );
    }
    if (this.#state === 'open') {
      const aborted = new KtsError('the transaction was aborted before the record was delivered');
      this.#cluster.reporter.limitLines(aborted, 0);
      this.#fail(aborted);
      this.#state = 'ending';
      this.#isCommit = false;
    }
    if (this.#failure !== undefined) await this.#records.drop(this.#failure);
    await this.#offsets;
    if (this.#state === 'over') throw this.#failure;
    // A rejected commit has already rolled the transaction back.
    if (this.#state === 'ending') await this.#end();
  }

  /** Aborts an open transaction when the producer closes. If that fails, the brokers abort it after its timeout. */
  async close(): Promise<void> {
    if (this.#state === 'open' || this.#state === 'ending') {
      await (this.#isCommit && this.#state === 'ending' ? this.#end() : this.abort()).catch(() => undefined);
    }
  }

  /** Completes a transaction whose commit or abort got no response. */
  async settle(): Promise<void> {
    if (this.#state !== 'ending') return;
    await this.#end();
    // The commit succeeded, but the new epoch was rejected. That error is the program's only report of the commit.
    if (this.#failure?.cause instanceof Error) this.#close(this.#failure.cause, true);
  }

  /** Sends at most one EndTxn at a time, even if the producer closes concurrently. */
  #end(): Promise<void> {
    this.#endAttempt ??= this.#endOnce().finally(() => {
      this.#endAttempt = undefined;
    });
    return this.#endAttempt;
  }

  async #endOnce(): Promise<void> {
    const deadline = this.#deadline();
    const isCommit = this.#isCommit;
    await this.#partitions.stop();
    if (this.#state === 'over') throw this.#failure;
    this.#ending ??= new TransactionEnding({
      requests: this.#requests,
      owner: this.#owner,
      isCommit,
      hasBegun: this.#hasBegun,
      hasGap: this.#hasGap,
    });
    const result = await this.#ending.run(deadline).catch((error: Error) => {
      throw this.describe('unknown', error, isCommit);
    });
    if ('failure' in result) {
      const error = this.#close(result.failure, result.committed === 'maybe');
      // After a successful commit, the next call reports the failure.
      if (result.committed === 'yes') return;
      throw error;
    }
    this.#identity = result.next;
    this.#reset();
    if (isCommit && result.rejection !== undefined) throw this.describe('aborted', result.rejection);
  }

  #reset(): void {
    this.#state = 'ready';
    this.#ending = undefined;
    this.#failure = undefined;
    this.#whenFailed = Promise.withResolvers();
    this.#hasBegun = false;
    this.#hasGap = false;
    this.#partitions.clear();
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    this.#whenFailed.resolve();
  }

  /** Fails the producer permanently. */
  #close(error: Error, mayBeCommitted = false): Error {
    this.#state = 'over';
    this.#failure = this.describe('over', error, mayBeCommitted);
    this.#cluster.reporter.limitLines(this.#failure, 0);
    this.#whenFailed.resolve();
    return this.#failure;
  }

  get #owner(): ProducerIdentity {
    if (this.#identity === undefined) throw stateError('the producer has no producer id yet');
    return this.#identity;
  }

  #deadline(): Deadline {
    return this.#cluster.deadline(this.#settings.maxBlockMs);
  }

  /** Builds the error for the program, which says how to proceed. */
  describe(outcome: TransactionOutcome, cause: Error, mayBeCommitted = false): TransactionError {
    const { transactionalId, transactionTimeoutMs: timeoutMs } = this.#settings;
    return new TransactionError(outcome, cause, { transactionalId, timeoutMs }, mayBeCommitted);
  }
}

function stateError(what: string, hint?: string): KtsError {
  return new KtsError(what, hint === undefined ? {} : { hint });
}
