/** Throttles a cleaner thread to its share of `log.cleaner.io.max.bytes.per.second`, and aborts cancelled work. */
import type { Clock, Timers } from '../../runtime/runtime.ts';
import { CleaningAborted } from './cleaner-job.ts';

/** Shorter waits are not worth a timer. */
const SHORTEST_WAIT_MS = 5;

export class CleanerThrottle {
  readonly #clock: Clock;
  readonly #timers: Timers;
  #bytesPerMs = Number.POSITIVE_INFINITY;
  /** The time at which the I/O done so far is within the rate limit. */
  #dueMs = 0;
  #isAborted = false;
  #wake: () => void = () => {};

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock;
    this.#timers = timers;
  }

  begin(): void {
    this.#isAborted = false;
    this.#dueMs = this.#clock.monotonicMs();
  }

  setRate(bytesPerSecond: number): void {
    this.#bytesPerMs = bytesPerSecond / 1000;
    this.#dueMs = this.#clock.monotonicMs();
    this.#wake();
  }

  abort(): void {
    this.#isAborted = true;
    this.#wake();
  }

  /**
   * Waits until this many more bytes are within the rate limit, and for at least one event-loop turn so that messages
   * can arrive.
   */
  async pause(bytes: number): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    this.#dueMs = Math.max(this.#dueMs, nowMs) + bytes / this.#bytesPerMs;
    const waitMs = this.#dueMs - nowMs;
    await new Promise<void>((resolve) => {
      if (waitMs < SHORTEST_WAIT_MS) return this.#timers.soon(resolve);
      const timer = this.#timers.after(waitMs, resolve);
      this.#wake = () => {
        timer.cancel();
        resolve();
      };
    });
    if (this.#isAborted) throw new CleaningAborted();
  }
}
