/**
 * The loop that fetches all partitions followed from one leader: send a request, append the response, repeat.
 *
 * Invariants: one request is in flight at a time, and its records are in the logs (and on disk, if `flush.messages`
 * requires it) before the next request acknowledges them. A response is used only for partitions whose leader epoch and
 * log end offset are unchanged. A failing partition does not affect the others. Memory use is one response.
 */

import { backoffMs } from '../../base/backoff.ts';
import type { Logger } from '../../base/logger.ts';
import { causeText } from '../../base/logger.ts';
import { PartitionMap } from '../../base/partition-map.ts';
import { RecentRate } from '../../base/recent-rate.ts';
import { FetchSessionHandler, type SessionFetch } from '../../network/client/fetch-session-handler.ts';
import { reasonOf } from '../../network/client/link.ts';
import { upgradeFetchedRecords } from '../../protocol/batch/fetched-formats.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Runtime, TimerHandle } from '../../runtime/runtime.ts';
import { pause, unlessLate } from '../../runtime/scheduling/deadline.ts';
import { isOutOfSpace } from '../../storage/log/log-context.ts';
import type { RemoteStart } from '../../storage/log/open-log-options.ts';
import { contiguousEnd, type UnifiedLog } from '../../storage/log/unified-log.ts';
import type { Partition } from '../partition/partition.ts';
import { appendFetched, followOffsets } from '../partition/partition-follower.ts';
import type { RemoteTier } from '../partition/remote-tier.ts';
import { visitPartitions } from './fetched-partitions.ts';
import type { FetchSettings } from './fetcher-settings.ts';
import { FollowedPartition } from './followed-partition.ts';
import type {
  LeaderEndpoint,
  PartitionResponse,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
} from './leader-endpoint.ts';
import { resetOutOfRange } from './out-of-range.ts';
import { type ReconcileOptions, reconcileLog } from './reconcile-log.ts';

export interface ReplicaFetcherOptions {
  readonly nodeId: number;
  readonly leaderId: number;
  readonly leader: LeaderEndpoint;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly settings: () => FetchSettings;
  readonly quota: FollowerQuota;
  /** Writes a log directory's recovery points after a truncation. Resolves with false if its disk was full. */
  readonly checkpoint: (directory: string) => Promise<boolean>;
  /** Truncated logs whose lowered recovery point has not been written yet. Shared by all fetchers. */
  readonly unwritten: WeakSet<UnifiedLog>;
  readonly handovers?: ReconcileOptions['handovers'];
}

/** The quota shared by the throttled partitions of all fetchers (KIP-73). */
export interface FollowerQuota {
  readonly isExceeded: boolean;
  record(bytes: number): void;
}

/** The leader epoch given to messages from before Kafka 0.11, which have none. */
const FIRST_EPOCH = 0;

/**
 * The first backoff after an error. It is short because a leader may learn of its election just after its followers.
 */
const FIRST_BACKOFF_MS = 20;
/** Partitions that change leader together do so within this time. */
const CANCEL_DELAY_MS = 5;
/** How long throttled partitions are omitted from requests before the quota is checked again. */
const THROTTLED_MS = 100;
const NO_RECORDS = Buffer.alloc(0);

/** How long a partition is omitted from requests after a full disk rejected its recovery point or its records. */
const FULL_DISK_RETRY_MS = 500;
/**
 * How long other partitions wait for the recovery points of truncated logs, so that one request can include them all.
 */
const CHECKPOINT_MS = 50;
/** How long other partitions wait for those whose appends are not complete, for the same reason. */
const APPEND_WAIT_MS = 5;
/** The same if `flush.messages` requires a flush, which takes tens of milliseconds on a healthy disk. */
const FLUSH_WAIT_MS = 250;
/**
 * The longest that the leader may delay a request which omits partitions with incomplete appends. They rejoin with the next
 * request; cancelling this one would cost a new connection for every append.
 */
const INCOMPLETE_FETCH_WAIT_MS = 20;

/** The work that remains after all partitions of a response have been appended. */
interface PendingWork {
  /** Appends that are not complete. Their partitions are omitted from requests until they are. */
  readonly appends: Promise<void>[];
  /** How long the next request waits for them. */
  appendWaitMs: number;
  readonly outOfRange: FollowedPartition[];
  readonly rejected: FollowedPartition[];
  /** Partitions whose logs were truncated below their recovery points. */
  readonly truncated: FollowedPartition[];
}

