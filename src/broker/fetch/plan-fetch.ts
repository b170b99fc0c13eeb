/**
 * Plans what a fetch returns, using positions and sizes only. The record bytes are read when the response is encoded,
 * straight from the segment files into the frame.
 */
import type { Logger } from '../../base/logger.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { type FetchSlice, LOADING_SLICE, MAX_REMOTE_BYTES } from '../../storage/log/fetch-slice.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import type { AbortedTransaction } from '../../storage/segment/transaction-index.ts';
import { endpointOf } from '../cluster-nodes.ts';
import type { Partition } from '../partition/partition.ts';
import type { RemoteReplica } from '../partition/remote-replica.ts';
import { readRecords } from '../partition/remote-tier.ts';
import type { CachedPartition, FetchPartitionRequest } from './cached-partition.ts';
import type { SessionContext } from './fetch-session-cache.ts';

export interface PartitionRead {
  readonly entry: CachedPartition;
  readonly errorCode: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logStartOffset: number;
  /** Aborted transactions for `read_committed` consumers, otherwise null. */
  readonly aborted: readonly AbortedTransaction[] | null;
  /** Null if there are no records to send. */
  readonly records: FetchSlice | null;
  /** The bytes of `records`, if a sliced fetch has already read them. */
  copy: Buffer | null;
  /** The compaction state that a follower is sent with these records. */
  readonly compaction: ReturnType<Partition['compaction']['forFollower']>;
  readonly diverging: { readonly epoch: number; readonly endOffset: number } | null;
  /** The replica that the consumer should fetch from instead, or -1. */
  readonly preferredReplica: number;
  /** Set if the records are in remote storage. The partition wakes its fetches once they are loaded. */
  readonly remote: 'loaded' | 'loading' | null;
}

/**
 * The sender of a fetch. Followers read up to the leader's log end offset, and the leader records their position.
 * Consumers read only committed records, from any replica if the request version allows it (KIP-392).
 */
export interface FetchRequester {
  /** The follower's broker id, or a negative number for a consumer. */
  readonly replicaId: number;
  /** The follower's broker epoch, or -1 before version 15. */
  readonly brokerEpoch: number;
  readonly leaderOnly: boolean;
  /** `isolation.level=read_committed`: read only up to the last stable offset, and list aborted transactions. */
  readonly isCommittedOnly: boolean;
  /** Returns the replica that a consumer should read, or -1 for the leader. Null if consumers are not redirected. */
  readonly preferredReplica: ((partition: Partition, fetchOffset: number) => number) | null;
  /** Reports whether replication of this partition exceeds its quota. Null if replication is not throttled. */
  readonly isThrottled: ((partition: Partition) => boolean) | null;
}

export interface PartitionPrefetch {
  readonly entry: CachedPartition;
  readonly done: Promise<void>;
}

export interface PartitionAccess {
  /** Returns the hosted partition, or an error code if it is not hosted here. */
  find(request: FetchPartitionRequest): Partition | number;
  readonly logger: Logger;
  readonly requester: FetchRequester;
  /** Reports whether the client is authorized to read the partition. Null if it may read all of them. */
  readonly mayRead: ((entry: CachedPartition) => boolean) | null;
}

/** A connection may copy a smaller slice into the response's frame. */
const MIN_UNCOPIED_BYTES = 128 * 1024;

export interface SizeLimits {
  /** The maximum size of the whole response. The first batch is sent even if it is larger. */
  readonly maxBytes: number;
  /** The response is full once its small slices add up to this size. */
  readonly maxCopiedBytes: number;
}

export interface ReadLimits extends SizeLimits {
  /**
   * The request's monotonic arrival time on the first attempt, when the leader records the follower's position. Null on
   * later attempts.
   */
  readonly arrivedMs: number | null;
  /** If set, only these partitions may read records that are probably on disk. The others then return none. */
  readonly loaded?: ReadonlySet<CachedPartition> | undefined;
}

