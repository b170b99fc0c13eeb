/**
 * The permissions that configs require: on the resource itself for topics and groups, and on the cluster for all
 * others.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { CLUSTER_NAME, Operation, ResourceType } from './acl.ts';
import type { AuthorizableContext, Authorization } from './authorization.ts';

/** Config resource types. Their codes differ from those of ACL resource types. */
const CONFIGS_OF_TOPIC = 2;
const CONFIGS_OF_GROUP = 32;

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
  if (resourceType === CONFIGS_OF_TOPIC) {
    return isAllowed(ResourceType.TOPIC, resourceName) ? ErrorCode.NONE : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  }
  if (resourceType === CONFIGS_OF_GROUP) {
    return isAllowed(ResourceType.GROUP, resourceName) ? ErrorCode.NONE : ErrorCode.GROUP_AUTHORIZATION_FAILED;
  }
  return isAllowed(ResourceType.CLUSTER, CLUSTER_NAME) ? ErrorCode.NONE : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
}
