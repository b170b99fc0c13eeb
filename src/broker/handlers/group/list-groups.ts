/** ListGroups: lists the groups that this broker coordinates. */
import { type ApiRow, apiRow, type RequestContext } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { listGroupsRequest, listGroupsResponse } from '../../../protocol/messages/list-groups.ts';
import { CLUSTER_NAME, Operation, ResourceType } from '../../../security/authorizer/acl.ts';
import type { Authorization } from '../../../security/authorizer/authorization.ts';
import type { GroupHandlerDeps } from './group-handler-deps.ts';

/** Returns all groups if the client may describe the cluster, otherwise only the groups that it may describe. */
function describedGroups<Group extends { readonly groupId: string }>(
  authorization: Authorization,
  context: RequestContext,
  groups: readonly Group[],
): readonly Group[] {
  const { DESCRIBE } = Operation;
  const quietly = { logIfDenied: false };
  if (authorization.authorize(context, DESCRIBE, ResourceType.CLUSTER, CLUSTER_NAME, quietly)) return groups;
  return groups.filter(({ groupId }) =>
    authorization.authorize(context, DESCRIBE, ResourceType.GROUP, groupId, quietly),
  );
}

export function listGroupsRow({ authorization, coordinator }: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: listGroupsRequest,
    response: listGroupsResponse,
    handle: (request, context) => {
      const groups = coordinator.listGroups({
        states: new Set(request.statesFilter.map((state) => state.toLowerCase().trim())),
        types: new Set(request.typesFilter.map((type) => type.toLowerCase())),
      });
      return { errorCode: ErrorCode.NONE, groups: describedGroups(authorization, context, groups) };
    },
    errorResponse: (_request, errorCode) => ({ errorCode, groups: [] }),
  });
}
