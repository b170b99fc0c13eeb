/**
 * Fetch for consumers and followers, with long polling, sessions (KIP-227) and byte limits. If enough data is available
 * the response is sent in the same event-loop turn. Otherwise a DelayedFetch tries again when its partitions change.
 */
import { ZERO_UUID } from '../../base/uuid.ts';
import { type ApiRow, apiRow, type HandlerResult, type RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { type FetchRequest, fetchRequest, fetchResponse } from '../../protocol/messages/fetch.ts';
import { EMPTY_BYTES, type Encodable } from '../../protocol/schema.ts';
import { CurrentLeaders, namesLeader } from '../current-leaders.ts';
import { answerRoom } from '../fetch/answer-room.ts';
import { refusedMembers } from '../fetch/fetch-authorization.ts';
import { maxBytesWithinQuota, throttledAnswer, throttleTimeOf } from '../fetch/fetch-quota.ts';
import {
  type FetchLook,
  type FetchLookup,
  type FetchReader,
  findMember,
  lookAtPartitions,
  type PartitionRead,
  topicKey,
} from '../fetch/fetch-read.ts';
import type { FetchContext, FetchPartitionRequest, ForgottenPartitions } from '../fetch/fetch-session.ts';
import { FetchWaiter, type Wakeable } from '../fetch/fetch-waiter.ts';
import { preferredReplica, selectsByRack } from '../fetch/preferred-replica.ts';
import { AWAITED_WAIT_MS } from '../partition/awaited-followers.ts';
import type { Partition } from '../partition/partition.ts';
import { isThrottled } from '../replication/replication-quota.ts';
import type { BrokerServices } from '../services.ts';

type Response = Encodable<typeof fetchResponse>;
type PartitionAnswer = Response['responses'][number]['partitions'][number];

/**
 * librdkafka stops fetching when its queue is full and then sleeps for up to a second. A broker that responds as fast
 * as it can triggers that sleep repeatedly (measured: 4.8 times slower), so large responses to librdkafka are delayed
 * slightly. One millisecond removes the stalls; two already cost a quarter of the throughput with a large queue
 * (measured).
 */
const PACED_CLIENT = 'librdkafka';
const PACED_BYTES = 256 * 1024;
const PACE_MS = 1;

/** The first version whose responses include the new leader and its address (KIP-951). */
const LEADERS_SINCE = 16;

const READ_COMMITTED = 1;

export function fetchRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: fetchRequest,
    response: fetchResponse,
    handle: (request, context) => handleFetch(services, request, context),
    measuredAs: (request) => (isFollower(request) ? 'FetchFollower' : 'FetchConsumer'),
    errorResponse: (_request, code) => ({ throttleTimeMs: 0, errorCode: code, responses: [] }),
  });
}

/** Since version 15 the replica's id is part of `replicaState`. */
function isFollower({ replicaId, replicaState }: FetchRequest): boolean {
  return replicaId >= 0 || replicaState.replicaId >= 0;
}

interface FetchJob {
  readonly services: BrokerServices;
  readonly request: FetchRequest;
  readonly context: RequestContext;
  readonly plan: FetchContext;
  readonly lookup: FetchLookup;
  readonly maxBytes: number;
}

function handleFetch(
  services: BrokerServices,
  request: FetchRequest,
  context: RequestContext,
): HandlerResult<Response> | Promise<HandlerResult<Response>> {
  const byTopicId = context.apiVersion >= 13;
  const reader = readerOf(services, request, context);
  const nowMs = services.runtime.clock.monotonicMs();
  const plan = services.fetchSessions.open(
    {
      sessionId: request.sessionId,
      epoch: request.sessionEpoch,
      byTopicId,
      isFollower: reader.replicaId >= 0,
      partitions: partitionRequests(request),
      forgotten: request.forgottenTopicsData as readonly ForgottenPartitions[],
    },
    nowMs,
  );
  if (plan.errorCode !== ErrorCode.NONE)
    return { throttleTimeMs: 0, errorCode: plan.errorCode, sessionId: 0, responses: [] };
  const refused = services.authorization.isEnforced
    ? refusedMembers(services, context, plan.members, reader.replicaId >= 0)
    : null;
  const lookup = { find: finder(services, byTopicId), logger: services.logger, reader, refused };
  // As in Kafka, `fetch.max.bytes` limits only consumers. A follower's own limit applies unchanged.
  const maxBytes =
    reader.replicaId >= 0
      ? request.maxBytes
      : Math.min(request.maxBytes, services.config.fetchMaxBytes, maxBytesWithinQuota(services, context));
  const job: FetchJob = { services, request, context, plan, lookup, maxBytes };
  const look = lookNow(job, nowMs);
  if (hasEnough(job, look) || plan.members.length === 0 || request.maxWaitMs <= 0) return reply(job, look);
  return waitForMore(job);
}

function readerOf(services: BrokerServices, request: FetchRequest, context: RequestContext): FetchReader {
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
): FetchReader['preferredReplica'] {
  if (request.rackId === '' || !selectsByRack(services.config['replica.selector.class'])) return null;
  const place = { rack: request.rackId, listenerName: context.listenerName };
  return (partition, fetchOffset) => preferredReplica(services.image(), place, partition, fetchOffset);
}

/** Caps `minBytes` at the current response limit, which may be lower when memory for responses is short. */
function hasEnough(job: FetchJob, { urgent, bytes }: FetchLook): boolean {
  return urgent || bytes >= Math.min(job.request.minBytes, maxBytesNow(job));
}

function maxBytesNow({ services, lookup, maxBytes }: FetchJob): number {
  return Math.min(maxBytes, answerRoom(services, lookup.reader.replicaId >= 0 ? 'follower' : 'consumer'));
}

