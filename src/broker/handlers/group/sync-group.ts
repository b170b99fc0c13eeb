/** SyncGroup: the response is sent once the group leader has submitted the assignment. */
import { type SyncResult, syncError } from '../../../coordinator/group/classic/classic-member.ts';
import { type ApiRow, apiRow } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { syncGroupRequest, syncGroupResponse } from '../../../protocol/messages/sync-group.ts';
import type { Encodable } from '../../../protocol/schema.ts';
import { authorizeGroup, type GroupHandlerDeps } from './group-handler-deps.ts';
import { whileConnected } from './while-connected.ts';

/** From this version on, a member sends the protocol that it expects the group to use (KIP-559). */
const PROTOCOL_REQUIRED_FROM = 5;

export function syncGroupRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: syncGroupRequest,
    response: syncGroupResponse,
    handle: (request, context) => {
      const { protocolType, protocolName } = request;
      if (context.apiVersion >= PROTOCOL_REQUIRED_FROM && (protocolType === null || protocolName === null)) {
        return toResponse(syncError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL));
      }
      authorizeGroup(deps, context, 'READ', request.groupId);
      const assignments = new Map(
        request.assignments.map(({ memberId, assignment }) => [memberId, Uint8Array.from(assignment)]),
      );
      const result = deps.coordinator.syncGroup({ ...request, assignments });
      return whileConnected(context, request.groupId, result, toResponse);
    },
    errorResponse: (_request, code) => toResponse(syncError(code)),
  });
}

function toResponse(result: SyncResult): Encodable<typeof syncGroupResponse> {
  return { ...result };
}
