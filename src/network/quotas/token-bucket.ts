/**
 * A token bucket that fills at the quota's rate and holds the tokens of all its windows (KIP-599). One withdrawal may
 * overdraw it, and it then stays empty until the debt is repaid.
 */
import type { QuotaWindows } from './sampled-rate.ts';

export class TokenBucket {
  readonly #spanSeconds: number;
  /** A new bucket is full. */
  #tokens = Number.POSITIVE_INFINITY;
  #filledMs = 0;

  constructor({ samples, windowMs }: QuotaWindows) {
    this.#spanSeconds = (samples * windowMs) / 1000;
  }

  tokens(limit: number, nowMs: number): number {
    const filled = this.#tokens + (limit * (nowMs - this.#filledMs)) / 1000;
    this.#tokens = Math.min(limit * this.#spanSeconds, filled);
    this.#filledMs = nowMs;
    return this.#tokens;
  }

  take(count: number, limit: number, nowMs: number): void {
    this.#tokens = this.tokens(limit, nowMs) - count;
  }

  /** The time until the debt is repaid. */
  excessMs(limit: number, nowMs: number): number {
    const tokens = this.tokens(limit, nowMs);
    return tokens < 0 ? Math.round((-tokens / limit) * 1000) : 0;
  }

  isFresh(limit: number, nowMs: number): boolean {
    return this.tokens(limit, nowMs) >= limit * this.#spanSeconds;
  }
}
