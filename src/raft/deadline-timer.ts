/**
 * A single timer for the next deadline. It may fire early, in which case the callback finds nothing to do and re-arms
 * it.
 */
import type { Clock, TimerHandle, Timers } from '../runtime/runtime.ts';

export class DeadlineTimer {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #run: () => void;
  #timer: TimerHandle | null = null;
  #atMs = Number.POSITIVE_INFINITY;

  constructor(clock: Clock, timers: Timers, run: () => void) {
    this.#clock = clock;
    this.#timers = timers;
    this.#run = run;
  }

  /** Deadlines move forward with every message, so a timer that is already set to an earlier time is left running. */
  arm(atMs: number): void {
    if (atMs === Number.POSITIVE_INFINITY || (this.#timer !== null && this.#atMs <= atMs)) return;
    this.cancel();
    this.#atMs = atMs;
    // Wait at least a millisecond, so that overdue deadlines cannot starve other events.
    const delayMs = Math.max(1, atMs - this.#clock.monotonicMs());
    this.#timer = this.#timers.after(delayMs, () => this.#fire(), { unref: true });
  }

  #fire(): void {
    this.#timer = null;
    this.#run();
  }

  cancel(): void {
    this.#timer?.cancel();
    this.#timer = null;
  }
}
