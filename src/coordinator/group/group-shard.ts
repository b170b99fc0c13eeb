/** The groups and offsets of one partition of `__consumer_offsets`, and the replay of its records. */
import type { MetadataDelta } from '../../metadata/delta.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { NO_PRODUCER_ID } from '../../protocol/batch/batch.ts';
import type { CoordinatorShard } from '../coordinator-shard.ts';
import { ClassicGroup } from './classic/classic-group.ts';
import { ClassicGroups } from './classic/classic-groups.ts';
import { JoinGroup } from './classic/join-group.ts';
import { Membership } from './classic/membership.ts';
import { Rebalance } from './classic/rebalance.ts';
import { ClassicMembers } from './consumer/classic-members.ts';
import { ConsumerHeartbeat } from './consumer/consumer-heartbeat.ts';
import { CONSUMER_RECORDS } from './consumer/consumer-records.ts';
import { ConsumerReplay } from './consumer/consumer-replay.ts';
import { Fencing } from './consumer/fencing.ts';
import { GroupReconciler } from './consumer/group-reconciler.ts';
import type { GroupContext } from './group-context.ts';
import { GroupQueries } from './group-queries.ts';
import type { GroupRecord, OffsetCommitRecord } from './group-records.ts';
import { GroupOffsets } from './offsets/group-offsets.ts';
import { dropEndedOffsets, reportHangingOffsets } from './offsets/missing-markers.ts';
import { LoadRepair } from './repair/load-repair.ts';
import { ShareHeartbeat } from './share/share-heartbeat.ts';
import { ShareInitialization } from './share/share-initialization.ts';
import { ShareOffsetChanges } from './share/share-offset-changes.ts';
import { SHARE_RECORDS } from './share/share-records.ts';
import { ShareReplay } from './share/share-replay.ts';
import { ShareSessions } from './share/share-sessions.ts';
import { StreamsHeartbeat } from './streams/streams-heartbeat.ts';
import { STREAMS_RECORDS } from './streams/streams-records.ts';
import { StreamsReplay } from './streams/streams-replay.ts';
import { StreamsSessions } from './streams/streams-sessions.ts';

export class GroupShard implements CoordinatorShard<GroupRecord> {
  readonly context: GroupContext;
  readonly rebalance: Rebalance;
  readonly joins: JoinGroup;
  readonly membership: Membership;
  readonly offsets: GroupOffsets;
  readonly queries: GroupQueries;
  readonly consumers: ConsumerHeartbeat;
  readonly classicMembers: ClassicMembers;
  readonly streams: StreamsHeartbeat;
  readonly shares: ShareHeartbeat;
  readonly shareInitialization: ShareInitialization;
  readonly shareOffsets: ShareOffsetChanges;
  readonly #classicGroups: ClassicGroups;
  readonly #consumerReplay: ConsumerReplay;
  readonly #fencing: Fencing;
  readonly #reconciler: GroupReconciler;
  readonly #streamsReplay: StreamsReplay;
  readonly #streamsSessions: StreamsSessions;
  readonly #shareReplay: ShareReplay;
  readonly #shareSessions: ShareSessions;
  /** Null once the partition is loaded. */
  #repair: LoadRepair | null;

