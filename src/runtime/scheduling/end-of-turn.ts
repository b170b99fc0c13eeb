/**
 * Coalesces requests made during one event-loop turn into a single call, which runs after the ready events have been
 * handled. If the process exits first, the call runs on exit.
 */

import process from 'node:process';
import { nodeTimers } from '../node/node-timers.ts';

export class EndOfTurn {
  readonly #run: () => void;
  readonly #end = (): void => {
    if (this.#isRequested) this.now();
  };
  #isRequested = false;

  constructor(run: () => void) {
    this.#run = run;
  }

  ask(): void {
    if (this.#isRequested) return;
    this.#isRequested = true;
    process.once('exit', this.#end);
    nodeTimers.soon(this.#end);
  }

  /** Runs the callback immediately, whether or not it was requested. */
  now(): void {
    if (this.#isRequested) process.off('exit', this.#end);
    this.#isRequested = false;
    this.#run();
  }
}
