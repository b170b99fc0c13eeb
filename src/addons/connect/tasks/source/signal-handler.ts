/**
 * Passes signals to a source task, and publishes its snapshot progress. Neither an accepted signal nor progress becomes
 * visible before the task's batches up to that point are committed, so a crash cannot undo what the status has shown.
 */
import { serially } from '../../../../base/serially.ts';
import type { Signal, SnapshotProgress, SourceTask } from '../../plugin/plugin.ts';
import { type Attempt, sleep, unlessAborted } from '../attempt.ts';
import { errorLine, isOutage } from '../failures.ts';

const PROGRESS_INTERVAL_MS = 500;
const RETRY_MS = 1_000;

export class SignalHandler {
  readonly #attempt: Attempt;
  readonly #inTurn = serially();
  #commitPolled: (() => Promise<boolean>) | undefined;
  #progress: SnapshotProgress | undefined;
  #isScheduled = false;

  constructor(attempt: Attempt) {
    this.#attempt = attempt;
  }

  /** `commitPolled` commits all batches that `poll` has returned, and resolves to whether it has succeeded. */
  start(task: SourceTask, commitPolled: () => Promise<boolean>): void {
    this.#commitPolled = commitPolled;
    this.#deliverAll(task).catch(this.#attempt.fail);
  }

  readonly setProgress = (progress: SnapshotProgress): void => {
    const { host, notices, signal, fail } = this.#attempt;
    this.#progress = { ...progress };
    if (this.#commitPolled === undefined) notices.setSnapshot(progress);
    else if (!this.#isScheduled) {
      this.#isScheduled = true;
      sleep(host.runtime.timers, PROGRESS_INTERVAL_MS, signal)
        .then(() => this.publish())
        .catch(fail);
    }
  };

  /** Commits the polled batches, and then shows the progress. */
  publish(): Promise<void> {
    const { host, notices, signal } = this.#attempt;
    return this.#inTurn(async () => {
      const progress = this.#progress;
      this.#isScheduled = false;
      // The result of a poll that has just returned may not have reached the runner yet.
      await sleep(host.runtime.timers, 1, signal);
      while (!(await this.#commitPolled?.())) await sleep(host.runtime.timers, RETRY_MS, signal);
      if (progress !== undefined) notices.setSnapshot(progress);
    });
  }

  async #deliverAll(task: SourceTask): Promise<void> {
    const { host, control, signal: stopping } = this.#attempt;
    const { signals } = control.options;
    // The first poll starts before the first signal.
    await sleep(host.runtime.timers, 1, stopping);
    while (signals !== undefined && !stopping.aborted) {
      const [signal] = signals.pending();
      if (signal === undefined || control.isPaused) await unlessAborted(signals.changed(), stopping);
      else await signals.settle(signal, await this.#deliver(task, signal));
    }
  }

  /** Returns the reason if the task rejects the signal. */
  async #deliver(task: SourceTask, signal: Signal): Promise<string | undefined> {
    const { notices, signal: stopping } = this.#attempt;
    if (task.signal === undefined) return 'the task does not handle signals';
    try {
      await task.signal(signal);
    } catch (error) {
      // A task that is about to fail may reject its signal first. The next attempt must receive that signal.
      await sleep(this.#attempt.host.runtime.timers, 1, stopping);
      if (isOutage(error)) throw error;
      return notices.safeText(errorLine(error));
    }
    await this.publish();
    return undefined;
  }
}
