/** The subscriptions and assignments that members exchange through the coordinator, which does not parse them. */
import { decodeMessage, encodeMessage, prefixed } from '../../../protocol/codec.ts';
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../../protocol/messages/consumer-protocol.ts';
import type { JoinGroupResponse } from '../../../protocol/messages/join-group.ts';
import { groupByTopic } from '../../admin/committed-offsets.ts';
import type { TopicPartition } from '../../offsets.ts';
import type { AssignmentMember, GroupAssignor } from './assignors.ts';

const SUBSCRIPTION_VERSION = 3;
const ASSIGNMENT_VERSION = 3;

function byTopic(list: readonly TopicPartition[]): { topic: string; partitions: number[] }[] {
  return groupByTopic(list).map(([topic, entries]) => ({ topic, partitions: entries.map((p) => p.partition) }));
}

export interface OwnSubscription {
  readonly topics: readonly string[];
  readonly owned: readonly TopicPartition[];
  /** The member's partitions before the last eager revocation, for sticky assignors. */
  readonly previous: readonly TopicPartition[];
  readonly generation: number;
  readonly rack: string;
}

export function encodeSubscription(assignor: GroupAssignor, own: OwnSubscription): Buffer {
  if (assignor.encoded !== undefined) return assignor.encoded.subscription(own.topics);
  const body = encodeMessage(consumerProtocolSubscription, SUBSCRIPTION_VERSION, {
    topics: [...own.topics].sort(),
    userData: assignor.writeUserData?.(own.previous, own.generation) ?? null,
    ownedPartitions: byTopic(own.owned),
    generationId: own.generation,
    rackId: own.rack === '' ? null : own.rack,
  });
  return prefixed(SUBSCRIPTION_VERSION, body);
}

export function decodeMember(assignor: GroupAssignor, member: JoinGroupResponse['members'][number]): AssignmentMember {
  // kafkajs assignors write their own version number in front of the version 0 layout.
  const version = assignor.encoded === undefined ? Math.min(member.metadata.readInt16BE(0), SUBSCRIPTION_VERSION) : 0;
  const decoded = decodeMessage(consumerProtocolSubscription, version, member.metadata, 2);
  const owned = decoded.ownedPartitions.flatMap(({ topic, partitions }) => {
    return partitions.map((partition) => ({ topic, partition }));
  });
  const userData = decoded.userData === null ? {} : (assignor.readUserData?.(decoded.userData) ?? {});
  const generation = decoded.generationId >= 0 ? decoded.generationId : -1;
  return {
    memberId: member.memberId,
    instanceId: member.groupInstanceId,
    topics: decoded.topics,
    rack: decoded.rackId,
    owned,
    generation,
    ...userData,
  };
}

export function encodeAssignment(partitions: readonly TopicPartition[]): Buffer {
  const body = encodeMessage(consumerProtocolAssignment, ASSIGNMENT_VERSION, {
    assignedPartitions: byTopic(partitions),
  });
  return prefixed(ASSIGNMENT_VERSION, body);
}

export function decodeAssignment(bytes: Buffer): TopicPartition[] {
  if (bytes.length < 2) return [];
  const version = Math.min(bytes.readInt16BE(0), ASSIGNMENT_VERSION);
  const { assignedPartitions } = decodeMessage(consumerProtocolAssignment, version, bytes, 2);
  return assignedPartitions.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
}
