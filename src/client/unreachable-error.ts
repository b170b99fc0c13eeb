/** The errors of a client that cannot reach a broker, and predicates that recognize them. */
import { AddressError } from '../base/address-error.ts';
import { EXIT, KtsError } from '../base/kts-error.ts';
import { type Address, addressText } from '../network/address.ts';
import { LinkError } from '../network/client/link.ts';
import { errorRow } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';

/** No broker responded in time. The message names the addresses that were tried, and why they failed. */
export class UnreachableError extends KtsError {
  /** The name of the operation that failed, such as `createTopics`. */
  readonly operation: string;

  constructor(message: string, hint: string, operation: string, cause: unknown) {
    super(message, { hint, exitCode: EXIT.unreachable, cause });
    this.operation = operation;
  }
}

/** A node responds, but a request that only the active controller can serve got no result. */
export class NoControllerError extends UnreachableError {
  /** `detail` says what the responding node did. */
  constructor(detail: string, operation: string, cause?: unknown) {
    const hint = 'check that a majority of the controllers is running and that they can reach each other';
    super(`no active controller responds: ${detail}`, hint, operation, cause);
  }
}

/** Returns the error or its cause if it shows that no active controller responds. */
export function noControllerCause(error: unknown): NoControllerError | undefined {
  const cause = error instanceof KafkaError ? error.cause : error;
  return cause instanceof NoControllerError ? cause : undefined;
}

/** The cause of UNSUPPORTED_VERSION when a request for brokers was sent to a controller listener. */
export class ControllerListenerError extends KtsError {
  constructor(address: Address) {
    super(`${addressText(address)} is a controller listener, but this request must go to a broker`, {
      hint: "give a broker's address as --bootstrap-server (usually port 9092)",
    });
  }
}

/** Whether the broker was unreachable or did not respond, so that the effect of the request is unknown. */
export function isUnreachable(error: unknown): boolean {
  return error instanceof LinkError || error instanceof UnreachableError;
}

/** Whether a retry may succeed, for example when a coordinator was unavailable for longer than one attempt. */
export function isRetriable(error: unknown): boolean {
  return isUnreachable(error) || (error instanceof KafkaError && errorRow(error.code).retriable);
}

export function isUnknownHost(error: unknown): boolean {
  const code = (error as NodeJS.ErrnoException | undefined)?.code;
  return code === 'ENOTFOUND' || code === 'EAI_AGAIN';
}

export function unknownHost(addresses: readonly Address[]): AddressError {
  const hosts = addresses.map((address) => address.host).join(', ');
  return new AddressError(
    `there is no host ${hosts}`,
    'No resolvable bootstrap urls given in bootstrap.servers',
    'check the name; for a private network, add a route such as --via ssh://HOST (--to-via for a target, via in a program)',
  );
}