  constructor(context: GroupContext) {
    this.context = context;
    this.#repair = new LoadRepair(context);
    const rebalance = new Rebalance(context);
    this.rebalance = rebalance;
    this.joins = new JoinGroup(context, rebalance);
    this.membership = new Membership(context, rebalance);
    this.offsets = new GroupOffsets(context, rebalance);
    this.queries = new GroupQueries(context, this.offsets);
    this.#classicGroups = new ClassicGroups(context, rebalance);
    this.#consumerReplay = new ConsumerReplay(context);
    this.#fencing = new Fencing(context, (groupId, mustRebalance) =>
      this.#classicGroups.onDowngraded(groupId, mustRebalance),
    );
    this.#reconciler = new GroupReconciler(context, this.#fencing);
    this.consumers = new ConsumerHeartbeat(context, this.#fencing, this.#reconciler);
    this.classicMembers = new ClassicMembers(context, this.#fencing, this.#reconciler);
    this.#streamsReplay = new StreamsReplay(context);
    this.#streamsSessions = new StreamsSessions(context);
    this.streams = new StreamsHeartbeat(context, this.#streamsSessions);
    this.#shareReplay = new ShareReplay(context);
    this.#shareSessions = new ShareSessions(context);
    this.shareInitialization = new ShareInitialization(context);
    this.shareOffsets = new ShareOffsetChanges(context, this.shareInitialization);
    this.shares = new ShareHeartbeat(context, this.#shareSessions, this.shareInitialization);
  }

  replay(offset: number, producerId: number, record: GroupRecord, timestampMs: number): void {
    // Most loaded records are offsets, which `observe` would slow down.
    if (record.kind === 'offset-commit') this.#replayOffset(offset, producerId, record);
    else if (this.#repair === null) this.#replayGroup(offset, record, timestampMs);
    else this.#repair.observe(offset, record, () => this.#replayGroup(offset, record, timestampMs));
  }

  #replayGroup(offset: number, record: GroupRecord, timestampMs: number): void {
    if (CONSUMER_RECORDS.has(record)) {
      this.#consumerReplay.replay(offset, record, timestampMs);
      if (record.kind === 'consumer-epoch' && record.value === null) this.#classicGroups.onConsumerGroupRemoved(offset);
      return;
    }
    if (STREAMS_RECORDS.has(record)) {
      this.#streamsReplay.replay(offset, record, timestampMs);
      return;
    }
    if (SHARE_RECORDS.has(record)) {
      this.#shareReplay.replay(offset, record);
      return;
    }
    if (record.kind === 'group-metadata') this.#classicGroups.replay(offset, record);
  }

  replayEndTransactionMarker(offset: number, producerId: number, isCommit: boolean): void {
    this.context.offsets.endTransaction(offset, producerId, isCommit);
  }

  onMissingMarker(producerId: number): void {
    dropEndedOffsets(this.context, producerId);
  }

  onLoaded(): void {
    const { timeline, clock } = this.context;
    this.#repair?.finish((record) => this.#replayGroup(timeline.committedOffset, record, clock.nowMs()));
    this.#repair = null;
    reportHangingOffsets(this.context);
    this.#classicGroups.onLoaded();
    this.#fencing.onLoaded();
    this.#streamsSessions.onLoaded();
    this.#shareSessions.onLoaded();
  }

  /**
   * Marks groups that subscribe to a changed topic, so that they compare their topics with the metadata on the next
   * heartbeat.
   */
  onMetadataUpdate({ topics, deletedTopics }: MetadataDelta, image: MetadataImage): void {
    if ([...topics.values()].some(({ before }) => before === null))
      this.#reconciler.regexResolver.onNewTopics(image.offset);
    const names = Array.from([...topics.values(), ...deletedTopics.values()], ({ name }) => name);
    if (names.length === 0) return;
    for (const group of this.context.groups.all()) {
      if (group.comparedEpoch !== undefined && names.some((name) => group.isSubscribedTo(name)))
        group.comparedEpoch = -1;
    }
  }

  onUnloaded(): void {
    this.#classicGroups.onUnloaded();
  }

  /** A commit to an unknown group creates a classic group with that id, with no members and no protocol. */
  #replayOffset(offset: number, producerId: number, record: OffsetCommitRecord): void {
    const { groups, offsets, clock } = this.context;
    const type = groups.get(record.group)?.type;
    // A share group accepts no commits, so it was deleted before this one.
    if (record.value !== null && (type === undefined || type === 'share')) {
      if (type === 'share') this.#repair?.onReplaced(record.group, type);
      groups.put(record.group, new ClassicGroup(record.group, clock.nowMs()), offset);
    }
    if (record.value !== null && producerId !== NO_PRODUCER_ID) {
      offsets.transactional.add(producerId, record, { ...record.value, recordOffset: offset });
    } else {
      offsets.put(record, record.value, offset);
    }
  }
}
