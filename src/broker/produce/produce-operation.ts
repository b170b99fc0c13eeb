/**
 * Takes one authorized Produce request through its stages, which are the private methods below in this order:
 *
 * 1. Large compressed batches are validated in a thread.
 * 2. Transactional batches are verified with their coordinator.
 * 3. Each partition's batch is appended. Those of a wide request wait in the backlog, which appends in slices.
 * 4. If the turn has several requests, their batches are written together at its end.
 * 5. The appends complete (acks=1) or are committed (acks=-1).
 *
 * A stage with nothing to wait for calls the next one directly, so most requests get their response from `start`.
 *
 * Invariant: the requests of a connection append to a partition in the order of their arrival.
 */
import { microtask } from '../../base/microtask.ts';
import {
  CLOSE_CONNECTION,
  DeferredResponse,
  type HandlerResult,
  NO_RESPONSE,
  type RequestContext,
} from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ProduceRequest } from '../../protocol/messages/produce.ts';
import { unlessLate } from '../../runtime/scheduling/deadline.ts';
import type { AuthorizedNames } from '../../security/authorizer/authorization.ts';
import { PRODUCE_BATCHES_SINCE } from '../message-sets/load-conversion.ts';
import type { BrokerServices } from '../services.ts';
import type { Prevalidated, QueuedRequest } from './pooled-validation.ts';
import { AckWait } from './produce-acks.ts';
import { admitTransactional, type ProduceAdmissions } from './produce-admission.ts';
import { type PendingAppend, rejection, settleWrite } from './produce-partition.ts';
import { type Response, topicName, withLeaders } from './produce-response.ts';
import { appendLater, appendNow, type WideRequest } from './topic-appends.ts';
import { isWide } from './wide-request.ts';
import type { BatchedRequest } from './write-batcher.ts';

/** The client id that Kafka allows to write to internal topics. Otherwise only the coordinators write to them. */
const ADMIN_CLIENT_ID = '__admin_client';

type TopicData = ProduceRequest['topicData'][number];

const NO_RESPONSES: Response['responses'] = [];

export class ProduceOperation implements QueuedRequest, BatchedRequest, WideRequest {
  busyMs = 0;
  waitingBatches = 0;
  readonly #services: BrokerServices;
  readonly #request: ProduceRequest;
  readonly #context: RequestContext;
  /** Null if authorization is not enforced. */
  readonly #writable: AuthorizedNames | null;
  /**
   * Topics whose ids were unknown when authorization or the transaction was checked. The client must retry these even
   * if the broker has learned of them while the request waited.
   */
  #unknown: Set<TopicData> | null = null;
  #prevalidated: Prevalidated | null = null;
  #responses = NO_RESPONSES;
  readonly #pending: PendingAppend[] = [];
  #acks: AckWait | null = null;
  #hasEnded = false;
  /** The ends of the slow writes for which the client is paused. */
  #backlogs: Promise<void>[] | null = null;
  /** Set if a stage has thrown, which fails the whole request. */
  #failure: { readonly error: unknown } | null = null;
  /** Set if `start` has returned before the operation ended. */
  #deferred: DeferredResponse<Response> | null = null;

  constructor(
    services: BrokerServices,
    request: ProduceRequest,
    context: RequestContext,
    writable: AuthorizedNames | null,
  ) {
    this.#services = services;
    this.#request = request;
    this.#context = context;
    this.#writable = writable;
  }

  start(): HandlerResult<Response> | DeferredResponse<Response> {
    this.#validate();
    return this.#hasEnded ? this.#response() : this.#defer();
  }

  validated(prevalidated: Prevalidated): void {
    this.#prevalidated = prevalidated;
    try {
      this.#admit();
    } catch (error) {
      this.#fail(error);
    }
  }

