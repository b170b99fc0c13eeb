/** ConsumerGroupDescribe: the committed state of groups, with their members' current and target assignments. */
import type { Uuid } from '../../../base/uuid.ts';
import type { MetadataImage } from '../../../metadata/image.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ConsumerGroupDescribeResponse } from '../../../protocol/messages/consumer-group-describe.ts';
import type { GroupContext } from '../group-context.ts';
import { rejectedGroup } from '../rejected-group.ts';
import { type AssignedPartitions, type Assignment, NO_ASSIGNMENT } from './assignment.ts';
import { ConsumerGroup, stateOf } from './consumer-group.ts';
import { type ConsumerMember, usesClassicProtocol } from './consumer-member.ts';
import { preferredAssignor } from './subscriptions.ts';

export type DescribedConsumerGroup = Omit<ConsumerGroupDescribeResponse['groups'][number], 'authorizedOperations'>;
type DescribedMember = DescribedConsumerGroup['members'][number];
type DescribedTopic = DescribedMember['assignment']['topicPartitions'][number];

const MemberType = { CLASSIC: 0, CONSUMER: 1 } as const;

export function describeConsumerGroup(
  { groups, config, image }: GroupContext,
  groupId: string,
): DescribedConsumerGroup {
  const group = groups.get(groupId, 'committed');
  if (!(group instanceof ConsumerGroup)) {
    const message = `Group ${groupId} ${group === undefined ? 'not found' : 'is not a consumer group'}.`;
    return rejectedGroup(groupId, ErrorCode.GROUP_ID_NOT_FOUND, message);
  }
  const { committed } = group;
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId,
    groupState: stateOf(committed),
    groupEpoch: committed.epoch,
    assignmentEpoch: committed.assignmentEpoch,
    assignorName: preferredAssignor(committed.members, config.consumer.assignors),
    members: Array.from(committed.members.values(), (member) =>
      describeMember(image(), member, committed.targets.get(member.memberId) ?? NO_ASSIGNMENT),
    ),
  };
}

function describeMember(image: MetadataImage, member: ConsumerMember, target: Assignment): DescribedMember {
  const { memberId, epoch, subscription, assigned, pendingRevocation } = member;
  const { instanceId, rackId, clientId, clientHost, subscribedTopicNames, subscribedTopicRegex } = subscription;
  return {
    ...{ memberId, instanceId, rackId, memberEpoch: epoch, clientId, clientHost },
    ...{ subscribedTopicNames, subscribedTopicRegex },
    // A member owns partitions pending revocation until it has revoked them.
    assignment: { topicPartitions: namedTopics(image, [assigned, pendingRevocation]) },
    targetAssignment: { topicPartitions: namedTopics(image, [target]) },
    memberType: usesClassicProtocol(member) ? MemberType.CLASSIC : MemberType.CONSUMER,
  };
}

/** Deleted topics are omitted. */
function namedTopics(image: MetadataImage, parts: readonly (Assignment | AssignedPartitions)[]): DescribedTopic[] {
  const topics = new Map<Uuid, { topicId: Uuid; topicName: string; partitions: number[] }>();
  for (const [topicId, partitions] of parts.flatMap((part) => [...part])) {
    const topicName = image.topics.byId(topicId)?.name;
    if (topicName === undefined) continue;
    const topic = topics.get(topicId) ?? { topicId, topicName, partitions: [] };
    topic.partitions.push(...partitions.keys());
    topics.set(topicId, topic);
  }
  return [...topics.values()];
}
