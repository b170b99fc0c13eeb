/** Starts a Connect worker: an ordinary client of the cluster, with a REST API. */

import { KtsError } from '../../../base/kts-error.ts';
import type { Logger } from '../../../base/logger.ts';
import { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { ConfigError } from '../../../config/config-error.ts';
import type { Environment } from '../../../config/sources/environment.ts';
import { Exposition } from '../../../http/metrics/exposition.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import type { PluginRuntime } from '../plugin/plugin.ts';
import { loadPlugins } from '../plugin/plugin-path.ts';
import type { PluginRegistry } from '../plugin/registry.ts';
import { WORKER_METRICS } from '../rest/metrics.ts';
import { openRestServer } from '../rest/server.ts';
import { errorLine } from '../tasks/failures.ts';
import { openOffsetFile } from '../tasks/offsets/offset-file.ts';
import { openOffsetTopic } from '../tasks/offsets/offset-topic.ts';
import type { WorkerConfig } from './config.ts';
import type { NewConnector } from './connector-request.ts';
import { failureText } from './failure-text.ts';
import { type GroupListener, soloGroup } from './group/group.ts';
import { KafkaGroup } from './group/kafka-group.ts';
import { Herder } from './herder.ts';
import { Operations } from './operations.ts';
import { prepareInternalTopic, waitForBroker } from './state/internal-topics.ts';
import { memoryLog, TopicLog } from './state/state-log.ts';
import { type OpenLog, Store } from './store.ts';

/** After this long, the start reports what it is waiting for. */
const SLOW_START_MS = 2_000;
const BROKER_WAIT_MS = 60_000;

export interface WorkerOptions {
  readonly config: WorkerConfig;
  readonly runtime: Runtime;
  readonly env: Environment;
  readonly logger: Logger;
  /** Created before the start completes. An invalid connector fails the start, but an outage of its server does not. */
  readonly connectors?: readonly NewConnector[];
  /** Cancels the start. */
  readonly signal?: AbortSignal;
}

export interface RunningWorker {
  /** The URLs of the listeners, separated by commas. */
  readonly url: string;
  /** Resolves if the worker cannot continue, for example because Java workers have taken over. Call `close` then. */
  readonly failure: Promise<Error>;
  /** Stops the tasks, which commit their offsets, and leaves the group. */
  close(): Promise<void>;
}

async function checkConverters({ properties }: WorkerConfig, plugins: PluginRegistry): Promise<void> {
  for (const key of ['key.converter', 'value.converter', 'header.converter']) {
    const name = properties[key]?.trim();
    if (!name || plugins.find(name, 'converter') !== undefined) continue;
    await plugins.load(name, 'converter').catch((error: unknown) => {
      throw new ConfigError(`invalid ${key}: ${errorLine(error)}`);
    });
  }
}

async function prepareLogs(cluster: ClusterClient, { config: { storage }, logger }: WorkerOptions): Promise<OpenLog> {
  if ('offsetFile' in storage) return (_, replay) => memoryLog(replay);
  const { topics } = storage;
  const [config, status] = await Promise.all([
    prepareInternalTopic(cluster, topics.config),
    prepareInternalTopic(cluster, topics.status),
    prepareInternalTopic(cluster, topics.offset),
  ]);
  const partitions = { config, status };
  return (kind, replay) =>
    new TopicLog({ cluster, logger, topic: topics[kind].name, partitions: partitions[kind] }, replay);
}

/** Resolves when the worker has joined its group. The REST API listens before that, and `/health` reports the start. */
export async function startWorker(options: WorkerOptions): Promise<RunningWorker> {
  const { config, runtime, env, logger, signal } = options;
  const { storage, tracksTopics, allowsTopicReset } = config;
  for (const warning of config.warnings) logger.warn(warning);
  const settings = { clientId: 'connect-worker', bootstrapTimeoutMs: BROKER_WAIT_MS, ...config.client };
  const cluster = new ClusterClient({ runtime, settings, isShared: true });
  const closers: (() => unknown)[] = [() => cluster.close()];
  let closed: Promise<void> | undefined;
  const closeAll = async (): Promise<void> => {
    for (const closeOne of closers.toReversed()) await closeOne();
  };
  const close = (): Promise<void> => (closed ??= closeAll());
  const failure = Promise.withResolvers<Error>();
  const cancel = (): void => {
    failure.resolve(new KtsError('the start was cancelled'));
  };
  const orFailure = <Result>(step: Promise<Result>): Promise<Result> =>
    Promise.race([step, failure.promise.then((error) => Promise.reject(error))]);
  let awaited = `a broker at ${settings.bootstrapServers}`;
  const notice = runtime.timers.after(SLOW_START_MS, () => logger.info(`waiting for ${awaited}`));
  signal?.addEventListener('abort', cancel);
  try {
    signal?.throwIfAborted();
    const plugins = await orFailure(loadPlugins(config.pluginPath, { runtime, logger }));
    await checkConverters(config, plugins);
    const server = await openRestServer(config.rest, { runtime, logger });
    closers.push(server.close);
    await orFailure(waitForBroker(cluster));
    awaited = 'the internal topics';
    const store = new Store(runtime, await orFailure(prepareLogs(cluster, options)));
    closers.push(() => store.close());
    const pluginRuntime: PluginRuntime = { ...runtime, checkPath: config.checkPath };
    const context = { runtime: pluginRuntime, logger, env, worker: config.properties };
    const offsets = 'offsetFile' in storage ? openOffsetFile(runtime, storage.offsetFile) : openOffsetTopic(context);
    closers.push(() => offsets.close());
    await orFailure(Promise.all([store.configLog.catchUp(), store.statusLog.catchUp()]));
    awaited = 'the other workers of the group, or for the session of a killed worker to end';
    const joinGroup = (listener: GroupListener) =>
      'group' in storage ? new KafkaGroup(cluster, storage.group, listener, logger) : soloGroup(listener);
    const base = { host: { ...context, plugins, offsets }, store, workerId: server.workerId };
    const herder = new Herder({ ...base, tracksTopics, joinGroup, onFailure: failure.resolve });
    closers.push(() => herder.close(), server.close);
    const operations = new Operations({ ...base, herder });
    const clusterId = cluster.metadata.clusterId ?? '';
    const { clock, timers } = runtime;
    const metrics = new Exposition({
      node: () => ({ ...base, herder }),
      groups: WORKER_METRICS,
      clock,
      timers,
      logger,
    });
    server.serve({ ...base, herder, operations, metrics, clusterId, tracksTopics, allowsTopicReset });
    await orFailure(herder.joined);
    notice.cancel();
    for (const connector of options.connectors ?? []) {
      await orFailure(operations.createAtStart(connector)).catch((error: unknown) => {
        throw new KtsError(
          `cannot create the connector ${connector.name}: ${failureText(error, context, connector.config)}`,
        );
      });
    }
    return { url: server.url, failure: failure.promise, close };
  } catch (error) {
    await close();
    throw error;
  } finally {
    notice.cancel();
    signal?.removeEventListener('abort', cancel);
  }
}
