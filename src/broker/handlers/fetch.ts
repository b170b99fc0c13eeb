/**
 * Fetch for consumers and followers, with long polling, sessions (KIP-227) and byte limits. If enough data is in the
 * page cache, the response is sent in the same event-loop turn, or after several slices if it is wide. If there is not
 * enough, a DelayedFetch tries again when its partitions change.
 *
 * A request takes these steps in order, and skips those that it does not need:
 *
 *   1. `handleFetch` opens the session and makes the first plan.
 *   2. `replyOncePrefetched` waits for records that are not in the page cache, and plans again.
 *   3. `replyOrWait` checks whether the plan has enough bytes.
 *   4. `waitForMore` plans again at each change, until there are enough bytes or `maxWaitMs` has passed.
 *   5. `reply` sends an incomplete plan to step 6, and responds without records to a consumer that is over its quota.
 *   6. `replyInSlices` completes a wide plan. It returns to step 2 if the plan needs a prefetch, or else to step 5.
 *   7. `paced` delays a large response to librdkafka, and builds the response.
 *
 * Versions 0 to 3 get message sets, which `handleOldFetch` converts. Version 4 adds the isolation level, 5 the log
 * start offset, 7 sessions, 9 the current leader epoch, 11 reads from followers, 12 the check for a diverging epoch,
 * 13 topic ids, 15 the follower's broker epoch, and 16 the new leader's address. The fields of 17 and 18 are not used.
 */

