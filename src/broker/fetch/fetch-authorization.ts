/**
 * Determines which partitions of a fetch the client is not authorized to read. Runs for every request of a session,
 * because ACLs can change.
 */
import type { RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { CLUSTER_NAME, Operation, ResourceType } from '../../security/authorizer/acl.ts';
import type { BrokerServices } from '../services.ts';
import type { FetchMember } from './fetch-session.ts';

/** Error codes by partition, or null if every partition is authorized. */
export type RefusedMembers = ReadonlyMap<FetchMember, number> | null;

export function refusedMembers(
  services: BrokerServices,
  context: RequestContext,
  members: readonly FetchMember[],
  isFollower: boolean,
): RefusedMembers {
  const { authorization } = services;
  const refused = new Map<FetchMember, number>();
  if (isFollower) {
    if (authorization.authorize(context, Operation.CLUSTER_ACTION, ResourceType.CLUSTER, CLUSTER_NAME)) return null;
    for (const member of members) refused.set(member, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    return refused;
  }
  const { topics } = services.image();
  const names = new Map<FetchMember, string>();
  for (const member of members) {
    const { topic, topicId } = member.request;
    const name = topic !== '' ? topic : topics.byId(topicId)?.name;
    if (name !== undefined) names.set(member, name);
  }
  const readable = authorization.filterByAuthorized(
    context,
    Operation.READ,
    ResourceType.TOPIC,
    names.values(),
    (name) => name,
  );
  for (const [member, name] of names) {
    if (!readable.has(name)) refused.set(member, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }
  return refused.size === 0 ? null : refused;
}
