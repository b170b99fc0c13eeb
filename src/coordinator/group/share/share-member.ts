/**
 * One member of a share group, as an immutable value. Two log records describe it: its subscription and its current
 * assignment.
 */

import { sameList } from '../../../base/lists.ts';
import type { Uuid } from '../../../base/uuid.ts';
import type {
  ShareGroupCurrentMemberAssignmentValue,
  ShareGroupMemberMetadataValue,
} from '../../../protocol/records/share-group.ts';
import {
  type Assignment,
  fromTopicPartitions,
  NO_ASSIGNMENT,
  sameAssignment,
  toTopicPartitions,
} from '../consumer/assignment.ts';

/** The epoch with which a member leaves. */
export const LEAVE_EPOCH = -1;

export interface ShareAssignment {
  readonly epoch: number;
  readonly previousEpoch: number;
  readonly assigned: Assignment;
}

export interface ShareMember extends ShareAssignment {
  readonly memberId: string;
  /** Topic names are sorted, as in Kafka's records. */
  readonly subscription: ShareGroupMemberMetadataValue;
}

const NO_SUBSCRIPTION: ShareGroupMemberMetadataValue = {
  rackId: null,
  clientId: '',
  clientHost: '',
  subscribedTopicNames: [],
};

export function newShareMember(memberId: string): ShareMember {
  return { memberId, subscription: NO_SUBSCRIPTION, epoch: 0, previousEpoch: -1, assigned: NO_ASSIGNMENT };
}

export function sameTopics(a: ShareGroupMemberMetadataValue, b: ShareGroupMemberMetadataValue): boolean {
  return sameList(a.subscribedTopicNames, b.subscribedTopicNames);
}

export function sameSubscription(a: ShareGroupMemberMetadataValue, b: ShareGroupMemberMetadataValue): boolean {
  return a.rackId === b.rackId && a.clientId === b.clientId && a.clientHost === b.clientHost && sameTopics(a, b);
}

export function sameShareAssignment(a: ShareAssignment, b: ShareAssignment): boolean {
  return a.epoch === b.epoch && a.previousEpoch === b.previousEpoch && sameAssignment(a.assigned, b.assigned);
}

/** The record's state is always Kafka's STABLE: partitions are shared, so no member waits for another. */
export function shareAssignmentValue(member: ShareAssignment): ShareGroupCurrentMemberAssignmentValue {
  return {
    memberEpoch: member.epoch,
    previousMemberEpoch: member.previousEpoch,
    state: 0,
    assignedPartitions: topicPartitionsValue(member.assigned),
  };
}

export function shareAssignment(value: ShareGroupCurrentMemberAssignmentValue): ShareAssignment {
  return {
    epoch: value.memberEpoch,
    previousEpoch: value.previousMemberEpoch,
    assigned: fromTopicPartitions(value.assignedPartitions),
  };
}

/** Converts an assignment to the form used in records and responses, with copied arrays. */
export function topicPartitionsValue(assignment: Assignment): { topicId: Uuid; partitions: number[] }[] {
  return toTopicPartitions(assignment).map(({ topicId, partitions }) => ({ topicId, partitions: [...partitions] }));
}
