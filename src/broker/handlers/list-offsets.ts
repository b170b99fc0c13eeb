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
import { unlessLate } from '../../runtime/scheduling/deadline.ts';
import { allowedTopics } from '../../security/authorizer/allowed-topics.ts';
import type { TimestampedOffset } from '../../storage/log/offset-by-timestamp.ts';
import type { Partition } from '../partition/partition.ts';
import type { RemoteTier } from '../partition/remote-tier.ts';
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
    handle: (request, context) => new SlicedResponse(() => listOffsets(services, request, context)),
    errorResponse: (request, code) => ({ topics: request.topics.map((topic) => rejectedTopic(topic, code)) }),
  });
}

function* listOffsets(services: BrokerServices, request: ListOffsetsRequest, context: RequestContext): Steps<Response> {
  const { replicaId, isolationLevel } = request;
  // A request has a timeout since version 10.
  const timeoutMs =
    request.timeoutMs > 0 ? request.timeoutMs : services.config['remote.list.offsets.request.timeout.ms'];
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
  if (requester.version === 0) {
    return {
      name,
      partitions: yield* mapInSteps(partitions, (each) => segmentOffsets(services, name, each, requester)),
    };
  }
  const seen = new Set<number>();
  const repeated = new Set<number>();
  yield* mapInSteps(partitions, ({ partitionIndex }) =>
    (seen.has(partitionIndex) ? repeated : seen).add(partitionIndex),
  );
  const results = [...repeated].map((index) => rejection(index, ErrorCode.INVALID_REQUEST));
  const remoteResults: Promise<PartitionResponse>[] = [];
  for (const partition of partitions) {
    if (repeated.has(partition.partitionIndex)) continue;
    const remote = remoteResult(services, name, partition, requester);
    if (remote !== null) {
      remoteResults.push(remote);
      continue;
    }
    const loading = prefetch(services, name, partition, requester.deadlineMs);
    if (loading === null) yield;
    if (loading === null || (yield* awaitInSteps(loading)))
      results.push(partitionResult(services, name, partition, requester));
    else results.push(rejection(partition.partitionIndex, ErrorCode.REQUEST_TIMED_OUT));
  }
  if (remoteResults.length === 0) return { name, partitions: results };
  return { name, partitions: results.concat(yield* awaitInSteps(Promise.all(remoteResults))) };
}

/**
 * Version 0 predates record timestamps. It lists the offsets at which segments start, and the end of the log, in
 * descending order from the newest segment that was last modified at or before the timestamp.
 */
function segmentOffsets(
  services: BrokerServices,
  topic: string,
  { partitionIndex, timestamp, maxNumOffsets }: PartitionRequest,
  { replicaId }: Requester,
): PartitionResponse {
  const time = boundedTime(timestamp);
  if (time < EARLIEST) return rejection(partitionIndex, ErrorCode.UNSUPPORTED_VERSION);
  const partition = services.replicas.get(topic, partitionIndex);
  if (!partition) return rejection(partitionIndex, services.absentPartitionError(topic, partitionIndex));
  const rejected = replicaId === DEBUGGING_TOOL ? partition.checkReplica(-1) : partition.checkLeader(-1);
  if (rejected !== ErrorCode.NONE) return rejection(partitionIndex, rejected);
  if (maxNumOffsets < 0) return rejection(partitionIndex, ErrorCode.UNKNOWN_SERVER_ERROR);
  const { segments, logStartOffset, logEndOffset, highWatermark } = partition.log;
  const starts = segments.map(({ baseOffset }) => Math.max(baseOffset, logStartOffset));
  // Remote segments count as one, so that a consumer that starts from the earliest offset does not skip them.
  const remoteCount = logStartOffset < (starts[0] ?? 0) ? 1 : 0;
  const all = [...(remoteCount > 0 ? [logStartOffset] : []), ...starts];
  if (logEndOffset > (segments.at(-1)?.baseOffset ?? -1)) all.push(logEndOffset);
  let count = all.length;
  if (time === EARLIEST) count = 1;
  else if (time !== LATEST && time < services.runtime.clock.nowMs()) {
    const localCount = segments.findLastIndex((segment) => segment.lastModifiedMs <= time) + 1;
    count = localCount === 0 ? 0 : remoteCount + localCount;
  }
  const offsets = all.slice(Math.max(0, count - maxNumOffsets), count).reverse();
  const visible = replicaId === CONSUMER ? offsets.filter((offset) => offset <= highWatermark) : offsets;
  const oldStyleOffsets = visible.length < offsets.length ? [highWatermark, ...visible] : visible;
  return { partitionIndex, errorCode: ErrorCode.NONE, oldStyleOffsets };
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
  const { clock } = services.runtime;
  const remainingMs = () => deadlineMs - clock.monotonicMs();
  const isWanted = () => remainingMs() > 0 && !partition.isClosed && partition.log === log;
  const loaded = log.prefetchTimestamp(timestamp === MAX_TIMESTAMP ? null : timestamp, isWanted);
  if (loaded === null) return null;
  if (remainingMs() <= 0) return Promise.resolve(false);
  return unlessLate(
    services.runtime,
    remainingMs(),
    loaded.then(() => remainingMs() > 0),
    false,
  );
}