interface Budget {
  readonly bytesLeft: number;
  /** The bytes from remote storage that the response already has. */
  readonly remoteBytes: number;
  /** No partition has contributed records to the response yet. */
  readonly first: boolean;
  readonly prefetches: PartitionPrefetch[];
  readonly loaded: ReadLimits['loaded'];
  readonly arrivedMs: number | null;
}

/** One attempt at a fetch, which is planned partition by partition. */
export class FetchPlan {
  readonly reads: PartitionRead[] = [];
  bytes = 0;
  /**
   * The response must be sent immediately because of an error, a diverging epoch, a redirect to another replica, or
   * records from remote storage, which would have to be loaded again later.
   */
  urgent = false;
  /** Records are being loaded from remote storage. */
  awaitsRemote = false;
  /** Records that are being loaded into the page cache. */
  readonly prefetches: PartitionPrefetch[] = [];
  readonly #access: PartitionAccess;
  readonly #entries: readonly CachedPartition[];
  readonly #isIncremental: boolean;
  #limits: ReadLimits;
  #remoteBytes = 0;
  #copiedBytes = 0;
  #next = 0;

  constructor(access: PartitionAccess, session: Pick<SessionContext, 'entries' | 'incremental'>, limits: ReadLimits) {
    this.#access = access;
    this.#entries = [...session.entries];
    this.#isIncremental = session.incremental;
    this.#limits = limits;
  }

  get isComplete(): boolean {
    return this.#next === this.#entries.length;
  }

  /** Whether the response has no room for more records, whatever its size. */
  get isFull(): boolean {
    return this.#copiedBytes >= this.#limits.maxCopiedBytes;
  }

