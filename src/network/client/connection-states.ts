/**
 * Tracks recent connection failures per address (Kafka's ClusterConnectionStates). Each consecutive failure increases
 * both the backoff before the next attempt and that attempt's timeout.
 */
import { type Backoff, backoffMs, jittered } from '../../base/backoff.ts';
import type { Clock, Random } from '../../runtime/runtime.ts';
import type { LinkError } from './link.ts';

export interface ReconnectSettings {
  /** socket.connection.setup.timeout.ms. It doubles with each consecutive failure, up to the maximum. */
  readonly connectTimeoutMs: number;
  /** socket.connection.setup.timeout.max.ms. If absent, the timeout does not grow. */
  readonly connectTimeoutMaxMs?: number;
  /** If absent, a failed address may be retried at once, and the caller is responsible for backoff. */
  readonly reconnectBackoff?: Backoff;
  /**
   * Adds jitter, so that clients that lost the same node do not reconnect together. If absent, the backoff is exact.
   */
  readonly jitter?: Random;
}

interface Failing {
  failures: number;
  retryAtMs: number;
  hungUp: boolean;
  recent?: { readonly error: LinkError; readonly untilMs: number };
}

/** More addresses than any cluster has nodes. The limit keeps stale addresses from accumulating. */
const MAX_FAILING = 1_000;
/** How long after its backoff a failure still explains why there is no connection. A token request takes longer to fail. */
const RECENT_MS = { connection: 750, token: 2_000 };

export class ConnectionStates {
  readonly #settings: ReconnectSettings;
  readonly #clock: Clock;
  readonly #failing = new Map<string, Failing>();

  constructor(settings: ReconnectSettings, clock: Clock) {
    this.#settings = settings;
    this.#clock = clock;
  }

  /** The remaining backoff for the address, or 0 if it may be tried now. */
  delayMs(address: string): number {
    const failing = this.#failing.get(address);
    return failing === undefined ? 0 : Math.max(0, failing.retryAtMs - this.#clock.monotonicMs());
  }

  connectTimeoutMs(address: string): number {
    const { connectTimeoutMs, connectTimeoutMaxMs = connectTimeoutMs } = this.#settings;
    const growing = { firstMs: connectTimeoutMs, maxMs: Math.max(connectTimeoutMs, connectTimeoutMaxMs) };
    return backoffMs(growing, this.#failing.get(address)?.failures ?? 0);
  }

  /** Whether the last connection closed before the node responded to any request. */
  hungUp(address: string): boolean {
    return this.#failing.get(address)?.hungUp ?? false;
  }

  recentFailure(address: string): LinkError | undefined {
    const recent = this.#failing.get(address)?.recent;
    if (recent === undefined || this.#clock.monotonicMs() >= recent.untilMs) return undefined;
    // Callers act on these errors, so they must not be repeated without evidence.
    return recent.error.isFinal || recent.error.isOtherNode ? undefined : recent.error;
  }

  connected(address: string): void {
    this.#failing.delete(address);
  }

  /** Without `error`, the attempt has revealed nothing about the address. */
  failed(address: string, error?: LinkError): void {
    const { reconnectBackoff, jitter } = this.#settings;
    const failing = this.#failingAt(address);
    const plainMs = reconnectBackoff === undefined ? 0 : backoffMs(reconnectBackoff, failing.failures);
    failing.retryAtMs = this.#clock.monotonicMs() + (jitter === undefined ? plainMs : jittered(plainMs, jitter));
    failing.failures++;
    if (error === undefined) return;
    const recentMs = error.tokenRetry === undefined ? RECENT_MS.connection : RECENT_MS.token;
    failing.recent = { error, untilMs: failing.retryAtMs + recentMs };
  }

  /**
   * Records that the node accepted the connection and closed it without a response. The address may be retried at once.
   */
  lostBeforeResponse(address: string): void {
    this.#failingAt(address).hungUp = true;
  }

  #failingAt(address: string): Failing {
    let failing = this.#failing.get(address);
    if (failing === undefined) {
      if (this.#failing.size >= MAX_FAILING) this.#forgetOldest();
      failing = { failures: 0, retryAtMs: Number.NEGATIVE_INFINITY, hungUp: false };
      this.#failing.set(address, failing);
    }
    return failing;
  }

  #forgetOldest(): void {
    for (const address of this.#failing.keys()) {
      this.#failing.delete(address);
      return;
    }
  }
}
