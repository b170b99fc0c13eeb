/**
 * Produce. Each partition's batch is validated, stamped in place and appended in turn, without copying. The response is
 * sent once all records are written (acks=1) or committed (acks=-1). A failed acks=0 request closes the connection,
 * which is the only way for such a client to notice the failure. Large compressed batches are first validated in a
 * thread (see pooled-validation.ts).
 */
import {
  type ApiRow,
  apiRow,
  CLOSE_CONNECTION,
  type DeferredResponse,
  type HandlerResult,
  NO_RESPONSE,
  type RequestContext,
} from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { type ProduceRequest, produceRequest, produceResponse } from '../../protocol/messages/produce.ts';
import type { Encodable } from '../../protocol/schema.ts';
import { Operation, ResourceType } from '../../security/authorizer/acl.ts';
import type { AuthorizedNames } from '../../security/authorizer/authorization.ts';
import { CurrentLeaders, includesLeader } from '../current-leaders.ts';
import type { Prevalidated } from '../produce/pooled-validation.ts';
import { admitTransactional, hasTransactionalRecords, type ProduceAdmissions } from '../produce/produce-admission.ts';
import {
  appendPartition,
  type MutablePartitionResponse,
  type Pending,
  rejection,
  settleDeferred,
  type Waits,
} from '../produce/produce-partition.ts';
import type { BrokerServices } from '../services.ts';

/** The client id that Kafka allows to write to internal topics. Otherwise only the coordinators write to them. */
const ADMIN_CLIENT_ID = '__admin_client';

type Response = Encodable<typeof produceResponse>;

/** The first version whose responses include the new leader and its address (KIP-951). */
const LEADERS_SINCE = 10;

/** The results of one request's appends, and what the response still has to wait for. */
interface Appended {
  readonly responses: Response['responses'];
  readonly hasFailed: boolean;
  readonly waits: Waits;
  readonly prevalidated: Prevalidated | null;
}

export function produceRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: produceRequest,
    response: produceResponse,
    handle: (request, context) => handleProduce(services, request, context),
    errorResponse: (request, code, message) =>
      request.acks === 0 ? CLOSE_CONNECTION : rejectAll(request, code, message),
  });
}

function handleProduce(
  services: BrokerServices,
  request: ProduceRequest,
  context: RequestContext,
): HandlerResult<Response> | Promise<HandlerResult<Response>> | DeferredResponse<Response> {
  const { acks } = request;
  if (acks < -1 || acks > 1) return rejectAll(request, ErrorCode.INVALID_REQUIRED_ACKS, null);
  const { authorization } = services;
  if (hasTransactionalRecords(request)) {
    const { transactionalId: id } = request;
    if (id === null || !authorization.authorize(context, Operation.WRITE, ResourceType.TRANSACTIONAL_ID, id)) {
      return rejectAll(request, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null);
    }
  }
  const writable = authorization.isEnforced ? writableTopics(services, request, context) : null;
  const { validation } = services;
  const plan = validation?.plan(request, context, writable) ?? null;
  if (validation === null || !plan?.mustQueue) {
    return produce(services, request, context, { admissions: null, writable, unknown: null, prevalidated: plan });
  }
  const unknown = unknownTopics(services, request, context);
  return validation.enqueue(request, context, plan, (prevalidated) =>
    produce(services, request, context, { admissions: null, writable, unknown, prevalidated }),
  );
}

function produce(
  services: BrokerServices,
  request: ProduceRequest,
  context: RequestContext,
  checks: Checks,
): HandlerResult<Response> | Promise<HandlerResult<Response>> | DeferredResponse<Response> {
  if (request.transactionalId !== null) return produceInTransaction(services, request, context, checks);
  const appended = append(services, request, context, checks);
  const { deferred } = appended.waits;
  if (deferred.length === 0) return buildResponse(services, request, context, appended);
  return services.appends.whenWritten(deferred, () => {
    for (const one of deferred) settleDeferred(one, request.acks, appended.waits);
    return buildResponse(services, request, context, {
      ...appended,
      hasFailed: appended.hasFailed || deferred.some(({ writeBatch }) => writeBatch.error !== null),
    });
  });
}

