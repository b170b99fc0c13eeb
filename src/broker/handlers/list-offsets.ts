/**
 * ListOffsets: returns the offset for a timestamp or for a special value (earliest, latest, max timestamp, earliest
 * local, latest tiered, earliest pending upload). Consumers see nothing above the high watermark. While a new leader's
 * high watermark is still in an earlier epoch, they get a retriable error instead of an offset that could go backwards.
 */
import { awaitInSteps, mapInSteps, type Steps } from '../../base/steps.ts';
import { type ApiRow, apiRow, type RequestContext, SlicedResponse } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import {
  type ListOffsetsRequest,
  listOffsetsRequest,
  listOffsetsResponse,
} from '../../protocol/messages/list-offsets.ts';
import type { Encodable } from '../../protocol/schema.ts';
import { allowedTopics } from '../../security/authorizer/allowed-topics.ts';
import type { Partition } from '../partition/partition.ts';
import type { BrokerServices } from '../services.ts';

type Response = Encodable<typeof listOffsetsResponse>;
type TopicResponse = Response['topics'][number];
type PartitionResponse = TopicResponse['partitions'][number];
type TopicRequest = ListOffsetsRequest['topics'][number];
type PartitionRequest = TopicRequest['partitions'][number];

const LATEST = -1;
const EARLIEST = -2;
const MAX_TIMESTAMP = -3;
const EARLIEST_LOCAL = -4;
const LATEST_TIERED = -5;
const EARLIEST_PENDING_UPLOAD = -6;

/** The replica id of a consumer. */
const CONSUMER = -1;
const DEBUGGING_TOOL = -2;
const READ_COMMITTED = 1;

/** For requests without a timeout, which was added in version 10. Kafka uses the same default for remote lookups. */
const DEFAULT_TIMEOUT_MS = 30_000;

/** The first version that supports each special timestamp. */
const KNOWN_SINCE: ReadonlyMap<number, number> = new Map([
  [MAX_TIMESTAMP, 7],
  [EARLIEST_LOCAL, 8],
  [LATEST_TIERED, 9],
  [EARLIEST_PENDING_UPLOAD, 11],
]);

export function listOffsetsRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: listOffsetsRequest,
    response: listOffsetsResponse,
    handle: (request, context) => new SlicedResponse(listOffsets(services, request, context)),
    errorResponse: (request, code) => ({ topics: request.topics.map((topic) => rejectedTopic(topic, code)) }),
  });
}

function* listOffsets(services: BrokerServices, request: ListOffsetsRequest, context: RequestContext): Steps<Response> {
  const { replicaId, isolationLevel } = request;
  const timeoutMs = request.timeoutMs > 0 ? request.timeoutMs : DEFAULT_TIMEOUT_MS;
  const deadlineMs = services.runtime.clock.monotonicMs() + timeoutMs;
  const requester = { version: context.apiVersion, replicaId, isolationLevel, deadlineMs };
  const described = allowedTopics(services.authorization, context, 'DESCRIBE', request.topics);
  const topics: TopicResponse[] = [];
  for (const topic of request.topics) {
    if (described.has(topic.name)) topics.push(yield* listTopicOffsets(services, topic, requester));
    else topics.push(rejectedTopic(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED));
    yield;
  }
  return { topics };
}

function* listTopicOffsets(
  services: BrokerServices,
  { name, partitions }: TopicRequest,
  requester: Requester,
): Steps<TopicResponse> {
  const seen = new Set<number>();
  const repeated = new Set<number>();
  yield* mapInSteps(partitions, ({ partitionIndex }) =>
    (seen.has(partitionIndex) ? repeated : seen).add(partitionIndex),
  );
  const results = [...repeated].map((index) => rejection(index, ErrorCode.INVALID_REQUEST));
  for (const partition of partitions) {
    if (repeated.has(partition.partitionIndex)) continue;
    const loading = prefetch(services, name, partition, requester.deadlineMs);
    if (loading === null) yield;
    if (loading === null || (yield* awaitInSteps(loading)))
      results.push(partitionResult(services, name, partition, requester));
    else results.push(rejection(partition.partitionIndex, ErrorCode.REQUEST_TIMED_OUT));
  }
  return { name, partitions: results };
}

/**
 * Lets the log load the records that the lookup will read. Resolves to false if the deadline passes first. Returns null if
 * there is nothing to load.
 */
function prefetch(
  services: BrokerServices,
  topic: string,
  request: PartitionRequest,
  deadlineMs: number,
): Promise<boolean> | null {
  const timestamp = boundedTime(request.timestamp);
  const partition =
    timestamp >= 0 || timestamp === MAX_TIMESTAMP ? services.replicas.get(topic, request.partitionIndex) : null;
  if (!partition) return null;
  const { log } = partition;
  const { clock, timers } = services.runtime;
  const remainingMs = () => deadlineMs - clock.monotonicMs();
  const isWanted = () => remainingMs() > 0 && !partition.isClosed && partition.log === log;
  const loaded = log.prefetchTimestamp(timestamp === MAX_TIMESTAMP ? null : timestamp, isWanted);
  if (loaded === null) return null;
  if (remainingMs() <= 0) return Promise.resolve(false);
  return new Promise((resolve) => {
    const timer = timers.after(remainingMs(), () => resolve(false), { unref: true });
    void loaded.then(() => {
      timer.cancel();
      resolve(remainingMs() > 0);
    });
  });
}

