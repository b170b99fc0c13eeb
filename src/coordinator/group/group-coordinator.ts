/**
 * A broker's group coordinator. It runs group API operations on the group's partition of `__consumer_offsets`, if this
 * broker leads that partition. Errors are returned in the form that each API's response uses.
 */

import { AssertionFailure } from '../../base/assert.ts';
import type { Histogram } from '../../base/histogram.ts';
import { chunksOf } from '../../base/lists.ts';
import type { Logger } from '../../base/logger.ts';
import { ITEMS_PER_STEP, type PureSteps } from '../../base/steps.ts';
import { tryOr } from '../../base/try-or.ts';
import type { MetadataDelta } from '../../metadata/delta.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { VerificationGuard } from '../../protocol/batch/append-origin.ts';
import { isLargeMessage } from '../../protocol/codec.ts';
import { ErrorCode, isCoordinatorGone } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import { TurnPacer } from '../../runtime/scheduling/turn-pacer.ts';
import type { Coordinator, CoordinatorOptions, CoordinatorServices, StateSize } from '../coordinator.ts';
import { asCoordinatorError } from '../coordinator-error.ts';
import { CoordinatorRuntime } from '../coordinator-runtime.ts';
import type { IdleFilter, TransactionalWrite } from '../coordinator-shard.ts';
import { withPrefix } from '../log-prefix.ts';
import { collectListing } from '../packing/listing.ts';
import type { EndOfTransaction } from '../partition-coordinator.ts';
import type { PartitionLoader } from '../partition-writer.ts';
import { type JoinResult, joinError, type SyncResult, syncError } from './classic/classic-member.ts';
import type { JoinRequest } from './classic/join-group.ts';
import type { HeartbeatRequest, LeavingMember, LeftMember, Membership, SyncRequest } from './classic/membership.ts';
import { ConsumerGroups } from './consumer/consumer-groups.ts';
import { TopicPatterns } from './consumer/topic-patterns.ts';
import type { FetchingMember } from './group.ts';
import type { GroupCoordinatorConfig } from './group-config.ts';
import { type GroupContext, type GroupOutcome, groupContext, groupResult, type Requester } from './group-context.ts';
import { growthOf } from './group-memory.ts';
import type { DescribedGroup, GroupFilter, ListedGroup } from './group-queries.ts';
import { GROUP_RECORD_SERDE, type GroupRecord } from './group-records.ts';
import { GroupShard } from './group-shard.ts';
import { deleteIdleGroups, idleGroups } from './idle-groups.ts';
import type {
  CommitRequest,
  CommitTopic,
  FetchedTopic,
  FetchTopic,
  PartitionsResult,
} from './offsets/group-offsets.ts';
import { reportHangingOffsets } from './offsets/missing-markers.ts';
import { expireOffsets, tombstonesOf } from './offsets/offset-expiration.ts';
import type { StoredGroup } from './packed-groups.ts';
import { ShareGroups } from './share/share-groups.ts';
import { StreamsGroups } from './streams/streams-groups.ts';
import { TopologyDescriptions } from './streams/topology-descriptions.ts';

/** Classic-protocol members may belong to a consumer group. */
function membersOf(shard: GroupShard, groupId: string): Pick<Membership, 'sync' | 'heartbeat' | 'leave'> {
  return shard.classicMembers.serves(groupId) ? shard.classicMembers : shard.membership;
}

function packedIds({ packed }: GroupContext, matches: (stored: StoredGroup) => boolean): Iterable<string[]> {
  return packed.snapshot().map((page) => page.filter(matches).map(({ group }) => group.groupId));
}

/** Many offsets, or an assignment or subscription with many topics. */
function isWide(records: readonly GroupRecord[]): boolean {
  return (
    records.length > 4 * ITEMS_PER_STEP ||
    records.some(({ kind, value }) => kind !== 'offset-commit' && isLargeMessage(value))
  );
}

export interface GroupCoordinatorOptions
  extends CoordinatorOptions,
    Pick<CoordinatorServices, 'sharePersister' | 'endOffsetOf'> {
  /** Read on each use. */
  readonly config: () => GroupCoordinatorConfig;
}

export interface LeaveResult {
  readonly errorCode: number;
  readonly members: readonly LeftMember[];
}

