/** The way out for a user who may not do what a command asks for. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

/** What an ACL names, by the code of the refusal. */
const RESOURCES: ReadonlyMap<number, string> = new Map([
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, '--topic TOPIC'],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, '--group GROUP'],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, '--cluster'],
  [ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, '--transactional-id ID'],
]);

/** Undefined for errors that have another cause. */
export function aclHint(error: unknown): string | undefined {
  const resource = error instanceof KafkaError ? RESOURCES.get(error.code) : undefined;
  if (resource === undefined) return undefined;
  return `an administrator gives the right: kts acls --add --allow-principal User:NAME --operation OPERATION ${resource}`;
}
