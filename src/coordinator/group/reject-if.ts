/** The check of a request's fields that consumer, share and streams groups have in common. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

export function rejectIf(isInvalid: boolean, message: string): void {
  if (isInvalid) throw new KafkaError(ErrorCode.INVALID_REQUEST, message);
}
