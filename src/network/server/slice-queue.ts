/**
 * Runs long computations in slices of about a millisecond, one slice per event-loop turn. Only the oldest few take turns,
 * so that a thousand clients that ask for a large response at once do not have a thousand of them in memory.
 */
import type { Steps } from '../../base/steps.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { TimeSlicer } from '../../runtime/scheduling/time-slicer.ts';
import { type ChargedRequest, runCharged } from '../quotas/charged-work.ts';

const MAX_ACTIVE_JOBS = 4;

export interface SlicedJob {
  /** Must not throw. */
  readonly steps: Steps<void>;
  readonly context: ChargedRequest;
  /** The number of slices that have ended. */
  slices: number;
  isCancelled: boolean;
}

export class SliceQueue {
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly #jobs = new Set<SlicedJob>();
  #isScheduled = false;
  #turn = 0;

  constructor(runtime: Pick<Runtime, 'clock' | 'timers'>) {
    this.#runtime = runtime;
  }

  /**
   * Runs the next slice of a job at once, so that a short job never waits behind long ones. A job that awaits a promise
   * leaves the queue, and gets such a slice again when the promise has resolved.
   */
  run(job: SlicedJob): void {
    const step = runCharged(job.context, () => this.#runSlice(job.steps));
    job.slices++;
    if (step.done || step.value !== undefined) this.#jobs.delete(job);
    else this.#add(job);
    void step.value?.then(() => this.#resume(job));
  }

  cancel(job: SlicedJob): void {
    job.isCancelled = true;
    this.#jobs.delete(job);
  }

  /** Returns the slice's last step. */
  #runSlice(steps: Steps<void>): ReturnType<Steps<void>['next']> {
    const slicer = new TimeSlicer(this.#runtime);
    let step = steps.next();
    while (!step.done && step.value === undefined && !slicer.countItem()) step = steps.next();
    return step;
  }

  /** Waits for the next turn, because a series of resolved promises would otherwise hold the event loop. */
  #resume(job: SlicedJob): void {
    this.#runtime.timers.soon(() => {
      if (!job.isCancelled) this.run(job);
    });
  }

  #add(job: SlicedJob): void {
    if (!job.isCancelled) this.#jobs.add(job);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#jobs.size === 0) return;
    this.#isScheduled = true;
    this.#runtime.timers.soon(() => {
      this.#isScheduled = false;
      this.#turn = (this.#turn + 1) % MAX_ACTIVE_JOBS;
      const [job] = this.#jobs.values().drop(this.#turn % Math.max(1, this.#jobs.size));
      if (job !== undefined) this.run(job);
      this.#schedule();
    });
  }
}
