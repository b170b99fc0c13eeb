/** Runs one task with the latest committed config, and follows the connector's target state and the task's signals. */

import { isDeepStrictEqual } from 'node:util';
import { parseNotices } from '../../../admin/connectors/responses.ts';
import { excerpt } from '../../../base/excerpt.ts';
import { causeText } from '../../../base/logger.ts';
import { RetriableError, type Signal, type Skip } from '../plugin/plugin.ts';
import { startTask } from '../tasks/run-task.ts';
import { usesExactlyOnce } from '../tasks/source/fencing.ts';
import type { Notices, RunningTask, TaskStatus } from '../tasks/task.ts';
import { TaskMetrics } from '../tasks/task-metrics.ts';
import { MAX_TEXT_LENGTH } from '../tasks/task-notices.ts';
import { failureText } from './failure-text.ts';
import { checkNamedFiles } from './file-access.ts';
import { jobName } from './job.ts';
import { JobRunner } from './job-runner.ts';
import { connectorType } from './plugin-info.ts';
import type { TaskSet } from './state/config-state.ts';
import { signalRecord, signalRemoval } from './state/signal-state.ts';
import { statusRecords } from './state/status-state.ts';

/** How many accepted or rejected signals a task's status keeps. */
const SETTLED_SIGNALS = 10;

interface Running {
  readonly task: RunningTask;
  readonly set: TaskSet;
  /** The ids of the signals that were pending at the start. */
  readonly initialSignals: readonly string[];
  isPaused: boolean;
  failure?: string;
}

export class TaskRunner extends JobRunner {
  readonly metrics = new TaskMetrics(this.context.host.runtime.clock);
  #running: Running | undefined;
  #change: PromiseWithResolvers<void> | undefined;
  #stopped = Promise.resolve();
  /** The status topic may not have the latest totals yet. */
  #skipped: readonly Skip[] | undefined;

  resetTopics(): void {
    this.#running?.task.resetTopics();
  }

