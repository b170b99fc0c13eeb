/** Delays and deadlines. */
import type { Runtime, Timers } from '../runtime.ts';

/** With `unref`, the pause does not keep the process alive. */
export function pause(
  { timers }: { readonly timers: Pick<Timers, 'after'> },
  ms: number,
  options?: { readonly unref?: boolean },
): Promise<void> {
  return new Promise((resolve) => {
    timers.after(Math.max(0, ms), resolve, options);
  });
}

/** Settles like `work`, or resolves to `late` after `ms`. The timer does not keep the process alive. */
export function unlessLate<T, Late>(
  { timers }: { readonly timers: Pick<Timers, 'after'> },
  ms: number,
  work: Promise<T>,
  late: Late,
): Promise<T | Late> {
  return new Promise((resolve, reject) => {
    const timer = timers.after(Math.max(0, ms), () => resolve(late), { unref: true });
    work.then(resolve, reject).finally(() => timer.cancel());
  });
}

/** Resolves after the event loop has handled the I/O that is ready. */
export function nextTurn(timers: Timers): Promise<void> {
  return new Promise((resolve) => timers.soon(resolve));
}

/** A point in monotonic time by which work must finish. */
export class Deadline {
  readonly #runtime: Runtime;
  readonly #at: number;

  constructor(runtime: Runtime, ms: number) {
    this.#runtime = runtime;
    this.#at = runtime.clock.monotonicMs() + ms;
  }

  get leftMs(): number {
    return Math.max(0, this.#at - this.#runtime.clock.monotonicMs());
  }

  get passed(): boolean {
    return this.leftMs <= 0;
  }
}
