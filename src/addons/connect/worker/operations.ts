/**
 * The changes to connectors. Any worker serves them by appending to the config topic, so no request is forwarded. One
 * worker runs the changes to a connector in order; between workers, the last write wins.
 */

import { isDeepStrictEqual } from 'node:util';
import { DISMISS_WARNINGS } from '../../../admin/connectors/signals.ts';
import { excerpt } from '../../../base/excerpt.ts';
import { randomUuid } from '../../../base/uuid.ts';
import type { Properties, Signal } from '../plugin/plugin.ts';
import { loadConnector } from '../tasks/config/check-connector.ts';
import { validateConnector } from '../tasks/validate.ts';
import { type NewConnector, namedConnector } from './connector-request.ts';
import { configOf, connectorInfo, connectorStatus, type WorkerParts } from './connector-views.ts';
import { checkNamedFiles } from './file-access.ts';
import type { Job } from './job.ts';
import { RequestError } from './request-error.ts';
import { configRecords, type RestartRequest, type TargetState } from './state/config-state.ts';
import { signalRecord, signalRemoval } from './state/signal-state.ts';
import { STORE_TIMEOUT_MS } from './state/state-log.ts';
import { statusRecords } from './state/status-state.ts';

/** Longer than the default session, for which a worker that was killed delays the next rebalance. */
const MEMBERSHIP_TIMEOUT_MS = 15_000;
/** How long stopping or deleting waits for the tasks. The change is stored by then, so the request succeeds anyway. */
const TASK_STOP_WAIT_MS = 10_000;
const MAX_PENDING_SIGNALS = 10;

export class Operations {
  readonly #parts: WorkerParts;
  readonly #lastChanges = new Map<string, Promise<unknown>>();

  constructor(parts: WorkerParts) {
    this.#parts = parts;
  }

  /** Returns the connector's description. */
  create(connector: NewConnector): Promise<object> {
    return this.#change(connector.name, async () => (await this.#put(connector, false)).info);
  }

  /** Creates a connector from a standalone worker's file. The worker may start before the connector's server. */
  async createAtStart(connector: NewConnector): Promise<void> {
    await this.#change(connector.name, () => this.#put(connector, false, { isAtStart: true }));
  }

  put(connector: NewConnector): Promise<{ readonly isNew: boolean; readonly info: object }> {
    return this.#change(connector.name, () => this.#put(connector, true));
  }

  patch(name: string, patch: Readonly<Record<string, string | null>>): Promise<object> {
    return this.#change(name, async () => {
      const entries = Object.entries({ ...configOf(this.#parts, name), ...patch });
      const config = Object.fromEntries(entries.filter((entry): entry is [string, string] => entry[1] !== null));
      return (await this.#put(namedConnector(name, config), true)).info;
    });
  }

  delete(name: string): Promise<void> {
    const { store, herder } = this.#parts;
    return this.#change(name, async () => {
      configOf(this.#parts, name);
      const signals = store.configs.signals.of({ connector: name });
      await store.configLog.append([...configRecords.removal(name), ...signals.map(signalRemoval)]);
      await herder.untilStopped(name, TASK_STOP_WAIT_MS);
      await store.statusLog.catchUp();
      const jobs = store.statuses.jobs.filter((job) => job.connector === name && !store.exists(job));
      await store.statusLog.append(jobs.map((job) => statusRecords.job(job, null)));
      await this.#removeOrphanedSkips(name);
      await this.#removeTopics(name);
    });
  }

  setTarget(name: string, state: TargetState): Promise<void> {
    const { store, herder } = this.#parts;
    return this.#change(name, async () => {
      configOf(this.#parts, name, `Unknown connector ${name}`);
      await store.configLog.append([configRecords.target(name, state)]);
      if (state === 'STOPPED') await herder.untilStopped(name, TASK_STOP_WAIT_MS);
    });
  }

  /** Returns the connector's status, in which the selected jobs are restarting. */
  restart(request: RestartRequest): Promise<object> {
    const { store } = this.#parts;
    const { connector, task } = request;
    return this.#change(connector, async () => {
      configOf(this.#parts, connector, `Unknown connector: ${connector}`);
      if (task !== undefined && !store.exists({ connector, task })) {
        throw new RequestError(404, `Unknown task: ${connector}-${task}`);
      }
      await store.statusLog.catchUp();
      const status = connectorStatus(this.#parts, connector, store.restartedJobs(request));
      await store.configLog.append([configRecords.restart(request)]);
      return status;
    });
  }

