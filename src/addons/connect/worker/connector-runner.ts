/**
 * A connector's instance. It is the only writer of the connector's task configs, and with exactly-once support it fences
 * the producers of the previous tasks before the next ones may start (KIP-618).
 */

import { isDeepStrictEqual } from 'node:util';
import type { Properties } from '../plugin/plugin.ts';
import { isOutage } from '../tasks/failures.ts';
import { fenceSourceTasks, usesExactlyOnce } from '../tasks/source/fencing.ts';
import { planTasks } from '../tasks/task-configs.ts';
import { failureText } from './failure-text.ts';
import { checkNamedFiles } from './file-access.ts';
import { jobName } from './job.ts';
import { JobRunner } from './job-runner.ts';
import { connectorType } from './plugin-info.ts';
import { configRecords } from './state/config-state.ts';
import { statusRecords } from './state/status-state.ts';

export class ConnectorRunner extends JobRunner {
  /** The tasks of a config. They are undefined if the connector has failed. */
  #plan: { readonly config: Properties; readonly tasks: readonly Properties[] | undefined } | undefined;

  protected async stop(): Promise<void> {
    this.#plan = undefined;
  }

  protected async reconcile(): Promise<void> {
    const { store } = this.context;
    const { connector } = this.job;
    const config = store.configs.connectors.get(connector)?.config;
    if (config === undefined) return;
    const target = store.configs.target(connector);
    if (target === 'STOPPED') this.#plan = undefined;
    const tasks = target === 'STOPPED' ? [] : await this.#planTasks(config);
    if (tasks === undefined || this.isReleased) return;
    const stored = store.configs.connectors.get(connector);
    // A newer config has queued another step.
    if (stored?.config !== config) return;
    // A commit must follow even an equal config record: after compaction, other workers ignore a commit in front of it.
    if (stored.tasks?.connectorConfig !== config || !isDeepStrictEqual(stored.tasks.configs, tasks)) {
      await store.configLog.append(configRecords.tasks(connector, tasks));
    }
    if (!(await this.#fence(config)) || this.isReleased) return;
    this.#removeOldStatuses();
    this.report(target === 'STARTED' ? 'RUNNING' : target);
  }

  /** A worker that was killed could not remove the statuses of its tasks. */
  #removeOldStatuses(): void {
    const { store, statusWriter } = this.context;
    for (const job of store.statuses.jobs) {
      if (job.connector === this.job.connector && !store.exists(job)) statusWriter.write(statusRecords.job(job, null));
    }
  }

  async #planTasks(config: Properties): Promise<readonly Properties[] | undefined> {
    if (this.#plan?.config === config) return this.#plan.tasks;
    const plan = async () => {
      checkNamedFiles(this.context.host, config);
      return planTasks(this.context.host, config);
    };
    const tasks = await plan().catch((error: unknown) => this.#fail(config, error));
    this.#plan = { config, tasks };
    return tasks;
  }

  #fail(config: Properties, error: unknown): undefined {
    this.#plan = { config, tasks: undefined };
    if (this.isReleased) return;
    const { host } = this.context;
    const trace = failureText(error, host, config);
    host.logger.error(`${jobName(this.job)} has failed: ${trace}`);
    this.report('FAILED', trace);
  }

  /** Returns false if the connector has failed. */
  async #fence(config: Properties): Promise<boolean> {
    const { host, store } = this.context;
    const { connector } = this.job;
    const stored = store.configs.connectors.get(connector);
    if (!stored?.needsFencing || !usesExactlyOnce(host.worker)) return true;
    if (connectorType(host.plugins, config) !== 'source') return true;
    const previous = store.configs.fencedCount(connector) ?? 0;
    const count = stored.tasks?.configs.length ?? 0;
    const isCurrent = async (): Promise<boolean> =>
      (await this.confirmOwnership()) && store.configs.connectors.get(connector)?.tasks === stored.tasks;
    // The job's next owner may have done the fencing, and started the tasks.
    if (!(await isCurrent()) || !store.configs.connectors.get(connector)?.needsFencing) return true;
    try {
      // A single task fences its predecessor by starting.
      if (previous > 0 && (previous !== 1 || count !== 1)) await fenceSourceTasks(host, connector, config, previous);
    } catch (error) {
      if (isOutage(error)) throw error;
      this.#fail(config, error);
      return false;
    }
    if (await isCurrent()) await store.configLog.append([configRecords.taskCount(connector, count)]);
    return true;
  }
}
