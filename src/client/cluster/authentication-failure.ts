/**
 * Converts a rejected TLS or SASL handshake to an AuthenticationError that also carries Kafka's message for strict
 * mode.
 */
import { LinkError } from '../../network/client/link.ts';
import { AuthenticationError } from '../../protocol/authentication-error.ts';

/** Java's client gives no more detail about a TLS failure. */
const TLS_FAILED = 'SSL handshake failed';

/** Returns the error if either side rejected the other's credentials, and undefined for other failures. */
export function authenticationFailure(error: unknown): AuthenticationError | undefined {
  if (!(error instanceof LinkError) || !error.isRefused) return undefined;
  // Only a TLS handshake failure has a runtime error as its cause.
  const isTls = error.cause !== undefined;
  return new AuthenticationError(error.message, {
    hint: error.hint,
    exception: isTls ? 'SslAuthenticationException' : 'SaslAuthenticationException',
    kafkaMessage: isTls ? TLS_FAILED : (error.brokerMessage ?? error.reason),
    cause: error,
  });
}
