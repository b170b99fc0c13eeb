/** The result of a read that all viewers share, so that the load on the brokers does not grow with the open pages. */
import { waitAtMost } from '../../../../client/wait-at-most.ts';
import type { Runtime } from '../../../../runtime/runtime.ts';

/** A result is reused for a multiple of the time that the read took, within these limits. */
const PAUSE_FACTOR = 4;
const MIN_FRESH_MS = 2_000;
const MAX_FRESH_MS = 10_000;
/** How long `recent` waits for a read. */
const WAIT_MS = 1_000;

export class SharedResult<T> {
  readonly #runtime: Runtime;
  readonly #read: () => Promise<T>;
  #current: Promise<T> | undefined;
  #freshUntilMs = 0;
  #finished: { readonly result: Promise<T>; readonly atMs: number } | undefined;

  constructor(runtime: Runtime, read: () => Promise<T>) {
    this.#runtime = runtime;
    this.#read = read;
  }

  /** Starts a read, unless one is in flight or has just finished. */
  current(): Promise<T> {
    const { clock } = this.#runtime;
    const startMs = clock.monotonicMs();
    if (this.#current !== undefined && startMs < this.#freshUntilMs) return this.#current;
    const result = this.#read();
    this.#current = result;
    this.#freshUntilMs = Number.POSITIVE_INFINITY;
    const finish = () => {
      const atMs = clock.monotonicMs();
      this.#finished = { result, atMs };
      this.#freshUntilMs = atMs + Math.min(Math.max(MIN_FRESH_MS, (atMs - startMs) * PAUSE_FACTOR), MAX_FRESH_MS);
    };
    result.then(finish, finish);
    return result;
  }

  /** Like `current`, but a slow read yields the previous result, or undefined if that is older than `maxAgeMs`. */
  async recent(maxAgeMs: number): Promise<T | undefined> {
    const { clock, timers } = this.#runtime;
    await waitAtMost(timers, WAIT_MS, Promise.allSettled([this.current()]));
    const finished = this.#finished;
    return finished !== undefined && clock.monotonicMs() - finished.atMs <= maxAgeMs ? finished.result : undefined;
  }
}
