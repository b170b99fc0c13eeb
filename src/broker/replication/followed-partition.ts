/** A partition's state in its fetcher: the leader epoch that it follows, its last request and its recent failures. */
import type { Uuid } from '../../base/uuid.ts';
import { contiguousEnd, type UnifiedLog } from '../../storage/log/unified-log.ts';
import type { Partition } from '../partition/partition.ts';
import type { ReplicaFetchRequest } from './leader-endpoint.ts';

type PartitionRequest = ReplicaFetchRequest['topics'][number]['partitions'][number];

export class FollowedPartition {
  readonly partition: Partition;
  readonly topic: string;
  readonly topicId: Uuid;
  readonly id: number;
  /** Identifies the partition in its fetch session. */
  readonly key: string;
  /** The followed leader's epoch. It also changes when the same leader starts a new epoch. */
  leaderEpoch: number;
  /** The last requested offset. A response to any other request is stale. */
  requestedOffset = -1;
  requestedEpoch = -1;
  requestCount = 0;
  /** The log start offset last reported to the leader. */
  reportedLogStart = -1;
  /** The leader epoch in which the log began to copy the leader's from its start, or -1. See `reconcile-log.ts`. */
  fullCopyEpoch = -1;
  /** The lag behind the leader's high watermark at the last response, or null before the first response. */
  lag: number | null = null;
  /** The number of consecutive failures. */
  failures = 0;
  /** The leader has a newer epoch than this broker knows. Fetching pauses until the metadata delivers it. */
  isFenced = false;
  /** The last problem that was logged. */
  #logged = '';

  constructor(partition: Partition, leaderEpoch: number) {
    this.partition = partition;
    this.topic = partition.topic;
    this.topicId = partition.log.topicId;
    this.id = partition.id;
    this.key = `${this.topicId}:${this.id}`;
    this.leaderEpoch = leaderEpoch;
  }

  /** The current log, which may be replaced by one in another directory at any time. */
  get log(): UnifiedLog {
    return this.partition.log;
  }

  get name(): string {
    return this.partition.name;
  }

  /** The last request still matches the partition's epoch and log end offset, so its response can be used. */
  get matchesLastRequest(): boolean {
    return this.requestedEpoch === this.leaderEpoch && this.requestedOffset === contiguousEnd(this.log);
  }

  /** Returns the partition's part of a fetch request, and remembers it. */
  nextRequest(maxBytes: number): PartitionRequest {
    const { log } = this;
    this.requestCount++;
    this.requestedOffset = contiguousEnd(log);
    this.requestedEpoch = this.leaderEpoch;
    this.reportedLogStart = log.start.durableOffset;
    return {
      partition: this.id,
      currentLeaderEpoch: this.leaderEpoch,
      fetchOffset: this.requestedOffset,
      lastFetchedEpoch: log.gapAt === null ? log.latestEpoch : log.leaderEpochCache.epochFor(log.gapAt - 1),
      logStartOffset: this.reportedLogStart,
      partitionMaxBytes: maxBytes,
    };
  }

  followEpoch(leaderEpoch: number): void {
    this.leaderEpoch = leaderEpoch;
    this.isFenced = false;
    this.failures = 0;
    this.#logged = '';
  }

  recordSuccess(lag: number): void {
    this.lag = Math.max(0, lag);
    this.failures = 0;
    this.#logged = '';
  }

  /** Returns true unless this message was the last one logged for the partition. */
  shouldLog(text: string): boolean {
    if (this.#logged === text) return false;
    this.#logged = text;
    return true;
  }
}
