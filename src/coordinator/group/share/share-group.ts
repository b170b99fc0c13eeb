/**
 * A share group (KIP-932): its epoch, its members and the partitions that they share. A partition can have many
 * members, so each member takes its new assignment immediately. There are two copies of the state, updated by the same
 * replays: operations see the latest, and clients see the committed one.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { Assignment } from '../consumer/assignment.ts';
import type { Group } from '../group.ts';
import type { GroupRecord } from '../group-records.ts';
import { MemberTable } from '../member-order.ts';
import type { ShareMember } from './share-member.ts';
import { NO_SHARE_PARTITIONS, type SharePartitions } from './share-partitions.ts';

export interface ShareGroupData {
  epoch: number;
  metadataHash: bigint;
  /** The epoch of the target assignment, or -1 if there is none. */
  assignmentEpoch: number;
  assignmentTimestampMs: number;
  readonly members: MemberTable<ShareMember>;
  readonly targets: Map<string, Assignment>;
  partitions: SharePartitions;
  /** Cached union of all members' topics. Null after a change. */
  topics: ReadonlySet<string> | null;
}

const newData = (): ShareGroupData => ({
  // The first target assignment needs a higher epoch than the initial, empty one.
  epoch: 1,
  metadataHash: 0n,
  assignmentEpoch: 1,
  assignmentTimestampMs: 0,
  members: new MemberTable(),
  targets: new Map(),
  partitions: NO_SHARE_PARTITIONS,
  topics: null,
});

export class ShareGroup implements Group {
  readonly groupId: string;
  readonly type = 'share';
  readonly protocolType = 'share';
  readonly latest: ShareGroupData = newData();
  readonly committed: ShareGroupData = newData();
  /** The epoch at which the topics were last compared with the metadata, or -1 if they must be compared again. */
  comparedEpoch = -1;
  /** The group was loaded from the log, and the share coordinator has not confirmed its initialized partitions yet. */
  needsStateCheck = false;
  /** A share group has no committed offsets here, and must remain to record the share coordinator's results. */
  readonly endsWithItsOffsets = false;

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  /** The committed state, as reported by ListGroups. */
  get state(): 'Empty' | 'Stable' {
    return this.committed.members.size === 0 ? 'Empty' : 'Stable';
  }

  commitError(): number {
    return ErrorCode.GROUP_ID_NOT_FOUND;
  }

  offsetDeleteError(): number {
    return ErrorCode.GROUP_ID_NOT_FOUND;
  }

  /** An administrator may have started altering the group's offsets while its previous ones were being deleted. */
  deleteError(): number {
    const { members, partitions } = this.latest;
    return members.size === 0 && partitions.initializing.size === 0 ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
  }

  /** The names of the topics that members are subscribed to. */
  get topics(): ReadonlySet<string> {
    const { latest } = this;
    latest.topics ??= topicsOfAll(latest.members.values());
    return latest.topics;
  }

  /** Called for every changed topic in the cluster, so the result is cached. */
  isSubscribedTo(topic: string): boolean {
    return this.topics.has(topic);
  }

  retentionStart(): null {
    return null;
  }

  tombstones(): GroupRecord[] {
    const { groupId, latest } = this;
    const members = [...latest.members.keys()];
    return [
      ...members.map((memberId) => ({ kind: 'share-assignment' as const, groupId, memberId, value: null })),
      ...members.map((memberId) => ({ kind: 'share-target' as const, groupId, memberId, value: null })),
      { kind: 'share-target-epoch', groupId, value: null },
      ...members.map((memberId) => ({ kind: 'share-member' as const, groupId, memberId, value: null })),
      { kind: 'share-partitions', groupId, value: null },
      { kind: 'share-epoch', groupId, value: null },
    ];
  }
}

export function topicsOfAll(members: Iterable<ShareMember>): Set<string> {
  const names = new Set<string>();
  for (const { subscription } of members) for (const name of subscription.subscribedTopicNames) names.add(name);
  return names;
}
