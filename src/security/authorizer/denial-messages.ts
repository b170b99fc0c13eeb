/** Kafka's messages for authorization errors, for responses that have a message field. */
import { ErrorCode } from '../../protocol/error-codes.ts';

const MESSAGES: ReadonlyMap<number, string> = new Map([
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'Topic authorization failed.'],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, 'Group authorization failed.'],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'Cluster authorization failed.'],
  [ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, 'Transactional Id authorization failed.'],
]);

/** Returns null for other errors. */
export function denialMessage(errorCode: number): string | null {
  return MESSAGES.get(errorCode) ?? null;
}