export class GroupCoordinator implements Coordinator {
  readonly #options: GroupCoordinatorOptions;
  readonly #logger: Logger;
  readonly #runtime: CoordinatorRuntime<GroupShard, GroupRecord>;
  readonly #patterns: TopicPatterns;
  readonly consumers: ConsumerGroups;
  readonly streams: StreamsGroups;
  readonly shares: ShareGroups;
  #expiration: TimerHandle | null = null;
  #isActive = true;

  constructor(options: GroupCoordinatorOptions) {
    this.#options = options;
    const { logger, nodeId } = options;
    this.#logger = withPrefix(
      logger.named('org.apache.kafka.coordinator.group.GroupCoordinatorService'),
      `[GroupCoordinator id=${nodeId}]`,
    );
    this.#patterns = new TopicPatterns(options.timers, options.startThread);
    this.#runtime = this.#makeRuntime();
    const write = async <Response>(groupId: string, operation: (shard: GroupShard) => GroupOutcome<Response>) => {
      this.#requireActive();
      return this.write(groupId, operation);
    };
    this.consumers = new ConsumerGroups({
      write: (groupId, operation) => write(groupId, ({ consumers }) => operation(consumers)),
      describe: (...description) => this.#describe(...description),
      patterns: this.#patterns,
      assignors: () => options.config().consumer.assignors,
    });
    const read = <Result>(groupId: string, query: (context: GroupContext) => Result): Result => {
      this.#requireActive();
      return this.#runtime.read(options.partitionOf(groupId), ({ context }) => query(context));
    };
    const { keepsTopologyDescriptions } = options.config().streams;
    this.streams = new StreamsGroups({
      write: (groupId, operation) => write(groupId, ({ streams }) => operation(streams)),
      read,
      descriptions: keepsTopologyDescriptions ? new TopologyDescriptions(options.clock, this.#logger) : null,
      describe: (...description) => this.#describe(...description),
    });
    this.shares = new ShareGroups({
      write,
      read,
      describe: (...description) => this.#describe(...description),
      time: options,
      persister: options.sharePersister,
      endOffsetOf: options.endOffsetOf,
      logger: this.#logger,
      onBug: options.onBug,
    });
    this.#scheduleExpiration();
    this.#logger.info('Startup complete.');
  }

  get loadTimes(): Histogram {
    return this.#runtime.loadTimes;
  }

  get size(): StateSize {
    return {
      count: this.#runtime.sum(({ context }) => context.groups.size + context.packed.size),
      bytes: this.#runtime.sum(({ context }) => context.packed.shardBytes),
    };
  }