export class ReplicaFetcher {
  readonly #options: ReplicaFetcherOptions;
  readonly #logger: Logger;
  readonly #session = new FetchSessionHandler<FollowedPartition>(({ key }) => key);
  readonly #followed = new Map<Partition, FollowedPartition>();
  /** The same partitions, by topic id and partition index. */
  readonly #byTopicId = new PartitionMap<FollowedPartition>();
  #isRunning = false;
  #stopped = false;
  /** The number of consecutive requests that got no response from the leader. */
  #failures = 0;
  #pause: { readonly timer: TimerHandle; readonly end: () => void } | null = null;
  /** A request is in flight. The leader may delay it for replica.fetch.wait.max.ms. */
  #isRequestInFlight = false;
  #isCancelled = false;
  #hasDiscardedRecords = false;
  #cancelTimer: TimerHandle | null = null;
  /** The number of partitions whose append is not complete. */
  #incompleteAppends = 0;
  /** The partitions whose new log start offset is being checkpointed. */
  readonly #unreportedStarts = new Set<FollowedPartition>();
  #requestCount = 0;
  readonly #requestRate: RecentRate;

  constructor(options: ReplicaFetcherOptions) {
    this.#options = options;
    this.#logger = options.logger;
    this.#requestRate = new RecentRate(options.runtime.clock.monotonicMs());
  }

  /** Requests per second. */
  get requestRate(): number {
    return this.#requestRate.perSecond(this.#requestCount, this.#options.runtime.clock.monotonicMs()) ?? 0;
  }

  get partitionCount(): number {
    return this.#followed.size;
  }

