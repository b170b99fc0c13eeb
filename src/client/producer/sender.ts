/**
 * Sends sealed batches to the leaders of their partitions.
 *
 * Invariants: a partition's batches are appended in the order in which they were sealed, and with idempotence none is
 * appended twice. Every record gets its outcome exactly once, within the delivery timeout. After a failure, a partition
 * sends nothing new until all its requests have completed. Requests in flight per broker are bounded; waiting batches
 * are combined, with one batch per partition in each request.
 */

import { asError } from '../../base/as-error.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import type { Link } from '../../network/client/link.ts';
import { ApiKey } from '../../protocol/apis.ts';
import { stampProducer } from '../../protocol/batch/batch-header.ts';
import { ErrorCode, errorRow } from '../../protocol/error-codes.ts';
import type { KafkaError } from '../../protocol/kafka-error.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { toKafkaError } from '../error-text.ts';
import { isUnreachable } from '../unreachable-error.ts';
import { decideRetry, expired, invalidRecords, isOutcomeUnknown, isSequenceGap } from './batch-errors.ts';
import { IncompleteBatches, NO_DELIVERY } from './incomplete-batches.ts';
import { LeaderConnection } from './leader-connection.ts';
import {
  type BatchDelivery,
  type DueBatch,
  type Outgoing,
  PartitionQueue,
  type SealedBatch,
} from './partition-queue.ts';
import type { ProduceHead } from './produce-frame.ts';
import {
  errorsOf,
  FIRST_VERSION_WITH_IDS,
  frameOf,
  NO_RESULTS,
  type PartitionResult,
  PRODUCE,
  type RecordErrors,
  type RequestBatch,
  type ResultLookup,
  resultsOf,
} from './produce-request.ts';
import { type IdentitySource, ProducerIds } from './producer-ids.ts';
import type { ProducerSettings } from './settings.ts';
import { middleOf, planIsolation, splitBatch } from './split-batch.ts';
import type { TransactionManager } from './transaction/transaction-manager.ts';

export class Sender {
  readonly #cluster: ClusterClient;
  readonly #settings: ProducerSettings;
  readonly #head: ProduceHead;
  readonly #identities: IdentitySource;
  /** Undefined for a non-transactional producer, which requests its own producer id. */
  readonly #transaction: TransactionManager | undefined;
  readonly #incomplete: IncompleteBatches;
  readonly #queues = new Map<string, PartitionQueue>();
  readonly #connections = new Map<number, LeaderConnection>();
  #isRequestingIdentity = false;
  #expiry: TimerHandle | undefined;
  /** The error for all batches that are sealed after closing. */
  #closed: Error | undefined;