  /** Returns what joining the group or committing to it would add. Returns null for ordinary use, or if its partition is not loaded. */
  growthOf(groupId: string, commits: readonly CommitTopic[]): StateSize | null {
    const partition = this.#options.partitionOf(groupId);
    return tryOr(() => this.#runtime.read(partition, ({ context }) => growthOf(context, groupId, commits)), null);
  }

  // Notifications from the broker.

  /** Called when this broker becomes the leader of a partition of `__consumer_offsets` at this epoch. */
  onElected(partition: number, leaderEpoch: number, loader: PartitionLoader): void {
    this.#runtime.onElected(partition, leaderEpoch, loader);
  }

  /** Called when this broker no longer leads the partition. A notification older than its own election is ignored. */
  onResigned(partition: number, leaderEpoch?: number): void {
    this.#runtime.onResigned(partition, leaderEpoch);
  }

  /** Deletes the offsets of deleted topics. A topic that is only absent from a snapshot may return. */
  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    this.#runtime.onMetadataUpdate(delta, image);
    if (delta.deletedTopics.size === 0) return;
    const topics = [...delta.deletedTopics.values()];
    const operation = (shard: GroupShard, groupIds: Iterable<string>) =>
      shard.offsets.onTopicsDeleted(topics, delta.isInferred, groupIds);
    const hasTopic = (names: { has(name: string): boolean }): boolean => topics.some(({ name }) => names.has(name));
    this.#runtime.submitToAll('topics-deleted', (shard) => operation(shard, shard.context.offsets.groups()));
    this.#runtime.submitSweep('topics-deleted', {
      pagesOf: ({ context }) =>
        hasTopic(context.packed.topics) ? packedIds(context, ({ offsets }) => hasTopic(offsets())) : [],
      operation,
    });
    if (delta.isInferred) return;
    const topicIds = new Set(topics.map(({ id }) => id));
    this.#runtime.submitToAll('share-topics-deleted', (shard) => shard.shareOffsets.onTopicsDeleted(topicIds));
  }

  /** Fails waiting requests with NOT_COORDINATOR, and later ones with COORDINATOR_NOT_AVAILABLE. */
  shutdown(): void {
    if (!this.#isActive) return;
    this.#logger.info('Shutting down.');
    this.#isActive = false;
    this.#expiration?.cancel();
    this.#patterns.close();
    this.#runtime.close();
    this.#logger.info('Shutdown complete.');
  }

  // Client requests.

  /** Resolves when the member's new generation begins, which may take minutes. */
  joinGroup(requester: Requester, request: JoinRequest): Promise<JoinResult> {
    const { memberId, groupId, sessionTimeoutMs } = request;
    const { minSessionTimeoutMs, maxSessionTimeoutMs } = this.#options.config();
    if (!this.#isActive) return Promise.resolve(joinError(ErrorCode.COORDINATOR_NOT_AVAILABLE, memberId));
    if (groupId === '') return Promise.resolve(joinError(ErrorCode.INVALID_GROUP_ID, memberId));
    if (sessionTimeoutMs < minSessionTimeoutMs || sessionTimeoutMs > maxSessionTimeoutMs) {
      return Promise.resolve(joinError(ErrorCode.INVALID_SESSION_TIMEOUT, memberId));
    }
    return new Promise((resolve, reject) => {
      this.write(groupId, (shard) => {
        const members = shard.classicMembers.serves(groupId) ? shard.classicMembers : shard.joins;
        return members.join(requester, request, resolve);
      })
        .catch((error: unknown) => resolve(joinError(this.#codeOf('classic-group-join', error))))
        .catch(reject);
    });
  }

  /** Resolves when the leader has sent the assignment. */
  syncGroup(request: SyncRequest): Promise<SyncResult> {
    if (!this.#isActive) return Promise.resolve(syncError(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    if (request.groupId === '') return Promise.resolve(syncError(ErrorCode.INVALID_GROUP_ID));
    return new Promise((resolve, reject) => {
      this.write(request.groupId, (shard) => membersOf(shard, request.groupId).sync(request, resolve))
        .catch((error: unknown) => resolve(syncError(this.#codeOf('classic-group-sync', error))))
        .catch(reject);
    });
  }

  /** Resolves with the error code. */
  async heartbeat(request: HeartbeatRequest): Promise<number> {
    const rejection = this.#validate(request.groupId);
    if (rejection !== ErrorCode.NONE) return rejection;
    try {
      return await this.write(request.groupId, (shard) => membersOf(shard, request.groupId).heartbeat(request));
    } catch (error) {
      const code = this.#codeOf('classic-group-heartbeat', error);
      // While the group is loading, its members count as alive.
      return code === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? ErrorCode.NONE : code;
    }
  }

  async leaveGroup(groupId: string, members: readonly LeavingMember[]): Promise<LeaveResult> {
    const rejection = this.#validate(groupId);
    if (rejection !== ErrorCode.NONE) return { errorCode: rejection, members: [] };
    try {
      const left = await this.write(groupId, (shard) => membersOf(shard, groupId).leave(groupId, members));
      return { errorCode: ErrorCode.NONE, members: left };
    } catch (error) {
      return { errorCode: this.#codeOf('classic-group-leave', error), members: [] };
    }
  }

  #describe<Group>(
    groupIds: readonly string[],
    describe: (context: GroupContext, groupId: string) => Group,
    reject: (groupId: string, errorCode: number, errorMessage: string | null) => Group,
  ): Group[] {
    return groupIds.map((groupId) => {
      if (groupId === '') return reject(groupId, ErrorCode.INVALID_GROUP_ID, null);
      try {
        this.#requireActive();
        return this.#runtime.read(this.#options.partitionOf(groupId), ({ context }) => describe(context, groupId));
      } catch (error) {
        return reject(groupId, this.#codeOf('group-describe', error), null);
      }
    });
  }

  /** Throws a KafkaError if the whole commit is rejected. An empty group id is allowed, as in Kafka. */
  async commitOffsets(apiVersion: number, request: CommitRequest): Promise<readonly PartitionsResult[]> {
    this.#requireActive();
    return this.write(request.groupId, (shard) => shard.offsets.commit(apiVersion, request));
  }

  /**
   * TxnOffsetCommit: the offsets take effect when the transaction commits. `verify` receives the target partition of
   * `__consumer_offsets`, ensures that it is part of the transaction, and resolves with the log's verification guard.
   * Throws a KafkaError if the whole commit is rejected.
   */
  async commitTransactionalOffsets(
    apiVersion: number,
    request: CommitRequest,
    producer: Pick<TransactionalWrite, 'producerId' | 'producerEpoch'>,
    verify: (partition: number) => Promise<VerificationGuard | null>,
  ): Promise<readonly PartitionsResult[]> {
    const rejection = this.#validate(request.groupId);
    if (rejection !== ErrorCode.NONE) throw new KafkaError(rejection, 'the offsets cannot be committed');
    const partition = this.#options.partitionOf(request.groupId);
    const guard = await verify(partition).catch((error: unknown) => {
      throw error instanceof KafkaError ? asCoordinatorError(error) : error;
    });
    return this.#runtime.write(partition, (shard) => shard.offsets.commitInTransaction(apiVersion, request), {
      ...producer,
      guard,
    });
  }

  /**
   * Writes a transaction's end marker to a partition of `__consumer_offsets`, which applies or drops the producer's
   * offsets. Resolves once the marker is committed. Rejects with a KafkaError that the sender of markers understands.
   */
  async completeTransaction(partition: number, marker: EndOfTransaction): Promise<void> {
    if (!this.#isActive) throw new KafkaError(ErrorCode.NOT_LEADER_OR_FOLLOWER, 'The coordinator is shut down.');
    try {
      await this.#runtime.completeTransaction(partition, marker);
    } catch (error) {
      if (!(error instanceof KafkaError) || !isCoordinatorGone(error.code)) throw error;
      throw new KafkaError(ErrorCode.NOT_LEADER_OR_FOLLOWER, error.message, { cause: error });
    }
  }

  /** If `topics` is null, returns all of the group's committed offsets. Throws a KafkaError. */
  async fetchOffsets(
    groupId: string,
    topics: readonly FetchTopic[] | null,
    requireStable: boolean,
    member?: FetchingMember,
  ): Promise<readonly FetchedTopic[]> {
    this.#requireActive();
    const fetch = (shard: GroupShard) => {
      if (member !== undefined) shard.offsets.checkFetch(groupId, member, requireStable);
      return topics === null
        ? shard.offsets.fetchAll(groupId, requireStable)
        : shard.offsets.fetch(groupId, topics, requireStable);
    };
    // Stable offsets include commits in progress, so the response waits for them.
    if (requireStable) return this.write(groupId, (shard) => groupResult(fetch(shard)));
    return this.#runtime.read(this.#options.partitionOf(groupId), fetch);
  }

  /** Throws a KafkaError if the whole request is rejected. */
  async deleteOffsets(
    groupId: string,
    topics: readonly { readonly name: string; readonly partitions: readonly number[] }[],
  ): Promise<readonly PartitionsResult[]> {
    const rejection = this.#validate(groupId);
    if (rejection !== ErrorCode.NONE) throw new KafkaError(rejection, 'the offsets cannot be deleted');
    return this.write(groupId, (shard) => shard.offsets.delete(groupId, topics));
  }

  /**
   * Lists the groups of all partitions that this broker leads. Throws COORDINATOR_LOAD_IN_PROGRESS while any is
   * loading.
   */
  listGroups(filter: GroupFilter): PureSteps<ListedGroup[]> {
    this.#requireActive();
    const shards = this.#runtime.readAll((shard) => shard.queries.list(filter));
    return collectListing(shards, this.#options.maxListed);
  }

  /** A group is idle if it has no members. See `IdleIds`. */
  async deleteIdle(isSelected: IdleFilter, isDone?: () => boolean): Promise<string[]> {
    const pagesOf = ({ context }: GroupShard) => idleGroups(context, isSelected);
    return (await this.#runtime.sweep({ pagesOf, operation: deleteIdleGroups, isDone })).flat();
  }

  describeGroups(apiVersion: number, groupIds: readonly string[]): DescribedGroup[] {
    return groupIds.map((groupId) => {
      try {
        this.#requireActive();
        return this.#runtime.read(this.#options.partitionOf(groupId), (shard) =>
          shard.queries.describe(apiVersion, groupId),
        );
      } catch (error) {
        return {
          errorCode: this.#codeOf('describe-groups', error),
          errorMessage: null,
          groupId,
          groupState: '',
          protocolType: '',
          protocolData: '',
          members: [],
        };
      }
    });
  }

  /** Resolves with the error code of each group. */
  async deleteGroups(groupIds: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const results = new Map<string, number>();
    const byPartition = Map.groupBy(new Set(groupIds), (groupId) => this.#options.partitionOf(groupId));
    const deleteFrom = async (partition: number, ids: readonly string[]): Promise<void> => {
      try {
        this.#requireActive();
        const kept = await this.#deleteShareStates(partition, ids);
        for (const [groupId, errorCode] of kept) results.set(groupId, errorCode);
        const left = ids.filter((groupId) => !kept.has(groupId));
        const deleted = await this.#runtime.write(partition, (shard) => shard.queries.delete(left));
        for (const [groupId, errorCode] of deleted) results.set(groupId, errorCode);
      } catch (error) {
        const errorCode = this.#codeOf('delete-groups', error);
        for (const groupId of ids) results.set(groupId, errorCode);
      }
    };
    const pacer = new TurnPacer(this.#options.timers, ITEMS_PER_STEP);
    const deletions: Promise<void>[] = [];
    for (const [partition, all] of byPartition) {
      for (const ids of chunksOf(all, ITEMS_PER_STEP)) {
        deletions.push(pacer.start(() => deleteFrom(partition, ids), ids.length));
      }
    }
    await Promise.all(deletions);
    return results;
  }

  /** Deletes the groups' state at the share coordinators. Returns error codes for the groups where that failed. */
  async #deleteShareStates(partition: number, groupIds: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const states = await this.#runtime.write(partition, (shard) => shard.shareOffsets.beginDeletingGroups(groupIds));
    return this.shares.offsets.deleteAll(states);
  }

  /** The loaded shards, for reading only. Throws a KafkaError while one is loading. */
  get shards(): readonly GroupShard[] {
    return this.#runtime.readAll((shard) => shard);
  }

  /** Runs an operation on the group's shard, and resolves once its records are committed. Rejects with a KafkaError. */
  write<Response>(groupId: string, operation: (shard: GroupShard) => GroupOutcome<Response>): Promise<Response> {
    return this.#runtime.write(this.#options.partitionOf(groupId), operation);
  }

  #validate(groupId: string): number {
    if (!this.#isActive) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    return groupId === '' ? ErrorCode.INVALID_GROUP_ID : ErrorCode.NONE;
  }

  #requireActive(): void {
    if (this.#isActive) return;
    throw new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'The coordinator is not available.');
  }

  /**
   * Returns the error code for a thrown error. Unexpected errors are logged. A failed assertion is a bug and is
   * rethrown.
   */
  #codeOf(operation: string, error: unknown): number {
    if (error instanceof AssertionFailure) throw error;
    if (error instanceof KafkaError) return error.code;
    this.#logger.error(`Operation ${operation} hit an unexpected exception`, error);
    return ErrorCode.UNKNOWN_SERVER_ERROR;
  }

  #scheduleExpiration(): void {
    const { timers, config } = this.#options;
    const intervalMs = config().offsetsRetentionCheckIntervalMs;
    this.#expiration = timers.after(
      intervalMs,
      () => {
        this.#runtime.submitToAll('group-expiration', ({ context }) => {
          reportHangingOffsets(context);
          return expireOffsets(context, new Set(Array.from(context.groups.all(), ({ groupId }) => groupId)));
        });
        this.#runtime.submitSweep('group-expiration', {
          pagesOf: ({ context }) =>
            packedIds(context, ({ group, offsets }) => tombstonesOf(context, group, offsets()).length > 0),
          operation: ({ context }, groupIds) => expireOffsets(context, groupIds),
        });
        this.#scheduleExpiration();
      },
      { unref: true },
    );
  }

  #makeRuntime(): CoordinatorRuntime<GroupShard, GroupRecord> {
    const { nodeId, clock, timers, random, logger, config, writer, onBug } = this.#options;
    return new CoordinatorRuntime({
      topic: '__consumer_offsets',
      clock,
      timers,
      random,
      partitionLogger: (partition) =>
        withPrefix(
          logger.named('org.apache.kafka.coordinator.group.GroupMetadataManager'),
          `[GroupCoordinator id=${nodeId} topic=__consumer_offsets partition=${partition}]`,
        ),
      writer,
      serde: GROUP_RECORD_SERDE,
      isWide,
      unpackedBytes: this.#options.unpackedBytes,
      build: (context) => new GroupShard(groupContext(context, config, this.#patterns)),
      commitTimeoutMs: () => config().offsetCommitTimeoutMs,
      baseSequence: 0,
      compressionCodec: () => config().offsetsTopicCompressionCodec,
      onBug,
    });
  }
}
