/** Updates a streams member's metadata and decides which changes require a new assignment. */
import { isDeepStrictEqual } from 'node:util';
import type { StreamsGroupHeartbeatRequest } from '../../../protocol/messages/streams-group-heartbeat.ts';
import type { StreamsGroupMemberMetadataValue } from '../../../protocol/records/streams-group.ts';
import type { Requester } from '../group-context.ts';
import type { StreamsMember } from './streams-member.ts';

/**
 * Returns the member updated from the heartbeat, or the same object if nothing changed. Null, or -1, leaves a field
 * unchanged.
 */
export function withMetadata(
  member: StreamsMember,
  { clientId, clientHost }: Requester,
  request: StreamsGroupHeartbeatRequest,
): StreamsMember {
  const former = member.metadata;
  const { memberEpoch, rebalanceTimeoutMs, userEndpoint } = request;
  const metadata: StreamsGroupMemberMetadataValue = {
    instanceId: request.instanceId ?? former.instanceId,
    rackId: request.rackId ?? former.rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? former.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: request.topology?.epoch ?? former.topologyEpoch,
    processId: request.processId ?? former.processId,
    // A rejoining application may no longer have an endpoint.
    userEndpoint: memberEpoch === 0 ? userEndpoint : (userEndpoint ?? former.userEndpoint),
    clientTags: request.clientTags?.toSorted((a, b) => (a.key < b.key ? -1 : 1)) ?? former.clientTags,
  };
  return isDeepStrictEqual(metadata, former) ? member : { ...member, metadata };
}

/** A static member that returns with only a different endpoint does not require moving tasks. */
export function mustReassign({ metadata: former }: StreamsMember, { metadata }: StreamsMember): boolean {
  if (metadata.instanceId === null) return true;
  const partOf = ({ topologyEpoch, rackId, clientTags, processId }: StreamsGroupMemberMetadataValue) => {
    return { topologyEpoch, rackId, clientTags, processId };
  };
  return !isDeepStrictEqual(partOf(former), partOf(metadata));
}
