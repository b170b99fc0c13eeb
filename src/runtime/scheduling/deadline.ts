/** Delays and deadlines. */
import type { Runtime, Timers } from '../runtime.ts';

/** Resolves after `ms`, or as soon as `signal` aborts. With `unref`, the pause does not keep the process alive. */
export function pause(
  { timers }: { readonly timers: Pick<Timers, 'after'> },
  ms: number,
  options?: { readonly unref?: boolean; readonly signal?: AbortSignal },
): Promise<void> {
  const signal = options?.signal;
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const timer = timers.after(Math.max(0, ms), signal === undefined ? resolve : end, options);
    signal?.addEventListener('abort', end);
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
