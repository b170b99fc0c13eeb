/**
 * Wakes waiting callers. The signal stays set while nobody waits, so no wakeup is lost between checking and waiting.
 */
import type { Timers } from '../../runtime/runtime.ts';

export class Signal {
  readonly #timers: Timers;
  #isSet = false;
  readonly #waiting = new Set<() => void>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  readonly set = (): void => {
    this.#isSet = true;
    for (const wake of this.#waiting) wake();
  };

  /** Resolves when the signal is set or the timeout expires, and immediately if the signal was already set. */
  async wait(ms: number): Promise<void> {
    if (!this.#isSet) {
      await new Promise<void>((resolve) => {
        const wake = () => {
          timer.cancel();
          this.#waiting.delete(wake);
          resolve();
        };
        const timer = this.#timers.after(ms, wake);
        this.#waiting.add(wake);
      });
    }
    this.#isSet = false;
  }
}
