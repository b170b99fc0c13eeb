/**
 * Gives each step of concurrent work a turn of the event loop to itself, in order. Input then waits for one step at most,
 * and not for all steps that became ready together.
 */
import type { Timers } from '../runtime.ts';
import { nextTurn } from './deadline.ts';

export class TurnQueue {
  readonly #timers: Timers;
  #last: Promise<void> = Promise.resolve();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Resolves after the previous call, once input has been read again. */
  take(): Promise<void> {
    // Wait for two turns, because the first can begin before the event loop has polled for input.
    this.#last = this.#last.then(() => nextTurn(this.#timers)).then(() => nextTurn(this.#timers));
    return this.#last;
  }
}
