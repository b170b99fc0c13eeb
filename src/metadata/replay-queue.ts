/** Replays committed batches in slices, in their order. After a failure, no later batch is replayed. */
import type { PureSteps } from '../base/steps.ts';
import type { Runtime } from '../runtime/runtime.ts';
import { StepQueue } from '../runtime/scheduling/step-queue.ts';

/** Raft does not wait for its listeners, so a node that catches up would otherwise keep the whole log in memory. */
const MAX_WAITING_BATCHES = 64;

export class ReplayQueue {
  readonly #queue: StepQueue;
  readonly #onFatal: (cause: unknown) => void;
  #isClosed = false;

  constructor(time: Pick<Runtime, 'clock' | 'timers'>, onFatal: (cause: unknown) => void) {
    this.#queue = new StepQueue(time);
    this.#onFatal = onFatal;
  }

  /** Whether the next batch must be added here, because an earlier one has not been replayed. */
  get isBusy(): boolean {
    return this.#isClosed || this.#queue.isBusy;
  }

  add(replay: PureSteps<void>): void {
    if (this.#queue.size >= MAX_WAITING_BATCHES) this.flush();
    void this.#queue.run(this.#untilClosed(replay));
  }

  /** Runs the callback after the batches that have been added so far. */
  whenDone(callback: () => void): void {
    this.#queue.call(callback);
  }

  /** Replays the waiting batches now. Returns false if the queue is closed, which a failure also causes. */
  flush(): boolean {
    this.#queue.flush();
    return !this.#isClosed;
  }

  close(): void {
    this.#isClosed = true;
  }

  *#untilClosed(replay: PureSteps<void>): PureSteps<void> {
    try {
      while (!this.#isClosed && !replay.next().done) yield;
    } catch (error) {
      this.close();
      this.#onFatal(error);
    }
  }
}
