/** Translates log errors into errors that a coordinator's clients understand. */
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';

export function coordinatorError(errorCode: number): number {
  switch (errorCode) {
    // The transaction coordinator was unreachable. This error makes clients retry without looking for another broker.
    case ErrorCode.NETWORK_EXCEPTION:
      return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.NOT_ENOUGH_REPLICAS:
    case ErrorCode.REQUEST_TIMED_OUT:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.KAFKA_STORAGE_ERROR:
      return ErrorCode.NOT_COORDINATOR;
    case ErrorCode.MESSAGE_TOO_LARGE:
    case ErrorCode.RECORD_LIST_TOO_LARGE:
    case ErrorCode.INVALID_FETCH_SIZE:
      return ErrorCode.UNKNOWN_SERVER_ERROR;
    default:
      return errorCode;
  }
}

export function asCoordinatorError(error: KafkaError): KafkaError {
  const code = coordinatorError(error.code);
  return code === error.code ? error : new KafkaError(code, error.message, { cause: error });
}

export function notCoordinator(): KafkaError {
  return new KafkaError(ErrorCode.NOT_COORDINATOR, 'This is not the correct coordinator.');
}
