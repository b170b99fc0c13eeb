/**
 * Bounds a request that parses or compares many stored schemas. The limits in src/schemas/limits.ts apply to each schema
 * or pair, but a subject can have any number of versions.
 */
import type { Runtime } from '../../runtime/runtime.ts';
import { TimeSlicer } from '../../runtime/scheduling/time-slicer.ts';
import { RegistryError, RegistryErrorCode } from '../../schemas/registry-api.ts';

export const MAX_WORK_MS = 10_000;
/** Other requests are served after each such period of work. */
const SLICE_MS = 20;

export type WorkRuntime = Pick<Runtime, 'clock' | 'timers'>;

export class WorkLimit {
  readonly #runtime: WorkRuntime;
  readonly #remedy: string;
  readonly #startMs: number;
  readonly #slicer: TimeSlicer;

  /** `remedy` ends the error message. */
  constructor(runtime: WorkRuntime, remedy: string) {
    this.#runtime = runtime;
    this.#remedy = remedy;
    this.#startMs = runtime.clock.monotonicMs();
    this.#slicer = new TimeSlicer(runtime, SLICE_MS);
  }

  /** Call before each schema. Rejects once the request has taken too long. */
  async next(): Promise<void> {
    if (this.#runtime.clock.monotonicMs() - this.#startMs > MAX_WORK_MS) {
      const message = `The request took more than ${MAX_WORK_MS / 1000} s; ${this.#remedy}`;
      throw new RegistryError(RegistryErrorCode.TIMEOUT, message);
    }
    if (this.#slicer.shouldYield) await this.#slicer.next();
  }
}
