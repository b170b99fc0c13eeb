/** Interprets the `retry` option: the delay before each retry, and the total time that all retries take. */
import { nodeRandom } from '../../runtime/node/node-time.ts';
import type { RetryOptions } from './types/config.ts';

/** The largest timeout that Kafka's protocol and Node's timers can hold, with room for the client's own margins. */
export const FOREVER_MS = 2_000_000_000;

export class RetryPolicy {
  readonly retries: number;
  readonly #options: RetryOptions;

  constructor(options: RetryOptions) {
    this.#options = options;
    this.retries = options.retries ?? 5;
  }

  /** The delay before retry number `attempt`, counted from 0. */
  delayMs(attempt: number): number {
    const { factor = 0.2, maxRetryTime = 30_000 } = this.#options;
    const spread = factor * (nodeRandom.int(2_001) / 1_000 - 1);
    return Math.max(0, Math.min(Math.ceil(this.#plainMs(attempt) * (1 + spread)), maxRetryTime));
  }

  /** The sum of all delays. The client retries by time, so this replaces the number of retries. */
  get totalMs(): number {
    const counted = Math.min(this.retries, 64);
    let total = this.retries > counted ? (this.retries - counted) * Math.max(1, this.#plainMs(counted)) : 0;
    for (let attempt = 0; attempt < counted; attempt++) total += this.#plainMs(attempt);
    return Math.min(Math.ceil(total), FOREVER_MS);
  }

  #plainMs(attempt: number): number {
    const { initialRetryTime = 300, multiplier = 2, maxRetryTime = 30_000 } = this.#options;
    return Math.min(initialRetryTime * multiplier ** Math.min(attempt, 64), maxRetryTime);
  }
}
