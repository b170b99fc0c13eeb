/** Runs one task with the latest committed config, and follows the connector's target state. */
import { isDeepStrictEqual } from 'node:util';
import { startTask } from '../tasks/run-task.ts';
import { usesExactlyOnce } from '../tasks/source/fencing.ts';
import type { RunningTask } from '../tasks/task.ts';
import { jobName } from './job.ts';
import { JobRunner } from './job-runner.ts';
import { connectorType } from './plugin-info.ts';
import type { TaskSet } from './state/config-state.ts';
import { statusRecords } from './state/status-state.ts';

export class TaskRunner extends JobRunner {
  #running: { readonly task: RunningTask; readonly set: TaskSet; isPaused: boolean } | undefined;
  #stopped = Promise.resolve();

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
    if (this.#running === undefined) {
      // The leader may have assigned the task just before the connector was stopped.
      await store.configLog.catchUp();
      return this.#start();
    }
    const isPaused = store.configs.target(this.job.connector) === 'PAUSED';
    if (isPaused === this.#running.isPaused) return;
    this.#running.isPaused = isPaused;
    if (isPaused) this.#running.task.pause();
    else this.#running.task.resume();
  }

  /** Undefined if the task no longer exists. */
  #currentSet(): TaskSet | undefined {
    const { store } = this.context;
    return store.exists(this.job) ? store.configs.connectors.get(this.job.connector)?.tasks : undefined;
  }

  #start(): void {
    const { host, store } = this.context;
    const { connector, task } = this.job;
    const [stored, set] = [store.configs.connectors.get(connector), this.#currentSet()];
    const taskConfig = set?.configs[task];
    if (this.isReleased || stored === undefined || set === undefined || taskConfig === undefined) return;
    const isExactlyOnce = usesExactlyOnce(host.worker) && connectorType(host.plugins, stored.config) === 'source';
    // The connector's instance has yet to write new task configs, or to fence the previous tasks.
    if (!isDeepStrictEqual(set.connectorConfig, stored.config) || (isExactlyOnce && stored.needsFencing)) {
      this.report('UNASSIGNED');
      return;
    }
    const isPaused = store.configs.target(connector) === 'PAUSED';
    const running = startTask(host, {
      connector,
      task,
      connectorConfig: set.connectorConfig,
      taskConfig,
      isPaused,
      onStatus: (status) => this.report(status.state, 'trace' in status ? status.trace : undefined),
      onTopic: (topic) => this.#recordTopic(topic),
      checkOwnership: () => this.#checkOwnership(set),
    });
    this.#running = { task: running, set, isPaused };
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
