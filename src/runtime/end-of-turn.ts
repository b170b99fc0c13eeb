/**
 * Does something once for all that a turn of the event loop asks for, when the events that were ready are handled. A process that
 * ends before that does it first.
 */

import process from 'node:process';
import { nodeTimers } from './node/node-timers.ts';

export class EndOfTurn {
  readonly #run: () => void;
  readonly #end = (): void => {
    if (this.#isAsked) this.now();
  };
  #isAsked = false;

  constructor(run: () => void) {
    this.#run = run;
  }

  ask(): void {
    if (this.#isAsked) return;
    this.#isAsked = true;
    process.once('exit', this.#end);
    nodeTimers.soon(this.#end);
  }

  /** Does it without waiting, whether or not it was asked for. */
  now(): void {
    if (this.#isAsked) process.off('exit', this.#end);
    this.#isAsked = false;
    this.#run();
  }
}
