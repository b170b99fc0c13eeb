/**
 * The embedded broker: a whole Kafka node in this process, for tests and small programs.
 *
 * ```ts
 * await using broker = await startBroker();
 * // any Kafka client: broker.bootstrapServers
 * ```
 */
import '../runtime/process/check-node-version.ts';
import { createLogger, type Logger, SILENT_LOGGER } from '../base/logger.ts';
import { nearestWord } from '../base/nearest.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { ConfigError } from '../config/config-error.ts';
import { unsyncedFiles } from '../runtime/files/unsynced-files.ts';
import { nodeRuntime } from '../runtime/node/node-runtime.ts';
import { nodeProcesses } from '../runtime/process/processes.ts';
import { emitWarning } from '../runtime/process/warnings.ts';
import { canStartThreads, MARK_AS_EXTERNAL } from '../runtime/threads/thread.ts';
import { type EmbeddedNode, makeTemporaryDataDirectory, startEmbeddedNode } from '../server/embedded-node.ts';

/** The options of `startBroker`. */
export interface BrokerOptions {
  /** The client port on 127.0.0.1. The default, 0, picks a free port. */
  readonly port?: number;
  /** Where the data is stored and kept. By default a temporary directory is used, and removed when the broker stops. */
  readonly dataDirectory?: string;
  /** Broker configs as in server.properties, e.g. `{ 'num.partitions': '3' }`. */
  readonly properties?: Readonly<Record<string, string | number | boolean>>;
  /** The path of a cluster file, as for `kts apply`. Its topics, configs, ACLs and quotas exist once the broker has started. */
  readonly apply?: string;
  /** Also runs the web dashboard: on a free port with `true`, or on the given port. Its address is `uiUrl`. */
  readonly ui?: boolean | number;
  /** The dashboard's Java client properties, such as `security.protocol`, if the broker requires TLS or SASL. */
  readonly uiProperties?: Readonly<Record<string, string | number | boolean>>;
  /**
   * Also runs a schema registry: on a free port with `true`, on the given port, or with the given properties of
   * Confluent's `schema-registry.properties`. Its address is `schemaRegistryUrl`.
   */
  readonly schemaRegistry?: boolean | number | Readonly<Record<string, string | number | boolean>>;
  /**
   * Also runs a Kafka Connect worker: on a free port with `true`, on the given port, or with the given properties of
   * Kafka's `connect-distributed.properties`. The address of its REST API is `connectUrl`.
   */
  readonly connect?: boolean | number | Readonly<Record<string, string | number | boolean>>;
  /** Receives the broker's log, one line per call. By default the log is discarded. */
  readonly log?: (line: string) => void;
  /**
   * Called when the broker has stopped serving because of a disk failure or a bug. By default the error is thrown as an
   * uncaught exception.
   */
  readonly onFatal?: (cause: unknown) => void;
}

/** A running embedded broker. Stop it with `stop()` or `await using`. */
export interface Broker extends AsyncDisposable {
  /** `127.0.0.1:PORT`, the address for any Kafka client. */
  readonly bootstrapServers: string;
  /** The id of the broker's cluster. */
  readonly clusterId: string;
  /** The directory that holds the broker's data. */
  readonly dataDirectory: string;
  /** The address of the web dashboard, if the `ui` option is set. */
  readonly uiUrl?: string;
  /** The URL of the schema registry, if the `schemaRegistry` option is set. */
  readonly schemaRegistryUrl?: string;
  /** The URL of Kafka Connect's REST API, if the `connect` option is set. */
  readonly connectUrl?: string;
  /** Performs a controlled shutdown, and removes the data directory if it is temporary. */
  stop(): Promise<void>;
}

/**
 * Starts a single-node Kafka cluster in this process. Resolves once it serves clients, or rejects with an error that
 * says what to change.
 */