function writableTopics(services: BrokerServices, request: ProduceRequest, context: RequestContext): AuthorizedNames {
  const nameOf = (topic: ProduceRequest['topicData'][number]) => topicName(services, topic, context.apiVersion);
  const { authorization } = services;
  return authorization.filterByAuthorized(context, Operation.WRITE, ResourceType.TOPIC, request.topicData, nameOf);
}

function unknownTopics(services: BrokerServices, request: ProduceRequest, context: RequestContext) {
  return new Set(request.topicData.filter((topic) => topicName(services, topic, context.apiVersion) === null));
}

/** Later Produce requests on the connection wait for this one, so that their batches are appended after its own. */
function produceInTransaction(
  services: BrokerServices,
  request: ProduceRequest,
  context: RequestContext,
  checks: Checks,
): HandlerResult<Response> | Promise<HandlerResult<Response>> {
  const nameOf = (topic: ProduceRequest['topicData'][number]) => {
    const name = checks.unknown?.has(topic) ? null : topicName(services, topic, context.apiVersion);
    return name === null || checks.writable?.has(name) === false ? null : name;
  };
  const admissions = admitTransactional(services, request, context, nameOf);
  if (!(admissions instanceof Promise)) {
    return buildResponse(services, request, context, append(services, request, context, { ...checks, admissions }));
  }
  const unknown = new Set([...(checks.unknown ?? []), ...unknownTopics(services, request, context)]);
  return appendOnceAdmitted(services, request, context, { ...checks, admissions, unknown });
}

async function appendOnceAdmitted(
  services: BrokerServices,
  request: ProduceRequest,
  context: RequestContext,
  { admissions, ...checks }: Omit<Checks, 'admissions'> & { admissions: Promise<ProduceAdmissions> },
): Promise<HandlerResult<Response>> {
  const release = checks.prevalidated?.holdQueue?.() ?? context.holdConnection?.();
  let appended: Appended;
  try {
    appended = append(services, request, context, { ...checks, admissions: await admissions });
  } finally {
    release?.();
  }
  return buildResponse(services, request, context, appended);
}

/** The results of the checks that precede a request's appends. */
interface Checks {
  /** Null for a non-transactional request. */
  readonly admissions: ProduceAdmissions | null;
  /** Null if authorization is not enforced. */
  readonly writable: AuthorizedNames | null;
  /**
   * Topics whose ids were unknown when authorization and the transaction were checked. The client must retry these even
   * if the broker has learned of them since. Null if the request has not waited.
   */
  readonly unknown: ReadonlySet<ProduceRequest['topicData'][number]> | null;
  /** Null if the request has not waited in a queue and none of its batches was validated in advance. */
  readonly prevalidated: Prevalidated | null;
}

function append(
  services: BrokerServices,
  request: ProduceRequest,
  context: RequestContext,
  { admissions, writable, unknown, prevalidated }: Checks,
): Appended {
  const { acks } = request;
  const waits: Waits = { pending: [], deferred: [], backlog: null };
  const mayWriteInternal = context.clientId === ADMIN_CLIENT_ID;
  // An acks=0 request is not batched: with no response pending, its buffer would be released before the write.
  const mayDefer = acks !== 0 && admissions === null && services.appends.begin();
  let hasFailed = false;
  const responses = request.topicData.map((topic) => {
    const name = unknown?.has(topic) ? null : topicName(services, topic, context.apiVersion);
    const isRejected = writable !== null && name !== null && !writable.has(name);
    const partitionResponses = topic.partitionData.map((data) => {
      if (isRejected) {
        hasFailed = true;
        return rejection(data.index, ErrorCode.TOPIC_AUTHORIZATION_FAILED, null);
      }
      const partitionResponse = appendPartition(
        services,
        {
          name,
          index: data.index,
          records: data.records,
          acks,
          allowZstd: context.apiVersion >= 7,
          mayWriteInternal,
          mayDefer,
          admission: admissions?.get(data),
          prevalidated,
        },
        waits,
      );
      if (partitionResponse.errorCode !== ErrorCode.NONE) hasFailed = true;
      return partitionResponse;
    });
    return { name: topic.name, topicId: topic.topicId, partitionResponses };
  });
  return { responses, hasFailed, waits, prevalidated };
}

