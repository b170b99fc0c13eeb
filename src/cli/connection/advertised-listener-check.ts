/**
 * Explains a common Kafka pitfall: the bootstrap server responds, but advertises an address that this machine cannot
 * reach. A client library keeps retrying, which leaves a user waiting in vain. Default mode therefore observes
 * connection attempts. It aborts the command with an explanation once an advertised address has been unreachable for a
 * while, or immediately if every bootstrap server speaks a different protocol than the client.
 */
import { isLoopbackHost } from '../../base/ip-address.ts';
import { EXIT } from '../../base/kts-error.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { Attempt } from '../../client/events/reporter.ts';
import { type Address, addressText, parseAddresses } from '../../network/address.ts';
import { isTokenFailure, LinkError, reasonOf } from '../../network/client/link.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';

/**
 * An unknown host name is unlikely to start resolving soon, whereas a broker that refuses connections may be starting.
 */
const UNKNOWN_HOST_MS = 1_000;
const REFUSED_MS = 5_000;

function isUnknownHost(error: unknown): boolean {
  const { code, cause } = error as { readonly code?: string; readonly cause?: unknown };
  return code === 'ENOTFOUND' || code === 'EAI_AGAIN' || (cause !== undefined && isUnknownHost(cause));
}

const ROUTE_HINT =
  'add --via ssh://HOST, --via k8s://NAMESPACE or --via socks5://HOST:PORT, or set advertised.listeners to addresses that clients can reach';

function explain(bootstrap: string, advertised: Address, error: unknown, isRouted: boolean): CommandError {
  const address = addressText(advertised);
  const why = reasonOf(error);
  return new CommandError(
    `${bootstrap} responds, but advertises the address ${address}, which cannot be reached from here: ${why}`,
    {
      stage: 'run',
      exitCode: EXIT.unreachable,
      hint: isRouted
        ? ((error as LinkError).hint ?? "check that the route leads to every broker's advertised address")
        : `${isLoopbackHost(advertised.host) ? 'the broker advertises a loopback address; ' : ''}${ROUTE_HINT}`,
      cause: error,
    },
  );
}

const FILE = 'in the --command-config file';

const PROTOCOL_HINTS: Readonly<Record<string, string>> = {
  HTTP: 'pass the address of a Kafka listener',
  TLS: `set security.protocol=SSL (or SASL_SSL) and ssl.truststore.location ${FILE}`,
  SASL: `set security.protocol=SASL_PLAINTEXT (or SASL_SSL), sasl.mechanism and sasl.jaas.config ${FILE}`,
};

function explainProtocol(address: string, { speaks = '', reason, hint }: LinkError): CommandError {
  const advice = hint ?? PROTOCOL_HINTS[speaks];
  const what = speaks === 'plaintext' ? 'is a plaintext listener' : 'is not a plaintext Kafka listener';
  return new CommandError(`${address} ${what}: ${reason}`, {
    stage: 'run',
    exitCode: EXIT.unreachable,
    ...(advice === undefined ? {} : { hint: advice }),
  });
}

export class AdvertisedListenerCheck {
  readonly #context: CommandContext;
  readonly #giveUp: (error: Error) => void;
  readonly #bootstrap: ReadonlySet<string>;
  /** The time of the first failed attempt, by address. */
  readonly #failingSinceMs = new Map<string, number>();
  /** Addresses that speak a different protocol than the client. */
  readonly #mismatched = new Set<string>();
  #respondingBootstrap: string | undefined;
  /**
   * Whether any advertised address works. If one does, the other addresses are probably correct and their brokers down.
   */
  #hasWorkingAddress = false;
  cluster: ClusterClient | undefined;

  constructor(context: CommandContext, bootstrap: string, giveUp: (error: Error) => void) {
    this.#context = context;
    this.#giveUp = giveUp;
    this.#bootstrap = new Set(parseAddresses(bootstrap).map(addressText));
  }

  onAttempt({ address, error }: Attempt): void {
    const text = addressText(address);
    if (error === null) this.#reached(text);
    else if (error instanceof LinkError && error.speaks !== undefined) this.#onProtocolMismatch(text, error);
    else if (!isTokenFailure(error)) this.#failed(address, error);
  }

  /** Retrying this address cannot help, but another bootstrap server may still work. */
  #onProtocolMismatch(text: string, error: LinkError): void {
    this.#mismatched.add(text);
    if (this.#hasWorkingAddress || ![...this.#bootstrap].every((address) => this.#mismatched.has(address))) return;
    this.#giveUp(explainProtocol(text, error));
  }

  #reached(text: string): void {
    if (this.#bootstrap.has(text)) this.#respondingBootstrap ??= text;
    else this.#hasWorkingAddress = true;
  }

  #failed(address: Address, error: unknown): void {
    const text = addressText(address);
    const now = this.#context.runtime.clock.monotonicMs();
    const since = this.#failingSinceMs.get(text) ?? now;
    this.#failingSinceMs.set(text, since);
    if (this.#hasWorkingAddress || this.#respondingBootstrap === undefined || this.#bootstrap.has(text)) return;
    const named = this.cluster?.metadata.brokers.map(addressText) ?? [];
    if (!named.includes(text) || named.some((other) => this.#bootstrap.has(other))) return;
    const timeoutMs = isUnknownHost(error) ? UNKNOWN_HOST_MS : REFUSED_MS;
    const isRouted = this.cluster?.settings.via !== undefined;
    if (now - since >= timeoutMs) this.#giveUp(explain(this.#respondingBootstrap, address, error, isRouted));
  }
}