export async function startBroker(options: BrokerOptions = {}): Promise<Broker> {
  checkNames(options);
  if (!canStartThreads()) {
    emitWarning(
      `a bundled broker cannot start threads, which log compaction and other features need; ${MARK_AS_EXTERNAL}`,
    );
  }
  const overrides = overridesOf(options.properties);
  const applyFile = await readApplyFile(options);
  const dataDirectory = options.dataDirectory ?? makeTemporaryDataDirectory(nodeRuntime);
  const removeData = () => {
    if (options.dataDirectory === undefined) nodeRuntime.files.removeTreeSync(dataDirectory);
  };
  try {
    const node = await startEmbeddedNode({
      dataDirectory,
      port: options.port ?? 0,
      controllerPort: 0,
      overrides,
      checkConfig: (config) => checkUnknownOptions(options, config),
      runtime: {
        ...nodeRuntime,
        ...(options.dataDirectory === undefined && { files: unsyncedFiles(nodeRuntime.files) }),
        // The other cores belong to the program, so network threads start only if the properties ask for them.
        coreCount: () => 1,
      },
      logger: loggerOf(options),
      hostname: nodeProcesses.hostname,
      onFatal: options.onFatal ?? throwUncaught,
    });
    let registry: Service | undefined;
    let dashboard: Service | undefined;
    let connect: Service | undefined;
    const stop = async () => {
      await connect?.stop();
      await Promise.all([dashboard?.stop(), registry?.stop()]);
      await node.stop();
      removeData();
    };
    try {
      await applyFile?.(node);
      registry = await startSchemaRegistry(options, node);
      connect = await startConnect(options, node);
      dashboard = await startUi(options, node, registry?.url, connect?.url);
    } catch (error) {
      await stop();
      throw error;
    }
    const { bootstrapServers, clusterId } = node;
    const urls = {
      ...(dashboard && { uiUrl: dashboard.url }),
      ...(registry && { schemaRegistryUrl: registry.url }),
      ...(connect && { connectUrl: connect.url }),
    };
    return { bootstrapServers, clusterId, dataDirectory, ...urls, stop, [Symbol.asyncDispose]: stop };
  } catch (error) {
    removeData();
    throw error;
  }
}

/** Reads the cluster file, so that an invalid file is reported before the broker starts. Returns a function that applies it. */
async function readApplyFile({
  apply,
  log,
}: BrokerOptions): Promise<((node: EmbeddedNode) => Promise<void>) | undefined> {
  if (apply === undefined) return undefined;
  if (typeof apply !== 'string') throw new ConfigError('apply must be the path of a cluster file');
  const { readClusterFile } = await import('../admin/apply/read-file.ts');
  const { applyAtStart } = await import('../admin/apply/at-start.ts');
  const file = readClusterFile(nodeRuntime.files, apply);
  return async ({ config, listeners }) => {
    const node = { config, listeners, systemProperties: new Map<string, string>() };
    const report = (line: string) => log?.(`${line}\n`);
    await applyAtStart(file, node, { runtime: nodeRuntime, report, warn: report });
  };
}

interface Service {
  readonly url: string;
  stop(): Promise<void>;
}

async function startSchemaRegistry(
  { schemaRegistry = false, log = () => {} }: BrokerOptions,
  node: EmbeddedNode,
): Promise<Service | undefined> {
  if (schemaRegistry === false) return undefined;
  const given =
    typeof schemaRegistry === 'object' ? schemaRegistry : { port: schemaRegistry === true ? 0 : schemaRegistry };
  const { startRegistryThread } = await import('../addons/registry/registry-thread.ts');
  const { nodeRegistryProperties } = await import('../server/registry-target.ts');
  const properties = nodeRegistryProperties(node, overridesOf({ port: 0, ...given }));
  const thread = startRegistryThread({ properties, env: {} }, nodeRuntime.timers, log);
  return { url: await thread.url, stop: thread.stop };
}

async function startConnect(
  { connect, log = () => {} }: BrokerOptions,
  node: EmbeddedNode,
): Promise<Service | undefined> {
  if (connect === undefined || connect === false) return undefined;
  const given = typeof connect === 'object' ? connect : { 'rest.port': connect === true ? 0 : connect };
  const { startConnectThread } = await import('../addons/connect/worker/connect-thread.ts');
  const { nodeConnectProperties } = await import('../server/connect-target.ts');
  const properties = nodeConnectProperties(node, overridesOf({ 'rest.port': 0, ...given }));
  const thread = startConnectThread({ properties, env: { ...nodeProcesses.env } }, nodeRuntime.timers, log);
  return { url: await thread.url, stop: thread.stop };
}