  /** The largest lag of any partition at its last response, in records. */
  get maxLag(): number {
    let max = 0;
    for (const { lag } of this.#followed.values()) if (lag !== null && lag > max) max = lag;
    return max;
  }

  follow(partition: Partition, leaderEpoch: number): void {
    const known = this.#followed.get(partition);
    if (known?.leaderEpoch === leaderEpoch) return;
    const followed = known ?? new FollowedPartition(partition, leaderEpoch);
    followed.followEpoch(leaderEpoch);
    this.#followed.set(partition, followed);
    this.#byTopicId.set(followed.topicId, followed.id, followed);
    if (this.#options.unwritten.has(followed.log)) this.#pausePartitions([followed], FIRST_BACKOFF_MS);
    else this.#admit(followed);
    if (this.#session.size > 0) this.#wake();
    // A partition's first leader has no records yet, so the in-flight request need not be cancelled.
    if (leaderEpoch > 0) this.#scheduleCancel();
  }

  /** After this call, no response changes the partition's log. */
  unfollow(partition: Partition): void {
    const followed = this.#followed.get(partition);
    if (followed === undefined) return;
    this.#followed.delete(partition);
    if (this.#byTopicId.get(followed.topicId, followed.id) === followed) {
      this.#byTopicId.delete(followed.topicId, followed.id);
    }
    this.#session.drop(followed);
  }

  /** After this call the fetcher changes no log. The loop exits once closing the connection has aborted its request. */
  stop(): void {
    this.#stopped = true;
    for (const partition of [...this.#followed.keys()]) this.unfollow(partition);
    this.#cancelTimer?.cancel();
    this.#options.leader.close();
    this.#pause?.end();
  }

  /** Starts the loop, which runs while it has partitions to fetch. */
  #wake(): void {
    this.#pause?.end();
    if (this.#isRunning || this.#stopped) return;
    this.#isRunning = true;
    void this.#run().finally(() => {
      this.#isRunning = false;
      if (this.#session.size > 0) this.#wake();
    });
  }

  /**
   * Cancels the in-flight request, because it omits a partition that has just changed leader and whose writes wait for
   * all followers. The only way to cancel a request is to close the connection.
   */
  #scheduleCancel(): void {
    if (!this.#isRequestInFlight || this.#cancelTimer !== null) return;
    this.#cancelTimer = this.#options.runtime.timers.after(
      CANCEL_DELAY_MS,
      () => {
        this.#cancelTimer = null;
        if (!this.#isRequestInFlight || !this.#session.hasMoved) return;
        this.#isCancelled = true;
        this.#options.leader.drop();
      },
      { unref: true },
    );
  }

  async #run(): Promise<void> {
    // Wait one event-loop turn, so that partitions added together share the first request.
    await new Promise<void>((go) => this.#options.runtime.timers.soon(go));
    while (!this.#stopped && this.#session.size > 0) {
      try {
        await this.#round();
      } catch (error) {
        this.#session.failed();
        this.#options.leader.drop();
        await this.#unreachable(error);
      }
    }
  }

  async #round(): Promise<void> {
    const { leader } = this.#options;
    if (!leader.isOpen) await leader.open();
    if (this.#options.quota.isExceeded) this.#pauseThrottled();
    if (this.#hasDiscardedRecords) this.#pauseForDisks();
    if (this.#stopped || this.#session.size === 0) return;
    const response = await this.#sendFetch();
    if (response === null || this.#stopped) return;
    this.#reached();
    if (response.errorCode !== ErrorCode.NONE) return this.#handleTopLevelError(response.errorCode);
    this.#session.answered(response.sessionId);
    await this.#take(response);
  }

  /** Sends a fetch. Returns null if the request was cancelled. */
  async #sendFetch(): Promise<ReplicaFetchResponse | null> {
    this.#isRequestInFlight = true;
    this.#isCancelled = false;
    try {
      const response = await this.#options.leader.fetch(this.#buildRequest(this.#session.next()));
      this.#requestCount++;
      return await upgradeFetchedRecords(response, FIRST_EPOCH);
    } catch (error) {
      if (!this.#isCancelled) throw error;
      this.#session.failed();
      return null;
    } finally {
      this.#isRequestInFlight = false;
    }
  }

  #buildRequest(fetch: SessionFetch<FollowedPartition>): ReplicaFetchRequest {
    const { waitMaxMs, minBytes, maxBytes, responseMaxBytes } = this.#options.settings();
    const topics = [...Map.groupBy(fetch.members, (member) => member.topicId)];
    const forgotten = [...Map.groupBy(fetch.forgotten, (member) => member.topicId)];
    const awaitsDisk = this.#incompleteAppends > 0 || this.#unreportedStarts.size > 0;
    return {
      maxWaitMs: awaitsDisk ? Math.min(waitMaxMs, INCOMPLETE_FETCH_WAIT_MS) : waitMaxMs,
      minBytes,
      maxBytes: responseMaxBytes,
      isolationLevel: 0,
      sessionId: fetch.sessionId,
      sessionEpoch: fetch.sessionEpoch,
      topics: topics.map(([topicId, members]) => ({
        topicId,
        partitions: members.map((member) => member.nextRequest(maxBytes)),
      })),
      forgottenTopicsData: forgotten.map(([topicId, members]) => ({
        topicId,
        partitions: members.map(({ id }) => id),
      })),
    };
  }

  async #take(response: ReplicaFetchResponse): Promise<void> {
    const after: PendingWork = {
      appends: [],
      appendWaitMs: APPEND_WAIT_MS,
      outOfRange: [],
      rejected: [],
      truncated: [],
    };
    const slices = visitPartitions(this.#options.runtime, response, (topicId, data) => {
      const followed = this.#byTopicId.get(topicId, data.partitionIndex);
      if (followed?.matchesLastRequest && this.#isInSession(followed)) this.#takePartition(followed, data, after);
    });
    for (const turn of slices) await turn;
    await this.#finish(after);
  }

  #takePartition(followed: FollowedPartition, data: PartitionResponse, after: PendingWork): void {
    if (data.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      after.outOfRange.push(followed);
    } else if (data.errorCode === ErrorCode.FENCED_LEADER_EPOCH) {
      this.#logger.info(`${followed.name} is waiting for a leader epoch newer than ${followed.leaderEpoch}`);
      followed.isFenced = true;
      this.#session.drop(followed);
    } else if (data.errorCode === ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE && followed.partition.tier !== null) {
      void this.#restore(followed, followed.partition.tier);
    } else if (data.errorCode !== ErrorCode.NONE) {
      this.#logProblem(followed, `the leader returned ${errorName(data.errorCode)}`, isExpected(data.errorCode));
      after.rejected.push(followed);
    } else if (followed.log.unfinishedWrites !== null) {
      // Retention is still rolling the log. An append would block, so the records are fetched again later.
      this.#admit(followed);
    } else if (followed.log.pausesReplication && ((data.records as Buffer | null)?.length ?? 0) > 0) {
      // Too much is waiting for a slow disk, so the records are fetched again later.
      this.#hasDiscardedRecords = true;
      if (isThrottled(followed)) this.#options.quota.record((data.records as Buffer).length);
      this.#session.put(followed);
    } else {
      this.#takeData(followed, data, after);
    }
  }

  /** The other partitions do not wait for this, because the store may be slow or down. */
  async #restore(followed: FollowedPartition, tier: RemoteTier): Promise<void> {
    const { partition, leaderEpoch } = followed;
    this.#session.drop(followed);
    // The partition may rejoin the session meanwhile. Only the restore for its latest fetch may empty the log.
    const { requestCount } = followed;
    const isCurrent = () =>
      this.#followed.get(partition) === followed &&
      followed.leaderEpoch === leaderEpoch &&
      followed.requestCount === requestCount &&
      this.#session.find(followed.key) === undefined;
    const restart = (start: RemoteStart): void => {
      this.#options.unwritten.add(followed.log);
      followed.log.restartAfterRemote(start);
    };
    const isRestored = await tier.restore(partition, { isCurrent, restart });
    if (!isCurrent()) return;
    if (isRestored) this.#resume([followed]);
    else this.#delay([followed]);
  }

  #takeData(followed: FollowedPartition, data: PartitionResponse, after: PendingWork): void {
    const { recoveryPoint } = followed.log;
    try {
      const { nodeId, handovers } = this.#options;
      const isInSync = followed.partition.isr.includes(nodeId);
      const next = reconcileLog(followed, data, { logger: this.#logger, isInSync, handovers, mayFinishLater: true });
      if (next === 'checkpoint') {
        this.#recordTruncation(followed, after);
        return;
      }
      if (next === 'append') this.#takeRecords(followed, data, after);
      else if (next !== 'refetch') this.#resumeWhenDurable(followed, next);
      else if (followed.log.unfinishedWrites === null) this.#session.put(followed);
      else this.#admit(followed);
    } catch (error) {
      this.#logProblem(followed, causeText(error), false);
      after.rejected.push(followed);
      // Deleting records on the leader is a way to free space here.
      if (isOutOfSpace(error) && data.divergingEpoch.epoch < 0) this.#followOffsets(followed, data);
    }
    if (followed.log.recoveryPoint < recoveryPoint) this.#recordTruncation(followed, after);
  }

  #recordTruncation(followed: FollowedPartition, after: PendingWork): void {
    this.#options.unwritten.add(followed.log);
    after.truncated.push(followed);
  }

  #followOffsets(followed: FollowedPartition, leader: { highWatermark: number; logStartOffset: number }): void {
    followOffsets(followed.partition, leader);
    this.#reportStart(followed);
  }

  /** DeleteRecords on the leader waits for the log start offset, which a fetch reports only once it is durable. */
  #reportStart(followed: FollowedPartition): void {
    if (this.#unreportedStarts.has(followed)) return;
    const { start } = followed.log;
    const { offset } = start;
    const writing = start.checkpoint();
    if (writing === null) {
      if (offset !== followed.reportedLogStart && this.#isInSession(followed)) this.#session.put(followed);
      return;
    }
    this.#unreportedStarts.add(followed);
    void writing.then(async () => {
      if (start.durableOffset < offset) await pause(this.#options.runtime, FULL_DISK_RETRY_MS);
      this.#unreportedStarts.delete(followed);
      if (this.#followed.get(followed.partition) === followed) this.#reportStart(followed);
    });
  }

  #isInSession(followed: FollowedPartition): boolean {
    return this.#session.find(followed.key) === followed;
  }

  #takeRecords(followed: FollowedPartition, data: PartitionResponse, after: PendingWork): void {
    const { log, partition } = followed;
    const records = (data.records as Buffer | null) ?? NO_RECORDS;
    const { bytes, completion } = appendFetched(log, records, followed.leaderEpoch, true);
    this.#followOffsets(followed, data);
    partition.compaction.follow(data);
    partition.metrics.replicationBytesIn += bytes;
    if (bytes > 0 && isThrottled(followed)) this.#options.quota.record(bytes);
    if (!completion.isComplete) {
      after.appends.push(this.#resumeWhenComplete(followed, completion.done, data));
      if (log.isFlushDue) after.appendWaitMs = FLUSH_WAIT_MS;
    } else if (bytes > 0) this.#session.put(followed);
    if (bytes === 0 && records.length > 0) {
      throw new KafkaError(ErrorCode.CORRUPT_MESSAGE, `received ${records.length} bytes with no batch to append`);
    }
    followed.recordSuccess(data.highWatermark - log.logEndOffset);
  }

  /** A failed append takes the log directory and its partitions offline. On a full disk it is retried later. */
  async #resumeWhenComplete(
    followed: FollowedPartition,
    done: Promise<void>,
    { highWatermark, logStartOffset }: PartitionResponse,
  ): Promise<void> {
    const { partition, leaderEpoch } = followed;
    this.#session.drop(followed);
    this.#incompleteAppends++;
    try {
      await done;
      // The leader does not repeat its offsets, and they could not be adopted beyond the previous log end offset.
      const isCurrent = this.#followed.get(partition) === followed && followed.leaderEpoch === leaderEpoch;
      if (isCurrent) this.#followOffsets(followed, { highWatermark, logStartOffset });
    } catch {
      // The log has reported the failure.
      this.#pausePartitions([followed], FULL_DISK_RETRY_MS);
      return;
    } finally {
      this.#incompleteAppends--;
    }
    this.#resume([followed]);
  }

  async #finish(after: PendingWork): Promise<void> {
    try {
      if (after.outOfRange.length > 0) await this.#reset(after);
    } finally {
      if (after.rejected.length > 0) this.#delay(after.rejected);
      if (after.truncated.length > 0) await this.#checkpointTruncated(after.truncated);
    }
    if (after.appends.length > 0) await this.#waitAtMost(after.appendWaitMs, Promise.all(after.appends));
  }

  async #waitAtMost(timeoutMs: number, work: Promise<unknown>): Promise<void> {
    await unlessLate(this.#options.runtime, timeoutMs, work, null);
  }

  async #reset(after: PendingWork): Promise<void> {
    const { leader } = this.#options;
    const before = after.outOfRange.map(({ log }) => ({ recoveryPoint: log.recoveryPoint, first: log.segments[0] }));
    const isCurrent = (followed: FollowedPartition) => this.#isInSession(followed);
    try {
      const rejected = await resetOutOfRange({ leader, followed: after.outOfRange, isCurrent, logger: this.#logger });
      after.rejected.push(...rejected);
    } finally {
      for (const [i, followed] of after.outOfRange.entries()) {
        const { log } = followed;
        const { recoveryPoint, first } = before[i] as (typeof before)[number];
        if (log.recoveryPoint < recoveryPoint || log.segments[0] !== first) this.#recordTruncation(followed, after);
        else if (isCurrent(followed)) this.#admit(followed);
      }
    }
  }

  /**
   * After a leader fails, many logs are truncated while disks are busy recovering. A checkpoint may then take seconds
   * and must not delay the untruncated partitions, whose acks=all writes all wait for this follower.
   */
  #checkpointTruncated(truncated: readonly FollowedPartition[]): Promise<void> {
    for (const followed of truncated) this.#session.drop(followed);
    return this.#waitAtMost(CHECKPOINT_MS, this.#resumeAfterCheckpoint(truncated));
  }

  /**
   * Recovery trusts everything below the recovery point, so nothing may be appended until the lowered one is written.
   * Partitions on a full disk are paused until there is space.
   */
  #resumeAfterCheckpoint(truncated: readonly FollowedPartition[]): Promise<unknown> {
    const { checkpoint, unwritten } = this.#options;
    const resumeGroup = async ([directory, group]: [string, FollowedPartition[]]): Promise<void> => {
      if (!(await checkpoint(directory))) return this.#pausePartitions(group, FULL_DISK_RETRY_MS);
      for (const { log } of group) unwritten.delete(log);
      this.#resume(group);
      this.#scheduleCancel();
    };
    return Promise.all([...Map.groupBy(truncated, ({ log }) => log.directory)].map(resumeGroup));
  }

  /** Omits these partitions from the next requests, with a backoff that grows on each consecutive failure. */
  #delay(rejected: readonly FollowedPartition[]): void {
    const backoff = { firstMs: FIRST_BACKOFF_MS, maxMs: this.#options.settings().backoffMs };
    const groups = Map.groupBy(rejected, (followed) => backoffMs(backoff, followed.failures));
    for (const [delayMs, group] of groups) {
      for (const followed of group) followed.failures++;
      this.#pausePartitions(group, delayMs);
    }
  }

  /** While the quota is exceeded, pauses throttled replicas that are catching up. In-sync replicas continue. */
  #pauseThrottled(): void {
    const held = this.#session.members().filter((followed) => followed.lag !== 0 && isThrottled(followed));
    if (held.length > 0) this.#pausePartitions(held, THROTTLED_MS);
  }

