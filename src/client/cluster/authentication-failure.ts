/** Who is not accepted by the other end gets an error of its own, with Kafka's words for the tools that print them. */
import { LinkError } from '../../network/client/link.ts';
import { AuthenticationError } from '../../protocol/authentication-error.ts';

/** Java's client says no more about TLS. */
const TLS_FAILED = 'SSL handshake failed';

/** The error for callers when two ends do not accept each other; undefined for other failures. */
export function refusal(error: unknown): AuthenticationError | undefined {
  if (!(error instanceof LinkError) || !error.isRefused) return undefined;
  // Only the handshake of TLS fails with an error of the runtime.
  const isOfTls = error.cause !== undefined;
  return new AuthenticationError(error.message, {
    hint: error.hint,
    exception: isOfTls ? 'SslAuthenticationException' : 'SaslAuthenticationException',
    kafkaMessage: isOfTls ? TLS_FAILED : (error.theirWords ?? error.reason),
    cause: error,
  });
}
