/** Heartbeat: keeps a classic group member's session alive. */
import { type ApiRow, apiRow } from '../../../network/server/handler.ts';
import { heartbeatRequest, heartbeatResponse } from '../../../protocol/messages/heartbeat.ts';
import { authorizeGroup, type GroupHandlerDeps } from './group-handler-deps.ts';

export function heartbeatRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: heartbeatRequest,
    response: heartbeatResponse,
    handle: async (request, context) => {
      authorizeGroup(deps, context, 'READ', request.groupId);
      return { errorCode: await deps.coordinator.heartbeat(request) };
    },
    errorResponse: (_request, errorCode) => ({ errorCode }),
  });
}