  constructor(cluster: ClusterClient, settings: ProducerSettings, transaction?: TransactionManager) {
    this.#cluster = cluster;
    this.#settings = settings;
    this.#transaction = transaction;
    // However a batch fails, its transaction must not commit without it.
    this.#incomplete = new IncompleteBatches((error) => {
      if (transaction?.isOpen && transaction.failure === undefined) transaction.gaveUp(error);
    });
    this.#identities = transaction ?? new ProducerIds(cluster);
    const { acks, requestTimeoutMs: timeoutMs, transactionalId = null } = settings;
    this.#head = { acks, timeoutMs, transactionalId, clientId: cluster.settings.clientId };
  }

  queueOf(topic: string, partition: number): PartitionQueue {
    const key = `${topic} ${partition}`;
    let queue = this.#queues.get(key);
    if (queue === undefined) {
      queue = new PartitionQueue(topic, partition);
      this.#queues.set(key, queue);
    }
    return queue;
  }

  /** Adds a full batch, which is sent as soon as possible. */
  enqueue(queue: PartitionQueue, batch: SealedBatch): void {
    queue.due = undefined;
    this.#push(queue, batch);
    this.#pump(queue, true);
  }

  /** Offers an open batch whose linger time has passed. */
  offer(queue: PartitionQueue, due: DueBatch): void {
    queue.due = due;
    this.#watchExpiry(due.createdAtMs);
    this.#pump(queue, false);
  }

  /** The number of batches that wait for the partition's leader, which adaptive partitioning uses. */
  backlog(topic: string, partition: number): number {
    const queue = this.#queues.get(`${topic} ${partition}`);
    return queue === undefined ? 0 : queue.ready.length + queue.inFlight.length + (queue.due === undefined ? 0 : 1);
  }

  /** Whether batches have been waiting for the broker for longer than `ms`. */
  isStuck(node: number, ms: number): boolean {
    const since = this.#connections.get(node)?.stuckSinceMs;
    return since !== undefined && this.#cluster.runtime.clock.monotonicMs() - since > ms;
  }

  /** Resolves when all batches sealed so far have completed. */
  idle(): Promise<void> {
    return this.#incomplete.idle();
  }

  /** Fails all incomplete batches. */
  close(error: Error): void {
    this.#closed = error;
    this.#expiry?.cancel();
    for (const queue of this.#queues.values()) {
      queue.due = undefined;
      for (const out of queue.inFlight) this.#incomplete.settle(out, error, NO_DELIVERY);
      for (const out of queue.ready.splice(0)) this.#incomplete.end(out, error, NO_DELIVERY);
    }
  }

  /** Fails all batches that are not in flight, because their transaction is being aborted. */
  drop(error: Error): void {
    for (const queue of this.#queues.values()) this.#dropFrom(queue, error);
  }

  #dropFrom(queue: PartitionQueue, error: Error): void {
    if (queue.ready.some(({ sequence }) => sequence >= 0)) this.#identities.bump(queue.identity);
    this.#failAll(queue, error);
  }

  /** Resumes sending for all partitions, after a condition that blocked them has cleared. */
  resume(): void {
    for (const queue of this.#queues.values()) this.#pump(queue, false);
  }

  #push(queue: PartitionQueue, batch: SealedBatch): void {
    const out = this.#incomplete.open(batch);
    const fault = this.#closed ?? this.#transaction?.failure ?? batch.fault;
    if (fault !== undefined) {
      this.#incomplete.end(out, fault, NO_DELIVERY);
      return;
    }
    queue.ready.push(out);
    this.#watchExpiry(batch.createdAtMs);
  }

  // ---- when a batch may be sent ----

  /** Sends the queue's batches if possible. Whatever blocks them calls this again once it has cleared. */
  #pump(queue: PartitionQueue, isUrgent: boolean): void {
    if (this.#closed !== undefined || queue.backingOff || !queue.hasWork) return;
    if (queue.draining && queue.inFlight.length > 0) return;
    queue.draining = false;
    const failure = this.#transaction?.failure;
    if (failure !== undefined) {
      // The transaction can no longer commit, and the program may be waiting for these records.
      this.#dropFrom(queue, failure);
      return;
    }
    if (this.#transaction?.admits(queue) === false) return;
    if (this.#settings.idempotent && !this.#isIdentified(queue)) return;
    const leader = this.#cluster.metadata.partition(queue.topic, queue.partition)?.leader ?? -1;
    if (leader < 0) {
      this.#withoutLeader(queue);
      return;
    }
    let connection = this.#connections.get(leader);
    if (connection === undefined) {
      connection = new LeaderConnection(leader);
      this.#connections.set(leader, connection);
    }
    connection.waiting.add(queue);
    if (isUrgent) this.#drain(connection);
    else this.#drainSoon(connection);
  }

  /** Batches that become due in the same turn of the event loop are sent together. */
  #drainSoon(connection: LeaderConnection): void {
    if (connection.isScheduled) return;
    connection.isScheduled = true;
    this.#cluster.runtime.timers.soon(() => {
      connection.isScheduled = false;
      this.#drain(connection);
    });
  }

  /**
   * Returns false while a producer id must be requested, or while batches of the old identity are in flight. Batches
   * that may be in the log are retried with their original identity, because the broker could not deduplicate them
   * otherwise.
   */
  #isIdentified(queue: PartitionQueue): boolean {
    if (queue.hasUncertainBatch) return true;
    const isIdle = queue.inFlight.length === 0;
    if (queue.inDoubt) {
      if (!isIdle) return false;
      this.#identities.bump(queue.identity);
      queue.inDoubt = false;
    }
    const identity = this.#identities.current;
    if (identity === undefined) {
      this.#requestIdentity();
      return false;
    }
    if (queue.identity === identity) return true;
    queue.draining = !isIdle;
    if (isIdle) queue.adopt(identity);
    return isIdle;
  }

  /**
   * Every partition calls this while there is no producer id. One request is sent, and its response resumes all of
   * them.
   */
  #requestIdentity(): void {
    if (this.#isRequestingIdentity || !(this.#identities instanceof ProducerIds)) return;
    this.#isRequestingIdentity = true;
    const isNeeded = () => this.#closed === undefined && [...this.#queues.values()].some((queue) => queue.hasWork);
    this.#identities.request(isNeeded).then(
      () => {
        this.#isRequestingIdentity = false;
        this.resume();
      },
      (error: Error) => {
        this.#isRequestingIdentity = false;
        for (const queue of this.#queues.values()) this.#failAll(queue, error);
      },
    );
  }

  #withoutLeader(queue: PartitionQueue): void {
    const code = this.#cluster.metadata.topic(queue.topic)?.errorCode ?? ErrorCode.LEADER_NOT_AVAILABLE;
    const error = toKafkaError(code === 0 ? ErrorCode.LEADER_NOT_AVAILABLE : code);
    if (!errorRow(error.code).retriable) this.#failAll(queue, error);
    else this.#backOff(queue, error);
  }

  /** Backs off, refreshes the metadata, and resumes sending. */
  #backOff(queue: PartitionQueue, error: Error): void {
    if (queue.backingOff || this.#closed !== undefined) return;
    queue.backingOff = true;
    queue.lastError = error;
    const { runtime, reporter } = this.#cluster;
    // Report only lasting failures: a leader that has just moved is found on the next attempt.
    if (queue.failures > 1)
      reporter.reportProblem(`partition ${queue.topic}-${queue.partition}`, error.message, '; records are queued');
    runtime.timers.after(this.#cluster.backoffMs(queue.failures++), () => {
      const resume = () => {
        queue.backingOff = false;
        this.#pump(queue, true);
      };
      // When the metadata cannot be updated, the next attempt handles the error.
      this.#cluster.update(queue.topic, this.#settings.allowAutoCreate).then(resume, resume);
    });
  }

  // ---- sending ----

  #drain(connection: LeaderConnection): void {
    if (this.#closed !== undefined || connection.waiting.size === 0) return;
    if (connection.link?.isOpen !== true) {
      this.#open(connection);
      return;
    }
    const elsewhere: PartitionQueue[] = [];
    while (connection.inFlight < this.#settings.maxInFlight) {
      const loads = this.#pick(connection, elsewhere);
      if (loads.length === 0) break;
      this.#send(connection, connection.link, loads);
    }
    this.#watchStuck(connection);
    for (const queue of elsewhere) this.#pump(queue, true);
  }

  #watchStuck(connection: LeaderConnection): void {
    if (connection.waiting.size === 0) connection.stuckSinceMs = undefined;
    else connection.stuckSinceMs ??= this.#cluster.runtime.clock.monotonicMs();
  }

  #open(connection: LeaderConnection): void {
    this.#watchStuck(connection);
    if (connection.isOpening) return;
    connection.isOpening = true;
    this.#cluster.linkForRecords(connection.node, this.#cluster.deadline(this.#settings.requestTimeoutMs)).then(
      (link) => {
        connection.isOpening = false;
        connection.link = link;
        this.#drain(connection);
      },
      (error: Error) => {
        connection.isOpening = false;
        const queues = [...connection.waiting];
        connection.waiting.clear();
        for (const queue of queues) {
          if (isUnreachable(error)) this.#backOff(queue, error);
          else this.#failAll(queue, error);
        }
      },
    );
  }

  /**
   * Picks at most one batch from each waiting queue, up to the request size. Queues that no longer belong to this
   * broker are added to `elsewhere`.
   */
  #pick(connection: LeaderConnection, elsewhere: PartitionQueue[]): RequestBatch[] {
    const loads: RequestBatch[] = [];
    let bytes = 0;
    for (const queue of connection.waiting) {
      if (!this.#belongs(queue, connection)) {
        connection.waiting.delete(queue);
        elsewhere.push(queue);
        continue;
      }
      const out = queue.maySend(this.#settings, this.#identities.current) ? this.#next(queue) : undefined;
      if (out === undefined) {
        connection.waiting.delete(queue);
        continue;
      }
      const size = out.batch.end - out.batch.start;
      if (loads.length > 0 && bytes + size > this.#settings.maxRequestBytes) break;
      queue.ready.shift();
      loads.push({ queue, out, topicId: this.#cluster.metadata.topic(queue.topic)?.id ?? ZERO_UUID });
      bytes += size;
    }
    for (const { queue } of loads) {
      connection.waiting.delete(queue);
      if (queue.hasWork) connection.waiting.add(queue);
    }
    return loads;
  }

  /** Whether the queue's leader and identity are unchanged since it started waiting. */
  #belongs(queue: PartitionQueue, connection: LeaderConnection): boolean {
    if (this.#cluster.metadata.partition(queue.topic, queue.partition)?.leader !== connection.node) return false;
    return !this.#settings.idempotent || queue.hasUncertainBatch || queue.identity === this.#identities.current;
  }

  /** Returns the queue's first batch, after splitting it if it was too large or sealing it if it was still open. */
  #next(queue: PartitionQueue): Outgoing | undefined {
    if (queue.ready.length === 0 && queue.due !== undefined) {
      const { due } = queue;
      queue.due = undefined;
      this.#push(queue, due.seal());
    }
    while (queue.ready[0]?.tooLarge) {
      const out = queue.ready.shift() as Outgoing;
      for (const part of this.#split(queue, out, [0, middleOf(out.batch)])) queue.putBack(part);
    }
    return queue.ready[0];
  }

  #send(connection: LeaderConnection, link: Link, loads: readonly RequestBatch[]): void {
    const isNamed = loads.some(({ topicId }) => topicId === ZERO_UUID);
    const limit = this.#transaction?.maxProduceVersion ?? (isNamed ? FIRST_VERSION_WITH_IDS - 1 : undefined);
    const version = link.version(PRODUCE, limit);
    if (version === undefined) {
      const error = toKafkaError(ErrorCode.UNSUPPORTED_VERSION);
      for (const { out } of loads) this.#incomplete.end(out, error, NO_DELIVERY);
      return;
    }
    for (const { queue, out } of loads) {
      this.#stamp(queue, out);
      const about = { queuedMs: this.#ageMs(out.batch.createdAtMs), isRepeated: out.attempts > 0 };
      this.#cluster.reporter.measures.sending(out.batch, about);
      out.attempts++;
      queue.inFlight.push(out);
    }
    const frame = frameOf(this.#head, version, loads);
    connection.inFlight++;
    if (this.#settings.acks === 0) {
      link.sendPreparedWithoutResponse(frame, this.#settings.requestTimeoutMs).then(
        () => this.#onRequestDone(connection, loads, NO_RESULTS),
        (error: Error) => this.#onRequestDone(connection, loads, error),
      );
      return;
    }
    link.sendPrepared(PRODUCE, version, frame, this.#settings.requestTimeoutMs).then(
      (response) => {
        this.#cluster.reporter.measures.answered(ApiKey.Produce, response);
        this.#onRequestDone(connection, loads, resultsOf(response));
      },
      (error: Error) => this.#onRequestDone(connection, loads, error),
    );
  }

  #stamp(queue: PartitionQueue, out: Outgoing): void {
    if (this.#settings.idempotent) queue.number(out, this.#transaction !== undefined);
    else if (out.attempts === 0) stampProducer(out.batch.buffer, out.batch.start, -1, -1, -1);
  }

  // ---- responses ----

  #onRequestDone(connection: LeaderConnection, loads: readonly RequestBatch[], result: Error | ResultLookup): void {
    connection.inFlight--;
    for (const load of loads) {
      const { queue, out } = load;
      queue.remove(out);
      if (this.#closed !== undefined) out.batch.release();
      else if (result instanceof Error) this.#failed(queue, out, result);
      else if (this.#settings.acks === 0) this.#delivered(queue, out, NO_DELIVERY);
      else this.#handleResponse(queue, out, result(load), connection.node);
    }
    for (const { queue } of loads) {
      if (queue.draining) this.#afterFailure(queue);
      else this.#pump(queue, true);
    }
    this.#drain(connection);
  }

  #handleResponse(
    queue: PartitionQueue,
    out: Outgoing,
    partitionResponse: PartitionResult | undefined,
    broker: number,
  ): void {
    const code = partitionResponse?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
    if (partitionResponse !== undefined && (code === 0 || code === ErrorCode.DUPLICATE_SEQUENCE_NUMBER)) {
      this.#delivered(queue, out, {
        baseOffset: partitionResponse.baseOffset,
        logAppendTime: partitionResponse.logAppendTimeMs,
        logStartOffset: partitionResponse.logStartOffset,
      });
      return;
    }
    if (partitionResponse !== undefined && partitionResponse.currentLeader.leaderId >= 0) {
      const { leaderId, leaderEpoch } = partitionResponse.currentLeader;
      this.#cluster.metadata.learnLeader(queue.topic, queue.partition, leaderId, leaderEpoch);
    }
    this.#failed(
      queue,
      out,
      toKafkaError(code, partitionResponse?.errorMessage, { broker }),
      partitionResponse?.recordErrors,
    );
  }

  #delivered(queue: PartitionQueue, out: Outgoing, delivery: BatchDelivery): void {
    if (queue.failures > 0)
      this.#cluster.reporter.resolved(`partition ${queue.topic}-${queue.partition}`, 'accepting records again');
    queue.failures = 0;
    queue.lastError = null;
    queue.confirmed = true;
    queue.took(out);
    // The broker accepted this sequence number, so the uncertain batches before it are in the log.
    queue.inDoubt = false;
    this.#incomplete.end(out, null, delivery);
  }

  #failed(queue: PartitionQueue, out: Outgoing, error: Error, faulty: RecordErrors = []): void {
    queue.draining = true;
    queue.confirmed = false;
    queue.lastError = error;
    out.lastError = error;
    if (isOutcomeUnknown(error)) out.mayBeInLog = true;
    const verdict = decideRetry(error, {
      isIdempotent: this.#settings.idempotent,
      isTransactional: this.#transaction !== undefined,
      count: out.batch.count,
      attempts: out.attempts,
      retries: this.#settings.retries,
      isBehind: queue.hasEarlierThan(out),
      isExpired:
        out.settled ||
        this.#transaction?.failure !== undefined ||
        this.#ageMs(out.batch.createdAtMs) >= this.#settings.deliveryTimeoutMs,
    });
    if (verdict === 'giveUp') {
      if (!this.#isolate(queue, out, error, faulty)) this.#giveUp(queue, out, error, faulty);
      return;
    }
    this.#cluster.reporter.counts.sendRetries++;
    if ((error as KafkaError).code === ErrorCode.NOT_ENOUGH_REPLICAS) this.#cluster.reporter.tooFewReplicas(queue);
    if (verdict === 'split') out.tooLarge = true;
    // The failure of another send has left the gap in the sequence, so this send need not back off.
    if (out.batch.owners && isSequenceGap(error) && queue.identity !== this.#identities.current) out.lastError = null;
    queue.putBack(out);
    if (verdict === 'newEpoch') this.#identities.bump(queue.identity);
    if (verdict === 'newId') this.#identities.forget(queue.identity);
    // After a gap in the sequence, no later batch can be in the log.
    if (verdict === 'newEpoch' || verdict === 'newId') queue.markNotInLog();
  }

  /** Fails only the independent sends that have invalid records. Returns false if the whole batch must fail. */
  #isolate(queue: PartitionQueue, out: Outgoing, error: Error, faulty: RecordErrors): boolean {
    const invalid = out.settled || this.#transaction ? undefined : invalidRecords(error, faulty, out.mayBeInLog);
    const plan = invalid && planIsolation(out.batch, invalid);
    if (plan === undefined) return false;
    out.mayBeInLog = false;
    for (const [index, part] of this.#split(queue, out, plan.starts).entries()) {
      if (plan.isInvalid[index]) this.#giveUp(queue, part, error);
      else queue.putBack(part);
    }
    return true;
  }

  /** Fails a batch permanently. Later batches need a new epoch, either now or once their own outcome is known. */
  #giveUp(queue: PartitionQueue, out: Outgoing, error: Error, faulty: RecordErrors = []): void {
    // A settled batch has already failed its transaction, and the next transaction may be open by now.
    if (!out.settled) this.#transaction?.gaveUp(error);
    if (this.#settings.idempotent && out.sequence >= 0) {
      if (out.mayBeInLog) queue.inDoubt = true;
      else this.#identities.bump(queue.identity);
    }
    this.#incomplete.end(out, error, NO_DELIVERY, errorsOf(error, faulty));
  }

  /**
   * Once no request is in flight, backs off and refreshes the metadata, unless no failed batch remains to be retried.
   */
  #afterFailure(queue: PartitionQueue): void {
    if (queue.inFlight.length > 0 || queue.backingOff || this.#closed !== undefined) return;
    queue.draining = false;
    const first = queue.ready[0];
    const isRepetition = first !== undefined && first.lastError !== null && !first.tooLarge;
    if (isRepetition) this.#backOff(queue, first.lastError as Error);
    else this.#pump(queue, true);
  }

  #failAll(queue: PartitionQueue, error: Error): void {
    const { due } = queue;
    queue.due = undefined;
    for (const out of queue.ready.splice(0)) this.#incomplete.end(out, error, NO_DELIVERY);
    if (due !== undefined) this.#incomplete.end(this.#incomplete.open(due.seal()), error, NO_DELIVERY);
  }

  /** Replaces a rejected batch with its parts, which keep its sequence numbers. */
  #split(queue: PartitionQueue, out: Outgoing, starts: readonly number[]): Outgoing[] {
    let batches: readonly SealedBatch[];
    try {
      batches = splitBatch(out.batch, starts);
    } catch (error) {
      this.#giveUp(queue, out, asError(error));
      return [];
    }
    const parts = this.#incomplete.split(out, batches);
    queue.numberParts(parts, this.#transaction !== undefined);
    return parts;
  }

  // ---- expiry ----

  #ageMs(createdAtMs: number): number {
    return this.#cluster.runtime.clock.monotonicMs() - createdAtMs;
  }

  /** One timer serves all batches. When it fires, it checks them all and is set again for the oldest remaining one. */
  #watchExpiry(createdAtMs: number): void {
    if (this.#expiry !== undefined) return;
    const left = this.#settings.deliveryTimeoutMs - this.#ageMs(createdAtMs);
    const { timers } = this.#cluster.runtime;
    this.#expiry = timers.after(Math.max(1, left), () => this.#expire(), { unref: true });
  }

  #expire(): void {
    this.#expiry = undefined;
    let oldest = Number.POSITIVE_INFINITY;
    for (const queue of this.#queues.values()) {
      for (const out of queue.inFlight) {
        if (out.settled || !this.#isExpired(out.batch)) continue;
        // The batch may still be appended, so the next transaction needs a new epoch.
        this.#transaction?.bump();
        this.#incomplete.settle(out, this.#expiredError(queue, out), NO_DELIVERY);
      }
      if (queue.due !== undefined && this.#isExpired(queue.due)) {
        const { due } = queue;
        queue.due = undefined;
        this.#push(queue, due.seal());
      }
      while (queue.ready[0] !== undefined && this.#isExpired(queue.ready[0].batch)) {
        const out = queue.ready.shift() as Outgoing;
        this.#giveUp(queue, out, this.#expiredError(queue, out));
      }
      const waiting = [...queue.inFlight.filter((out) => !out.settled), ...queue.ready].map(
        (out) => out.batch.createdAtMs,
      );
      oldest = Math.min(oldest, queue.due?.createdAtMs ?? oldest, ...waiting);
    }
    if (Number.isFinite(oldest)) this.#watchExpiry(oldest);
  }

  #isExpired({ createdAtMs }: { readonly createdAtMs: number }): boolean {
    return this.#ageMs(createdAtMs) >= this.#settings.deliveryTimeoutMs;
  }

  #expiredError(queue: PartitionQueue, out: Outgoing): Error {
    const { count, createdAtMs } = out.batch;
    const ageMs = this.#ageMs(createdAtMs);
    return expired({ topic: queue.topic, partition: queue.partition, count, ageMs }, out.lastError ?? queue.lastError);
  }
}
