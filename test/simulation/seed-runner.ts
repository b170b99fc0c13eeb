/**
 * Runs seeds one at a time in a thread, so that a seed that throws, hangs or exhausts the heap is only a failed seed.
 * Seeds that pass share the thread, because optimized code runs them more than twice as fast.
 */
import { Worker } from 'node:worker_threads';
import type { Trace } from '../support/sim/world.ts';
import type { Run, SeedResult } from './scenarios.ts';

/** A seed takes seconds, so this is enough on a heavily loaded machine. */
export const SEED_TIMEOUT_MS = 300_000;

export class SeedRunner implements AsyncDisposable {
  readonly #script: URL;
  readonly #timeoutMs: number;
  #thread: Worker | null = null;

  constructor({ script = new URL('seed-thread.ts', import.meta.url), timeoutMs = SEED_TIMEOUT_MS } = {}) {
    this.#script = script;
    this.#timeoutMs = timeoutMs;
  }

  async run(run: Run, trace?: Trace): Promise<SeedResult> {
    this.#thread ??= new Worker(this.#script, { execArgv: [] });
    const thread = this.#thread;
    const { promise, resolve } = Promise.withResolvers<SeedResult>();
    const fail = (failure: string) => resolve({ failure, hash: '' });
    const onMessage = (message: string | SeedResult) =>
      typeof message === 'string' ? trace?.(message) : resolve(message);
    const onError = (error: Error) => fail(`uncaught ${error?.stack ?? error}`);
    const timer = setTimeout(fail, this.#timeoutMs, `the seed did not end within ${this.#timeoutMs / 1_000} s`);
    thread.on('message', onMessage).on('error', onError);
    thread.postMessage({ ...run, isTraced: trace !== undefined });
    const result = await promise;
    clearTimeout(timer);
    // A failed seed may not have removed its checkers from the engine's prototypes.
    if (result.failure !== null) await this[Symbol.asyncDispose]();
    thread.off('message', onMessage).off('error', onError);
    return result;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#thread?.terminate();
    this.#thread = null;
  }
}
