/** Bit fields of the operations that a client is authorized for (KIP-430). Each bit is an AclOperation code. */
import { CLUSTER_NAME, Operation, ResourceType } from '../security/authorizer/acl.ts';
import type { AuthorizableContext, Authorization } from '../security/authorizer/authorization.ts';

export const OPERATIONS_NOT_REQUESTED = -2147483648;

/** Returns no operations if the client is not authorized to describe the cluster. */
export function clusterOperations(authorization: Authorization, context: AuthorizableContext): number {
  if (!authorization.authorize(context, Operation.DESCRIBE, ResourceType.CLUSTER, CLUSTER_NAME)) return 0;
  return authorization.authorizedOperations(context, { type: ResourceType.CLUSTER, name: CLUSTER_NAME });
}

export function topicOperations(authorization: Authorization, context: AuthorizableContext, name: string): number {
  return authorization.authorizedOperations(context, { type: ResourceType.TOPIC, name });
}
