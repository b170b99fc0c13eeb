/** Lets callers wait for a condition on state that announces its changes. */
import type { Runtime } from '../runtime.ts';

export class Changes {
  readonly #runtime: Runtime;
  readonly #waiters = new Set<() => void>();
  #isClosed = false;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  notify(): void {
    for (const check of this.#waiters) check();
  }

  /** Resolves to false after the timeout, or once `close` has been called. */
  until(isReached: () => boolean, timeoutMs: number): Promise<boolean> {
    if (isReached() || this.#isClosed) return Promise.resolve(isReached());
    return new Promise((resolve) => {
      const finish = (): void => {
        this.#waiters.delete(check);
        timer.cancel();
        resolve(isReached());
      };
      const check = (): void => {
        if (isReached() || this.#isClosed) finish();
      };
      const timer = this.#runtime.timers.after(timeoutMs, finish);
      this.#waiters.add(check);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.notify();
  }
}