import { getOrCreate } from '../../base/maps.ts';
import type { Steps } from '../../base/steps.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import { runChargedSteps } from '../../network/quotas/charged-work.ts';
import { type ApiRow, apiRow, type RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { extendedFetchResponse } from '../../protocol/extensions/replica-fields.ts';
import { type FetchRequest, fetchRequest } from '../../protocol/messages/fetch.ts';
import { EMPTY_BYTES, type Encodable } from '../../protocol/schema.ts';
import { CLUSTER_NAME, Operation, ResourceType } from '../../security/authorizer/acl.ts';
import { CurrentLeaders, includesLeader } from '../current-leaders.ts';
import type { CachedPartition, FetchPartitionRequest } from '../fetch/cached-partition.ts';
import { DelayedFetch, MIN_PREFETCH_WAIT_MS, type Wakeable } from '../fetch/delayed-fetch.ts';
import {
  maxBytesWithinQuota,
  maxCopiedBytes,
  maxResponseBytes,
  throttledResponse,
  throttleTimeOf,
} from '../fetch/fetch-limits.ts';
import { FetchPacing } from '../fetch/fetch-pacing.ts';
import type { ForgottenPartitions } from '../fetch/fetch-session.ts';
import type { SessionContext } from '../fetch/fetch-session-cache.ts';
import {
  FetchPlan,
  type FetchRequester,
  type PartitionAccess,
  type PartitionRead,
  preferredReplica,
  resolvePartition,
  type SizeLimits,
  selectsByRack,
} from '../fetch/plan-fetch.ts';
import { SlicedFetches } from '../fetch/sliced-fetches.ts';
import { conversion, FETCH_BATCHES_SINCE, whenConversionLoaded } from '../message-sets/load-conversion.ts';
import { AWAITED_WAIT_MS } from '../partition/awaited-followers.ts';
import type { Partition } from '../partition/partition.ts';
import { isThrottled } from '../replication/replication-quota.ts';
import type { BrokerServices } from '../services.ts';

type Response = Encodable<typeof extendedFetchResponse>;
type PartitionResponse = Response['responses'][number]['partitions'][number];

/** The first version whose responses include the new leader and its address (KIP-951). */
const LEADERS_SINCE = 16;

const READ_COMMITTED = 1;

export function fetchRow(services: BrokerServices): ApiRow {
  const slices = new SlicedFetches(services.runtime, () => services.responseBytesLeft());
  const shared = { pacing: new FetchPacing(services.runtime.clock), slices };
  return apiRow({
    request: fetchRequest,
    response: extendedFetchResponse,
    handle: (request, context) =>
      context.apiVersion < FETCH_BATCHES_SINCE
        ? handleOldFetch(services, shared, request, context)
        : handleFetch(services, shared, request, context),
    measuredAs: (request) => (isFollower(request) ? 'FetchFollower' : 'FetchConsumer'),
    errorResponse: (_request, code) => ({ throttleTimeMs: 0, errorCode: code, responses: [] }),
  });
}

/** Since version 15 the replica's id is part of `replicaState`. */
function isFollower({ replicaId, replicaState }: FetchRequest): boolean {
  return replicaId >= 0 || replicaState.replicaId >= 0;
}

interface FetchOperation {
  readonly services: BrokerServices;
  readonly request: FetchRequest;
  readonly context: RequestContext;
  readonly sessionContext: SessionContext;
  readonly access: PartitionAccess;
  readonly maxBytes: number;
  readonly pacing: FetchPacing;
  readonly slices: SlicedFetches;
  readonly arrivedMs: number;
}

async function handleOldFetch(
  services: BrokerServices,
  shared: Pick<FetchOperation, 'pacing' | 'slices'>,
  request: FetchRequest,
  context: RequestContext,
): Promise<Response> {
  await whenConversionLoaded(true);
  return conversion().fetchMessageSets(services, request, context, (next) =>
    handleFetch(services, shared, next, context),
  );
}

function handleFetch(
  services: BrokerServices,
  { pacing, slices }: Pick<FetchOperation, 'pacing' | 'slices'>,
  request: FetchRequest,
  context: RequestContext,
): Response | Promise<Response> {
  const byTopicId = context.apiVersion >= 13;
  const requester = requesterOf(services, request, context);
  const { replicaId, brokerEpoch } = requester;
  const mayRead = services.authorization.isEnforced ? readCheck(services, context, replicaId >= 0) : null;
  const isBroker = replicaId >= 0 && mayRead === null;
  const nowMs = services.runtime.clock.monotonicMs();
  const sessionContext = services.fetchSessions.open(
    {
      sessionId: request.sessionId,
      epoch: request.sessionEpoch,
      byTopicId,
      reader: { replicaId, brokerEpoch, aclVersion: services.authorization.version, isBroker },
      partitions: partitionRequests(request),
      forgotten: request.forgottenTopicsData as readonly ForgottenPartitions[],
    },
    nowMs,
  );
  if (sessionContext.errorCode !== ErrorCode.NONE)
    return { throttleTimeMs: 0, errorCode: sessionContext.errorCode, sessionId: 0, responses: [] };
  const access = { find: finder(services, byTopicId), logger: services.logger, requester, mayRead };
  // As in Kafka, `fetch.max.bytes` limits only consumers. A follower's own limit applies unchanged.
  const maxBytes =
    replicaId >= 0
      ? request.maxBytes
      : Math.min(request.maxBytes, services.config.fetchMaxBytes, maxBytesWithinQuota(services, context));
  const operation: FetchOperation = {
    services,
    request,
    context,
    sessionContext,
    access,
    maxBytes,
    pacing,
    slices,
    arrivedMs: nowMs,
  };
  const result = planNow(operation, nowMs);
  if (!result.isComplete || !result.awaitsPrefetches) return replyOrWait(operation, result);
  return runChargedSteps(context, replyOncePrefetched(operation, result.prefetches));
}

/** If the disk takes longer than the fetch may wait, the response omits the records that have not been loaded. */
function* replyOncePrefetched(
  operation: FetchOperation,
  prefetches: FetchPlan['prefetches'],
): Steps<Response | Promise<Response>> {
  const { services, request, arrivedMs } = operation;
  const { clock, timers } = services.runtime;
  const loaded = new Set<CachedPartition>();
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = timers.after(Math.max(request.maxWaitMs, MIN_PREFETCH_WAIT_MS), resolve, { unref: true });
  void Promise.all(prefetches.map(({ entry, done }) => done.then(() => loaded.add(entry)))).then(() => resolve());
  yield promise;
  timer.cancel();
  if (loaded.size < prefetches.length) return reply(operation, planNow(operation, null, loaded));
  const maxWaitMs = request.maxWaitMs - (clock.monotonicMs() - arrivedMs);
  return replyOrWait({ ...operation, request: { ...request, maxWaitMs } }, planNow(operation, null));
}

function replyOrWait(operation: FetchOperation, result: FetchPlan): Response | Promise<Response> {
  const { request, sessionContext, services } = operation;
  const maxWaitMs = Math.max(request.maxWaitMs, result.awaitsRemote ? services.config['remote.fetch.max.wait.ms'] : 0);
  const isEmpty = sessionContext.session === null && result.reads.length === 0;
  if (hasEnough(operation, result) || isEmpty || maxWaitMs <= 0) return reply(operation, result);
  return waitForMore(
    maxWaitMs === request.maxWaitMs ? operation : { ...operation, request: { ...request, maxWaitMs } },
  );
}

function requesterOf(services: BrokerServices, request: FetchRequest, context: RequestContext): FetchRequester {
  const version = context.apiVersion;
  const replicaId = version >= 15 ? request.replicaState.replicaId : request.replicaId;
  if (replicaId < 0) {
    return {
      replicaId: -1,
      brokerEpoch: -1,
      leaderOnly: version < 11,
      isCommittedOnly: request.isolationLevel === READ_COMMITTED,
      preferredReplica: rackPreference(services, request, context),
      isThrottled: null,
    };
  }
  const quota = services.leaderQuota;
  const isHeldBack = (partition: Partition): boolean =>
    !partition.isr.includes(replicaId) &&
    isThrottled(partition.settings().leaderThrottled, partition.id) &&
    quota.isExceeded;
  const brokerEpoch = version >= 15 ? request.replicaState.replicaEpoch : -1;
  return {
    replicaId,
    brokerEpoch,
    leaderOnly: true,
    isCommittedOnly: false,
    preferredReplica: null,
    isThrottled: isHeldBack,
  };
}

function rackPreference(
  services: BrokerServices,
  request: FetchRequest,
  context: RequestContext,
): FetchRequester['preferredReplica'] {
  if (request.rackId === '' || !selectsByRack(services.config['replica.selector.class'])) return null;
  const location = { rack: request.rackId, listenerName: context.listenerName };
  return (partition, fetchOffset) => preferredReplica(services.image(), location, partition, fetchOffset);
}

/** Caps `minBytes` at the current response limit, which may be lower when memory for responses is short. */
function hasEnough(operation: FetchOperation, { urgent, bytes, awaitsRemote, isFull }: FetchPlan): boolean {
  // A longer wait for remote records must not delay the local ones.
  if (awaitsRemote) return urgent || bytes > 0;
  return urgent || isFull || bytes >= Math.min(operation.request.minBytes, limitsNow(operation).maxBytes);
}

function limitsNow({ services, access, maxBytes }: FetchOperation): SizeLimits {
  const requester = access.requester.replicaId >= 0 ? 'follower' : 'consumer';
  return {
    maxBytes: Math.min(maxBytes, maxResponseBytes(services, requester)),
    maxCopiedBytes: maxCopiedBytes(services, requester),
  };
}

function planNow(
  operation: FetchOperation,
  arrivedMs: number | null,
  loaded?: ReadonlySet<CachedPartition>,
): FetchPlan {
  const { maxBytes, maxCopiedBytes } = limitsNow(operation);
  const limits = { maxBytes, maxCopiedBytes, arrivedMs, loaded };
  const plan = new FetchPlan(operation.access, operation.sessionContext, limits);
  operation.slices.start(plan, () => hasEnough(operation, plan));
  return plan;
}

function waitForMore(ready: FetchOperation): Promise<Response> {
  const operation: FetchOperation = { ...ready, access: afterResolving(ready.access) };
  const { services, request, context, sessionContext, access } = operation;
  return new Promise((resolve) => {
    const { replicaId } = access.requester;
    const { awaited } = services.replicas;
    const maxWaitMs = awaited.has(replicaId) ? Math.min(request.maxWaitMs, AWAITED_WAIT_MS) : request.maxWaitMs;
    const sources: Wakeable[] =
      sessionContext.session === null ? partitionSources(operation) : [sessionContext.session];
    if (replicaId >= 0) sources.push(awaited.parked(replicaId));
    const attempt = (final: boolean): boolean => {
      const result = planNow(operation, null);
      if (!final && !hasEnough(operation, result)) return false;
      removeCloseListener();
      resolve(reply(operation, result));
      return true;
    };
    const waiter = new DelayedFetch({ timers: services.runtime.timers, context, maxWaitMs, sources, attempt });
    const removeCloseListener = context.onConnectionClosed(() => waiter.drop());
  });
}

function partitionSources({ sessionContext, access }: FetchOperation): Wakeable[] {
  const sources: Wakeable[] = [];
  for (const entry of sessionContext.entries) {
    const found = resolvePartition(access, entry);
    if (typeof found !== 'number') sources.push(access.requester.replicaId >= 0 ? found.appended : found);
  }
  return sources;
}

function reply(operation: FetchOperation, result: FetchPlan): Response | Promise<Response> {
  if (!result.isComplete) return runChargedSteps(operation.context, replyInSlices(operation, result));
  const throttled = operation.access.requester.replicaId >= 0 ? null : throttledResponse(operation, result.bytes);
  return throttled ?? paced(operation, result);
}

function* replyInSlices(operation: FetchOperation, plan: FetchPlan): Steps<Response | Promise<Response>> {
  const isOpen = yield* operation.slices.complete(plan, operation.context);
  if (!isOpen) return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, responses: [] };
  if (plan.awaitsPrefetches) return yield* replyOncePrefetched(operation, plan.prefetches);
  plan.refresh(limitsNow(operation));
  return reply(operation, plan);
}