  /** No handler is running at the end of a turn, so the response is sent directly, which saves a microtask. */
  turnEnded(busyMs: number): void {
    const deferred = this.#deferred;
    this.#deferred = null;
    this.busyMs += busyMs;
    try {
      this.#awaitAcks();
    } catch (error) {
      this.#fail(error);
    }
    if (this.#hasEnded) deferred?.due(this.busyMs);
    else this.#deferred = deferred;
  }

  /** The wait for each append starts at once, because its partition may be truncated before the next slice. */
  batchWritten(pending: PendingAppend | null, busyMs: number): void {
    this.busyMs += busyMs;
    if (pending !== null) this.#awaitAck(pending);
    if (--this.waitingBatches === 0) this.#awaitAcks();
  }

  #validate(): void {
    const { validation } = this.#services;
    const plan = validation?.plan(this.#request, this.#context, this.#writable) ?? null;
    if (validation !== null && plan?.mustQueue) {
      this.#noteUnknownTopics();
      validation.enqueue(this.#request, this.#context, plan, this);
      return;
    }
    this.#prevalidated = plan;
    this.#admit();
  }

  #admit(): void {
    if (this.#request.transactionalId === null) this.#append(null);
    else this.#admitTransactional();
  }

  #admitTransactional(): void {
    const admissions = admitTransactional(this.#services, this.#request, this.#context, (topic) => {
      const name = this.#nameOf(topic);
      return name === null || this.#writable?.has(name) === false ? null : name;
    });
    if (!(admissions instanceof Promise)) {
      this.#append(admissions);
      return;
    }
    this.#noteUnknownTopics();
    // Later requests on the connection wait, so that their batches are appended after these.
    const release = this.#prevalidated?.holdQueue?.() ?? this.#context.holdConnection?.();
    void this.#appendOnceAdmitted(admissions, release);
  }

