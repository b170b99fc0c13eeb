/**
 * The tasks of tiered storage that are failing. Tasks are retried until they succeed, so a failure is logged at most once
 * a minute for each task and partition, and its end is logged too.
 */
import { AssertionFailure } from '../../base/assert.ts';
import { causeText, type Logger } from '../../base/logger.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Clock } from '../../runtime/runtime.ts';

/** The name is the label of the metric. */
const TASKS = {
  check: { action: 'use', consequence: 'Records stay on local disks, and remote records may be unreadable' },
  metadata: { action: 'read the remote log metadata of', consequence: 'Local segments are kept' },
  copy: { action: 'upload a segment of', consequence: 'Local segments are kept' },
  verify: { action: 'verify the remote segments of', consequence: 'Local segments are kept' },
  read: { action: 'read the remote records of', consequence: 'Local records are still served' },
  retention: { action: 'apply retention.ms to', consequence: 'Local segments are kept' },
  delete: { action: 'delete the remote segments of', consequence: 'The deletion will be retried' },
  restore: { action: 'restore the remote state of', consequence: 'The replica stays out of the ISR' },
  recover: { action: 'recover the remote records of', consequence: 'The partition serves no requests' },
} as const;

export type Task = keyof typeof TASKS;

const LOG_INTERVAL_MS = 60_000;
/** A task that has not been attempted for this long, such as a read that its consumer has given up, is forgotten. */
const FORGET_MS = 5 * 60_000;
/** Leaders change all the time, so such errors are reported only if they last. */
const SETTLE_MS = 10_000;

interface Failure {
  readonly firstMs: number;
  lastMs: number;
  loggedMs: number | null;
}

export interface ProblemsOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly isStopped: () => boolean;
  readonly onBug: (failure: AssertionFailure) => void;
}

export class Problems {
  readonly #options: ProblemsOptions;
  /** By the name of the partition or of the store. */
  readonly #failures = new Map(Object.keys(TASKS).map((task) => [task as Task, new Map<string, Failure>()]));

  constructor(options: ProblemsOptions) {
    this.#options = options;
  }

  /** Runs `work` and reports its outcome. Resolves to false if it has failed. */
  async attempt(task: Task, subject: string, work: () => Promise<unknown>): Promise<boolean> {
    try {
      await work();
    } catch (error) {
      this.failed(task, subject, error);
      return false;
    }
    this.succeeded(task, subject);
    return true;
  }

  failed(task: Task, subject: string, error: unknown): void {
    const { clock, logger, isStopped, onBug } = this.#options;
    if (error instanceof AssertionFailure) onBug(error);
    if (isStopped()) return;
    const nowMs = clock.monotonicMs();
    const failures = this.#failuresOf(task);
    const failure = failures.get(subject) ?? { firstMs: nowMs, lastMs: nowMs, loggedMs: null };
    failures.set(subject, failure);
    failure.lastMs = nowMs;
    if (error instanceof ClusterError && nowMs - failure.firstMs < SETTLE_MS) return;
    if (failure.loggedMs !== null && nowMs - failure.loggedMs < LOG_INTERVAL_MS) return;
    failure.loggedMs = nowMs;
    const { action, consequence } = TASKS[task];
    logger.error(`Cannot ${action} ${subject}: ${causeText(error).replace(/\.$/, '')}. ${consequence}`);
  }

  succeeded(task: Task, subject: string): void {
    const failure = this.#failuresOf(task).get(subject);
    if (failure === undefined) return;
    this.#failuresOf(task).delete(subject);
    if (failure.loggedMs !== null) this.#options.logger.info(`Able to ${TASKS[task].action} ${subject} again`);
  }

  /** Called for a partition that this broker no longer hosts or leads. */
  forget(subject: string, only?: Task): void {
    for (const [task, failures] of this.#failures) if (task === (only ?? task)) failures.delete(subject);
  }

  /** Yields the number of partitions for which each task is failing. */
  *counts(): Generator<readonly [count: number, task: Task]> {
    for (const [task, failures] of this.#failures) {
      yield [failures.values().reduce((count, { loggedMs }) => count + (loggedMs === null ? 0 : 1), 0), task];
    }
  }

  sweep(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const failures of this.#failures.values()) {
      for (const [subject, { lastMs }] of failures) if (nowMs - lastMs > FORGET_MS) failures.delete(subject);
    }
  }

  #failuresOf(task: Task): Map<string, Failure> {
    return this.#failures.get(task) as Map<string, Failure>;
  }
}

/** A request to a broker or to the controller has failed, which is normal while leaders change. */
export class ClusterError extends KafkaError {}

/** For the `catch` of such a request. Errors other than KafkaErrors pass unchanged. */
export function throwAsClusterError(error: unknown): never {
  throw error instanceof KafkaError ? new ClusterError(error.code, error.message, { cause: error }) : error;
}
