/** The errors with which a leader says that it cannot read stored records, typically because remote storage fails. */
import { ErrorCode } from '../protocol/error-codes.ts';

/** kts returns the first two for an unavailable store and for a missing or corrupt object. Kafka returns the third. */
const CODES: readonly number[] = [
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.UNKNOWN_SERVER_ERROR,
];

export function isUnreadable(errorCode: number): boolean {
  return CODES.includes(errorCode);
}