/** Other responses take memory during the delay, so the plan is checked again afterwards. */
function paced(operation: FetchOperation, plan: FetchPlan): Response | Promise<Response> {
  const delayMs = operation.pacing.delayMs(operation.context, plan.bytes, operation.arrivedMs);
  if (delayMs === 0) return buildResponse(operation, plan);
  return new Promise<void>((resolve) => operation.services.runtime.timers.after(delayMs, resolve)).then(() => {
    plan.refresh(limitsNow(operation));
    return buildResponse(operation, plan);
  });
}

function partitionRequests(request: FetchRequest): FetchPartitionRequest[] {
  const all: FetchPartitionRequest[] = [];
  for (const topic of request.topics) {
    for (const partition of topic.partitions) {
      all.push({
        topic: topic.topic,
        topicId: topic.topicId,
        partition: partition.partition,
        fetchOffset: partition.fetchOffset,
        currentLeaderEpoch: partition.currentLeaderEpoch,
        lastFetchedEpoch: partition.lastFetchedEpoch,
        logStartOffset: partition.logStartOffset,
        maxBytes: partition.partitionMaxBytes,
      });
    }
  }
  return all;
}

function finder(services: BrokerServices, byTopicId: boolean): PartitionAccess['find'] {
  return (wanted) => {
    let name = wanted.topic;
    if (byTopicId) {
      if (wanted.topicId === ZERO_UUID) return ErrorCode.UNKNOWN_TOPIC_ID;
      const topic = services.image().topics.byId(wanted.topicId);
      if (!topic) return ErrorCode.UNKNOWN_TOPIC_ID;
      name = topic.name;
    }
    return services.replicas.get(name, wanted.partition) ?? services.absentPartitionError(name, wanted.partition);
  };
}

