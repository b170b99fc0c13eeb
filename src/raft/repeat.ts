/** Runs an action repeatedly, after a delay each time, until the action returns false. */
import type { Timers } from '../runtime/runtime.ts';

export function repeat(timers: Timers, intervalMs: number, run: () => boolean): void {
  const next = (): void => {
    timers.after(intervalMs, () => run() && next(), { unref: true });
  };
  next();
}