  async #appendOnceAdmitted(admissions: Promise<ProduceAdmissions>, release: (() => void) | undefined): Promise<void> {
    try {
      this.#append(await admissions);
    } catch (error) {
      this.#fail(error);
    }
    release?.();
  }

  /** `admissions` is null for a non-transactional request. */
  #append(admissions: ProduceAdmissions | null): void {
    const services = this.#services;
    const { acks, topicData } = this.#request;
    const { apiVersion, clientId } = this.#context;
    const mayWait = isWide(services, topicData, apiVersion) && services.backlog.acceptsBatches;
    // An acks=0 request is not batched: with no response pending, its buffer would be released before the write.
    const mayHold = !mayWait && acks !== 0 && admissions === null;
    const mode = mayHold ? services.appends.begin() : 'immediate';
    this.#responses = topicData.map((topic) => {
      const name = this.#nameOf(topic);
      if (name === null) return rejectTopic(topic, ErrorCode.UNKNOWN_TOPIC_ID);
      if (this.#writable?.has(name) === false) return rejectTopic(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      const append = {
        name,
        acks,
        nowMs: services.runtime.clock.nowMs(),
        allowZstd: apiVersion >= 7,
        allowMessageSets: apiVersion < PRODUCE_BATCHES_SINCE,
        mayWriteInternal: clientId === ADMIN_CLIENT_ID,
        admissions,
        prevalidated: this.#prevalidated,
        pending: this.#pending,
        acceptedBytes: 0,
      };
      const partitionResponses = mayWait
        ? appendLater(services, this, append, topic.partitionData)
        : appendNow(services, append, topic.partitionData, mode);
      if (append.acceptedBytes > 0) this.#context.account?.wrote(name, append.acceptedBytes);
      return { name: topic.name, topicId: topic.topicId, partitionResponses };
    });
    if (this.waitingBatches > 0) return;
    if (mode === 'held' && this.#pending.some(needsEndOfTurn)) services.appends.atEndOfTurn(this.#pending, this);
    else this.#awaitAcks();
  }

  #awaitAcks(): void {
    for (const append of this.#pending) this.#awaitAck(append);
    if (this.#acks !== null) this.#endOnceAcknowledged(this.#acks);
    else if (this.#backlogs === null) this.#end();
    else this.#endOnceWritten(this.#backlogs);
  }

  /** Even with acks=0, a request keeps its memory while its records add to a backlog, so that other producers wait. */
  #endOnceWritten(backlogs: readonly Promise<void>[]): void {
    const written = Promise.allSettled(backlogs);
    void unlessLate(this.#services.runtime, this.#request.timeoutMs, written, null).then(() => this.#end());
  }

  #awaitAck(append: PendingAppend): void {
    const backlog = append.completion.isComplete ? null : append.partition.log.backlog;
    if (backlog !== null) this.#pauseClientUntil(backlog);
    if (!settleWrite(append, this.#request.acks)) return;
    this.#acks ??= new AckWait(this.#request);
    this.#acks.add(append);
  }

  #endOnceAcknowledged(acks: AckWait): void {
    acks.whenSettled(this.#services.runtime.timers, () => this.#end());
  }

  #end(): void {
    this.#hasEnded = true;
    if (this.#deferred !== null) this.#sendLater(this.#deferred);
  }

  #response(): HandlerResult<Response> {
    if (this.#failure !== null) throw this.#failure.error;
    const hasFailed = this.#responses.some(hasFailedPartition);
    if (this.#request.acks === 0 && !hasFailed) return NO_RESPONSE;
    const response = { responses: this.#responses, throttleTimeMs: 0 };
    if (this.#request.acks === 0) {
      // The producer never learns of this error, so only a diagnosis can reveal it.
      this.#services.listeners?.rejections.responded('Produce', this.#context, this.#request, response);
      return CLOSE_CONNECTION;
    }
    if (!hasFailed) return response;
    this.#services.rejectedBatches.review(this.#request, this.#responses);
    return withLeaders(this.#services, response, this.#context);
  }

  #fail(error: unknown): void {
    this.#failure = { error };
    // Waiting batches still refer to the request's frame. The last of them ends the operation.
    if (this.waitingBatches === 0) this.#end();
  }

  #defer(): DeferredResponse<Response> {
    if (this.#request.acks === 0) hurryWhenBlocked(this.#services, this.#context);
    this.#deferred = new DeferredResponse(() => this.#response());
    return this.#deferred;
  }

  /** An operation may end inside another request's handler, and sending a response starts the connection's next one. */
  #sendLater(deferred: DeferredResponse<Response>): void {
    microtask(() => deferred.due(this.busyMs));
  }

  #pauseClientUntil(backlog: Promise<void>): void {
    this.#backlogs ??= [];
    this.#backlogs.push(backlog);
    const resume = this.#context.pauseConnection?.();
    void Promise.allSettled([backlog]).then(this.#prevalidated?.holdQueue?.()).then(resume);
  }

  #nameOf(topic: TopicData): string | null {
    return this.#unknown?.has(topic) ? null : topicName(this.#services, topic, this.#context.apiVersion);
  }

  #noteUnknownTopics(): void {
    this.#unknown = new Set(this.#request.topicData.filter((topic) => this.#nameOf(topic) === null));
  }
}

/** An acks=0 client may close at any time, which would drop the requests that wait for its running ones. */
function hurryWhenBlocked({ validation, backlog }: BrokerServices, context: RequestContext): void {
  const { connectionId } = context;
  context.onConnectionBlocked?.(() => {
    validation?.hurry(connectionId);
    backlog.flushAll();
  });
}

function rejectTopic({ name, topicId, partitionData }: TopicData, errorCode: number): Response['responses'][number] {
  return { name, topicId, partitionResponses: partitionData.map(({ index }) => rejection(index, errorCode, null)) };
}

function needsEndOfTurn({ wasHeld }: PendingAppend): boolean {
  return wasHeld;
}

function hasFailedPartition({ partitionResponses }: Response['responses'][number]): boolean {
  for (const { errorCode } of partitionResponses) if (errorCode !== ErrorCode.NONE) return true;
  return false;
}
