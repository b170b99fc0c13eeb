/**
 * The recent failures of the addresses that a client connects to (Kafka's ClusterConnectionStates). After a failure an
 * address is not tried for a while, which grows with each failure in a row, and the next attempt is given more time.
 */
import { type Backoff, backoffMs, jittered } from '../../base/backoff.ts';
import type { Clock, Random } from '../../runtime/runtime.ts';

export interface ReconnectSettings {
  /** socket.connection.setup.timeout.ms: doubled with each failure in a row, up to the maximum. */
  readonly connectTimeoutMs: number;
  /** socket.connection.setup.timeout.max.ms; without it the time does not grow. */
  readonly connectTimeoutMaxMs?: number;
  /** Without it a failed address may be tried again at once, and the caller does the waiting. */
  readonly reconnectBackoff?: Backoff;
  /** Spreads the pauses of clients that have lost the same node. Without it the pauses are exact. */
  readonly jitter?: Random;
}

interface Failing {
  failures: number;
  retryAtMs: number;
  hungUp: boolean;
}

/** More addresses than a cluster has nodes. The limit keeps old addresses from being remembered for ever. */
const MAX_FAILING = 1_000;

export class ConnectionStates {
  readonly #settings: ReconnectSettings;
  readonly #clock: Clock;
  readonly #failing = new Map<string, Failing>();

  constructor(settings: ReconnectSettings, clock: Clock) {
    this.#settings = settings;
    this.#clock = clock;
  }

  /** How long the address must not be tried yet; 0 when it may be tried. */
  delayMs(address: string): number {
    const failing = this.#failing.get(address);
    return failing === undefined ? 0 : Math.max(0, failing.retryAtMs - this.#clock.monotonicMs());
  }

  connectTimeoutMs(address: string): number {
    const { connectTimeoutMs, connectTimeoutMaxMs = connectTimeoutMs } = this.#settings;
    const growing = { firstMs: connectTimeoutMs, maxMs: Math.max(connectTimeoutMs, connectTimeoutMaxMs) };
    return backoffMs(growing, this.#failing.get(address)?.failures ?? 0);
  }

  /** The last connection ended before the node had answered any request. */
  hungUp(address: string): boolean {
    return this.#failing.get(address)?.hungUp ?? false;
  }

  connected(address: string): void {
    this.#failing.delete(address);
  }

  failed(address: string): void {
    const { reconnectBackoff, jitter } = this.#settings;
    const failing = this.#failingAt(address);
    const plainMs = reconnectBackoff === undefined ? 0 : backoffMs(reconnectBackoff, failing.failures);
    failing.retryAtMs = this.#clock.monotonicMs() + (jitter === undefined ? plainMs : jittered(plainMs, jitter));
    failing.failures++;
  }

  /** The node accepted the connection and closed it without an answer. It may be tried again at once. */
  lostUnanswered(address: string): void {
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
