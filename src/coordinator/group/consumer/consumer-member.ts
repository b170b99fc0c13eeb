/**
 * One member of a consumer group, as an immutable value. Two log records describe it: its subscription and its current
 * assignment.
 */

import { sameList } from '../../../base/lists.ts';
import type {
  ConsumerGroupCurrentMemberAssignmentValue,
  ConsumerGroupMemberMetadataValue,
} from '../../../protocol/records/group.ts';
import { type AssignedPartitions, fromRecord, NO_PARTITIONS, sameAssigned, withEpochs } from './assignment.ts';

/** The values are those used in Kafka's records. */
export const MemberState = {
  STABLE: 0,
  /** The member must revoke partitions before it can enter the next epoch. */
  UNREVOKED_PARTITIONS: 1,
  /** The member is waiting for partitions that other members still own. */
  UNRELEASED_PARTITIONS: 2,
} as const;

/**
 * The epochs with which a member leaves. A static member that leaves temporarily uses the second and keeps its place.
 */
export const LEAVE_EPOCH = -1;
export const STATIC_LEAVE_EPOCH = -2;

export interface CurrentAssignment {
  readonly epoch: number;
  readonly previousEpoch: number;
  readonly state: number;
  readonly assigned: AssignedPartitions;
  /** Partitions that the member was asked to revoke. */
  readonly pendingRevocation: AssignedPartitions;
}

export interface ConsumerMember extends CurrentAssignment {
  readonly memberId: string;
  /** Topic names are sorted, as in Kafka's records. */
  readonly subscription: ConsumerGroupMemberMetadataValue;
}

const NO_SUBSCRIPTION: ConsumerGroupMemberMetadataValue = {
  instanceId: null,
  rackId: null,
  clientId: '',
  clientHost: '',
  subscribedTopicNames: [],
  subscribedTopicRegex: '',
  rebalanceTimeoutMs: -1,
  serverAssignor: null,
  classicMemberMetadata: null,
};

export function newConsumerMember(memberId: string): ConsumerMember {
  return {
    memberId,
    subscription: NO_SUBSCRIPTION,
    epoch: 0,
    previousEpoch: -1,
    state: MemberState.STABLE,
    assigned: NO_PARTITIONS,
    pendingRevocation: NO_PARTITIONS,
  };
}

export function usesClassicProtocol({ subscription }: ConsumerMember): boolean {
  return subscription.classicMemberMetadata !== null;
}

export function isReconciledTo({ state, epoch }: ConsumerMember, targetEpoch: number): boolean {
  return state === MemberState.STABLE && epoch === targetEpoch;
}

export function sameSubscription(a: ConsumerGroupMemberMetadataValue, b: ConsumerGroupMemberMetadataValue): boolean {
  return (
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.subscribedTopicRegex === b.subscribedTopicRegex &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    a.serverAssignor === b.serverAssignor &&
    sameTopics(a, b) &&
    sameClassicMetadata(a.classicMemberMetadata, b.classicMemberMetadata)
  );
}

export function sameTopics(a: ConsumerGroupMemberMetadataValue, b: ConsumerGroupMemberMetadataValue): boolean {
  return sameList(a.subscribedTopicNames, b.subscribedTopicNames);
}

type ClassicMetadata = ConsumerGroupMemberMetadataValue['classicMemberMetadata'];

function sameClassicMetadata(a: ClassicMetadata, b: ClassicMetadata): boolean {
  if (a === null || b === null) return a === b;
  return (
    a.sessionTimeoutMs === b.sessionTimeoutMs &&
    a.supportedProtocols.length === b.supportedProtocols.length &&
    a.supportedProtocols.every(({ name, metadata }, i) => {
      const other = b.supportedProtocols[i];
      return other !== undefined && other.name === name && Buffer.compare(other.metadata, metadata) === 0;
    })
  );
}

export function sameCurrentAssignment(a: CurrentAssignment, b: CurrentAssignment): boolean {
  return (
    a.epoch === b.epoch &&
    a.previousEpoch === b.previousEpoch &&
    a.state === b.state &&
    sameAssigned(a.assigned, b.assigned) &&
    sameAssigned(a.pendingRevocation, b.pendingRevocation)
  );
}

export function assignmentValue(member: CurrentAssignment): ConsumerGroupCurrentMemberAssignmentValue {
  return {
    memberEpoch: member.epoch,
    previousMemberEpoch: member.previousEpoch,
    state: member.state,
    assignedPartitions: withEpochs(member.assigned),
    partitionsPendingRevocation: withEpochs(member.pendingRevocation),
  } as ConsumerGroupCurrentMemberAssignmentValue;
}

export function currentAssignment(value: ConsumerGroupCurrentMemberAssignmentValue): CurrentAssignment {
  return {
    epoch: value.memberEpoch,
    previousEpoch: value.previousMemberEpoch,
    state: value.state,
    assigned: fromRecord(value.assignedPartitions, value.memberEpoch),
    pendingRevocation: fromRecord(value.partitionsPendingRevocation, value.memberEpoch),
  };
}
