/**
 * A group of Kafka Streams (KIP-1071): the topology of its application, its epoch, its target assignment, and the members on
 * their way to it. The state exists twice. Operations see the latest, clients the one that is committed; both change by the
 * same replays. What only members tell again and again is kept once, and no record has it.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { StreamsGroupMetadataValue } from '../../../protocol/records/streams-group.ts';
import type { View } from '../../timeline.ts';
import type { Committer, FetchingMember, Group } from '../group.ts';
import type { GroupRecord } from '../group-records.ts';
import { MemberTable } from '../member-order.ts';
import type { CommittedOffset } from '../offsets/committed-offset.ts';
import { isReconciledTo, type StreamsMember } from './streams-member.ts';
import type { TaskOffsets } from './task-offsets.ts';
import type { Tasks } from './tasks.ts';
import { readerOf, type Topology } from './topology.ts';

export type StreamsGroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable';

export interface StreamsGroupData {
  metadata: StreamsGroupMetadataValue;
  /** When the last epoch was written, on the wall clock. Kept in the latest state only. */
  epochTimestampMs: number;
  /** The epoch of the target assignment; -1 when there is none. */
  assignmentEpoch: number;
  assignmentTimestampMs: number;
  topology: Topology | null;
  readonly members: MemberTable<StreamsMember>;
  readonly targets: Map<string, Tasks>;
}

export const NO_METADATA: StreamsGroupMetadataValue = {
  epoch: 1,
  metadataHash: 0n,
  validatedTopologyEpoch: -1,
  lastAssignmentConfigs: [],
  storedDescriptionTopologyEpoch: -1,
  failedDescriptionTopologyEpoch: -1,
};

const newData = (): StreamsGroupData => ({
  metadata: NO_METADATA,
  epochTimestampMs: 0,
  assignmentEpoch: 1,
  assignmentTimestampMs: 0,
  topology: null,
  members: new MemberTable(),
  targets: new Map(),
});

/** The first version of OffsetCommit that has member epochs. */
const MEMBER_EPOCHS_FROM = 9;

export class StreamsGroup implements Group {
  readonly groupId: string;
  readonly type = 'streams';
  readonly protocolType = 'streams';
  readonly latest: StreamsGroupData = newData();
  readonly committed: StreamsGroupData = newData();
  /** What members have told of the state on their disks. */
  readonly taskOffsets = new Map<string, TaskOffsets>();
  /** The member that has asked for the end of the whole application. */
  shutdownBy: string | null = null;
  /** Rises when an address for queries changes, or the tasks behind it. */
  endpointEpoch = 0;

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  /** The committed state, as ListGroups names it. */
  get state(): StreamsGroupState {
    return stateOf(this.committed);
  }

  get endsWithItsOffsets(): boolean {
    return this.latest.members.size === 0;
  }

  staticMember(instanceId: string): StreamsMember | undefined {
    return [...this.latest.members.values()].find(({ metadata }) => metadata.instanceId === instanceId);
  }

  /** Forgets what was told by members that are gone. */
  forget(memberId: string): void {
    this.taskOffsets.delete(memberId);
    if (this.latest.members.size === 0) this.shutdownBy = null;
  }

  // What every kind of group answers

  commitError(committer: Committer): number {
    const { memberId, groupInstanceId, generationId, isTransactional = false, apiVersion } = committer;
    if (generationId < 0 && this.latest.members.size === 0) return ErrorCode.NONE;
    // Transactional producers before Kafka 2.5 do not tell their member.
    if (isTransactional && generationId === -1 && memberId === '' && groupInstanceId === null) return ErrorCode.NONE;
    const member = this.latest.members.get(memberId);
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (!isTransactional && apiVersion !== undefined && apiVersion < MEMBER_EPOCHS_FROM)
      return ErrorCode.UNSUPPORTED_VERSION;
    const isCurrent = generationId === member.epoch;
    return isCurrent || (generationId < member.epoch && this.#hadThen(member, committer))
      ? ErrorCode.NONE
      : ErrorCode.STALE_MEMBER_EPOCH;
  }

  /** A member may still commit with an epoch of before, for tasks that it has had since then. */
  #hadThen({ assigned, pendingRevocation }: StreamsMember, { generationId, topics = [] }: Committer): boolean {
    const { topology } = this.latest;
    return topics.every(({ name, partitions }) => {
      const subtopologyId = topology === null ? undefined : readerOf(topology, name)?.subtopologyId;
      if (subtopologyId === undefined) return false;
      return partitions.every(({ partitionIndex }) => {
        const epoch =
          assigned.active.get(subtopologyId)?.get(partitionIndex) ??
          pendingRevocation.active.get(subtopologyId)?.get(partitionIndex);
        return epoch !== undefined && epoch <= generationId;
      });
    });
  }

  /** Members tell who they are when they ask for committed offsets, and learn in this way that their epoch is over. */
  fetchError({ memberId, memberEpoch }: FetchingMember, view: View): number {
    if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
    const member = this[view].members.get(memberId ?? '');
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    return member.epoch === memberEpoch ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH;
  }

  offsetDeleteError(): number {
    return ErrorCode.NONE;
  }

  deleteError(): number {
    return this.latest.members.size === 0 ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
  }

  isSubscribedTo(topic: string): boolean {
    const { members, topology } = this.latest;
    return members.size > 0 && topology !== null && readerOf(topology, topic) !== undefined;
  }

  /** The offsets of a group without members are kept from when the last one left, which has brought its last epoch. */
  retentionStart(): (offset: CommittedOffset) => number {
    const emptySinceMs = this.latest.members.size === 0 ? this.latest.epochTimestampMs : 0;
    return (offset) => Math.max(offset.commitTimestampMs, emptySinceMs);
  }

  tombstones(): GroupRecord[] {
    const { groupId } = this;
    const members = [...this.latest.members.keys()];
    return [
      ...members.map((memberId) => ({ kind: 'streams-assignment' as const, groupId, memberId, value: null })),
      ...members.map((memberId) => ({ kind: 'streams-target' as const, groupId, memberId, value: null })),
      { kind: 'streams-target-epoch', groupId, value: null },
      ...members.map((memberId) => ({ kind: 'streams-member' as const, groupId, memberId, value: null })),
      { kind: 'streams-epoch', groupId, value: null },
      { kind: 'streams-topology', groupId, value: null },
    ];
  }
}

export function stateOf({ members, metadata, assignmentEpoch, topology }: StreamsGroupData): StreamsGroupState {
  if (members.size === 0) return 'Empty';
  if (topology === null || topology.epoch !== metadata.validatedTopologyEpoch) return 'NotReady';
  if (metadata.epoch > assignmentEpoch) return 'Assigning';
  for (const member of members.values()) if (!isReconciledTo(member, assignmentEpoch)) return 'Reconciling';
  return 'Stable';
}
