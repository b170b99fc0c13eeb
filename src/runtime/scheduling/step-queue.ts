/**
 * Runs the jobs of one state machine in slices, between which the event loop serves clients.
 *
 * Invariant: jobs never interleave. A job starts at once, unless another is suspended; it then waits for all earlier
 * ones. A job that a running job starts is part of that job, and runs to its end like a function call.
 */
import { getOrCreate } from '../../base/maps.ts';
import { finishSteps, oneStep, type PureSteps } from '../../base/steps.ts';
import type { Runtime, Timers } from '../runtime.ts';
import { fairSliceMs, TimeSlicer } from './time-slicer.ts';

type Time = Pick<Runtime, 'clock' | 'timers'>;

export class StepQueue {
  readonly #time: Time;
  /** The jobs that are suspended or have not started, oldest first. They do not throw. */
  readonly #jobs = new Set<PureSteps<void>>();
  #isRunning = false;
  #isScheduled = false;

  constructor(time: Time) {
    this.#time = time;
  }

  /** Whether a new job would have to wait. */
  get isBusy(): boolean {
    return this.#jobs.size > 0 && !this.#isRunning;
  }

  /** The number of unfinished jobs. */
  get size(): number {
    return this.#jobs.size;
  }

  /** If the job returns a promise, the next job does not wait for it. */
  run<Result>(steps: PureSteps<Result | Promise<Result>>): Promise<Result> {
    if (this.isBusy) return this.#add(steps);
    const isNested = this.#isRunning;
    this.#isRunning = true;
    try {
      if (isNested) return Promise.resolve(finishSteps(steps));
      const first = steps.next();
      return first.done ? Promise.resolve(first.value) : this.#add(steps);
    } catch (error) {
      return Promise.reject(error);
    } finally {
      this.#isRunning = isNested;
    }
  }

  /** Runs a callback as a job of one step. If it must wait, an error in it becomes an unhandled rejection. */
  call(callback: () => void): void {
    if (this.isBusy) {
      void this.#add(oneStep(callback));
      return;
    }
    const isNested = this.#isRunning;
    this.#isRunning = true;
    try {
      callback();
    } finally {
      this.#isRunning = isNested;
    }
  }

  /** Finishes all jobs now. Within a job, it does nothing. */
  flush(): void {
    if (this.isBusy) this.#runUntil(() => false);
  }

  #add<Result>(steps: PureSteps<Result | Promise<Result>>): Promise<Result> {
    const result = Promise.withResolvers<Result>();
    this.#jobs.add(settling(steps, result));
    this.#schedule();
    return result.promise;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#jobs.size === 0) return;
    this.#isScheduled = true;
    const wait = new TimeSlicer(this.#time);
    this.#time.timers.soon(() => {
      this.#isScheduled = false;
      // One request can keep several queues busy, whose slices must not lengthen each other.
      const slicer = new TimeSlicer(this.#time, fairSliceMs(wait.elapsedMs / 2));
      this.#runUntil(() => slicer.countItem());
      this.#schedule();
    });
  }

  #runUntil(shouldStop: () => boolean): void {
    this.#isRunning = true;
    try {
      for (const job of this.#jobs) {
        while (!job.next().done) if (shouldStop()) return;
        this.#jobs.delete(job);
        if (shouldStop()) return;
      }
    } finally {
      this.#isRunning = false;
    }
  }
}

function* settling<Result>(
  steps: PureSteps<Result | Promise<Result>>,
  { resolve, reject }: PromiseWithResolvers<Result>,
): PureSteps<void> {
  try {
    resolve(yield* steps);
  } catch (error) {
    reject(error);
  }
}

/** Each suspended computation holds its memory, and takes a slice in every turn. */
const MAX_COMPUTATIONS = 4;
/** The number of unfinished calls of `runInSlices`, for each event loop. */
const COMPUTATIONS = new WeakMap<Timers, { count: number }>();

export function canRunInSlices({ timers }: Time): boolean {
  return (COMPUTATIONS.get(timers)?.count ?? 0) < MAX_COMPUTATIONS;
}

/** Runs a computation that shares no state with others. If too many are in progress, it runs in one turn. */
export async function runInSlices<Result>(time: Time, steps: PureSteps<Result>): Promise<Result> {
  if (!canRunInSlices(time)) return finishSteps(steps);
  const computations = getOrCreate(COMPUTATIONS, time.timers, () => ({ count: 0 }));
  computations.count++;
  try {
    return await new StepQueue(time).run(steps);
  } finally {
    computations.count--;
  }
}