  /** Stops asking for records that a slow disk has no room for. */
  #pauseForDisks(): void {
    this.#hasDiscardedRecords = false;
    const held = this.#session.members().filter(({ log }) => log.pausesReplication);
    for (const followed of held) this.#session.drop(followed);
    if (held.length > 0) void this.#resumeWhenDiskHasRoom(held);
  }

  async #resumeWhenDiskHasRoom(group: readonly FollowedPartition[]): Promise<void> {
    do await pause(this.#options.runtime, FIRST_BACKOFF_MS, { unref: true });
    while (!this.#stopped && group.every(({ log }) => log.pausesReplication));
    this.#resume(group);
  }

  #pausePartitions(group: readonly FollowedPartition[], delayMs: number): void {
    for (const followed of group) this.#session.drop(followed);
    this.#options.runtime.timers.after(delayMs, () => this.#resume(group), { unref: true });
  }

  #resume(group: readonly FollowedPartition[]): void {
    if (this.#stopped) return;
    const wanted = group.filter(
      (followed) => this.#followed.get(followed.partition) === followed && !followed.isFenced,
    );
    const held = wanted.filter(({ log }) => this.#options.unwritten.has(log));
    if (held.length > 0) void this.#resumeAfterCheckpoint(held);
    for (const followed of wanted) if (!held.includes(followed)) this.#admit(followed);
    if (this.#session.size > 0 && this.#pause === null) this.#wake();
  }

  /**
   * With `flush.messages`, a fetch tells the leader that everything before its offset is on disk, so flush first. This
   * includes records recovered after a crash and records that this broker wrote as leader. The log end offset must also
   * be final, so unfinished writes have to end first.
   */
  #admit(followed: FollowedPartition): void {
    const { log } = followed;
    const pending = log.gaps.checkpointing?.done ?? log.unfinishedWrites;
    const durable = pending ?? (log.recoveryPoint < contiguousEnd(log) ? log.flushIfDue() : null);
    if (durable === null) this.#session.put(followed);
    else this.#resumeWhenDurable(followed, durable);
  }

  #resumeWhenDurable(followed: FollowedPartition, durable: Promise<void>): void {
    this.#session.drop(followed);
    durable.then(
      () => {
        this.#resume([followed]);
        this.#scheduleCancel();
      },
      () => this.#pausePartitions([followed], FULL_DISK_RETRY_MS),
    );
  }

  /** Handles a top-level error, which usually means that the leader has evicted the session. */
  async #handleTopLevelError(code: number): Promise<void> {
    this.#session.refused();
    if (code === ErrorCode.FETCH_SESSION_ID_NOT_FOUND || code === ErrorCode.INVALID_FETCH_SESSION_EPOCH) return;
    await this.#unreachable(new KafkaError(code, errorName(code)));
  }

  async #unreachable(error: unknown): Promise<void> {
    if (this.#stopped) return;
    const { leaderId, settings } = this.#options;
    if (this.#failures === 0) {
      this.#logger.warn(`Cannot fetch from broker ${leaderId}: ${reasonOf(error)}`);
    }
    const backoff = { firstMs: FIRST_BACKOFF_MS, maxMs: settings().backoffMs };
    await this.#sleep(backoffMs(backoff, this.#failures++));
  }

  #reached(): void {
    if (this.#failures > 0) this.#logger.info(`Resumed fetching from broker ${this.#options.leaderId}`);
    this.#failures = 0;
  }

  /** Sleeps for the delay, or until the metadata changes. */
  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        this.#pause = null;
        timer.cancel();
        resolve();
      };
      const timer = this.#options.runtime.timers.after(delayMs, end, { unref: true });
      this.#pause = { timer, end };
    });
  }

  #logProblem(followed: FollowedPartition, text: string, isExpected: boolean): void {
    if (!followed.shouldLog(text)) return;
    const line = `Fetching ${followed.name} from broker ${this.#options.leaderId}: ${text}`;
    if (isExpected) this.#logger.info(line);
    else this.#logger.error(line);
  }
}

function isThrottled({ partition }: FollowedPartition): boolean {
  const throttled = partition.settings().followerThrottled;
  return throttled === 'all' || throttled.has(partition.id);
}

/** Errors that are expected while new metadata has not yet reached the leader or this broker. */
function isExpected(code: number): boolean {
  return (
    code === ErrorCode.NOT_LEADER_OR_FOLLOWER ||
    code === ErrorCode.UNKNOWN_LEADER_EPOCH ||
    code === ErrorCode.UNKNOWN_TOPIC_ID ||
    code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  );
}
