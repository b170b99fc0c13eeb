/** Notices that the partition for which a step waits has stopped moving. */
import type { Runtime } from '../../../runtime/runtime.ts';
import { Deadline } from '../../../runtime/scheduling/deadline.ts';

/** Kafka's default transaction timeout, and the time that a broker takes to notice it. */
const STALLED_MS = 75_000;

export const STALL_REMEDY: string = 'resolve its problem, end its open transaction, or exclude the topic';

export class Stall {
  readonly #runtime: Runtime;
  #last: { readonly at: string; readonly deadline: Deadline } | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Returns whether the wait has stalled. Without a place, the step waits for nothing. */
  update(place: string | undefined, position: number | undefined): boolean {
    const at = `${place} ${position}`;
    if (this.#last?.at !== at) this.#last = { at, deadline: new Deadline(this.#runtime, STALLED_MS) };
    return place !== undefined && this.#last.deadline.passed;
  }
}
