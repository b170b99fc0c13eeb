/**
 * Splits long work into slices of time, between which the event loop serves clients. The clock and the timers are
 * injected, so a simulation slices deterministically.
 */
import type { Runtime } from '../runtime.ts';
import { nextTurn } from './deadline.ts';

type Time = Pick<Runtime, 'clock' | 'timers'>;

const MAX_FAIR_SLICE_MS = 10;
const MAX_SLICE_ITEMS = 2048;

/** A slice that grows with the time that other work has taken since the last one, so that a busy node does not starve it. */
export function fairSliceMs(waitedMs: number, minMs = 1): number {
  return Math.min(MAX_FAIR_SLICE_MS, Math.max(minMs, waitedMs / 2));
}

/** In a loop: `if (slicer.shouldYield) await slicer.next()`. The first slice starts with the constructor. */
export class TimeSlicer {
  readonly #time: Time;
  readonly #sliceMs: number;
  readonly #maxItems: number;
  #startMs: number;
  #items = 0;

  /** `maxItems` bounds a slice in `countItem`, also in a simulation, where computing takes no time. */
  constructor(time: Time, sliceMs = 1, maxItems: number = MAX_SLICE_ITEMS) {
    this.#time = time;
    this.#sliceMs = sliceMs;
    this.#maxItems = maxItems;
    this.#startMs = time.clock.monotonicMs();
  }

  /** The duration of the current slice so far. */
  get elapsedMs(): number {
    return this.#time.clock.monotonicMs() - this.#startMs;
  }

  get shouldYield(): boolean {
    return this.elapsedMs >= this.#sliceMs;
  }

  /** Counts an item of work, and reports whether the slice has used up its items or its time. */
  countItem(): boolean {
    return ++this.#items >= this.#maxItems || this.shouldYield;
  }

  /** Yields to the event loop, then starts the next slice. */
  async next(): Promise<void> {
    await nextTurn(this.#time.timers);
    this.#items = 0;
    this.#startMs = this.#time.clock.monotonicMs();
  }
}

/**
 * Calls `work` for each item in order. A promise that it returns is awaited before the next item. Returns undefined if
 * all items are done within the first slice, which runs immediately.
 */
export function inSlices<T>(
  time: Time,
  items: Iterable<T>,
  work: (item: T) => Promise<void> | void,
): Promise<void> | undefined {
  const iterator = items[Symbol.iterator]();
  const slicer = new TimeSlicer(time);
  /** Returns what to wait for before it is called again, or undefined at the end. */
  const advance = (): Promise<void> | undefined => {
    do {
      const next = iterator.next();
      if (next.done === true) return undefined;
      const running = work(next.value);
      if (running !== undefined) return running.then(() => (slicer.shouldYield ? slicer.next() : undefined));
    } while (!slicer.shouldYield);
    return slicer.next();
  };
  const first = advance();
  return first?.then(async () => {
    for (let waiting = advance(); waiting !== undefined; waiting = advance()) await waiting;
  });
}
