/**
 * Real timers, also in a test that uses the fake timers of vitest, jest or node:test. The client and the embedded broker
 * talk over real sockets, so their timeouts and backoffs must run in real time, whether the fakes were installed before
 * or after this module was loaded.
 */
import type { TimerHandle, Timers } from '../runtime.ts';

/** A longer delay overflows Node's 32 bits and would fire at once. */
const MAX_DELAY_MS = 2_147_483_647;

// Copied now, because fake timers replace the properties of this module as well as the globals.
const { setTimeout, clearTimeout, setImmediate } = process.getBuiltinModule('node:timers');

class NodeTimer implements TimerHandle {
  readonly #timeout: NodeJS.Timeout;

  constructor(delayMs: number, run: () => void, unref: boolean) {
    this.#timeout = setTimeout(run, delayMs);
    if (unref) this.#timeout.unref();
  }

  cancel(): void {
    clearTimeout(this.#timeout);
  }
}

const directTimers: Timers = {
  after: (delayMs, run, options) => new NodeTimer(clampDelay(delayMs), run, options?.unref ?? false),
  soon: (run) => {
    setImmediate(run);
  },
};

/**
 * The slower fallback for when the timer functions were replaced before this module was loaded. The methods on the
 * scheduler's prototype call Node's internal timers, which no test framework replaces.
 */
function schedulerTimers(): Timers {
  const { scheduler } = process.getBuiltinModule('node:timers/promises');
  const original = Object.getPrototypeOf(scheduler) as typeof scheduler;
  return {
    after: (delayMs, run, options) => {
      const controller = new AbortController();
      const { signal } = controller;
      const waitOptions = { signal, ref: options?.unref !== true };
      const fire = () => {
        if (!signal.aborted) run();
      };
      original.wait.call(scheduler, clampDelay(delayMs), waitOptions).then(fire, () => undefined);
      return { cancel: () => controller.abort() };
    },
    soon: (run) => void original.yield.call(scheduler).then(run),
  };
}

function clampDelay(delayMs: number): number {
  return Math.min(Math.max(0, delayMs), MAX_DELAY_MS);
}

/** Node's own timer functions expose their promisified form through a getter; fakes do not. */
function isOriginal(timerFunction: object): boolean {
  return Object.getOwnPropertyDescriptor(timerFunction, Symbol.for('nodejs.util.promisify.custom'))?.get !== undefined;
}

export const nodeTimers: Timers = isOriginal(setTimeout) && isOriginal(setImmediate) ? directTimers : schedulerTimers();
