/**
 * Runs operations on share partitions in slices. A group initializes or deletes the state of all its partitions at
 * once, and each of them is a write to the log.
 *
 * Invariant: the operations on one share partition run in the order of their arrival. An operation that runs directly
 * must therefore call `flush` first.
 */
import type { Runtime } from '../../runtime/runtime.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';

export class OperationBacklog {
  readonly #time: Pick<Runtime, 'clock' | 'timers'>;
  /** At most one operation for each share partition, by name. */
  readonly #waiting = new Map<string, () => void>();
  #isDraining = false;

  constructor(time: Pick<Runtime, 'clock' | 'timers'>) {
    this.#time = time;
  }

  /** `operation` may reject, but must not throw. */
  add(name: string, operation: () => Promise<void>): Promise<void> {
    this.flush(name);
    return new Promise((resolve) => {
      this.#waiting.set(name, () => resolve(operation()));
      if (!this.#isDraining) void this.#drain();
    });
  }

  /** Starts the share partition's waiting operation now. */
  flush(name: string): void {
    if (this.#waiting.size === 0) return;
    const start = this.#waiting.get(name);
    this.#waiting.delete(name);
    start?.();
  }

  /** The first operation starts immediately. Further operations get their first slice in the same turn. */
  async #drain(): Promise<void> {
    this.#isDraining = true;
    while (this.#waiting.size > 0) await inSlices(this.#time, this.#waiting.keys(), (name) => this.flush(name));
    this.#isDraining = false;
  }
}
