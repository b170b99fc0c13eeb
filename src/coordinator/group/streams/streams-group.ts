/**
 * A Kafka Streams group (KIP-1071): the application's topology, the group epoch, the target assignment, and the members
 * converging on it. There are two copies of the state, updated by the same replays: operations see the latest, and
 * clients see the committed one. Data that members report repeatedly is kept once, in memory only.
 */
import type { StreamsGroupMetadataValue } from '../../../protocol/records/streams-group.ts';
import { EpochGroup } from '../epoch-group.ts';
import type { Committer, Group } from '../group.ts';
import type { GroupRecord } from '../group-records.ts';
import { MemberTable } from '../member-order.ts';
import { isReconciledTo, type StreamsMember } from './streams-member.ts';
import type { TaskOffsets } from './task-offsets.ts';
import type { Tasks } from './tasks.ts';
import { readerOf, type Topology } from './topology.ts';

export type StreamsGroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable';

export interface StreamsGroupData {
  metadata: StreamsGroupMetadataValue;
  /** The wall-clock time at which the last epoch was written. Kept only in the latest state. */
  epochTimestampMs: number;
  /** The epoch of the target assignment, or -1 if there is none. */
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

export class StreamsGroup extends EpochGroup<StreamsMember> implements Group {
  readonly type = 'streams';
  readonly protocolType = 'streams';
  readonly latest: StreamsGroupData = newData();
  readonly committed: StreamsGroupData = newData();
  /** The state offsets that members have reported. */
  readonly taskOffsets = new Map<string, TaskOffsets>();
  /** The member that requested a shutdown of the whole application. */
  shutdownBy: string | null = null;
  /** Incremented when a query endpoint, or its set of tasks, changes. */
  endpointEpoch = 0;

  /** The committed state, as reported by ListGroups. */
  get state(): StreamsGroupState {
    return stateOf(this.committed);
  }

  staticMember(instanceId: string): StreamsMember | undefined {
    return [...this.latest.members.values()].find(({ metadata }) => metadata.instanceId === instanceId);
  }

  /** Drops the data reported by a member that has left. */
  forget(memberId: string): void {
    this.taskOffsets.delete(memberId);
    if (this.latest.members.size === 0) this.shutdownBy = null;
  }

  /** A member may commit with an older epoch for tasks that it has owned since that epoch. */
  protected ownedSinceEpoch(
    { assigned, pendingRevocation }: StreamsMember,
    { generationId, topics = [] }: Committer,
  ): boolean {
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

  protected isClassic(): boolean {
    return false;
  }

  // The Group interface

  isSubscribedTo(topic: string): boolean {
    const { members, topology } = this.latest;
    return members.size > 0 && topology !== null && readerOf(topology, topic) !== undefined;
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