async function startUi(
  { ui = false, uiProperties, log = () => {} }: BrokerOptions,
  node: EmbeddedNode,
  schemaRegistryUrl: string | undefined,
  connectUrl: string | undefined,
): Promise<Service | undefined> {
  if (ui === false) return undefined;
  const port = ui === true ? 0 : ui;
  if (!Number.isInteger(port) || port < 0 || port > 65_535) throw new ConfigError('ui must be a boolean or a port');
  const { startDashboardThread } = await import('../addons/dashboard/server/dashboard-thread.ts');
  const { dashboardTarget } = await import('../server/dashboard-target.ts');
  const target = dashboardTarget(node, { env: nodeProcesses.env, files: nodeRuntime.files }, overridesOf(uiProperties));
  const thread = startDashboardThread(
    { ...target, schemaRegistryUrl, connectUrl, port },
    nodeProcesses.env,
    nodeRuntime.timers,
    log,
  );
  return { url: await thread.url, stop: thread.stop };
}

// `ui` and `connect` are omitted, because unrelated names such as `id` and `connection` would resemble them.
const OPTION_NAMES = [
  'port',
  'dataDirectory',
  'properties',
  'apply',
  'uiProperties',
  'schemaRegistry',
  'log',
  'onFatal',
] as const satisfies (keyof BrokerOptions)[];

/** Likely misnomers for `dataDirectory`. */
const DIRECTORY = /^(?:(?:data|log|kafka)[-_.]?)*(?:dirs?|directory|path|folder)$/i;

/**
 * Rejects misspelt options: a misspelt `dataDirectory` would select a temporary directory, whose data is lost. Names
 * that resemble no option only cause a warning, because programs may pass a shared settings object.
 */
function checkNames(options: BrokerOptions): void {
  const names: readonly string[] = OPTION_NAMES;
  const given = Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [name]));
  for (const name of given) {
    if (names.includes(name)) continue;
    const near = DIRECTORY.test(name) ? 'dataDirectory' : nearestWord(name, names);
    if (near !== undefined && !given.includes(near))
      throw new ConfigError(`${name} is not an option of startBroker(); did you mean ${near}?`);
  }
}

/** Warns about each unknown option. An option that asks for security stops the start. */
async function checkUnknownOptions(options: BrokerOptions, config: BrokerConfig): Promise<void> {
  const names: readonly string[] = [...OPTION_NAMES, 'connect', 'ui'];
  for (const [name, option] of Object.entries(options)) {
    if (names.includes(name) || option === undefined) continue;
    const { lacksProtection, securityKeysIn } = await import('../config/rules/misplaced-configs.ts');
    const problem = `${name} is not an option of startBroker()`;
    if (lacksProtection(name, option, config))
      throw new ConfigError(`${problem}, so the broker would be unprotected; use startCluster() from kts/testing`);
    const keys = securityKeysIn(name, option).filter((key) => options.properties?.[key] === undefined);
    if (keys.length > 0)
      throw new ConfigError(`${problem} and has no effect; move ${keys.join(', ')} to the properties option`);
    emitWarning(
      `${problem} and has no effect; put broker configs in the properties option, or use startCluster() from kts/testing for several brokers or security`,
    );
  }
}

function overridesOf(properties: BrokerOptions['properties'] = {}): ReadonlyMap<string, string> {
  const overrides = new Map<string, string>();
  for (const [key, value] of Object.entries(properties)) {
    if (value === undefined) continue;
    if (!['string', 'number', 'boolean'].includes(typeof value)) {
      throw new ConfigError(`property ${key} must be a string, number or boolean`);
    }
    overrides.set(key, String(value));
  }
  return overrides;
}

function loggerOf(options: BrokerOptions): Logger {
  const { log } = options;
  if (!log) return SILENT_LOGGER;
  return createLogger({ name: 'kafka.Kafka', nowMs: nodeRuntime.clock.nowMs, write: log });
}

function throwUncaught(cause: unknown): never {
  throw cause;
}
