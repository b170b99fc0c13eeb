/**
 * Spreads the start of many asynchronous operations over turns of the event loop. It counts them, because a time slice
 * would miss the work that they do after their first `await`.
 */
import type { Timers } from '../runtime.ts';
import { nextTurn } from './deadline.ts';

export class TurnPacer {
  readonly #timers: Timers;
  readonly #itemsPerTurn: number;
  /** The turn in which the next operation starts, or undefined for the current one. */
  #turn: Promise<void> | undefined;
  #items = 0;

  constructor(timers: Timers, itemsPerTurn: number) {
    this.#timers = timers;
    this.#itemsPerTurn = itemsPerTurn;
  }

  /** Operations start in order, but do not wait for each other. */
  start<Result>(operation: () => Promise<Result>, items = 1): Promise<Result> {
    if (this.#items >= this.#itemsPerTurn) {
      this.#turn = Promise.resolve(this.#turn).then(() => nextTurn(this.#timers));
      this.#items = 0;
    }
    this.#items += items;
    return this.#turn?.then(operation) ?? operation();
  }
}
