/** Formats errors the way Java prints its exceptions. */
import { UnreachableError } from '../../client/unreachable-error.ts';
import { AuthenticationError } from '../../protocol/authentication-error.ts';
import { errorRow } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { CommandError } from '../command-error.ts';

/** Returns the class of the exception that Kafka's client would throw. */
export function javaClass(error: unknown): string {
  if (error instanceof AuthenticationError) return `org.apache.kafka.common.errors.${error.exception}`;
  // Our client reports the unknown topic or unreachable address, whereas Java's producer reports a timeout.
  const isTimeout =
    error instanceof UnreachableError ||
    (error instanceof KafkaError && /not present in metadata after \d+ ms/.test(error.message));
  if (!isTimeout && !(error instanceof KafkaError)) return 'org.apache.kafka.common.KafkaException';
  return `org.apache.kafka.common.errors.${isTimeout ? 'TimeoutException' : errorRow((error as KafkaError).code).exception}`;
}

/** Formats an error as `org.apache.kafka.common.errors.X: message`. */
export function javaText(error: unknown): string {
  if (!(error instanceof KafkaError)) return error instanceof Error ? error.message : String(error);
  return `${javaClass(error)}: ${error instanceof AuthenticationError ? error.kafkaMessage : error.message}`;
}

/** Formats the exception of Java's admin client for a call that reached no broker. */
export function timeoutText({ operation }: UnreachableError): string {
  return `org.apache.kafka.common.errors.TimeoutException: Timed out waiting for a node assignment. Call: ${operation}`;
}

/**
 * Formats a failed request like Kafka's tools, with the exception class and message. Other failures keep their message.
 */
export function failureText({ cause, strictText }: Pick<CommandError, 'cause' | 'strictText'>): string {
  if (cause instanceof UnreachableError) return timeoutText(cause);
  return cause instanceof KafkaError && strictText === cause.message ? javaText(cause) : strictText;
}
