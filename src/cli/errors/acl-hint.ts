/** Builds the hint for an authorization error: the command that grants the missing ACL. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

/** The ACL resource option for each authorization error code. */
const RESOURCES: ReadonlyMap<number, string> = new Map([
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, '--topic TOPIC'],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, '--group GROUP'],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, '--cluster'],
  [ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, '--transactional-id ID'],
]);

/** Returns undefined if `error` is not an authorization error. */
export function aclHint(error: unknown): string | undefined {
  const resource = error instanceof KafkaError ? RESOURCES.get(error.code) : undefined;
  if (resource === undefined) return undefined;
  return `the broker logs the denied user and operation; an administrator can grant access with: kts acls --add --allow-principal User:NAME --operation OPERATION ${resource}`;
}
