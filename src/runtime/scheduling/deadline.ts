/** Delays and deadlines. */
import type { Runtime } from '../runtime.ts';

export function pause(runtime: Runtime, ms: number): Promise<void> {
  return new Promise((resolve) => {
    runtime.timers.after(Math.max(0, ms), resolve);
  });
}

/** A point in monotonic time by which work must finish. */
export class Deadline {
  readonly #runtime: Runtime;
  readonly #at: number;

  constructor(runtime: Runtime, ms: number) {
    this.#runtime = runtime;
    this.#at = runtime.clock.monotonicMs() + ms;
  }

  get leftMs(): number {
    return Math.max(0, this.#at - this.#runtime.clock.monotonicMs());
  }

  get passed(): boolean {
    return this.leftMs <= 0;
  }
}
