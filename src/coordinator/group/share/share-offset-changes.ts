/**
 * Administrative changes to the offsets of an empty share group. The share coordinator stores the offsets; this class
 * records which partitions are being initialized or deleted, before and after it is called.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { Assignment } from '../consumer/assignment.ts';
import { type GroupContext, type GroupResult, groupResult } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { ShareGroup } from './share-group.ts';
import { notShareGroup } from './share-heartbeat.ts';
import type { ShareInitialization } from './share-initialization.ts';
import {
  beginDeleting,
  beginInitializing,
  forget,
  type SharePartitions,
  sharePartitionsValue,
  union,
} from './share-partitions.ts';

export class ShareOffsetChanges {
  readonly #context: GroupContext;
  readonly #initialization: ShareInitialization;

  constructor(context: GroupContext, initialization: ShareInitialization) {
    this.#context = context;
    this.#initialization = initialization;
  }

  /** Returns the group epoch, which fences earlier state. Creates the group if it does not exist. */
  beginAltering(groupId: string, partitions: Assignment): GroupResult<number> {
    const existing = this.#context.groups.get(groupId);
    const group = existing === undefined ? new ShareGroup(groupId) : this.#empty(groupId);
    const changed = beginInitializing(group.latest.partitions, partitions);
    if (partitions.size === 0) return groupResult(group.latest.epoch);
    const result = groupResult(group.latest.epoch, this.#records(group, changed));
    // Otherwise a member that joins in the meantime would initialize the same partitions without the new offsets.
    return { ...result, onWritten: () => this.#initialization.onBegun(groupId) };
  }

  /**
   * Returns the initialized partitions of these topics, or all partitions of a topic whose deletion had already
   * started.
   */
  beginDeletingOffsets(groupId: string, topicIds: readonly Uuid[]): GroupResult<Assignment> {
    const group = this.#empty(groupId);
    const { partitions } = group.latest;
    const deleted = new Map<Uuid, ReadonlySet<number>>();
    for (const topicId of topicIds) {
      const numbers =
        partitions.initialized.get(topicId) ?? (partitions.deleting.has(topicId) ? this.#all(topicId) : undefined);
      if (numbers !== undefined) deleted.set(topicId, numbers);
    }
    if (deleted.size === 0) return groupResult(deleted);
    return groupResult(deleted, this.#records(group, beginDeleting(partitions, new Set(deleted.keys()))));
  }

  /** Records that the share coordinator has deleted the state of these topics. */
  endDeletingOffsets(groupId: string, topicIds: ReadonlySet<Uuid>): GroupResult {
    const group = this.#context.groups.get(groupId);
    if (!(group instanceof ShareGroup)) return groupResult(undefined);
    const { partitions } = group.latest;
    return groupResult(
      undefined,
      this.#records(group, { ...partitions, deleting: partitions.deleting.difference(topicIds) }),
    );
  }

  /**
   * The first step of DeleteGroups. Returns the partitions with state for each empty share group. Groups of other
   * types, and groups whose deletion will be rejected, are omitted.
   */
  beginDeletingGroups(groupIds: readonly string[]): GroupResult<ReadonlyMap<string, Assignment>> {
    const records: GroupRecord[] = [];
    const states = new Map<string, Assignment>();
    const { topics } = this.#context.image();
    for (const groupId of groupIds) {
      const group = this.#context.groups.get(groupId);
      if (!(group instanceof ShareGroup) || group.latest.members.size > 0) continue;
      const { partitions } = group.latest;
      const begun = new Map([...partitions.deleting].map((topicId) => [topicId, this.#all(topicId)]));
      const left = union(union(partitions.initialized, partitions.initializing), begun);
      if (left.size === 0) continue;
      // The group may have moved here while a topic was being deleted. Such a topic has no state left to delete.
      states.set(groupId, new Map([...left].filter(([topicId]) => topics.byId(topicId) !== undefined)));
      records.push(...this.#records(group, beginDeleting(partitions, new Set(left.keys()))));
    }
    return { ...groupResult(states, records), isAtomic: false };
  }

  /** The share coordinator learns of deleted topics by itself, so only the group's record changes. */
  onTopicsDeleted(topicIds: ReadonlySet<Uuid>): GroupResult {
    const records: GroupRecord[] = [];
    for (const group of this.#context.groups.all()) {
      if (!(group instanceof ShareGroup) || this.#context.groups.get(group.groupId) !== group) continue;
      const { partitions } = group.latest;
      const known = new Set([
        ...partitions.initialized.keys(),
        ...partitions.initializing.keys(),
        ...partitions.deleting,
      ]);
      if (!known.isDisjointFrom(topicIds)) records.push(...this.#records(group, forget(partitions, topicIds)));
    }
    return { ...groupResult(undefined, records), isAtomic: false };
  }

  #all(topicId: Uuid): ReadonlySet<number> {
    return new Set(this.#context.image().topics.byId(topicId)?.partitions.keys());
  }

  #empty(groupId: string): ShareGroup {
    const group = this.#context.groups.get(groupId);
    if (!(group instanceof ShareGroup)) throw notShareGroup(groupId, group !== undefined);
    if (group.latest.members.size > 0) throw new KafkaError(ErrorCode.NON_EMPTY_GROUP, 'The group is not empty.');
    return group;
  }

  #records({ groupId }: ShareGroup, partitions: SharePartitions): GroupRecord[] {
    return [{ kind: 'share-partitions', groupId, value: sharePartitionsValue(partitions, this.#context.image()) }];
  }
}
