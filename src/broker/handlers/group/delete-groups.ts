/** DeleteGroups: deletes empty groups and their offsets. */
import { type ApiRow, apiRow } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { deleteGroupsRequest, deleteGroupsResponse } from '../../../protocol/messages/delete-groups.ts';
import { Operation, ResourceType } from '../../../security/authorizer/acl.ts';
import type { GroupHandlerDeps } from './group-handler-deps.ts';

export function deleteGroupsRow({ authorization, coordinator }: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: deleteGroupsRequest,
    response: deleteGroupsResponse,
    handle: async (request, context) => {
      const groupIds = [...new Set(request.groupsNames)];
      const { DELETE } = Operation;
      const deletable = authorization.filterByAuthorized(context, DELETE, ResourceType.GROUP, groupIds, (id) => id);
      const codes = await coordinator.deleteGroups(groupIds.filter((groupId) => deletable.has(groupId)));
      const codeOf = (groupId: string) =>
        deletable.has(groupId) ? (codes.get(groupId) ?? ErrorCode.NONE) : ErrorCode.GROUP_AUTHORIZATION_FAILED;
      return { throttleTimeMs: 0, results: groupIds.map((groupId) => ({ groupId, errorCode: codeOf(groupId) })) };
    },
    errorResponse: (request, errorCode) => ({
      throttleTimeMs: 0,
      results: [...new Set(request.groupsNames)].map((groupId) => ({ groupId, errorCode })),
    }),
  });
}
