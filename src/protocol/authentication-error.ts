/**
 * A broker does not accept this client, or the client does not accept the broker: a wrong password, an unknown
 * mechanism, a certificate that is not trusted. The client does not try again, since the outcome would be the same.
 */
import { ErrorCode } from './error-codes.ts';
import { KafkaError } from './kafka-error.ts';

export interface AuthenticationErrorDetails {
  /** What to do about it. */
  readonly hint: string | undefined;
  /** The exception of Java's client, and its message. */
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
