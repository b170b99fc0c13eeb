/**
 * Schedules a node's background log tasks. Each periodic task runs again a fixed time after it finishes, until the
 * scheduler is stopped.
 */
import type { TimerHandle, Timers } from '../../runtime/runtime.ts';

/** The maximum timer delay. A longer period means never. */
const NEVER_MS = 0x7fffffff;

export class LogScheduler {
  readonly #timers: Timers;
  readonly #waiting = new Set<TimerHandle>();
  #isStopped = false;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  every(periodMs: number, firstMs: number, work: () => unknown): void {
    if (periodMs >= NEVER_MS) return;
    const again = async (): Promise<void> => {
      await work();
      if (!this.#isStopped) this.after(periodMs, again);
    };
    this.after(Math.max(firstMs, 1), again);
  }

  after(delayMs: number, run: () => void): void {
    const timer = this.#timers.after(
      delayMs,
      () => {
        this.#waiting.delete(timer);
        if (!this.#isStopped) run();
      },
      { unref: true },
    );
    this.#waiting.add(timer);
  }

  /** Cancels the pending tasks. Tasks that are added later still run, until `stop` is called. */
  clear(): void {
    for (const timer of this.#waiting) timer.cancel();
    this.#waiting.clear();
  }

  stop(): void {
    this.#isStopped = true;
    this.clear();
  }
}