/**
 * Topic ids were resolved before the wait, so a topic deleted during it gets UNKNOWN_TOPIC_OR_PARTITION, as in Kafka.
 */
function afterResolving(access: PartitionAccess): PartitionAccess {
  return {
    ...access,
    find: (wanted) => {
      const found = access.find(wanted);
      return found === ErrorCode.UNKNOWN_TOPIC_ID ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : found;
    },
  };
}

function buildResponse(operation: FetchOperation, result: FetchPlan): Response {
  const { sessionContext, context } = operation;
  const topics: { topic: string; topicId: string; partitions: PartitionResponse[] }[] = [];
  let leaders: CurrentLeaders | null = null;
  countBytes(operation, result);
  for (const read of result.reads) {
    if (!mustInclude(sessionContext, read)) continue;
    const wanted = read.entry.request;
    // Partitions keep the order in which they were read (KIP-74), so a topic can appear more than once.
    let topic = topics.at(-1);
    if (topic?.topicId !== wanted.topicId || topic.topic !== wanted.topic) {
      topic = { topic: wanted.topic, topicId: wanted.topicId, partitions: [] };
      topics.push(topic);
    }
    let partitionData = partitionResponse(read);
    if (includesLeader(read.errorCode) && context.apiVersion >= LEADERS_SINCE) {
      leaders ??= new CurrentLeaders(operation.services, context.listenerName);
      partitionData = {
        ...partitionData,
        currentLeader: leaders.of(topicName(operation.services, wanted), wanted.partition),
      };
    }
    topic.partitions.push(partitionData);
  }
  const throttleTimeMs = operation.access.requester.replicaId >= 0 ? 0 : throttleTimeOf(operation, result.bytes);
  const base = {
    throttleTimeMs,
    errorCode: 0,
    sessionId: sessionContext.session?.id ?? 0,
    responses: topics,
  };
  return leaders === null ? base : { ...base, nodeEndpoints: leaders.nodeEndpoints };
}

