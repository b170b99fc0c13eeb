/**
 * Re-authenticates a connection before its SASL session expires (KIP-368). The first request after the renewal time
 * triggers it. Requests in flight complete first and new requests wait, because a node accepts nothing else during
 * authentication. An idle connection does nothing.
 */
import type { Clock, Random } from '../../runtime/runtime.ts';

/**
 * The fraction of the session lifetime after which to re-authenticate. Jitter keeps connections of the same age from
 * doing so together.
 */
const FIRST_PART = 0.85;
const SPREAD_PERCENT = 10;

interface SaslSessionOptions {
  readonly clock: Clock;
  readonly random: Random;
  /** Returns the new session lifetime. A rejection must close the connection. */
  readonly logIn: () => Promise<number>;
}

export class SaslSession {
  readonly #options: SaslSessionOptions;
  #renewAtMs: number;
  #renewing: Promise<void> | null = null;

  constructor(lifetimeMs: number, options: SaslSessionOptions) {
    this.#options = options;
    this.#renewAtMs = this.#nextRenewal(lifetimeMs);
  }

  #nextRenewal(lifetimeMs: number): number {
    const { clock, random } = this.#options;
    if (lifetimeMs <= 0) return Number.POSITIVE_INFINITY;
    return clock.monotonicMs() + lifetimeMs * (FIRST_PART + random.int(SPREAD_PERCENT) / 100);
  }

  /** Null if a request may be sent now; otherwise a promise that resolves when it may. Callers resume in call order. */
  get renewing(): Promise<void> | null {
    if (this.#renewing === null && this.#options.clock.monotonicMs() >= this.#renewAtMs) {
      this.#renewing = this.#renew();
    }
    return this.#renewing;
  }

  async #renew(): Promise<void> {
    this.#renewAtMs = this.#nextRenewal(await this.#options.logIn());
    this.#renewing = null;
  }
}