function lookNow(job: FetchJob, arrivedMs: number | null): FetchLook {
  return lookAtPartitions(job.lookup, job.plan, { maxBytes: maxBytesNow(job), arrivedMs });
}

function waitForMore(ready: FetchJob): Promise<Response> {
  const job: FetchJob = { ...ready, lookup: afterResolving(ready.lookup) };
  const { services, request, context, plan, lookup } = job;
  return new Promise((resolve) => {
    const { replicaId } = lookup.reader;
    const follows = replicaId >= 0;
    const { awaited } = services.replicas;
    const maxWaitMs = awaited.has(replicaId) ? Math.min(request.maxWaitMs, AWAITED_WAIT_MS) : request.maxWaitMs;
    const sources: Wakeable[] = follows ? [awaited.parked(replicaId)] : [];
    for (const member of plan.members) {
      const found = findMember(lookup, member);
      if (typeof found !== 'number') sources.push(follows ? found.appended : found);
    }
    const attempt = (final: boolean): boolean => {
      const look = lookNow(job, null);
      if (!final && !hasEnough(job, look)) return false;
      takeBack();
      resolve(reply(job, look));
      return true;
    };
    const waiter = new FetchWaiter({ timers: services.runtime.timers, maxWaitMs, sources, attempt });
    const takeBack = context.onConnectionClosed(() => waiter.drop());
  });
}

function reply(job: FetchJob, look: FetchLook): Response | Promise<Response> {
  const throttled = job.lookup.reader.replicaId >= 0 ? null : throttledAnswer(job, look.bytes);
  return throttled ?? paced(job, answer(job, look), look.bytes);
}

function paced(job: FetchJob, response: Response, bytes: number): Response | Promise<Response> {
  if (bytes <= PACED_BYTES || !job.context.clientSoftwareName.startsWith(PACED_CLIENT)) return response;
  return new Promise((resolve) => job.services.runtime.timers.after(PACE_MS, () => resolve(response)));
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

function finder(services: BrokerServices, byTopicId: boolean): FetchLookup['find'] {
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
function afterResolving(lookup: FetchLookup): FetchLookup {
  return {
    ...lookup,
    find: (wanted) => {
      const found = lookup.find(wanted);
      return found === ErrorCode.UNKNOWN_TOPIC_ID ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : found;
    },
  };
}

function answer(job: FetchJob, look: FetchLook): Response {
  const { plan, context } = job;
  const topics = new Map<string, { topic: string; topicId: string; partitions: PartitionAnswer[] }>();
  let leaders: CurrentLeaders | null = null;
  countBytes(job, look);
  for (const read of look.reads) {
    if (!isNews(plan, read)) continue;
    const wanted = read.member.request;
    const key = topicKey(wanted);
    let topic = topics.get(key);
    if (!topic) {
      topic = { topic: wanted.topic, topicId: wanted.topicId, partitions: [] };
      topics.set(key, topic);
    }
    let said = partitionAnswer(read);
    if (namesLeader(read.errorCode) && context.apiVersion >= LEADERS_SINCE) {
      leaders ??= new CurrentLeaders(job.services, context.listenerName);
      said = { ...said, currentLeader: leaders.of(topicName(job.services, wanted), wanted.partition) };
    }
    topic.partitions.push(said);
  }
  const throttleTimeMs = job.lookup.reader.replicaId >= 0 ? 0 : throttleTimeOf(job, look.bytes);
  const base = { throttleTimeMs, errorCode: 0, sessionId: plan.session?.id ?? 0, responses: [...topics.values()] };
  return leaders === null ? base : { ...base, nodeEndpoints: leaders.nodeEndpoints };
}

function topicName(services: BrokerServices, { topic, topicId }: FetchPartitionRequest): string {
  return topic !== '' ? topic : (services.image().topics.byId(topicId)?.name ?? '');
}

function countBytes(job: FetchJob, look: FetchLook): void {
  const follows = job.lookup.reader.replicaId >= 0;
  for (const { member, records } of look.reads) {
    const { partition } = member;
    if (records === null || partition === null) continue;
    const bytes = records.sizeInBytes;
    if (!follows) partition.metrics.bytesOut += bytes;
    else {
      partition.metrics.replicationBytesOut += bytes;
      countThrottled(job, partition, bytes);
    }
  }
}

/**
 * Counts bytes sent for throttled replicas against the quota. The quota itself was checked when the fetch was planned.
 */
function countThrottled({ services }: FetchJob, partition: Partition, bytes: number): void {
  if (isThrottled(partition.settings().leaderThrottled, partition.id)) services.leaderQuota.record(bytes);
}

/** A full response includes every partition. In both cases the session records the state that was sent. */
function isNews(plan: FetchContext, read: PartitionRead): boolean {
  if (!plan.session) return true;
  const changed = plan.session.noteAnswer(read.member, {
    errorCode: read.errorCode,
    highWatermark: read.highWatermark,
    logStartOffset: read.logStartOffset,
    hasRecords: read.records !== null,
    diverging: read.diverging !== null,
    sentElsewhere: read.preferredReplica >= 0,
  });
  return changed || !plan.incremental;
}

function partitionAnswer(read: PartitionRead): PartitionAnswer {
  const base = {
    partitionIndex: read.member.request.partition,
    errorCode: read.errorCode,
    highWatermark: read.highWatermark,
    lastStableOffset: read.lastStableOffset,
    logStartOffset: read.logStartOffset,
    abortedTransactions: read.aborted,
    preferredReadReplica: read.preferredReplica,
    records: read.records ?? EMPTY_BYTES,
  };
  return read.diverging ? { ...base, divergingEpoch: read.diverging } : base;
}
