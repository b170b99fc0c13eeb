/**
 * The permissions that configs require: on the resource itself for topics and groups, and on the cluster for all
 * others.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { CLUSTER_NAME, Operation, ResourceType } from './acl.ts';
import type { AuthorizableContext, Authorization } from './authorization.ts';

/** Config resource types. Their codes differ from those of ACL resource types. */
const TOPIC_CONFIGS = 2;
const GROUP_CONFIGS = 32;

interface ConfigResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

/** Returns the authorization error code, or NONE if the client is authorized. */
export function configAuthorizationError(
  authorization: Authorization,
  context: AuthorizableContext,
  operation: 'DESCRIBE_CONFIGS' | 'ALTER_CONFIGS',
  { resourceType, resourceName }: ConfigResource,
): number {
  const isAllowed = (type: number, name: string) => authorization.authorize(context, Operation[operation], type, name);
  if (resourceType === TOPIC_CONFIGS) {
    return isAllowed(ResourceType.TOPIC, resourceName) ? ErrorCode.NONE : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  }
  if (resourceType === GROUP_CONFIGS) {
    return isAllowed(ResourceType.GROUP, resourceName) ? ErrorCode.NONE : ErrorCode.GROUP_AUTHORIZATION_FAILED;
  }
  return isAllowed(ResourceType.CLUSTER, CLUSTER_NAME) ? ErrorCode.NONE : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
}
