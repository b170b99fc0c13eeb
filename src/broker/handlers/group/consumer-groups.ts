/** ConsumerGroupHeartbeat and ConsumerGroupDescribe: consumer groups with broker-side assignment (KIP-848). */
import { rejectedGroup } from '../../../coordinator/group/rejected-group.ts';
import { GROUP_VERSION } from '../../../metadata/features.ts';
import { type ApiRow, apiRow } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  consumerGroupDescribeRequest,
  consumerGroupDescribeResponse,
} from '../../../protocol/messages/consumer-group-describe.ts';
import {
  consumerGroupHeartbeatRequest,
  consumerGroupHeartbeatResponse,
} from '../../../protocol/messages/consumer-group-heartbeat.ts';
import { allowedTopics } from '../../../security/authorizer/allowed-topics.ts';
import { describeAllowedGroups } from './describe-authorization.ts';
import {
  admitGroup,
  authorizeGroup,
  authorizeTopics,
  type GroupHandlerDeps,
  requesterOf,
  requireFeature,
  specificMessage,
} from './group-handler-deps.ts';

export function consumerGroupHeartbeatRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: consumerGroupHeartbeatRequest,
    response: consumerGroupHeartbeatResponse,
    handle: async (request, context) => {
      requireFeature(deps, GROUP_VERSION, 'Consumer groups');
      authorizeGroup(deps, context, 'READ', request.groupId);
      authorizeTopics(deps, context, request.subscribedTopicNames ?? []);
      const rejection = request.memberEpoch === 0 ? admitGroup(deps, context, request.groupId) : null;
      if (rejection !== null) return rejection;
      const requester = {
        ...requesterOf(context),
        describable: (topics: readonly string[]) =>
          allowedTopics(
            deps.authorization,
            context,
            'DESCRIBE',
            topics.map((name) => ({ name })),
          ),
      };
      const result = await deps.coordinator.consumers.heartbeat(requester, request);
      return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, ...result };
    },
    errorResponse: (_request, errorCode, message) => {
      const errorMessage = specificMessage(errorCode, message);
      return { throttleTimeMs: 0, errorCode, errorMessage, memberEpoch: 0, heartbeatIntervalMs: 0 };
    },
  });
}

export function consumerGroupDescribeRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: consumerGroupDescribeRequest,
    response: consumerGroupDescribeResponse,
    handle: (request, context) => {
      requireFeature(deps, GROUP_VERSION, 'Consumer groups');
      return describeAllowedGroups(deps, context, request, {
        describe: (groupIds) => deps.coordinator.consumers.describe(groupIds),
        reject: rejectedGroup,
        topicsOf: ({ members }) =>
          members
            .flatMap(({ assignment, targetAssignment }) => [
              ...assignment.topicPartitions,
              ...targetAssignment.topicPartitions,
            ])
            .map(({ topicName }) => topicName),
      });
    },
    errorResponse: ({ groupIds }, errorCode, errorMessage) => ({
      throttleTimeMs: 0,
      groups: groupIds.map((groupId) => rejectedGroup(groupId, errorCode, specificMessage(errorCode, errorMessage))),
    }),
  });
}
