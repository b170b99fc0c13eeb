/** JoinGroup: the response is sent when the new generation begins. */
import type { JoinResult } from '../../../coordinator/group/classic/classic-member.ts';
import { joinError } from '../../../coordinator/group/classic/classic-member.ts';
import type { JoinRequest as Join } from '../../../coordinator/group/classic/join-group.ts';
import { type ApiRow, apiRow } from '../../../network/server/handler.ts';
import { type JoinGroupRequest, joinGroupRequest, joinGroupResponse } from '../../../protocol/messages/join-group.ts';
import type { Encodable } from '../../../protocol/schema.ts';
import { admitGroup, authorizeGroup, type GroupHandlerDeps, requesterOf } from './group-handler-deps.ts';
import { whileConnected } from './while-connected.ts';

/** The first version that encodes a missing protocol as null instead of an empty string. */
const NULL_PROTOCOL_FROM = 7;

export function joinGroupRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: joinGroupRequest,
    response: joinGroupResponse,
    handle: (request, context) => {
      const { apiVersion } = context;
      authorizeGroup(deps, context, 'READ', request.groupId);
      const result =
        admitGroup(deps, context, request.groupId) ??
        deps.coordinator.joinGroup(requesterOf(context), toJoin(request, apiVersion));
      return whileConnected(context, request.groupId, result, (joined) => toResponse(joined, apiVersion));
    },
    errorResponse: (_request, code, _message, context) => toResponse(joinError(code), context.apiVersion),
  });
}

function toJoin(request: JoinGroupRequest, apiVersion: number): Join {
  const { groupId, memberId, groupInstanceId, protocolType, sessionTimeoutMs, reason } = request;
  return {
    groupId,
    memberId,
    groupInstanceId,
    protocolType,
    protocols: request.protocols.map(({ name, metadata }) => ({ name, metadata: Uint8Array.from(metadata) })),
    sessionTimeoutMs,
    // Version 0 uses the session timeout as the rebalance timeout.
    rebalanceTimeoutMs: apiVersion === 0 ? sessionTimeoutMs : request.rebalanceTimeoutMs,
    reason,
  };
}

function toResponse(result: JoinResult, apiVersion: number): Encodable<typeof joinGroupResponse> {
  const name = result.protocolName ?? '';
  return { ...result, protocolName: name === '' && apiVersion >= NULL_PROTOCOL_FROM ? null : name };
}
