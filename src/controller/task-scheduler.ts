/** Decides when the active controller runs each of its periodic tasks. */
import type { Logger } from '../base/logger.ts';
import type { TimerHandle, Timers } from '../runtime/runtime.ts';
import type { StepQueue } from '../runtime/scheduling/step-queue.ts';
import type { ControllerConfig } from './controller-config.ts';
import type { Operation } from './operation.ts';
import { PERIODIC_TASKS, type PeriodicTask, SOON_MS } from './periodic-tasks.ts';

export interface TaskSchedulerOptions {
  readonly timers: Timers;
  readonly logger: Logger;
  readonly operations: StepQueue;
  readonly submit: (name: string, operation: Operation<boolean>) => Promise<boolean>;
  /** Returns the epoch in which the controller is active, or -1. */
  readonly claimedEpoch: () => number;
  readonly lastScheduledOffset: () => number;
}

export class TaskScheduler {
  readonly #options: TaskSchedulerOptions;
  readonly #timers = new Map<PeriodicTask, TimerHandle>();

  constructor(options: TaskSchedulerOptions) {
    this.#options = options;
  }

  /** Starts or restarts all tasks with the configured intervals. */
  start(config: ControllerConfig): void {
    this.stop();
    for (const task of PERIODIC_TASKS) this.#startTask(task, task.intervalMs(config));
  }

  stop(): void {
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
  }

  #startTask(task: PeriodicTask, intervalMs: number): void {
    if (intervalMs <= 0) return;
    const { timers, logger, operations, submit, claimedEpoch, lastScheduledOffset } = this.#options;
    const epoch = claimedEpoch();
    let seenOffset = lastScheduledOffset();
    let logged: readonly string[] = [];
    const again = (delayMs: number): void => {
      // The tasks may be restarted while this run waits for a sliced operation.
      const runInOrder = () => operations.call(() => this.#timers.get(task) === timer && run(delayMs));
      const timer: TimerHandle = timers.after(delayMs, runInOrder, { unref: true });
      this.#timers.set(task, timer);
    };
    const run = (delayMs: number): void => {
      let hasMore = false;
      if (task.onlyWhenIdle !== true || seenOffset === lastScheduledOffset()) {
        const operation: Operation<boolean> = (context) => {
          const result = task.run(context, delayMs);
          hasMore = result.response;
          const { warnings = [] } = result;
          for (const warning of warnings) if (!logged.includes(warning)) logger.warn(warning);
          logged = warnings;
          return result;
        };
        // A periodic task has no client to respond to, and its errors are already logged.
        submit(task.name, operation).catch(() => {});
      }
      seenOffset = lastScheduledOffset();
      if (claimedEpoch() === epoch) again(hasMore ? SOON_MS : intervalMs);
    };
    again(intervalMs);
  }
}
