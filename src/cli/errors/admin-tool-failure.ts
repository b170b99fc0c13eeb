/** Formats a failure like Kafka's newer admin tools, which print it on stdout and without the exception class. */
import { AddressError } from '../../base/address-error.ts';
import { UnreachableError } from '../../client/unreachable-error.ts';
import { ConfigError } from '../../config/config-error.ts';
import type { StrictFailure } from '../command.ts';
import type { CommandError } from '../command-error.ts';

/** `what` is the name that the tool uses for itself in the message. */
export function adminToolFailure(what: string, { stage, cause, strictText }: CommandError): StrictFailure {
  const isOfClient = cause instanceof AddressError || cause instanceof ConfigError;
  if (stage !== 'run' && !isOfClient) return { err: `${strictText}\n`, exitCode: 1 };
  // Kafka's tool waits 30 seconds and then fails with an exception that has no message.
  const text = cause instanceof UnreachableError ? 'null' : strictText;
  const message = isOfClient ? 'Failed to create new KafkaAdminClient' : text;
  return { out: `Error while executing ${what} command : ${message}\n`, exitCode: 1 };
}
