/**
 * Runs background work over the logs of a node. Each task runs again some time after it has ended, until all tasks are
 * stopped.
 */
import type { TimerHandle, Timers } from '../../runtime/runtime.ts';

/** The longest that a timer can wait; a longer period means never. */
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

  /** Drops waiting tasks. Tasks that are added later still run, until `stop`. */
  clear(): void {
    for (const timer of this.#waiting) timer.cancel();
    this.#waiting.clear();
  }

  stop(): void {
    this.#isStopped = true;
    this.clear();
  }
}
