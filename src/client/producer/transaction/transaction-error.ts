/**
 * Classifies errors in a transaction, and builds the error that the program sees. Every protocol error leads to one of
 * three decisions: retry the request, abort the transaction, or close the producer.
 */
import { ErrorCode, errorRow } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { isUnreachable } from '../../unreachable-error.ts';

export type TransactionVerdict = 'retry' | 'abort' | 'close';

/** Errors that are fatal for the producer, because its transactional id was taken over or is rejected. */
const CLOSING: ReadonlySet<number> = new Set([
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.INVALID_TRANSACTION_TIMEOUT,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.UNSUPPORTED_VERSION,
  ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
]);

/** Classifies an error code from a coordinator. */
export function classifyErrorCode(code: number): TransactionVerdict {
  if (errorRow(code).retriable) return 'retry';
  return CLOSING.has(code) ? 'close' : 'abort';
}

/** Whether the error is a definite rejection by a broker, as opposed to a timeout or a retriable error. */
export function isFinal(error: unknown): error is KafkaError {
  return error instanceof KafkaError && !isUnreachable(error) && classifyErrorCode(error.code) !== 'retry';
}

/**
 * Classifies the error of a failed batch. A rejected epoch is not necessarily fatal: the coordinator then reveals
 * whether the transaction timed out or another producer took over.
 */
export function classifyBatchError(error: Error): 'abort' | 'close' {
  if (!(error instanceof KafkaError) || error.code === ErrorCode.INVALID_PRODUCER_EPOCH) return 'abort';
  return error.code !== ErrorCode.INVALID_TXN_STATE && CLOSING.has(error.code) ? 'close' : 'abort';
}

/**
 * The state of a transaction after a TransactionError.
 *
 * - `aborted`: the transaction was rolled back and may be run again.
 * - `mustAbort`: it can no longer be committed; call `abortTransaction`.
 * - `unknown`: the commit or abort got no definite response. The next call retries it.
 * - `over`: the producer has failed permanently and should be closed.
 */
export type TransactionOutcome = 'aborted' | 'mustAbort' | 'unknown' | 'over';

/** A transaction failed. `outcome` says what state it is in and how to proceed. */
export class TransactionError extends KafkaError {
  readonly outcome: TransactionOutcome;
  /** Whether the transaction may have been committed despite this error. Only with `unknown` and `over`. */
  readonly mayBeCommitted: boolean;

  constructor(
    outcome: TransactionOutcome,
    cause: Error,
    transaction: TransactionNames,
    mayBeCommitted = outcome === 'unknown',
  ) {
    const doubt = outcome === 'over' && mayBeCommitted ? ' The last transaction may have been committed.' : '';
    const code = cause instanceof KafkaError ? cause.code : ErrorCode.UNKNOWN_SERVER_ERROR;
    super(isUnreachable(cause) ? ErrorCode.REQUEST_TIMED_OUT : code, messageOf(outcome, cause, transaction) + doubt, {
      ...(cause instanceof KafkaError ? cause : {}),
      cause,
    });
    this.outcome = outcome;
    this.mayBeCommitted = mayBeCommitted;
  }
}

/** The errors that a producer gets when the coordinator has aborted its transaction after a timeout. */
export const TIMED_OUT: ReadonlySet<number> = new Set([
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_TXN_STATE,
]);

export interface TransactionNames {
  readonly transactionalId: string;
  readonly timeoutMs: number;
}

function messageOf(outcome: TransactionOutcome, cause: Error, transaction: TransactionNames): string {
  const reason = cause.message.replace(/\.?$/, '.');
  switch (outcome) {
    case 'aborted':
      return cause instanceof KafkaError && TIMED_OUT.has(cause.code)
        ? `The brokers aborted the transaction (${cause.errorName}), probably because it was open for more than ${transaction.timeoutMs} ms, its transactionTimeoutMs. It may be run again.`
        : `${reason} The transaction was aborted and may be run again.`;
    case 'mustAbort':
      return `${reason} The transaction can no longer be committed: abort it, then run it again.`;
    case 'unknown':
      return `${reason} The transaction's outcome is unknown: repeat the call, or start the next transaction, to resolve it.`;
    case 'over':
      return overMessage(cause, reason, transaction);
  }
}

function overMessage(cause: Error, reason: string, { transactionalId, timeoutMs }: TransactionNames): string {
  switch (cause instanceof KafkaError ? cause.code : undefined) {
    case ErrorCode.PRODUCER_FENCED:
    case ErrorCode.INVALID_PRODUCER_EPOCH:
      return (
        `Another producer has taken over the transactional id ${transactionalId}, or the transaction was open for more ` +
        `than ${timeoutMs} ms. Close this producer; a new one continues where the last committed transaction ended.`
      );
    case ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
      return `The broker does not let this client use the transactional id ${transactionalId}: it needs the WRITE and DESCRIBE permissions on it.`;
    case ErrorCode.INVALID_TRANSACTION_TIMEOUT:
      return `The broker does not allow a transaction timeout of ${timeoutMs} ms: choose a shorter transactionTimeoutMs, or raise its transaction.max.timeout.ms.`;
    default:
      return `${reason} This producer has failed permanently: close it and create a new one.`;
  }
}