function rejectedTopic({ name, partitions }: TopicRequest, code: number): TopicResponse {
  return { name, partitions: partitions.map((partition) => rejection(partition.partitionIndex, code)) };
}

interface Requester {
  readonly version: number;
  readonly replicaId: number;
  readonly isolationLevel: number;
  /** The monotonic time until which the request waits for the disk. */
  readonly deadlineMs: number;
}

function partitionResult(
  services: BrokerServices,
  topic: string,
  request: PartitionRequest,
  requester: Requester,
): PartitionResponse {
  const { version } = requester;
  const index = request.partitionIndex;
  const partition = services.replicas.get(topic, index);
  if (!partition) return rejection(index, services.absentPartitionError(topic, index));
  const epoch = request.currentLeaderEpoch;
  const rejected =
    requester.replicaId === DEBUGGING_TOOL ? partition.checkReplica(epoch) : partition.checkLeader(epoch);
  if (rejected !== ErrorCode.NONE) return rejection(index, rejected);
  const requested = boundedTime(request.timestamp);
  if (requested < LATEST && requested !== EARLIEST) {
    const since = KNOWN_SINCE.get(requested);
    if (since === undefined || version < since) return rejection(index, ErrorCode.UNSUPPORTED_VERSION);
  }
  try {
    const found = offsetAt(partition, requested, requester);
    if (found === null)
      return rejection(index, version >= 5 ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.LEADER_NOT_AVAILABLE);
    const { timestamp, offset } = found;
    // Versions before 4 have no leader epoch field, and the encoder rejects a value that it cannot write.
    const leaderEpoch = version >= 4 ? found.leaderEpoch : -1;
    return { partitionIndex: index, errorCode: ErrorCode.NONE, timestamp, offset, leaderEpoch };
  } catch (error) {
    if (error instanceof KafkaError) return rejection(index, error.code);
    services.logger.error(`Error while listing offsets of ${topic}-${index}`, error);
    return rejection(index, ErrorCode.UNKNOWN_SERVER_ERROR);
  }
}

/** No record has a timestamp beyond 2^53 ms, so larger values are clamped to the largest safe integer. */
function boundedTime(timestamp: bigint): number {
  const most = BigInt(Number.MAX_SAFE_INTEGER);
  if (timestamp > most) return Number.MAX_SAFE_INTEGER;
  return timestamp < -most ? -Number.MAX_SAFE_INTEGER : Number(timestamp);
}

interface FoundOffset {
  readonly timestamp: number;
  readonly offset: number;
  readonly leaderEpoch: number;
}

const NOTHING: FoundOffset = { timestamp: -1, offset: -1, leaderEpoch: -1 };

/**
 * Returns null if the offset is not known yet. Consumers see committed records, and with `read_committed` only those of
 * completed transactions. Followers and debugging tools see all records.
 */
function offsetAt(partition: Partition, timestamp: number, requester: Requester): FoundOffset | null {
  const { log } = partition;
  const isConsumer = requester.replicaId === CONSUMER;
  const committedEnd = requester.isolationLevel === READ_COMMITTED ? log.lastStableOffset : log.highWatermark;
  const end = isConsumer ? committedEnd : log.logEndOffset;
  const lags = isConsumer && partition.epochStartOffset !== null && partition.epochStartOffset > log.highWatermark;
  switch (timestamp) {
    case LATEST:
      return lags ? null : { timestamp: -1, offset: end, leaderEpoch: partition.leaderEpoch };
    case EARLIEST:
    case EARLIEST_LOCAL:
      return { timestamp: -1, offset: log.logStartOffset, leaderEpoch: epochAt(log, log.logStartOffset) };
    case LATEST_TIERED:
    case EARLIEST_PENDING_UPLOAD:
      // kts has no tiered storage, so nothing is in a remote tier.
      return NOTHING;
    default: {
      const found = timestamp === MAX_TIMESTAMP ? log.offsetOfMaxTimestamp() : log.offsetForTimestamp(timestamp);
      if (!found || found.offset >= end) return lags ? null : NOTHING;
      return { timestamp: found.timestamp, offset: found.offset, leaderEpoch: epochAt(log, found.offset) };
    }
  }
}

function epochAt(log: Partition['log'], offset: number): number {
  return log.leaderEpochCache.epochFor(offset);
}

function rejection(partitionIndex: number, errorCode: number): PartitionResponse {
  return { partitionIndex, errorCode };
}
