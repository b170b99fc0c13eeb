/** Runs work over many items without holding the event loop. */
import type { Runtime } from '../runtime.ts';

/** Clients are served after this much work. */
const SLICE_MS = 1;

/**
 * Calls `work` for each item in order. A promise that it returns is awaited before the next item. Returns undefined if
 * all items are done within the first slice, which runs immediately.
 */
export function inSlices<T>(
  { clock, timers }: Pick<Runtime, 'clock' | 'timers'>,
  items: Iterable<T>,
  work: (item: T) => Promise<void> | void,
): Promise<void> | undefined {
  const iterator = items[Symbol.iterator]();
  let sliceEndMs = clock.monotonicMs() + SLICE_MS;
  const nextSlice = async (): Promise<void> => {
    await new Promise<void>((resolve) => timers.soon(resolve));
    sliceEndMs = clock.monotonicMs() + SLICE_MS;
  };
  /** Returns what to wait for before it is called again, or undefined at the end. */
  const advance = (): Promise<void> | undefined => {
    do {
      const next = iterator.next();
      if (next.done === true) return undefined;
      const running = work(next.value);
      if (running !== undefined)
        return running.then(() => (clock.monotonicMs() < sliceEndMs ? undefined : nextSlice()));
    } while (clock.monotonicMs() < sliceEndMs);
    return nextSlice();
  };
  const first = advance();
  return first?.then(async () => {
    for (let waiting = advance(); waiting !== undefined; waiting = advance()) await waiting;
  });
}
