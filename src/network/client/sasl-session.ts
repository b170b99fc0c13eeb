/**
 * The time for which a node takes a log-in (KIP-368). Shortly before it is over the client logs in again on the same
 * connection, with the next request that it has to send: what is under way is answered first, and what comes meanwhile
 * waits, because a node takes nothing else during a log-in. A connection without requests does nothing.
 */
import type { Clock, Random } from '../../runtime/runtime.ts';

/** The part of the time after which to log in again, spread so that connections of one age do not do it at once. */
const FIRST_PART = 0.85;
const SPREAD_PERCENT = 10;

interface SaslSessionOptions {
  readonly clock: Clock;
  readonly random: Random;
  /** Returns the new lifetime. A rejection must end the connection. */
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

  /** Null when a request may be sent now, else a promise after which it may. Callers go on in the order of their calls. */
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