  protected stop(): Promise<void> {
    if (this.#running !== undefined) this.#stopped = this.#running.task.stop();
    this.#running = undefined;
    return this.#stopped;
  }

  protected async reconcile(): Promise<void> {
    const { store } = this.context;
    if (this.#running !== undefined && this.#running.set !== this.#currentSet()) await this.stop();
    if (this.#running?.failure !== undefined) await this.#signalFailedTask(this.#running);
    if (this.#running === undefined) {
      // The leader may have assigned the task just before the connector was stopped.
      await store.configLog.catchUp();
      return this.#start();
    }
    const isPaused = store.configs.target(this.job.connector) === 'PAUSED';
    if (isPaused !== this.#running.isPaused) this.#running.task[isPaused ? 'pause' : 'resume']();
    this.#running.isPaused = isPaused;
    this.#change?.resolve();
    this.#change = undefined;
  }

  /** A signal may be the repair, so it restarts a failed task once. It is rejected if the task fails again. */
  async #signalFailedTask({ set, initialSignals, failure }: Running): Promise<void> {
    for (const signal of this.#pendingSignals(set)) {
      if (!initialSignals.includes(signal.id)) {
        this.report('RESTARTING');
        return this.stop();
      }
      await this.#settle(signal, `the task has failed: ${excerpt(failure?.split('\n')[0] ?? '', MAX_TEXT_LENGTH)}`);
    }
  }

  /** A signal that follows a config change waits for the task with the new config, which may have added its table. */
  #pendingSignals(set: TaskSet): Signal[] {
    const { connectors, signals } = this.context.store.configs;
    const config = connectors.get(this.job.connector)?.config;
    if (set !== this.#currentSet() || !isDeepStrictEqual(set.connectorConfig, config)) return [];
    return signals.pending(this.job).map(({ id, type, data }) => ({ id, type, data }));
  }

  async #settle({ id, type }: Signal, error: string | undefined): Promise<void> {
    const { host, store, statusWriter } = this.context;
    // A client that sees the outcome must also see the signal's effect on the status.
    await statusWriter.flush();
    const signals = store.configs.signals.of(this.job);
    if (!signals.some((signal) => signal.id === id)) return;
    const outcome = error === undefined ? ({ state: 'accepted' } as const) : ({ state: 'rejected', error } as const);
    const expired = signals.filter(({ state }) => state !== 'pending').slice(0, 1 - SETTLED_SIGNALS);
    const records = [signalRecord({ ...this.job, id, type, data: {}, ...outcome }), ...expired.map(signalRemoval)];
    await store.configLog.append(records).catch((cause: unknown) => {
      throw new RetriableError(`cannot record the outcome of a signal: ${causeText(cause)}`);
    });
    if (error === undefined) host.logger.info(`${jobName(this.job)} has accepted the signal ${type}`);
    else host.logger.warn(`${jobName(this.job)} has rejected the signal ${type}: ${error}`);
  }

  #onStatus(status: TaskStatus & Notices): void {
    this.report(status.state, 'trace' in status ? status.trace : undefined, parseNotices(status));
    if (status.state !== 'FAILED' || this.#running === undefined) return;
    this.#running.failure = status.trace;
    this.update();
  }

  /** Undefined if the task no longer exists. */
  #currentSet(): TaskSet | undefined {
    const { store } = this.context;
    return store.exists(this.job) ? store.configs.connectors.get(this.job.connector)?.tasks : undefined;
  }

  #start(): void {
    const { host, store } = this.context;
    const { connector, task } = this.job;
    const stored = store.configs.connectors.get(connector);
    const set = this.#currentSet();
    const taskConfig = set?.configs[task];
    if (this.isReleased || stored === undefined || set === undefined || taskConfig === undefined) return;
    const isExactlyOnce = usesExactlyOnce(host.worker) && connectorType(host.plugins, stored.config) === 'source';
    // The connector's instance has yet to write new task configs, or to fence the previous tasks.
    if (!isDeepStrictEqual(set.connectorConfig, stored.config) || (isExactlyOnce && stored.needsFencing)) {
      this.report('UNASSIGNED');
      return;
    }
    try {
      // Another worker, with other rules, may have stored the configs.
      for (const config of [set.connectorConfig, taskConfig]) checkNamedFiles(host, config);
    } catch (error) {
      this.report('FAILED', failureText(error, host, stored.config));
      return;
    }
    const isPaused = store.configs.target(connector) === 'PAUSED';
    const running = startTask(host, {
      connector,
      task,
      connectorConfig: set.connectorConfig,
      taskConfig,
      isPaused,
      metrics: this.metrics,
      onStatus: (status) => this.#onStatus(status),
      signals: {
        pending: () => this.#pendingSignals(set),
        changed: () => {
          this.#change = Promise.withResolvers();
          return this.#change.promise;
        },
        settle: (signal, error) => this.#settle(signal, error),
      },
      skipped: this.#skipped ?? store.statuses.skipped(connector).get(task) ?? [],
      onSkipped: (totals) => this.#saveSkipped(totals),
      onTopic: (topic) => this.#recordTopic(topic),
      checkOwnership: () => this.#checkOwnership(set),
    });
    this.#running = { task: running, set, isPaused, initialSignals: this.#pendingSignals(set).map(({ id }) => id) };
  }

  #saveSkipped(totals: readonly Skip[]): void {
    const { store, statusWriter } = this.context;
    this.#skipped = totals;
    if (store.configs.connectors.has(this.job.connector)) statusWriter.write(statusRecords.skipped(this.job, totals));
  }

  #recordTopic(topic: string): void {
    const { host, store, statusWriter, tracksTopics } = this.context;
    if (!tracksTopics || !store.exists(this.job) || store.statuses.topics(this.job.connector).has(topic)) return;
    statusWriter.write(statusRecords.topic(this.job, topic, host.runtime.clock.nowMs()));
  }

  async #checkOwnership(set: TaskSet): Promise<void> {
    if ((await this.confirmOwnership()) && this.#currentSet() === set) return;
    throw new Error(`${jobName(this.job)} has been reassigned or reconfigured`);
  }
}
