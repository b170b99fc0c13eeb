/** ShareGroupHeartbeat and ShareGroupDescribe: groups whose members share partitions (KIP-932). */
import { rejectedGroup } from '../../../coordinator/group/rejected-group.ts';
import { SHARE_VERSION } from '../../../metadata/features.ts';
import { type ApiRow, apiRow } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  shareGroupDescribeRequest,
  shareGroupDescribeResponse,
} from '../../../protocol/messages/share-group-describe.ts';
import {
  shareGroupHeartbeatRequest,
  shareGroupHeartbeatResponse,
} from '../../../protocol/messages/share-group-heartbeat.ts';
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

export function shareGroupHeartbeatRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: shareGroupHeartbeatRequest,
    response: shareGroupHeartbeatResponse,
    handle: async (request, context) => {
      requireFeature(deps, SHARE_VERSION, 'Share groups');
      authorizeGroup(deps, context, 'READ', request.groupId);
      authorizeTopics(deps, context, request.subscribedTopicNames ?? []);
      const rejection = request.memberEpoch === 0 ? admitGroup(deps, context, request.groupId) : null;
      if (rejection !== null) return rejection;
      const result = await deps.coordinator.shares.heartbeat(requesterOf(context), request);
      return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, ...result };
    },
    errorResponse: (_request, errorCode, message) => {
      const errorMessage = specificMessage(errorCode, message);
      return { throttleTimeMs: 0, errorCode, errorMessage, memberEpoch: 0, heartbeatIntervalMs: 0 };
    },
  });
}

export function shareGroupDescribeRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: shareGroupDescribeRequest,
    response: shareGroupDescribeResponse,
    handle: (request, context) => {
      requireFeature(deps, SHARE_VERSION, 'Share groups');
      return describeAllowedGroups(deps, context, request, {
        describe: (groupIds) => deps.coordinator.shares.describe(groupIds),
        reject: rejectedGroup,
        topicsOf: ({ members }) =>
          members.flatMap(({ assignment }) => assignment.topicPartitions.map(({ topicName }) => topicName)),
      });
    },
    errorResponse: ({ groupIds }, errorCode, errorMessage) => ({
      throttleTimeMs: 0,
      groups: groupIds.map((groupId) => rejectedGroup(groupId, errorCode, specificMessage(errorCode, errorMessage))),
    }),
  });
}
