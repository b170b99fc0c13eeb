/** Waits a limited time for work that may never complete, such as a program's callback. */
import type { Timers } from '../runtime/runtime.ts';

export async function waitAtMost(timers: Timers, ms: number, work: Promise<unknown>): Promise<void> {
  const late = Promise.withResolvers<void>();
  const timer = timers.after(ms, late.resolve);
  await Promise.race([work, late.promise]).finally(() => timer.cancel());
}