  #bytesLeft(): number {
    return this.isFull ? 0 : this.#limits.maxBytes - this.bytes;
  }

  /** A first attempt counts its prefetches as read. It must not be sent, and the fetch must be planned again. */
  get awaitsPrefetches(): boolean {
    return this.#limits.arrivedMs !== null && this.prefetches.length > 0;
  }

  /** Plans the next partition. */
  advance(): void {
    const entry = this.#entries[this.#next++] as CachedPartition;
    const { mayRead, requester } = this.#access;
    if (mayRead?.(entry) === false) {
      this.#add(failedRead(entry, ErrorCode.TOPIC_AUTHORIZATION_FAILED));
      return;
    }
    // In an incremental fetch, skip a partition whose state the client already knows.
    const isSkipped = this.#isIncremental && isUnchanged(entry, requester, this.#limits.arrivedMs);
    if (!isSkipped) this.#add(this.#plan(entry, this.#bytesLeft()));
    entry.watch();
    // A delayed fetch may check its partitions several times, but only its first attempt counts as a request.
    if (entry.partition === null || this.#limits.arrivedMs === null) return;
    entry.partition.metrics.fetchRequests++;
    if (isSkipped && isSettled(entry.partition, requester)) entry.becomeIdle();
  }

  /**
   * Must be called in the turn that sends a plan from earlier turns. Plans a partition again if it may no longer be read
   * here, its file has changed, or its records exceed the limits, which fall when memory for responses is short.
   */
  refresh(limits: SizeLimits): void {
    this.#limits = { ...limits, arrivedMs: null };
    this.bytes = 0;
    this.#copiedBytes = 0;
    this.#remoteBytes = 0;
    for (const read of this.reads.splice(0)) {
      const size = read.records?.sizeInBytes ?? 0;
      const bytesLeft = this.#bytesLeft();
      const isValid = size === 0 || (size <= bytesLeft && isCurrent(read, this.#access.requester));
      this.#add(isValid ? read : this.#plan(read.entry, Math.min(size, bytesLeft)));
    }
  }

  #plan(entry: CachedPartition, bytesLeft: number): PartitionRead {
    const { arrivedMs, loaded } = this.#limits;
    const { bytes, prefetches } = this;
    const budget = { bytesLeft, remoteBytes: this.#remoteBytes, first: bytes === 0, prefetches, arrivedMs, loaded };
    return planPartition(this.#access, entry, budget);
  }

  #add(read: PartitionRead): void {
    const size = read.records?.sizeInBytes ?? 0;
    if (read.remote === 'loaded') this.#remoteBytes += size;
    else if (read.remote === 'loading') this.awaitsRemote = true;
    if (read.errorCode !== ErrorCode.NONE || read.diverging || read.preferredReplica >= 0 || this.#remoteBytes > 0)
      this.urgent = true;
    if (size < MIN_UNCOPIED_BYTES || read.remote === 'loaded') this.#copiedBytes += size;
    this.bytes += size;
    this.reads.push(read);
  }
}

function isCurrent({ entry, records, copy }: PartitionRead, requester: FetchRequester): boolean {
  const { partition, request } = entry;
  if (partition === null || checkRole(partition, request, requester) !== ErrorCode.NONE) return false;
  return copy !== null || records?.isCurrent === true;
}

/** Returns an error code if this replica may not serve the request. */
function checkRole(partition: Partition, request: FetchPartitionRequest, requester: FetchRequester): number {
  const epoch = request.currentLeaderEpoch;
  return requester.leaderOnly ? partition.checkLeader(epoch) : partition.checkReplica(epoch);
}

/**
 * Reports whether further fetches from the log end would change nothing. Each fetch of a follower may let it join the
 * ISR, and may advance a high watermark that has been held back.
 */
function isSettled({ log, isr }: Partition, { replicaId }: FetchRequester): boolean {
  return log.highWatermark === log.logEndOffset && (replicaId < 0 || isr.includes(replicaId));
}

function startFor({ replicaId }: FetchRequester, { log }: Partition): number {
  return replicaId >= 0 ? log.replicatedStart : log.logStartOffset;
}

/** Reports whether the client is at the log end and already knows the current offsets. */
function isUnchanged(entry: CachedPartition, requester: FetchRequester, arrivedMs: number | null): boolean {
  const { partition, request } = entry;
  if (partition === null) return false;
  const { log } = partition;
  if (request.fetchOffset !== log.logEndOffset || entry.logStartOffset !== startFor(requester, partition)) return false;
  if (!logsMatch(log, request)) return false;
  if (checkRole(partition, request, requester) !== ErrorCode.NONE) return false;
  if ((requester.preferredReplica?.(partition, request.fetchOffset) ?? -1) >= 0) return false;
  const follows = requester.replicaId >= 0 && arrivedMs !== null;
  if (follows && recordFollowerFetch(partition, request, requester, arrivedMs) !== ErrorCode.NONE) return false;
  return entry.highWatermark === log.highWatermark;
}

/** Reports whether the client's log matches this log up to the fetch offset. */
function logsMatch(log: UnifiedLog, { fetchOffset, lastFetchedEpoch }: FetchPartitionRequest): boolean {
  if (lastFetchedEpoch < 0 || lastFetchedEpoch === log.latestEpoch) return true;
  const end = log.endOffsetForEpoch(lastFetchedEpoch);
  return end.leaderEpoch === lastFetchedEpoch && end.endOffset >= fetchOffset;
}

/** Returns the requested partition, or an error code if it is not hosted here. */
export function resolvePartition(access: PartitionAccess, entry: CachedPartition): Partition | number {
  if (entry.partition?.isClosed === false) return entry.partition;
  const found = access.find(entry.request);
  entry.partition = typeof found === 'number' ? null : found;
  return found;
}

function planPartition(access: PartitionAccess, entry: CachedPartition, budget: Budget): PartitionRead {
  const partition = resolvePartition(access, entry);
  if (typeof partition === 'number') return failedRead(entry, partition);
  const { requester } = access;
  const rejected = checkRole(partition, entry.request, requester);
  if (rejected !== ErrorCode.NONE) return failedRead(entry, rejected);
  try {
    return readPartition(partition, entry, requester, budget);
  } catch (error) {
    if (error instanceof KafkaError) {
      if (error.code === ErrorCode.CORRUPT_MESSAGE) partition.metrics.failedFetchRequests++;
      // Tiered storage logs its own failures.
      if (entry.request.fetchOffset >= partition.log.localStartOffset) logOnce(access.logger, partition, error);
      return failedRead(entry, error.code);
    }
    partition.metrics.failedFetchRequests++;
    access.logger.error(`Error processing fetch of partition ${partition.topic}-${partition.id}`, error);
    return failedRead(entry, ErrorCode.UNKNOWN_SERVER_ERROR);
  }
}

/** The last error logged for each partition. Consumers repeat a failing fetch until the corruption is repaired. */
const lastLogged = new WeakMap<Partition, string>();

/** Logs corrupt records and disk failures, which need an operator. An out-of-range offset concerns only the client. */
function logOnce(logger: Logger, partition: Partition, error: KafkaError): void {
  if (error.code !== ErrorCode.CORRUPT_MESSAGE && error.code !== ErrorCode.KAFKA_STORAGE_ERROR) return;
  if (lastLogged.get(partition) === error.message) return;
  lastLogged.set(partition, error.message);
  logger.error(`Error processing fetch of partition ${partition.name}`, error);
}

function readPartition(
  partition: Partition,
  entry: CachedPartition,
  requester: FetchRequester,
  budget: Budget,
): PartitionRead {
  const { log } = partition;
  const { request } = entry;
  const { fetchOffset, lastFetchedEpoch } = request;
  const diverging = lastFetchedEpoch >= 0 ? divergence(log, fetchOffset, lastFetchedEpoch) : null;
  if (diverging === null && (fetchOffset < log.logStartOffset || fetchOffset > log.logEndOffset)) {
    return failedRead(entry, ErrorCode.OFFSET_OUT_OF_RANGE);
  }
  const follows = requester.replicaId >= 0;
  const isRemote = diverging === null && fetchOffset < log.localStartOffset;
  if (isRemote && follows) {
    // Kafka's followers take the log start offset from this response.
    const { highWatermark, logStartOffset } = log;
    return { ...failedRead(entry, ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE), highWatermark, logStartOffset };
  }
  if (follows && diverging === null && budget.arrivedMs !== null) {
    const rejected = recordFollowerFetch(partition, request, requester, budget.arrivedMs);
    if (rejected !== ErrorCode.NONE) return failedRead(entry, rejected);
  }
  const { highWatermark, lastStableOffset } = log;
  const logStartOffset = startFor(requester, partition);
  const preferredReplica =
    diverging === null && requester.preferredReplica !== null ? requester.preferredReplica(partition, fetchOffset) : -1;
  const committedEnd = requester.isCommittedOnly ? lastStableOffset : highWatermark;
  const maxOffset = follows ? log.logEndOffset : committedEnd;
  const aborted: AbortedTransaction[] | null = requester.isCommittedOnly ? [] : null;
  const isRemoteFull = isRemote && budget.remoteBytes >= MAX_REMOTE_BYTES;
  const maxBytes = isRemoteFull ? 0 : Math.min(request.maxBytes, budget.bytesLeft);
  let records: FetchSlice | null = null;
  let remote: PartitionRead['remote'] = null;
  if (fetchOffset < maxOffset && diverging === null && preferredReplica < 0 && (maxBytes > 0 || budget.first)) {
    if (requester.isThrottled?.(partition) !== true) {
      const isFirstAttempt = budget.arrivedMs !== null;
      const mayPrefetch = isFirstAttempt || budget.loaded?.has(entry) === false;
      const options = { maxOffset, minOneBatch: budget.first, aborted, mayPrefetch, skipsEmptyBatches: !follows };
      const result = readRecords(partition, fetchOffset, Math.max(0, maxBytes), options);
      if (result === LOADING_SLICE) remote = 'loading';
      else if (isRemote && result.sizeInBytes > 0) remote = 'loaded';
      if (result.prefetch !== null) budget.prefetches.push({ entry, done: result.prefetch });
      if (result.sizeInBytes > 0 && (isFirstAttempt || result.prefetch === null)) records = result;
    }
  }
  const errorCode = ErrorCode.NONE;
  return {
    entry,
    errorCode,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    aborted,
    records,
    copy: null,
    compaction: follows && diverging === null ? partition.compaction.forFollower(fetchOffset) : null,
    diverging,
    preferredReplica,
    remote,
  };
}

/**
 * Returns the point where the requester's log diverges from this one, or null if they agree. Throws if that is unknown.
 */
function divergence(log: UnifiedLog, fetchOffset: number, lastFetchedEpoch: number): PartitionRead['diverging'] {
  const end = log.endOffsetForEpoch(lastFetchedEpoch);
  if (end.endOffset < 0 || fetchOffset < log.logStartOffset) {
    throw new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, `the end offset of epoch ${lastFetchedEpoch} is unknown`);
  }
  if (end.leaderEpoch >= lastFetchedEpoch && end.endOffset >= fetchOffset) return null;
  return { epoch: end.leaderEpoch, endOffset: end.endOffset };
}

/** Records the follower's position on the leader, which may advance the high watermark and change the ISR. */
function recordFollowerFetch(
  partition: Partition,
  request: FetchPartitionRequest,
  requester: FetchRequester,
  nowMs: number,
): number {
  const { replicaId, brokerEpoch } = requester;
  const { fetchOffset, logStartOffset } = request;
  const code = partition.remoteFetched({ replicaId, brokerEpoch, fetchOffset, logStartOffset, nowMs });
  // Without a leader epoch in the request, it is unknown whether the client or this broker has the stale assignment.
  if (code === ErrorCode.UNKNOWN_LEADER_EPOCH && request.currentLeaderEpoch < 0) {
    return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }
  return code;
}

function failedRead(entry: CachedPartition, errorCode: number): PartitionRead {
  return {
    entry,
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    aborted: null,
    records: null,
    copy: null,
    compaction: null,
    diverging: null,
    preferredReplica: -1,
    remote: null,
  };
}

// Selects a consumer's read replica (KIP-392) like Kafka's RackAwareReplicaSelector: the leader if it is in the
// consumer's rack, otherwise the most caught-up ISR member in that rack, otherwise the leader.

const RACK_AWARE = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';

/** Whether `replica.selector.class` names the rack-aware selector. Kafka's other selector always chooses the leader. */
export function selectsByRack(selectorClass: string | null): boolean {
  return selectorClass === RACK_AWARE;
}

interface ConsumerLocation {
  readonly rack: string;
  readonly listenerName: string;
}

/**
 * Returns the broker id of the follower that a consumer should read, or -1 for the leader. Only the leader redirects.
 */
export function preferredReplica(
  image: MetadataImage,
  location: ConsumerLocation,
  partition: Partition,
  fetchOffset: number,
): number {
  if (!partition.isLeader || image.brokers.get(partition.leader)?.rack === location.rack) return -1;
  let best: RemoteReplica | null = null;
  for (const follower of partition.followers) {
    const broker = image.brokers.get(follower.brokerId);
    if (!broker || broker.fenced || broker.rack !== location.rack || !endpointOf(broker, location.listenerName))
      continue;
    if (!partition.isr.includes(follower.brokerId)) continue;
    if (follower.logEndOffset < fetchOffset || follower.logStartOffset > fetchOffset) continue;
    if (best === null || isAhead(follower, best)) best = follower;
  }
  return best?.brokerId ?? -1;
}

function isAhead(replica: RemoteReplica, other: RemoteReplica): boolean {
  if (replica.logEndOffset !== other.logEndOffset) return replica.logEndOffset > other.logEndOffset;
  if (replica.lastCaughtUpMs !== other.lastCaughtUpMs) return replica.lastCaughtUpMs > other.lastCaughtUpMs;
  return replica.brokerId > other.brokerId;
}
