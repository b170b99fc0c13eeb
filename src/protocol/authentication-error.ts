/**
 * Authentication failed in either direction, for example because of a wrong password, an unsupported mechanism or an
 * untrusted certificate. The client does not retry, because the result would be the same.
 */
import { ErrorCode } from './error-codes.ts';
import { KafkaError } from './kafka-error.ts';

export interface AuthenticationErrorDetails {
  /** How to fix the problem. */
  readonly hint: string | undefined;
  /** The exception class and message that Kafka's Java client would report. */
  readonly exception: 'SaslAuthenticationException' | 'SslAuthenticationException';
  readonly kafkaMessage: string;
  readonly cause?: unknown;
}

/** The TLS handshake or SASL authentication failed. `hint` says what to check. */
export class AuthenticationError extends KafkaError {
  readonly hint: string | undefined;
  readonly exception: AuthenticationErrorDetails['exception'];
  readonly kafkaMessage: string;

  constructor(message: string, details: AuthenticationErrorDetails) {
    super(ErrorCode.SASL_AUTHENTICATION_FAILED, message, { cause: details.cause });
    this.hint = details.hint;
    this.exception = details.exception;
    this.kafkaMessage = details.kafkaMessage;
  }

  /** The same error as Kafka's tools print it. */
  get ofKafka(): AuthenticationError {
    return new AuthenticationError(this.kafkaMessage, this);
  }
}