/** Builds the response. Called after all of the request's batches have been written or left to a thread. */
function buildResponse(
  services: BrokerServices,
  { acks, timeoutMs }: ProduceRequest,
  context: RequestContext,
  { responses, hasFailed, waits, prevalidated }: Appended,
): HandlerResult<Response> | Promise<HandlerResult<Response>> {
  if (waits.backlog !== null) {
    const resume = context.pauseConnection?.();
    void Promise.allSettled(waits.backlog).then(prevalidated?.holdQueue?.()).then(resume);
  }
  if (acks === 0) return hasFailed ? CLOSE_CONNECTION : NO_RESPONSE;
  const response: Response = { responses, throttleTimeMs: 0 };
  if (waits.pending.length === 0) return hasFailed ? withLeaders(services, response, context) : response;
  return awaitCommits(services, waits.pending, timeoutMs).then(() => withLeaders(services, response, context));
}

/** Adds the current leader for clients that contacted the wrong broker. Topic ids are first resolved to names. */
function withLeaders(services: BrokerServices, response: Response, context: RequestContext): Response {
  if (context.apiVersion < LEADERS_SINCE) return response;
  let leaders: CurrentLeaders | null = null;
  for (const topic of response.responses) {
    for (const result of topic.partitionResponses as MutablePartitionResponse[]) {
      if (!includesLeader(result.errorCode)) continue;
      const name = topicName(services, topic, context.apiVersion);
      if (name === null) continue;
      leaders ??= new CurrentLeaders(services, context.listenerName);
      result.currentLeader = leaders.of(name, result.index);
    }
  }
  return leaders === null ? response : { ...response, nodeEndpoints: leaders.nodeEndpoints };
}

/** Returns the topic's name, or null if a request by id (version 13 and later) has an unknown id. */
function topicName(
  services: BrokerServices,
  topic: { readonly name?: string; readonly topicId?: string },
  version: number,
): string | null {
  if (version < 13) return topic.name ?? null;
  return services.image().topics.byId(topic.topicId ?? '')?.name ?? null;
}

/**
 * Resolves when all appends are committed or have failed, or when the request times out, and sets the error codes of
 * uncommitted partitions. As in Kafka, their responses keep the offsets, because the records are in the log.
 */
function awaitCommits(services: BrokerServices, pending: readonly Pending[], timeoutMs: number): Promise<void> {
  return new Promise((resolve) => {
    const open = new Set(pending);
    const cancels: (() => void)[] = [];
    const timer = services.runtime.timers.after(timeoutMs, () => {
      for (const cancel of cancels) cancel();
      for (const { result } of open) result.errorCode = ErrorCode.REQUEST_TIMED_OUT;
      resolve();
    });
    for (const entry of pending) {
      const cancel = entry.wait((code) => {
        entry.result.errorCode = code;
        open.delete(entry);
        if (open.size > 0) return;
        timer.cancel();
        resolve();
      });
      cancels.push(cancel);
    }
  });
}

function rejectAll(request: ProduceRequest, code: number, message: string | null): HandlerResult<Response> {
  if (request.acks === 0) return CLOSE_CONNECTION;
  const responses = request.topicData.map((topic) => ({
    name: topic.name,
    topicId: topic.topicId,
    partitionResponses: topic.partitionData.map((data) => rejection(data.index, code, message)),
  }));
  return { responses, throttleTimeMs: 0 };
}
