/** What Kafka's younger tools say when their one request fails: on stdout, and without the name of the exception. */
import { AddressError } from '../../base/address-error.ts';
import { UnreachableError } from '../../client/unreachable-error.ts';
import { ConfigError } from '../../config/config-error.ts';
import type { StrictFailure } from '../command.ts';
import type { CommandError } from '../command-error.ts';

/** `what` is the tool's own name for its work. */
export function adminToolFailure(what: string, { stage, cause, strictText }: CommandError): StrictFailure {
  const isOfClient = cause instanceof AddressError || cause instanceof ConfigError;
  if (stage !== 'run' && !isOfClient) return { err: `${strictText}\n`, exitCode: 1 };
  // It waits for half a minute, and the exception that ends that has no words.
  const text = cause instanceof UnreachableError ? 'null' : strictText;
  const said = isOfClient ? 'Failed to create new KafkaAdminClient' : text;
  return { out: `Error while executing ${what} command : ${said}\n`, exitCode: 1 };
}
