/**
 * A thread pool in simulated time. Tasks end in any order, sometimes very late and sometimes without an output, as when
 * a thread fails. Inputs and outputs are copied, as they are between real threads.
 */

import type { Seeded } from '../../../src/base/seeded.ts';
import { VALIDATION_WORKER } from '../../../src/broker/produce/pooled-validation.ts';
import { validateBatches } from '../../../src/broker/produce/validate-batches.ts';
import type { PoolFunction, PoolOptions, PoolTask, ThreadPool } from '../../../src/runtime/runtime.ts';
import type { SimProcess } from './sim-process.ts';

const WORKERS: Readonly<Record<string, PoolFunction<never, unknown>>> = { [VALIDATION_WORKER]: validateBatches };

export class SimPool<Input, Output> implements ThreadPool<Input, Output> {
  /** The simulated clients send small batches, of which some or all must reach the pool. */
  readonly minTaskMs: number;
  readonly #process: SimProcess;
  readonly #random: Seeded;
  readonly #run: PoolFunction<Input, Output>;
  readonly #open = new Set<PoolTask<Input, Output>>();

  constructor(process: SimProcess, { worker }: PoolOptions) {
    this.#process = process;
    this.#random = process.random.fork('pool');
    this.#run = WORKERS[worker] as PoolFunction<Input, Output>;
    this.minTaskMs = this.#random.pick([0, 0, 0.003, 0.016]);
  }

  start(task: PoolTask<Input, Output>): (() => void) | null {
    const random = this.#random;
    if (random.chance(0.02)) return null;
    const tookMs = random.float() * (random.chance(0.01) ? 200 : 3);
    const fails = random.chance(0.02);
    this.#open.add(task);
    this.#process.after(tookMs, 'pool', () => {
      if (!this.#open.delete(task)) return;
      // The parts are read only now, so that a frame that is reused too early corrupts the batch.
      const parts = task.parts.map((part) => Buffer.from(part));
      task.done(fails ? null : structuredClone(this.#run(structuredClone(task.input), parts)), tookMs);
    });
    return () => void this.#open.delete(task);
  }

  close(): void {
    for (const task of [...this.#open]) if (this.#open.delete(task)) task.done(null, 0);
  }
}