function topicName(services: BrokerServices, { topic, topicId }: FetchPartitionRequest): string {
  return topic !== '' ? topic : (services.image().topics.byId(topicId)?.name ?? '');
}

function countBytes(operation: FetchOperation, result: FetchPlan): void {
  const follows = operation.access.requester.replicaId >= 0;
  for (const { entry, records } of result.reads) {
    const { partition } = entry;
    if (records === null || partition === null) continue;
    const bytes = records.sizeInBytes;
    if (!follows) partition.metrics.bytesOut += bytes;
    else {
      partition.metrics.replicationBytesOut += bytes;
      countThrottled(operation, partition, bytes);
    }
  }
}

/**
 * Counts bytes sent for throttled replicas against the quota. The quota itself was checked when the fetch was planned.
 */
function countThrottled({ services }: FetchOperation, partition: Partition, bytes: number): void {
  if (isThrottled(partition.settings().leaderThrottled, partition.id)) services.leaderQuota.record(bytes);
}

/** A full response includes every partition. In both cases the session records the state that was sent. */
function mustInclude(sessionContext: SessionContext, read: PartitionRead): boolean {
  if (!sessionContext.session) return true;
  const changed = sessionContext.session.recordResponse(read.entry, {
    errorCode: read.errorCode,
    highWatermark: read.highWatermark,
    logStartOffset: read.logStartOffset,
    hasRecords: read.records !== null,
    diverging: read.diverging !== null,
    isRedirected: read.preferredReplica >= 0,
  });
  return changed || !sessionContext.incremental;
}

function partitionResponse(read: PartitionRead): PartitionResponse {
  const base = {
    partitionIndex: read.entry.request.partition,
    errorCode: read.errorCode,
    highWatermark: read.highWatermark,
    lastStableOffset: read.lastStableOffset,
    logStartOffset: read.logStartOffset,
    abortedTransactions: read.aborted,
    preferredReadReplica: read.preferredReplica,
    records: read.copy ?? read.records ?? EMPTY_BYTES,
  };
  if (read.diverging) return { ...base, divergingEpoch: read.diverging };
  return read.compaction === null ? base : { ...base, ...read.compaction };
}

/** A topic is authorized when the request first reads it, so an idle partition that wakes is never read unchecked. */
function readCheck(services: BrokerServices, context: RequestContext, isFollower: boolean): PartitionAccess['mayRead'] {
  const { authorization } = services;
  if (isFollower) {
    const isAllowed = authorization.authorize(context, Operation.CLUSTER_ACTION, ResourceType.CLUSTER, CLUSTER_NAME);
    return isAllowed ? null : () => false;
  }
  const decisions = new Map<string, boolean>();
  return ({ partition, request: { topic, topicId } }) => {
    const name = partition?.topic ?? (context.apiVersion < 13 ? topic : services.image().topics.byId(topicId)?.name);
    // An unknown id fails when it is resolved, later in this turn.
    if (name === undefined) return true;
    return getOrCreate(decisions, name, () =>
      authorization.authorize(context, Operation.READ, ResourceType.TOPIC, name),
    );
  };
}
