/** DescribeGroups: returns the state, protocol and members of classic groups. */

import { type ApiRow, apiRow } from '../../../network/server/handler.ts';
import { respondInParts } from '../../../network/server/request-parts.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { describeGroupsRequest, describeGroupsResponse } from '../../../protocol/messages/describe-groups.ts';
import { Operation, ResourceType } from '../../../security/authorizer/acl.ts';
import { OPERATIONS_NOT_REQUESTED } from '../../authorized-operations.ts';
import type { GroupHandlerDeps } from './group-handler-deps.ts';

export function describeGroupsRow({ authorization, coordinator }: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: describeGroupsRequest,
    response: describeGroupsResponse,
    handle: (request, context) =>
      respondInParts(request.groups, 'groups', (groups) => {
        const { apiVersion } = context;
        const { includeAuthorizedOperations } = request;
        const { DESCRIBE } = Operation;
        const described = authorization.filterByAuthorized(context, DESCRIBE, ResourceType.GROUP, groups, (id) => id);
        const operations = (groupId: string) =>
          authorization.authorizedOperations(context, { type: ResourceType.GROUP, name: groupId });
        const known = coordinator
          .describeGroups(
            apiVersion,
            groups.filter((groupId) => described.has(groupId)),
          )
          .map((group) => ({
            ...group,
            errorMessage: apiVersion >= 6 ? group.errorMessage : null,
            authorizedOperations:
              includeAuthorizedOperations && group.errorCode === ErrorCode.NONE
                ? operations(group.groupId)
                : OPERATIONS_NOT_REQUESTED,
          }));
        const rejected = groups.filter((groupId) => !described.has(groupId));
        return { groups: [...rejected.map((id) => failedGroup(id, ErrorCode.GROUP_AUTHORIZATION_FAILED)), ...known] };
      }),
    errorResponse: (request, errorCode) => ({
      groups: request.groups.map((groupId) => failedGroup(groupId, errorCode)),
    }),
  });
}

function failedGroup(groupId: string, errorCode: number) {
  return { errorCode, groupId, groupState: '', protocolType: '', protocolData: '', members: [] };
}
