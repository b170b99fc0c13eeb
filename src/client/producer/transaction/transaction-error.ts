/**
 * What an error means for a producer's transaction, and what its program is told. Every error of the protocol leads to
 * one of three decisions: the same request again, an abort, or the end of this producer.
 */
import { ErrorCode, errorRow } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { isUnreachable } from '../../unreachable-error.ts';

export type TransactionVerdict = 'retry' | 'abort' | 'close';

/** The producer is of no use any more, since its id belongs to another one or is refused. */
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

/** The decision after an answer of a coordinator. */
export function judgeAnswer(code: number): TransactionVerdict {
  if (errorRow(code).retriable) return 'retry';
  return CLOSING.has(code) ? 'close' : 'abort';
}

/**
 * The decision after a batch was given up. A refused epoch need not be the end: the coordinator tells whether it was the
 * transaction that took too long, or another producer.
 */
export function judgeBatch(error: Error): 'abort' | 'close' {
  if (!(error instanceof KafkaError) || error.code === ErrorCode.INVALID_PRODUCER_EPOCH) return 'abort';
  return error.code !== ErrorCode.INVALID_TXN_STATE && CLOSING.has(error.code) ? 'close' : 'abort';
}

/**
 * - `aborted`: everything was taken back, and the transaction may be run again.
 * - `mustAbort`: it cannot be committed any more; `abortTransaction` takes it back.
 * - `unknown`: no answer came in time to the request that ends it. The next call asks again.
 * - `over`: this producer can write nothing more and should be closed.
 */
export type TransactionOutcome = 'aborted' | 'mustAbort' | 'unknown' | 'over';

export class TransactionError extends KafkaError {
  readonly outcome: TransactionOutcome;

  constructor(outcome: TransactionOutcome, cause: Error, transaction: TransactionNames) {
    const code = cause instanceof KafkaError ? cause.code : ErrorCode.UNKNOWN_SERVER_ERROR;
    super(isUnreachable(cause) ? ErrorCode.REQUEST_TIMED_OUT : code, messageOf(outcome, cause, transaction), {
      ...(cause instanceof KafkaError ? cause : {}),
      cause,
    });
    this.outcome = outcome;
  }
}

/** What a producer hears that the coordinator still knows, but whose transaction it has ended. */
const TIMED_OUT: ReadonlySet<number> = new Set([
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
        ? `The brokers have ended the transaction (${cause.errorName}), probably because it was open for more than ${transaction.timeoutMs} ms, its transactionTimeoutMs. It may be run again.`
        : `${reason} The transaction was aborted and may be run again.`;
    case 'mustAbort':
      return `${reason} The transaction cannot be committed any more: abort it, then run it again.`;
    case 'unknown':
      return `${reason} Whether the transaction has ended is unknown: the same call, or the next transaction, finds out.`;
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
        `than ${timeoutMs} ms. Close this producer; a new one goes on where the last committed transaction ended.`
      );
    case ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
      return `The broker does not let this client use the transactional id ${transactionalId}: it needs the operations WRITE and DESCRIBE on it.`;
    case ErrorCode.INVALID_TRANSACTION_TIMEOUT:
      return `The broker allows no transaction of ${timeoutMs} ms: choose a shorter transactionTimeoutMs, or raise its transaction.max.timeout.ms.`;
    default:
      return `${reason} This producer can write nothing more: close it, and create another one.`;
  }
}
