/** ShareGroupDescribe: the committed state of groups, with their members and assignments. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ShareGroupDescribeResponse } from '../../../protocol/messages/share-group-describe.ts';
import type { GroupContext } from '../group-context.ts';
import { refusedGroup } from '../refused-group.ts';
import { ShareGroup } from './share-group.ts';
import { notShareGroup } from './share-heartbeat.ts';
import { topicPartitionsValue } from './share-member.ts';

export type DescribedShareGroup = Omit<ShareGroupDescribeResponse['groups'][number], 'authorizedOperations'>;

export function describeShareGroup({ groups, image }: GroupContext, groupId: string): DescribedShareGroup {
  const group = groups.get(groupId, 'committed');
  if (!(group instanceof ShareGroup)) {
    const { message } = notShareGroup(groupId, group !== undefined);
    return refusedGroup(groupId, ErrorCode.GROUP_ID_NOT_FOUND, message);
  }
  const { committed, state } = group;
  const { topics } = image();
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId,
    groupState: state,
    groupEpoch: committed.epoch,
    assignmentEpoch: committed.assignmentEpoch,
    assignorName: 'simple',
    members: Array.from(committed.members.values(), ({ memberId, epoch, subscription, assigned }) => ({
      memberId,
      memberEpoch: epoch,
      ...subscription,
      assignment: {
        // Deleted topics are omitted.
        topicPartitions: topicPartitionsValue(assigned).flatMap(({ topicId, partitions }) => {
          const topicName = topics.byId(topicId)?.name;
          return topicName === undefined ? [] : [{ topicId, topicName, partitions }];
        }),
      },
    })),
  };
}
