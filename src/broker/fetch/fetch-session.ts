/**
 * An incremental fetch session (KIP-227). It remembers which partitions a client fetches and the state last sent for
 * each, so that requests and responses contain only changed partitions. It also knows which partitions are active, so
 * that a request reads only those (see `cached-partition.ts`).
 */
import { PartitionMap } from '../../base/partition-map.ts';
import { SmallSet } from '../../base/small-set.ts';
import type { Uuid } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { CachedPartition, type FetchPartitionRequest } from './cached-partition.ts';
import type { DelayedFetch, Wakeable } from './delayed-fetch.ts';

/** The fields that decide whether an incremental response must include a partition. */
export interface PartitionUpdate {
  readonly errorCode: number;
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly hasRecords: boolean;
  readonly diverging: boolean;
  /** The client is redirected to its preferred read replica. */
  readonly isRedirected: boolean;
}

export interface ForgottenPartitions {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}

/** The parts of a request that concern all of its partitions. If one of them changes, no partition stays idle. */
export interface SessionReader {
  /** The follower's broker id, or a negative number for a consumer. */
  readonly replicaId: number;
  readonly brokerEpoch: number;
  /** See `Authorization.version`. */
  readonly aclVersion: number;
  /** A client that only claims to be a follower must not keep that follower counted as caught up. */
  readonly isBroker: boolean;
}

export interface SessionRequest {
  readonly sessionId: number;
  readonly epoch: number;
  readonly byTopicId: boolean;
  readonly reader: SessionReader;
  readonly partitions: readonly FetchPartitionRequest[];
  readonly forgotten: readonly ForgottenPartitions[];
}

export class FetchSession implements Wakeable {
  readonly id: number;
  readonly byTopicId: boolean;
  /** The session's delayed fetch. */
  readonly waiters = new SmallSet<DelayedFetch>();
  /** The entries that are not idle. One that returns records moves to the end, so partitions are served fairly. */
  readonly active = new SmallSet<CachedPartition>();
  reader: SessionReader;
  epoch = 1;
  requestCount = 0;
  lastUsedMs = 0;
  readonly #partitions = new PartitionMap<CachedPartition>();

  constructor(id: number, request: SessionRequest) {
    this.id = id;
    this.byTopicId = request.byTopicId;
    this.reader = request.reader;
  }

  get isFollower(): boolean {
    return this.reader.replicaId >= 0;
  }

  get size(): number {
    return this.#partitions.size;
  }

  entries(): IterableIterator<CachedPartition> {
    return this.#partitions.values();
  }

  /** Applies a request. `lastUsedMs` is set last, so that changed partitions record the previous request's time. */
  update({ reader, partitions, forgotten }: SessionRequest, nowMs: number): void {
    if (!isSameReader(reader, this.reader)) for (const entry of this.entries()) entry.activate();
    this.reader = reader;
    for (const request of partitions) this.#put(request);
    for (const topic of forgotten)
      for (const partition of topic.partitions) this.#forget(this.#keyOf(topic), partition);
    this.requestCount++;
    this.lastUsedMs = nowMs;
  }

  /** A fetch that is still waiting is no longer woken by its partitions, so it is completed at once. */
  close(): void {
    for (const entry of this.entries()) {
      entry.activate();
      entry.leaveSession();
    }
    for (const waiter of this.waiters) waiter.forceComplete();
  }

  #put(request: FetchPartitionRequest): void {
    const topic = this.#keyOf(request);
    let entry = this.#partitions.get(topic, request.partition);
    if (entry === undefined) {
      entry = new CachedPartition(request, this);
      this.#partitions.set(topic, request.partition, entry);
    }
    entry.activate();
    // A follower that has discarded a response needs the log start offset again before it may join the ISR.
    if (this.isFollower && request.logStartOffset < entry.logStartOffset) entry.logStartOffset = -1;
    entry.request = request;
  }

  #forget(topic: string, partition: number): void {
    const entry = this.#partitions.get(topic, partition);
    if (entry === undefined) return;
    entry.leaveSession();
    this.#partitions.delete(topic, partition);
    this.active.delete(entry);
  }

  #keyOf({ topic, topicId }: Pick<FetchPartitionRequest, 'topic' | 'topicId'>): string {
    return this.byTopicId ? topicId : topic;
  }

  /**
   * Reports whether the response must include the partition. Remembers the state sent, and moves a partition with
   * records to the end.
   */
  recordResponse(entry: CachedPartition, update: PartitionUpdate): boolean {
    const changed =
      update.hasRecords ||
      update.diverging ||
      update.isRedirected ||
      update.highWatermark !== entry.highWatermark ||
      update.logStartOffset !== entry.logStartOffset;
    entry.highWatermark = update.highWatermark;
    entry.logStartOffset = update.logStartOffset;
    if (update.errorCode !== ErrorCode.NONE || update.diverging) {
      // An error is repeated in every response until it clears. A diverging follower ignores the offsets.
      entry.highWatermark = -1;
      return true;
    }
    if (update.hasRecords && this.active.delete(entry)) this.active.add(entry);
    return changed;
  }
}

function isSameReader(reader: SessionReader, other: SessionReader): boolean {
  return (
    reader.replicaId === other.replicaId &&
    reader.brokerEpoch === other.brokerEpoch &&
    reader.aclVersion === other.aclVersion &&
    reader.isBroker === other.isBroker
  );
}
