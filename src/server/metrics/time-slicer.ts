/**
 * Splits reading a node's metrics, which may be hundreds of thousands of series, into short slices between the node's
 * own work.
 */
import type { Clock, Timers } from '../../runtime/runtime.ts';

const SLICE_MS = 2;

export class TimeSlicer {
  readonly #clock: Clock;
  readonly #timers: Timers;
  #sinceMs: number;

  constructor({ clock, timers }: { readonly clock: Clock; readonly timers: Timers }) {
    this.#clock = clock;
    this.#timers = timers;
    this.#sinceMs = clock.monotonicMs();
  }

  get shouldYield(): boolean {
    return this.#clock.monotonicMs() - this.#sinceMs >= SLICE_MS;
  }

  async next(): Promise<void> {
    await new Promise<void>((resolve) => this.#timers.soon(resolve));
    this.#sinceMs = this.#clock.monotonicMs();
  }
}