  /** Stores a signal for the worker that runs the task, and returns the signal as the task's status shows it. */
  signal(job: Job, { type, data }: Omit<Signal, 'id'>): Promise<object> {
    const { host, store } = this.#parts;
    const { connector: name, task } = job;
    return this.#change(name, async () => {
      const connector = await loadConnector(host, configOf(this.#parts, name));
      const types = new Set([...((connector.type === 'source' && connector.signalTypes) || []), DISMISS_WARNINGS.type]);
      if (!types.has(type)) {
        const choices = `; use one of ${[...types].join(', ')}`;
        throw new RequestError(400, `Connector ${name} does not support the signal '${excerpt(type)}'${choices}`);
      }
      const target = store.configs.target(name);
      if (target !== 'STARTED') throw new RequestError(400, `Connector ${name} is ${target}; resume it first`);
      if (!store.exists(job)) throw new RequestError(404, `Unknown task: ${name}-${task}`);
      if (store.configs.signals.pending(job).length >= MAX_PENDING_SIGNALS) {
        throw new RequestError(
          429,
          `Task ${name}-${task} has ${MAX_PENDING_SIGNALS} pending signals; check its status`,
        );
      }
      if (type === DISMISS_WARNINGS.type) await this.#removeOrphanedSkips(name);
      const signal = { id: randomUuid((size) => host.runtime.random.bytes(size)), type, state: 'pending' } as const;
      await store.configLog.append([signalRecord({ ...job, ...signal, data })]);
      return signal;
    });
  }

  resetTopics(name: string): Promise<void> {
    return this.#change(name, () => this.#removeTopics(name));
  }

  #removeOrphanedSkips(connector: string): Promise<void> {
    const { store } = this.#parts;
    return store.statusLog.append(
      store.orphanedSkips(connector).map(([task]) => statusRecords.skipped({ connector, task }, [])),
    );
  }

  async #removeTopics(name: string): Promise<void> {
    const { statusLog, statuses } = this.#parts.store;
    await statusLog.catchUp();
    await statusLog.append([...statuses.topics(name)].map((topic) => statusRecords.topicRemoval(name, topic)));
  }

  /** Runs `modify` once no worker runs a task that could overwrite the new offsets. */
  modifyOffsets(name: string, modify: (config: Properties) => Promise<void>): Promise<void> {
    const { store, herder } = this.#parts;
    const requireStopped = (): Properties => {
      const config = configOf(this.#parts, name);
      if (store.configs.target(name) === 'STOPPED') return config;
      throw new RequestError(
        400,
        "Connectors must be in the STOPPED state before their offsets can be modified. This can be done for the specified connector by issuing a 'PUT' request to the " +
          `'/connectors/${name}/stop' endpoint`,
      );
    };
    return this.#change(name, async () => {
      requireStopped();
      const hasStopped = await herder.untilStopped(name, STORE_TIMEOUT_MS);
      const config = requireStopped();
      if (!hasStopped) throw new RequestError(409, `The tasks of the connector ${name} are still stopping; try again`);
      await modify(config);
    });
  }

  async #put({ name, config, initialState }: NewConnector, mayReplace: boolean, { isAtStart = false } = {}) {
    const { host, store } = this.#parts;
    const checkIsNew = (): boolean => {
      const isNew = !store.configs.connectors.has(name);
      if (isNew || mayReplace) return isNew;
      throw new RequestError(409, `Connector ${name} already exists`);
    };
    const isUnchanged = (): boolean => isDeepStrictEqual(store.configs.connectors.get(name)?.config, config);
    checkIsNew();
    checkNamedFiles(host, config);
    // A deployment repeats its configs at each start, also during an outage.
    const acceptsOutage = isAtStart || isUnchanged();
    const { configs } = await validateConnector(host, config, store.configs.connectors, { acceptsOutage });
    const errors = configs.flatMap(({ value }) => value.errors);
    if (errors.length > 0) {
      const lines = [
        `Connector configuration is invalid and contains the following ${errors.length} error(s):`,
        ...errors,
        'You can also find the above list of errors at the endpoint `/connector-plugins/{connectorType}/config/validate`',
      ];
      throw new RequestError(400, lines.join('\n'));
    }
    // Validation may have taken a while.
    await store.configLog.catchUp();
    const isNew = checkIsNew();
    const info = connectorInfo(this.#parts, name, config);
    const target = initialState === undefined ? [] : [configRecords.target(name, initialState)];
    // As in Java, an unchanged config restarts the connector's instance, and leaves the tasks running.
    const record = isUnchanged()
      ? configRecords.restart({ connector: name, includeTasks: false, onlyFailed: false })
      : configRecords.connector(name, config);
    await store.configLog.append([...target, record]);
    return { isNew, info };
  }

  #change<Result>(name: string, apply: () => Promise<Result>): Promise<Result> {
    const { store, herder } = this.#parts;
    const run = async (): Promise<Result> => {
      if (!(await store.changes.until(() => herder.isMember, MEMBERSHIP_TIMEOUT_MS))) {
        throw new RequestError(503, `The worker cannot change connectors now: ${herder.problem ?? 'it is stopping'}`);
      }
      await store.configLog.catchUp();
      return apply();
    };
    const done = (this.#lastChanges.get(name) ?? Promise.resolve()).then(run, run).finally(() => {
      if (this.#lastChanges.get(name) === done) this.#lastChanges.delete(name);
    });
    this.#lastChanges.set(name, done);
    return done;
  }
}
