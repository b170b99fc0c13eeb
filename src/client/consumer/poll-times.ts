/** Measures the fraction of time that a consumer spends waiting in polls. The rest is the program's processing time. */
import type { Clock } from '../../runtime/runtime.ts';

export class PollTimes {
  readonly #clock: Clock;
  /** The start of the current measurement. */
  #sinceMs: number;
  #polledMs = 0;
  #pollingSinceMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#sinceMs = clock.monotonicMs();
  }

  begin(): void {
    this.#pollingSinceMs = this.#clock.monotonicMs();
  }

  end(): void {
    if (this.#pollingSinceMs !== undefined) this.#polledMs += this.#clock.monotonicMs() - this.#pollingSinceMs;
    this.#pollingSinceMs = undefined;
  }

  /** Returns the idle fraction since the last call, from 0 to 1. A running poll counts up to now. */
  readonly takeIdleRatio = (): number => {
    const nowMs = this.#clock.monotonicMs();
    const isPolling = this.#pollingSinceMs !== undefined;
    this.end();
    const ratio = this.#polledMs / Math.max(1, nowMs - this.#sinceMs);
    this.#sinceMs = nowMs;
    this.#polledMs = 0;
    if (isPolling) this.begin();
    return Math.min(1, ratio);
  };
}
