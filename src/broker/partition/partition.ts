/**
 * A partition hosted by this broker: its log, its state in the cluster metadata, and the requests waiting on it.
 *
 * Invariant: while this broker leads, the high watermark never passes the log end offset of any ISR member, never
 * advances while the ISR is smaller than min(min.insync.replicas, number of replicas), and never decreases. Only the
 * leader appends for producers; other replicas return NOT_LEADER_OR_FOLLOWER.
 */

import type { Logger } from '../../base/logger.ts';
import { SmallSet } from '../../base/small-set.ts';
import { RECOVERED, RECOVERING } from '../../metadata/image.ts';
import { type AppendOrigin, CLIENT_ORIGIN } from '../../protocol/batch/append-origin.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Clock } from '../../runtime/runtime.ts';
import type { AppendResult } from '../../storage/log/append-result.ts';
import type { Completion } from '../../storage/log/completion.ts';
import type { WriteMode } from '../../storage/log/log-writer.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import { type Waiter, type Wakeable, wakeAll } from '../fetch/delayed-fetch.ts';
import type { ThrottledPartitions } from '../replication/replication-quota.ts';
import type { AwaitedFollowers } from './awaited-followers.ts';
import { CommitWaiters } from './commit-waiters.ts';
import { CompactionProgress } from './compaction-progress.ts';
import type { IsrProposal, IsrResult } from './isr-proposal.ts';
import { PartitionReplicas, type PeerBroker } from './partition-replicas.ts';
import { type RemoteReplica, type ReplicaFetch, UNKNOWN_OFFSET } from './remote-replica.ts';
import type { RemoteTier } from './remote-tier.ts';
import { TopicMetrics } from './topic-metrics.ts';

/** The part of the metadata image that applies to a hosted partition. */
export interface PartitionState {
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly elr?: readonly number[];
  readonly leaderRecoveryState: number;
}

/** The topic settings that the broker applies, as opposed to the log. */
export interface TopicSettings {
  readonly minInsyncReplicas: number;
  /** `producer` keeps the compression that the producer chose. */
  readonly compressionType: string;
  readonly compressionLevel: number | undefined;
  /** The topic's throttled replicas (KIP-73), on the leader side and the follower side. */
  readonly leaderThrottled: ThrottledPartitions;
  readonly followerThrottled: ThrottledPartitions;
  /** The topic uses tiered storage, which is not enabled on this broker. */
  readonly lacksRemoteStorage: boolean;
}

export type WithdrawalReason = 'full' | 'stalled' | 'tiered';

/** Dependencies shared by all partitions of a broker. */
export interface PartitionContext {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** `replica.lag.time.max.ms`. */
  maxLagMs(): number;
  /** Returns this broker's epoch, or -1 before it has registered. */
  brokerEpoch(): number;
  /** Returns a broker's registration in the committed metadata. */
  peer(brokerId: number): PeerBroker | undefined;
  /** Requests an ISR change from the controller. */
  propose(proposal: IsrProposal): void;
  /** Records which followers have not yet fetched a partition that this broker leads. */
  readonly awaited?: AwaitedFollowers;
  /** Absent on a broker without tiered storage. */
  readonly tier?: RemoteTier | undefined;
}

const UNKNOWN_STATE: PartitionState = {
  leader: -1,
  leaderEpoch: -1,
  partitionEpoch: -1,
  replicas: [],
  isr: [],
  leaderRecoveryState: RECOVERED,
};

export class Partition implements Wakeable {
  readonly topic: string;
  readonly id: number;
  /** `topic-partition`. */
  readonly name: string;
  /** Fetches, woken when the high watermark, the log start offset or the partition's state changes. */
  readonly waiters = new SmallSet<Waiter>();
  /** Follower fetches, woken on every append, because followers read uncommitted records too. */
  readonly appended: Wakeable = { waiters: new SmallSet<Waiter>() };
  /** The topic's current settings, which can change while the partition is in use. */
  readonly settings: () => TopicSettings;
  /** The topic's metrics, set when the broker starts hosting the partition. */
  metrics = new TopicMetrics();
  /** Set while this replica voluntarily stays out of the ISR, and does not fetch. See Withdrawals. */
  withdrawal: WithdrawalReason | null = null;
  readonly compaction: CompactionProgress = new CompactionProgress(this);
  #log: UnifiedLog;
  readonly #context: PartitionContext;
  readonly #replicas: PartitionReplicas;
  readonly #commitWaiters = new CommitWaiters();
  readonly #lowWatermarkWaiters = new CommitWaiters();
  #state: PartitionState = UNKNOWN_STATE;
  #proposal: IsrProposal | null = null;
  /** The log end offset when this broker became leader in this epoch, or null while it is a follower. */
  #epochStartOffset: number | null = null;
  /** This broker is elected, but does not lead until its log has been compared with remote storage. */
  #awaitsTier = false;
  /** The number of in-flight flushes that appended records are waiting for. */
  #flushes = 0;
  /** The last flush failed. */
  #hasFlushFailed = false;
  /**
   * The error code for all requests after the topic was deleted or the log directory failed. Null while the partition
   * is open.
   */
  #closedWith: number | null = null;

