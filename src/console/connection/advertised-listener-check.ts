/**
 * Explains the most puzzling failure of Kafka: the bootstrap address answers, and names an address that this machine
 * cannot reach. A client has to go on trying, but a person would wait in vain. So default mode observes the
 * connections. It ends the command with an explanation when an address that a broker names could not be reached for a
 * while, or at once when the given addresses use another protocol than Kafka's plain one.
 */
import { EXIT } from '../../base/kts-error.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { Attempt } from '../../client/events/reporter.ts';
import { type Address, addressText, parseAddresses } from '../../network/address.ts';
import { LinkError, reasonOf } from '../../network/client/link.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';

/**
 * An unknown host name will hardly become known in a moment, whereas a broker that refuses connections may be starting.
 */
const UNKNOWN_HOST_MS = 1_000;
const REFUSED_MS = 5_000;

function isUnknownHost(error: unknown): boolean {
  const { code, cause } = error as { readonly code?: string; readonly cause?: unknown };
  return code === 'ENOTFOUND' || code === 'EAI_AGAIN' || (cause !== undefined && isUnknownHost(cause));
}

function explain(bootstrap: string, address: string, error: unknown): CommandError {
  const local = /^(?:localhost|127\.|\[::1\])/.test(address);
  const why = reasonOf(error);
  return new CommandError(
    `${bootstrap} answers, but says that clients shall use ${address}, which cannot be reached from here: ${why}`,
    {
      stage: 'run',
      exitCode: EXIT.unreachable,
      hint: local
        ? `advertised.listeners of the broker names its own machine: it must be an address that clients reach too`
        : `set advertised.listeners of the broker to an address that is reachable from here, or let this machine know ${address}`,
      cause: error,
    },
  );
}

const FILE = 'in the file of --command-config';

const WAYS_OUT: Readonly<Record<string, string>> = {
  HTTP: 'name the address of a broker',
  TLS: `set security.protocol=SSL (or SASL_SSL) and ssl.truststore.location ${FILE}`,
  SASL: `set security.protocol=SASL_PLAINTEXT (or SASL_SSL), sasl.mechanism and sasl.jaas.config ${FILE}`,
};

function explainProtocol(address: string, { speaks = '', reason, hint }: LinkError): CommandError {
  const way = hint ?? WAYS_OUT[speaks];
  const what = speaks === 'plaintext' ? 'is a plain listener' : 'is no plain listener of a broker';
  return new CommandError(`${address} ${what}: ${reason}`, {
    stage: 'run',
    exitCode: EXIT.unreachable,
    ...(way === undefined ? {} : { hint: way }),
  });
}

export class AdvertisedListenerCheck {
  readonly #context: CommandContext;
  readonly #giveUp: (error: Error) => void;
  readonly #bootstrap: ReadonlySet<string>;
  /** The time of the first failed attempt, by address. */
  readonly #since = new Map<string, number>();
  /** Addresses that use another protocol than Kafka's plain one. */
  readonly #foreign = new Set<string>();
  #answeredAt: string | undefined;
  /** An address that a broker names works, so that the others are not wrong, but their brokers are away. */
  #isFine = false;
  cluster: ClusterClient | undefined;

  constructor(context: CommandContext, bootstrap: string, giveUp: (error: Error) => void) {
    this.#context = context;
    this.#giveUp = giveUp;
    this.#bootstrap = new Set(parseAddresses(bootstrap).map(addressText));
  }

  heard({ address, error }: Attempt): void {
    const text = addressText(address);
    if (error === null) this.#reached(text);
    else if (error instanceof LinkError && error.speaks !== undefined) this.#speaksOtherwise(text, error);
    else this.#failed(address, error);
  }

  /** Waiting will not help with this address; another given address may work. */
  #speaksOtherwise(text: string, error: LinkError): void {
    this.#foreign.add(text);
    if (this.#isFine || ![...this.#bootstrap].every((address) => this.#foreign.has(address))) return;
    this.#giveUp(explainProtocol(text, error));
  }

  #reached(text: string): void {
    if (this.#bootstrap.has(text)) this.#answeredAt ??= text;
    else this.#isFine = true;
  }

  #failed(address: Address, error: unknown): void {
    const text = addressText(address);
    const now = this.#context.runtime.clock.monotonicMs();
    const since = this.#since.get(text) ?? now;
    this.#since.set(text, since);
    if (this.#isFine || this.#answeredAt === undefined || this.#bootstrap.has(text)) return;
    const named = this.cluster?.metadata.brokers.map(addressText) ?? [];
    if (!named.includes(text) || named.some((other) => this.#bootstrap.has(other))) return;
    const patience = isUnknownHost(error) ? UNKNOWN_HOST_MS : REFUSED_MS;
    if (now - since >= patience) this.#giveUp(explain(this.#answeredAt, text, error));
  }
}