/** Starts a lookup that depends on remote storage. Returns null for any other. */
function remoteResult(
  services: BrokerServices,
  topic: string,
  request: PartitionRequest,
  requester: Requester,
): Promise<PartitionResponse> | null {
  const index = request.partitionIndex;
  const partition = services.replicas.get(topic, index);
  if (!partition?.tier) return null;
  // A later check might pass, and the lookup would then miss the remote records.
  const rejected = checkRequest(partition, request, requester);
  if (rejected !== ErrorCode.NONE) return Promise.resolve(rejection(index, rejected));
  const lookup = remoteLookup(partition.tier, partition, boundedTime(request.timestamp));
  if (lookup === null) return null;
  const result = lookup.then(
    (found) => partitionResult(services, topic, request, { ...requester, remote: found }),
    (error: unknown) => rejection(index, error instanceof KafkaError ? error.code : ErrorCode.UNKNOWN_SERVER_ERROR),
  );
  const leftMs = requester.deadlineMs - services.runtime.clock.monotonicMs();
  return unlessLate(services.runtime, leftMs, result, rejection(index, ErrorCode.REQUEST_TIMED_OUT));
}

function remoteLookup(
  tier: RemoteTier,
  partition: Partition,
  timestamp: number,
): Promise<TimestampedOffset | null> | null {
  const at = (offset: number | null) => (offset === null ? null : { timestamp: -1, offset });
  const { logStartOffset, localStartOffset, leaderEpochCache } = partition.log;
  const hasRemoteRecords = logStartOffset < localStartOffset;
  switch (timestamp) {
    case LATEST:
    case EARLIEST_LOCAL:
      return null;
    case EARLIEST: {
      // Without an epoch, the log start offset is only a lower bound from a stale checkpoint.
      const isInDoubt = hasRemoteRecords && leaderEpochCache.epochFor(logStartOffset) < 0;
      return isInDoubt ? tier.copiedEnd(partition).then(() => null) : null;
    }
    case LATEST_TIERED:
      return tier.copiedEnd(partition).then((end) => at(end === null ? null : end - 1));
    case EARLIEST_PENDING_UPLOAD:
      return tier.copiedEnd(partition).then((end) => at(end ?? partition.log.localStartOffset));
    default:
      return hasRemoteRecords ? tier.findOffset(partition, timestamp === MAX_TIMESTAMP ? null : timestamp) : null;
  }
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
  /** The result of the partition's lookup in remote storage, if it needed one. */
  readonly remote?: TimestampedOffset | null;
}

function checkRequest(partition: Partition, request: PartitionRequest, { replicaId, version }: Requester): number {
  const epoch = request.currentLeaderEpoch;
  const rejected = replicaId === DEBUGGING_TOOL ? partition.checkReplica(epoch) : partition.checkLeader(epoch);
  const requested = boundedTime(request.timestamp);
  if (rejected !== ErrorCode.NONE || requested >= EARLIEST) return rejected;
  const since = KNOWN_SINCE.get(requested);
  return since === undefined || version < since ? ErrorCode.UNSUPPORTED_VERSION : ErrorCode.NONE;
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
  const rejected = checkRequest(partition, request, requester);
  if (rejected !== ErrorCode.NONE) return rejection(index, rejected);
  try {
    const found = offsetAt(partition, boundedTime(request.timestamp), requester);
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
      return withEpoch(log, { timestamp: -1, offset: log.logStartOffset });
    case EARLIEST_LOCAL:
      return withEpoch(log, { timestamp: -1, offset: log.localStartOffset });
    case LATEST_TIERED:
      return requester.remote ? withEpoch(log, requester.remote) : NOTHING;
    case EARLIEST_PENDING_UPLOAD:
      return requester.remote && requester.remote.offset < end ? withEpoch(log, requester.remote) : NOTHING;
    default: {
      // Retention may have deleted local segments while the request waited for the disk.
      if (requester.remote === undefined && log.logStartOffset < log.localStartOffset) return null;
      const search = () =>
        timestamp === MAX_TIMESTAMP ? log.offsetOfMaxTimestamp() : log.offsetForTimestamp(timestamp);
      const found = requester.remote === undefined ? search() : requester.remote;
      if (!found || found.offset >= end) return lags ? null : NOTHING;
      return withEpoch(log, found);
    }
  }
}

function withEpoch(log: Partition['log'], { timestamp, offset }: TimestampedOffset): FoundOffset {
  return { timestamp, offset, leaderEpoch: log.leaderEpochCache.epochFor(offset) };
}

function rejection(partitionIndex: number, errorCode: number): PartitionResponse {
  return { partitionIndex, errorCode };
}