  constructor(options: {
    readonly topic: string;
    readonly id: number;
    readonly log: UnifiedLog;
    readonly partitionContext: PartitionContext;
    readonly settings: () => TopicSettings;
  }) {
    this.topic = options.topic;
    this.id = options.id;
    this.name = `${options.topic}-${options.id}`;
    this.#log = options.log;
    this.replaceLog(options.log);
    this.settings = options.settings;
    this.#context = options.partitionContext;
    const { nodeId } = options.partitionContext;
    this.#replicas = new PartitionReplicas({
      nodeId,
      peer: (id) => options.partitionContext.peer(id),
      maxLagMs: () => options.partitionContext.maxLagMs(),
    });
  }

  get log(): UnifiedLog {
    return this.#log;
  }

  /** Null unless the topic uses tiered storage. */
  get tier(): RemoteTier | null {
    return this.#log.config.isTiered ? (this.#context.tier ?? null) : null;
  }

  /** Replaces the log by its copy in another directory, which holds the same records. */
  replaceLog(replacement: UnifiedLog): void {
    this.#log = replacement;
    replacement.onWriteEnded(this.#onWriteEnded);
    replacement.start.onChange = this.#wakeAllFetches;
    replacement.tombstones.replicas = this.compaction;
    this.#wakeAllFetches();
  }

  get leader(): number {
    return this.#state.leader;
  }

  get leaderEpoch(): number {
    return this.#state.leaderEpoch;
  }

  get partitionEpoch(): number {
    return this.#state.partitionEpoch;
  }

  get isLeader(): boolean {
    return this.#closedWith === null && this.#state.leader === this.#context.nodeId && !this.#awaitsTier;
  }

  get isClosed(): boolean {
    return this.#closedWith !== null;
  }

  /** The ISR that the controller has committed, excluding any pending proposal. */
  get isr(): readonly number[] {
    return this.#replicas.isr;
  }

  /** The brokers that the partition is assigned to. */
  get assigned(): readonly number[] {
    return this.#replicas.assigned;
  }

  /** The minimum ISR size for acks=all. */
  get requiredInsync(): number {
    return Math.min(this.settings().minInsyncReplicas, this.#replicas.assigned.length);
  }

  /** The number of requests waiting for records to be committed, and for records to be deleted. */
  get waitingCounts(): { readonly produce: number; readonly deleteRecords: number } {
    return { produce: this.#commitWaiters.size, deleteRecords: this.#lowWatermarkWaiters.size };
  }

  /** The followers' state, tracked while this broker leads. */
  get followers(): readonly RemoteReplica[] {
    return this.#replicas.remotes;
  }

  /** The first offset of this leader's epoch, or null on a follower. A high watermark below it may be stale. */
  get epochStartOffset(): number | null {
    return this.#epochStartOffset;
  }

  /** The lowest log start offset among the replicas that are live or can be elected. */
  get lowWatermark(): number {
    return this.#replicas.lowWatermark(this.log.logStartOffset);
  }

  /**
   * Applies the partition's state from the metadata. A new leader starts its epoch in the log; a previous leader fails
   * all waiting requests. A state older than the controller's last AlterPartition response is ignored.
   */
  applyState(state: PartitionState): void {
    const before = this.#state;
    if (state.partitionEpoch < before.partitionEpoch) return;
    // Write buffered batches first: they belong to the current epoch, which may end here.
    this.log.writePending();
    const isNewEpoch = state.leaderEpoch !== before.leaderEpoch;
    // A leader's epoch starts at the log end offset, which must be final. A follower's fetcher waits without blocking.
    const startsLeading = state.leader === this.#context.nodeId && (isNewEpoch || this.#epochStartOffset === null);
    if (startsLeading) this.log.finishWrites();
    if (isNewEpoch) this.log.tombstones.limitToLog();
    if (state.partitionEpoch > before.partitionEpoch || isNewEpoch) {
      if (state.leader === this.#context.nodeId) this.#countIsrChange(before, state.isr);
      this.#state = state;
      this.#proposal = null;
      this.#clearAwaitedFollowers();
      this.#replicas.assign(state.replicas, state.isr);
    }
    for (const remote of this.followers) remote.inElr = state.elr?.includes(remote.brokerId) === true;
    const led = before.leader === this.#context.nodeId;
    // The metadata may skip epochs, in which another broker may have led and followers may have truncated their logs.
    const ledContinuously = led && state.leaderEpoch <= before.leaderEpoch + 1;
    if (isNewEpoch) this.#awaitsTier = startsLeading && this.#recoverFromTier(before);
    if (state.leader === this.#context.nodeId && !this.#awaitsTier) this.#lead(isNewEpoch, ledContinuously);
    else this.#followFrom(led);
    this.#wakeAllFetches();
  }

  /** Checks the request's leader epoch (KIP-320) and that this broker is the leader. Returns an error code, or 0. */
  checkLeader(requestEpoch: number): number {
    const rejected = this.checkReplica(requestEpoch);
    if (rejected !== ErrorCode.NONE) return rejected;
    return this.#state.leader === this.#context.nodeId ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /** Like checkLeader, for requests that any replica may serve (KIP-392). */
  checkReplica(requestEpoch: number): number {
    if (this.#closedWith !== null) return this.#closedWith;
    if (this.#awaitsTier) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (requestEpoch >= 0 && requestEpoch < this.#state.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
    return requestEpoch > this.#state.leaderEpoch ? ErrorCode.UNKNOWN_LEADER_EPOCH : ErrorCode.NONE;
  }

  /**
   * Appends one validated batch. With `allReplicas`, the append fails if the ISR is too small. After a `held` append, the
   * caller must call `writePending` in this event-loop turn.
   *
   * The offsets of a failed write are reused. So the caller must either call `onCommitted` before it appends again or
   * yields, or check the completion for an error first.
   */
  append(
    batch: Buffer,
    allReplicas: boolean,
    origin: AppendOrigin = CLIENT_ORIGIN,
    mode: WriteMode = 'immediate',
  ): AppendResult {
    // A leader that is handing over a stalled partition rejects produce requests, instead of queueing their records.
    if (!this.isLeader || this.withdrawal === 'stalled') {
      const code = this.#closedWith ?? ErrorCode.NOT_LEADER_OR_FOLLOWER;
      throw new KafkaError(code, `this broker is not the leader of partition ${this.name}`);
    }
    if (allReplicas && this.#replicas.isr.length < this.requiredInsync) {
      throw new KafkaError(
        ErrorCode.NOT_ENOUGH_REPLICAS,
        `The size of the current ISR : ${this.#replicas.isr.length} is insufficient to satisfy the min.isr requirement of ` +
          `${this.settings().minInsyncReplicas} for partition ${this.name}`,
      );
    }
    const appended = this.log.appendAsLeader(batch, this.#state.leaderEpoch, origin, mode);
    if (appended.completion.isWritten) this.#afterWrite(appended.completion);
    // Waking an idle follower records that it was caught up until now, which must precede any check of its lag.
    else if (this.appended.waiters.size > 0) wakeAll(this.appended);
    return appended;
  }

  /** Writes the held batches, and lets readers and waiting requests see them. */
  writePending(): void {
    this.log.writePending();
    this.recheck();
    if (this.appended.waiters.size > 0) wakeAll(this.appended);
  }

  #afterWrite(completion: Completion): void {
    if (completion.isComplete) this.#advanceHighWatermark();
    else this.#advanceOnceDurable(completion.done);
    if (this.appended.waiters.size > 0) wakeAll(this.appended);
  }

  /** Later records reuse the offsets of a failed write, so nothing may keep waiting for them to be committed. */
  readonly #onWriteEnded = (completion: Completion): void => {
    if (completion.error !== null) this.#commitWaiters.settleAll(ErrorCode.KAFKA_STORAGE_ERROR);
    else if (this.isLeader) this.#afterWrite(completion);
  };

  /** Reports whether records up to `lastOffset` are already committed, so that the request need not wait. */
  isCommitted(lastOffset: number): boolean {
    return this.log.highWatermark > lastOffset;
  }

  /**
   * Calls `settle` with an error code once `lastOffset` is committed or never can be. The caller handles the timeout.
   * `settle` may run inside a follower's fetch, which would miss an append, so it must defer any append.
   */
  onCommitted(lastOffset: number, settle: (errorCode: number) => void): () => void {
    if (this.isCommitted(lastOffset)) {
      settle(ErrorCode.NONE);
      return () => {};
    }
    // A request that arrives after this broker lost leadership must not wait for it to be re-elected.
    if (!this.isLeader) {
      settle(this.#closedWith ?? ErrorCode.NOT_LEADER_OR_FOLLOWER);
      return () => {};
    }
    return this.#commitWaiters.add(lastOffset, settle);
  }

  /**
   * Records a follower's fetch, which shows that the follower has all records below `fetchOffset`. The caller has
   * compared epochs, so the logs match up to there. Returns an error code; on error nothing is recorded.
   */
  remoteFetched(fetch: ReplicaFetch): number {
    if (!this.isLeader) return this.#closedWith ?? ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const remote = this.#replicas.find(fetch.replicaId);
    // The follower may have been assigned by metadata that has not reached this broker yet. It will retry.
    if (!remote) return ErrorCode.UNKNOWN_LEADER_EPOCH;
    if (this.#replicas.isStale(fetch.replicaId, fetch.brokerEpoch)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const { log } = this;
    const leaderEnd = log.logEndOffset;
    if (fetch.fetchOffset > leaderEnd || fetch.fetchOffset < log.logStartOffset) return ErrorCode.OFFSET_OUT_OF_RANGE;
    if (remote.logEndOffset === UNKNOWN_OFFSET) this.#context.awaited?.delete(remote.brokerId, this);
    // A request from an abandoned connection may arrive late. The follower's idle session must then correct it.
    if (remote.isAheadOf(fetch)) wakeAll(this.appended);
    remote.fetched(fetch, leaderEnd);
    if (!remote.inMaximalIsr) this.#maybeExpandIsr(remote);
    if (log.highWatermark < leaderEnd) this.#advanceHighWatermark();
    if (this.#lowWatermarkWaiters.size > 0) this.#settleLowWatermark();
    return ErrorCode.NONE;
  }

  /** Proposes removing members that have lagged for too long from the ISR. Called periodically. */
  maybeShrinkIsr(): void {
    if (!this.isLeader) return;
    const outOfSync =
      this.#proposal === null ? this.#replicas.outOfSync(this.log.logEndOffset, this.#context.clock.monotonicMs()) : [];
    if (outOfSync.length > 0) {
      const { isr } = this.#replicas;
      this.#propose(isr.filter((id) => !outOfSync.includes(id)));
    }
    this.recheck();
  }

  /**
   * Re-checks whether waiting requests can complete: a replica about to join the ISR may have timed out or become
   * ineligible, min.insync.replicas may have been lowered, or a flush that failed on a full disk may now succeed. On an
   * idle partition no fetch or append would trigger this check.
   */
  recheck(): void {
    if (!this.isLeader) return;
    // The disk may have free space again.
    const durable = this.#hasFlushFailed && this.#flushes === 0 ? this.log.flushIfDue() : null;
    if (durable !== null) this.#advanceOnceDurable(durable);
    if (this.log.highWatermark < this.log.logEndOffset) this.#advanceHighWatermark();
    if (this.#lowWatermarkWaiters.size > 0) this.#checkpointStart();
  }

  /** Deletes this replica's records below `offset`, where -1 means the high watermark. Returns the resolved offset. */
  deleteRecordsBefore(offset: number): number {
    const before = offset === -1 ? this.log.highWatermark : offset;
    if (before < 0 || before > this.log.highWatermark) {
      throw new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, `offset ${offset} is above the high watermark`);
    }
    this.log.deleteRecordsBefore(before);
    return before;
  }

  /** Calls `settle` once the records below `offset` are durably deleted, or once this broker no longer leads. */
  onLowWatermark(offset: number, settle: (errorCode: number) => void): () => void {
    const cancel = this.#lowWatermarkWaiters.add(offset - 1, settle);
    this.#checkpointStart();
    return cancel;
  }

  /** Closes the partition after topic deletion or directory failure. Waiting requests fail with `errorCode`. */
  close(errorCode: number): void {
    // Write buffered batches, so the log holds what it would without batching. On a failed disk this write fails.
    this.log.writePending();
    this.#closedWith = errorCode;
    this.#clearAwaitedFollowers();
    this.#settleAll(errorCode);
    this.#wakeAllFetches();
  }

  #recoverFromTier({ leader, isr }: PartitionState): boolean {
    const isUnclean = this.#state.leaderRecoveryState === RECOVERING;
    // A replica that was in sync with a live leader has all records, so a failover never waits for the store.
    if (!isUnclean && !this.#awaitsTier && leader >= 0 && isr.includes(this.#context.nodeId)) return false;
    const lead = (): void => {
      // On a slow disk, a segment roll may have started in the background during the recovery.
      this.log.finishWrites();
      this.#awaitsTier = false;
      this.#lead(true, false);
    };
    return this.tier?.recoverLeader(this, isUnclean, lead) === true;
  }

  #lead(isNewEpoch: boolean, ledBefore: boolean): void {
    const { log } = this;
    const begins = isNewEpoch || this.#epochStartOffset === null;
    if (begins) {
      this.#settleGaps();
      const end = log.logEndOffset;
      log.assignEpochStartOffset(this.#state.leaderEpoch);
      this.#epochStartOffset = end;
      this.#replicas.beginEpoch(!ledBefore, end, this.#context.clock.monotonicMs());
    }
    this.#awaitFollowers();
    // A partition is RECOVERING after an unclean election. The log is final by now, so report the recovery.
    if (this.#state.leaderRecoveryState === RECOVERING && this.#proposal === null) this.#propose(this.#replicas.isr);
    // Records that a crash left unflushed are flushed like newly appended ones.
    const durable = begins ? log.flushIfDue() : null;
    if (durable === null) this.#advanceHighWatermark();
    else this.#advanceOnceDurable(durable);
  }

  #settleGaps(): void {
    try {
      this.log.gaps.accept(this.#state.replicas.length > 1);
      void this.log.gaps.checkpointing?.done.then(() => this.recheck());
    } catch (error) {
      // The disk has failed. The log directory's failure handling does the rest.
      if (!(error instanceof KafkaError)) throw error;
      this.#context.logger.error(error.message);
    }
  }

  /** Registers ISR members that have not yet fetched from this new leader, because acks=all writes wait for them. */
  #awaitFollowers(): void {
    const { awaited } = this.#context;
    if (awaited === undefined) return;
    for (const remote of this.#replicas.remotes) {
      if (remote.inMaximalIsr && remote.logEndOffset === UNKNOWN_OFFSET) awaited.add(remote.brokerId, this);
    }
  }

  #clearAwaitedFollowers(): void {
    for (const remote of this.#replicas.remotes) this.#context.awaited?.delete(remote.brokerId, this);
  }

  #followFrom(ledBefore: boolean): void {
    this.#epochStartOffset = null;
    if (ledBefore) this.#settleAll(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /**
   * With `flush.messages`, records count only once they are on disk. A failed flush takes the log directory offline,
   * except on a full disk, where the next append (possibly a retry) or `recheck` starts another flush.
   */
  #advanceOnceDurable(durable: Promise<void>): void {
    this.#flushes++;
    durable.then(
      () => {
        this.#flushes--;
        this.#hasFlushFailed = false;
        this.#advanceHighWatermark();
      },
      () => {
        this.#flushes--;
        this.#hasFlushFailed = true;
        this.#commitWaiters.settleAll(ErrorCode.KAFKA_STORAGE_ERROR);
      },
    );
  }

  #countIsrChange(before: PartitionState, isr: readonly number[]): void {
    if (before === UNKNOWN_STATE) return;
    if (isr.length < before.isr.length) this.metrics.isrShrinks++;
    else if (isr.length > before.isr.length) this.metrics.isrExpands++;
  }

  #advanceHighWatermark(): void {
    const { log } = this;
    const replicas = this.#replicas;
    if (!this.isLeader || replicas.isr.length < this.requiredInsync) return;
    const leaderEnd = log.logEndOffset;
    const isUnsynced = this.#hasFlushFailed && log.isFlushDue;
    const writtenEnd = this.#flushes > 0 || isUnsynced ? log.recoveryPoint : leaderEnd;
    const ownEnd = Math.min(writtenEnd, log.gaps.checkpointing?.offset ?? writtenEnd);
    const end = replicas.remotes.length === 0 ? ownEnd : replicas.committedEnd(ownEnd, leaderEnd, this.#now);
    if (!log.maybeIncrementHighWatermark(end)) return;
    if (this.waiters.size > 0) wakeAll(this);
    if (this.#commitWaiters.size > 0) this.#commitWaiters.settleBelow(end, ErrorCode.NONE);
  }

  readonly #now = (): number => this.#context.clock.monotonicMs();

  /**
   * Proposes a follower for the ISR once it has all committed records and everything from before this leader's epoch.
   */
  #maybeExpandIsr(remote: RemoteReplica): void {
    if (this.#proposal !== null || this.#epochStartOffset === null) return;
    if (remote.logEndOffset < this.log.highWatermark || remote.logEndOffset < this.#epochStartOffset) return;
    // A replica that was away during a DeleteRecords would serve the deleted records if it were elected.
    if (remote.logStartOffset !== UNKNOWN_OFFSET && remote.logStartOffset < this.log.replicatedStart) return;
    if (!this.#replicas.isEligible(remote)) return;
    this.#propose([...this.#replicas.isr, remote.brokerId]);
  }

  #propose(isr: readonly number[]): void {
    const { nodeId, logger } = this.#context;
    const from = this.#replicas.isr;
    if (isr !== from) {
      logger.info(
        `${isr.length > from.length ? 'Expanding' : 'Shrinking'} ISR of ${this.name} from ${from.join(',')} to ${isr.join(',')}. ` +
          `Leader: (highWatermark: ${this.log.highWatermark}, endOffset: ${this.log.logEndOffset}).`,
      );
    }
    const proposal: IsrProposal = {
      topicId: this.log.topicId,
      partition: this.id,
      leaderEpoch: this.#state.leaderEpoch,
      partitionEpoch: this.#state.partitionEpoch,
      isr: isr.map((brokerId) => ({
        brokerId,
        brokerEpoch: brokerId === nodeId ? this.#context.brokerEpoch() : this.#replicas.brokerEpochOf(brokerId),
      })),
      leaderRecoveryState: RECOVERED,
      isCurrent: () => this.#proposal === proposal && this.#closedWith === null,
      onResult: (result) => this.#proposal === proposal && this.#handleIsrResult(result),
    };
    this.#proposal = proposal;
    this.#replicas.propose(isr);
    this.#context.propose(proposal);
  }

  #handleIsrResult(result: IsrResult): boolean {
    switch (result.errorCode) {
      case ErrorCode.NONE:
        this.#committed(result);
        return false;
      case ErrorCode.OPERATION_NOT_ATTEMPTED:
      case ErrorCode.INELIGIBLE_REPLICA:
        // The controller reports that the partition is unchanged, so the proposal had no effect.
        this.#proposal = null;
        this.#replicas.withdraw();
        this.#advanceHighWatermark();
        return false;
      case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      case ErrorCode.UNKNOWN_TOPIC_ID:
      case ErrorCode.FENCED_LEADER_EPOCH:
      case ErrorCode.INVALID_UPDATE_VERSION:
      case ErrorCode.INVALID_REQUEST:
      case ErrorCode.NEW_LEADER_ELECTED:
        // Newer metadata will follow. The proposal may have been applied, so its members still count until then.
        this.#context.logger.info(`AlterPartition for ${this.name} was rejected: ${errorName(result.errorCode)}`);
        return false;
      default:
        this.#context.logger.warn(`AlterPartition for ${this.name} failed: ${errorName(result.errorCode)}. Retrying.`);
        return true;
    }
  }

  #committed(result: IsrResult): void {
    const state = this.#state;
    // The response is for another leader or epoch, which the metadata will deliver.
    if (result.leaderEpoch !== state.leaderEpoch || result.partitionEpoch < state.partitionEpoch) return;
    const { isr, partitionEpoch, leaderRecoveryState } = result;
    this.#countIsrChange(state, isr);
    this.#state = { ...state, isr, partitionEpoch, leaderRecoveryState };
    this.#proposal = null;
    this.#clearAwaitedFollowers();
    this.#replicas.commit(isr);
    this.#awaitFollowers();
    this.#advanceHighWatermark();
    this.#wakeAllFetches();
  }

  #checkpointStart(): void {
    this.#settleLowWatermark();
    void this.log.start.checkpoint()?.then(() => this.#settleLowWatermark());
  }

  #settleLowWatermark(): void {
    this.#lowWatermarkWaiters.settleBelow(this.#replicas.lowWatermark(this.log.start.durableOffset), ErrorCode.NONE);
  }

  #settleAll(errorCode: number): void {
    this.#commitWaiters.settleAll(errorCode);
    this.#lowWatermarkWaiters.settleAll(errorCode);
  }

  readonly #wakeAllFetches = (): void => {
    wakeAll(this);
    wakeAll(this.appended);
  };
}
