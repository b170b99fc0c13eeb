/**
 * Reaches a cluster's only broker at the bootstrap address if its advertised address does not work, as with a container
 * whose port is published. The connection is then the same as the first one, including the name that TLS verifies.
 */
import { type Address, addressText } from '../../network/address.ts';
import { LinkError, reasonOf } from '../../network/client/link.ts';
import type { Runtime } from '../../runtime/runtime.ts';

/** The advertised address gets this long, or a multiple of the time that the bootstrap address took. */
const MIN_TIMEOUT_MS = 400;
const TIMEOUT_FACTOR = 4;

type Open<Opened> = (address: Address, timeoutMs: number) => Promise<Opened>;

export class OnlyBrokerFallback {
  readonly #runtime: Runtime;
  readonly #brokers: () => readonly Address[];
  #bootstrap: { readonly address: Address; readonly durationMs: number } | undefined;
  /** `unneeded` is final: an advertised address has worked, or the cluster has had several brokers. */
  #state: 'undecided' | 'active' | 'unneeded';

  /** `brokers` returns the advertised addresses. Without `runtime.onAddressFallback`, only those are used. */
  constructor(runtime: Runtime, brokers: () => readonly Address[]) {
    this.#runtime = runtime;
    this.#brokers = brokers;
    this.#state = runtime.onAddressFallback === undefined ? 'unneeded' : 'undecided';
  }

  /** Calls `open` with `address`, or with the bootstrap address in its place. */
  async open<Opened>(address: Address, timeoutMs: number, open: Open<Opened>): Promise<Opened> {
    const brokers = this.#brokers();
    if (brokers.length > 1) this.#state = 'unneeded';
    if (this.#state === 'unneeded') return open(address, timeoutMs);
    const text = addressText(address);
    if (!brokers.some((broker) => addressText(broker) === text)) return this.#openBootstrap(address, timeoutMs, open);
    const bootstrap = this.#bootstrap;
    if (bootstrap === undefined || addressText(bootstrap.address) === text) return open(address, timeoutMs);
    if (this.#state === 'active') return open(bootstrap.address, timeoutMs);
    try {
      const shortMs = Math.max(MIN_TIMEOUT_MS, Math.ceil(TIMEOUT_FACTOR * bootstrap.durationMs));
      const opened = await open(address, Math.min(timeoutMs, shortMs));
      this.#state = 'unneeded';
      return opened;
    } catch (error) {
      // A rejected certificate or login shows that the address can be reached.
      if (error instanceof LinkError && (error.isRefused || error.tokenRetry !== undefined)) throw error;
      const opened = await open(bootstrap.address, timeoutMs).catch(() => Promise.reject(error));
      this.#state = 'active';
      this.#runtime.onAddressFallback?.(text, addressText(bootstrap.address), reasonOf(error));
      return opened;
    }
  }

  async #openBootstrap<Opened>(address: Address, timeoutMs: number, open: Open<Opened>): Promise<Opened> {
    const { clock } = this.#runtime;
    const startMs = clock.monotonicMs();
    const opened = await open(address, timeoutMs);
    this.#bootstrap = { address, durationMs: clock.monotonicMs() - startMs };
    return opened;
  }
}
