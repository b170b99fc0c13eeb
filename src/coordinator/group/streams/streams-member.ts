/**
 * One member of a streams group, that is, one application thread, as an immutable value. Two log records describe it:
 * its metadata and its tasks.
 */
import type {
  StreamsGroupCurrentMemberAssignmentValue,
  StreamsGroupMemberMetadataValue,
} from '../../../protocol/records/streams-group.ts';
import { STATIC_LEAVE_EPOCH } from '../consumer/consumer-member.ts';
import {
  type AssignedTasks,
  fromTaskIdsWithEpochs,
  NO_TASKS,
  sameTasks,
  toTaskIds,
  toTaskIdsWithEpochs,
} from './tasks.ts';

/** The values are those used in Kafka's records. */
export const MemberState = {
  STABLE: 1,
  /** The member must revoke tasks before it can enter the next epoch. */
  UNREVOKED_TASKS: 2,
  /** The member is waiting for tasks that other members still own. */
  UNRELEASED_TASKS: 3,
} as const;

export interface CurrentTasks {
  readonly epoch: number;
  readonly previousEpoch: number;
  readonly state: number;
  readonly assigned: AssignedTasks;
  /** Tasks that the member was asked to revoke. */
  readonly pendingRevocation: AssignedTasks;
}

export interface StreamsMember extends CurrentTasks {
  readonly memberId: string;
  readonly metadata: StreamsGroupMemberMetadataValue;
}

const NO_METADATA: StreamsGroupMemberMetadataValue = {
  instanceId: null,
  rackId: null,
  clientId: '',
  clientHost: '',
  rebalanceTimeoutMs: -1,
  topologyEpoch: -1,
  processId: '',
  userEndpoint: null,
  clientTags: [],
};

export function newStreamsMember(memberId: string): StreamsMember {
  return {
    memberId,
    metadata: NO_METADATA,
    epoch: 0,
    previousEpoch: 0,
    state: MemberState.STABLE,
    assigned: NO_TASKS,
    pendingRevocation: NO_TASKS,
  };
}

export function isReconciledTo({ state, epoch }: CurrentTasks, targetEpoch: number): boolean {
  return state === MemberState.STABLE && epoch === targetEpoch;
}

export function currentTasksValue(member: CurrentTasks): StreamsGroupCurrentMemberAssignmentValue {
  const { epoch, previousEpoch, state, assigned, pendingRevocation } = member;
  const withoutEpochs = (tasks: AssignedTasks['standby']) =>
    toTaskIds(tasks).map((ids) => ({ ...ids, assignmentEpochs: null }));
  return {
    memberEpoch: epoch,
    previousMemberEpoch: previousEpoch,
    state,
    activeTasks: toTaskIdsWithEpochs(assigned.active),
    standbyTasks: withoutEpochs(assigned.standby),
    warmupTasks: withoutEpochs(assigned.warmup),
    activeTasksPendingRevocation: toTaskIdsWithEpochs(pendingRevocation.active),
    standbyTasksPendingRevocation: withoutEpochs(pendingRevocation.standby),
    warmupTasksPendingRevocation: withoutEpochs(pendingRevocation.warmup),
  };
}

export function currentTasks(value: StreamsGroupCurrentMemberAssignmentValue): CurrentTasks {
  const { memberEpoch } = value;
  return {
    epoch: memberEpoch,
    previousEpoch: value.previousMemberEpoch,
    state: value.state,
    assigned: {
      active: fromTaskIdsWithEpochs(value.activeTasks, memberEpoch),
      standby: fromTaskIdsWithEpochs(value.standbyTasks, 0),
      warmup: fromTaskIdsWithEpochs(value.warmupTasks, 0),
    },
    pendingRevocation: {
      active: fromTaskIdsWithEpochs(value.activeTasksPendingRevocation, memberEpoch),
      standby: fromTaskIdsWithEpochs(value.standbyTasksPendingRevocation, 0),
      warmup: fromTaskIdsWithEpochs(value.warmupTasksPendingRevocation, 0),
    },
  };
}

export function sameCurrentTasks(a: CurrentTasks, b: CurrentTasks): boolean {
  return (
    a.epoch === b.epoch &&
    a.previousEpoch === b.previousEpoch &&
    a.state === b.state &&
    sameTasks(a.assigned, b.assigned) &&
    sameTasks(a.pendingRevocation, b.pendingRevocation)
  );
}

/** A static member that leaves temporarily keeps its tasks. */
export function asTemporarilyLeft(member: StreamsMember): StreamsMember {
  const active = new Map(
    Array.from(member.assigned.active, ([id, partitions]) => [id, new Map([...partitions.keys()].map((p) => [p, 0]))]),
  );
  return {
    ...member,
    epoch: STATIC_LEAVE_EPOCH,
    assigned: { ...member.assigned, active },
    pendingRevocation: NO_TASKS,
  };
}
