/**
 * Holds a client to its quota over the long run. As in Kafka, a client that is new or has been under its quota may
 * burst ahead by the span of the windows. Beyond that it waits until the quota catches up, and then proceeds at the
 * quota's pace.
 *
 * Kafka instead compares a sampled rate with the quota, which lets a saturating client exceed the quota by a tenth.
 */
import { type QuotaWindows, SampledRate } from './sampled-rate.ts';

/** A throttled client may return this much too early, because clocks and timers differ. */
const EARLY_MS = 5;
/**
 * Smaller excesses accumulate until they reach this delay. Each wait costs a timer and a pause and resume of the
 * connection, which is more than a small request costs.
 */
const MIN_WAIT_MS = 20;

export class PacedRate {
  /** For metrics. */
  readonly #rate: SampledRate;
  readonly #spanMs: number;
  /** Usage that the quota has not covered yet. It is negative if the client has used less than its quota. */
  #ahead = 0;
  /** How far the client may run ahead before it is throttled. */
  #maxAheadMs: number;
  #seenMs: number;
  #limit = 0;

  constructor(windows: QuotaWindows, nowMs: number) {
    this.#rate = new SampledRate(windows);
    this.#spanMs = (windows.samples - 1) * windows.windowMs;
    this.#maxAheadMs = this.#spanMs;
    this.#seenMs = nowMs;
  }

  /** Records usage and returns the throttle time, which is 0 within the quota. */
  use(amount: number, limit: number, nowMs: number): number {
    this.#settle(limit, nowMs);
    this.#rate.record(amount, nowMs);
    this.#ahead += amount;
    return this.#waitMs(this.#ahead, limit);
  }

  /**
   * Returns how long the client must wait before it may use `amount`. A client that is not ahead may use any amount.
   */
  excessMs(amount: number, limit: number, nowMs: number): number {
    this.#settle(limit, nowMs);
    return this.#ahead * 1000 <= limit * EARLY_MS ? 0 : this.#waitMs(this.#ahead + amount, limit);
  }

  perSecond(nowMs: number): number {
    return this.#rate.perSecond(nowMs);
  }

  isFresh(limit: number, nowMs: number): boolean {
    this.#settle(limit, nowMs);
    return this.#ahead <= 0 && this.#rate.isFresh(limit, nowMs);
  }

  /** Returns the time until the quota catches up, or 0 if `wanted` is within the allowed burst. */
  #waitMs(wanted: number, limit: number): number {
    if ((wanted * 1000) / limit <= Math.max(this.#maxAheadMs, MIN_WAIT_MS)) return 0;
    this.#maxAheadMs = 0;
    return Math.ceil((this.#ahead * 1000) / limit);
  }

  #settle(limit: number, nowMs: number): void {
    // A changed limit allows a new burst. Otherwise the client would be throttled for usage counted under the old
    // limit.
    if (limit !== this.#limit) this.#maxAheadMs = this.#spanMs;
    this.#limit = limit;
    const perMs = limit / 1000;
    this.#ahead = Math.max(-this.#spanMs * perMs, this.#ahead - (nowMs - this.#seenMs) * perMs);
    this.#maxAheadMs = Math.min(this.#maxAheadMs, this.#spanMs + this.#ahead / perMs);
    this.#seenMs = nowMs;
  }
}
