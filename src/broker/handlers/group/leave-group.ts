/**
 * LeaveGroup: members leave or are removed by an administrator. From version 3 on, a request can list several members.
 */
import type { LeaveResult } from '../../../coordinator/group/group-coordinator.ts';
import { type ApiRow, apiRow } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { leaveGroupRequest, leaveGroupResponse } from '../../../protocol/messages/leave-group.ts';
import type { Encodable } from '../../../protocol/schema.ts';
import { authorizeGroup, type GroupHandlerDeps } from './group-handler-deps.ts';

const BATCHED_FROM = 3;

export function leaveGroupRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: leaveGroupRequest,
    response: leaveGroupResponse,
    handle: async (request, context) => {
      const { apiVersion } = context;
      authorizeGroup(deps, context, 'READ', request.groupId);
      const single = { memberId: request.memberId, groupInstanceId: null, reason: null };
      const members = apiVersion < BATCHED_FROM ? [single] : request.members;
      return toResponse(await deps.coordinator.leaveGroup(request.groupId, members), apiVersion);
    },
    errorResponse: (_request, errorCode) => ({ errorCode }),
  });
}

/** Before version 3, the response has a single error code, that of the only member. */
function toResponse({ errorCode, members }: LeaveResult, apiVersion: number): Encodable<typeof leaveGroupResponse> {
  if (apiVersion >= BATCHED_FROM || errorCode !== ErrorCode.NONE)
    return { errorCode, members: apiVersion >= BATCHED_FROM ? members : [] };
  return { errorCode: members[0]?.errorCode ?? ErrorCode.NONE };
}
