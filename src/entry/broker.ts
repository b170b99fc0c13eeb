/**
 * The embedded broker: a whole Kafka node in this process, for tests and small programs.
 *
 * ```ts
 * await using broker = await startBroker();
 * // any Kafka client: broker.bootstrapServers
 * ```
 */
import '../runtime/needed-node.ts';
import { join } from 'node:path';
import { createLogger, type Logger, SILENT_LOGGER } from '../base/logger.ts';
import { nearestWord } from '../base/nearest.ts';
import { ConfigError } from '../config/config-error.ts';
import { nodeRuntime } from '../runtime/node/node-runtime.ts';
import { nodeProcesses } from '../runtime/processes.ts';
import { startEmbeddedNode } from '../server/embedded-node.ts';

export interface BrokerOptions {
  /** By default 0: a free port on 127.0.0.1. */
  readonly port?: number;
  /** A given directory is kept. By default a temporary one is used, and removed when the broker stops. */
  readonly dataDirectory?: string;
  /** Broker configs as in server.properties, e.g. `{ 'num.partitions': '3' }`. */
  readonly properties?: Readonly<Record<string, string | number | boolean>>;
  /** Gets the log in whole lines. By default it is dropped. */
  readonly log?: (line: string) => void;
  /**
   * Called when the broker's disk has failed or it has met a bug, and it has stopped serving. By default the error is
   * thrown as uncaught.
   */
  readonly onFatal?: (cause: unknown) => void;
}

export interface Broker extends AsyncDisposable {
  /** `127.0.0.1:PORT`, the address for any Kafka client. */
  readonly bootstrapServers: string;
  readonly clusterId: string;
  readonly dataDirectory: string;
  /** Stops with a controlled shutdown, and removes a temporary directory. */
  stop(): Promise<void>;
}

/** Resolves once the broker serves clients. Rejects with an Error whose message says what to change. */
export async function startBroker(options: BrokerOptions = {}): Promise<Broker> {
  checkNames(options);
  const overrides = overridesOf(options.properties);
  const dataDirectory = options.dataDirectory ?? temporaryDirectory();
  const removeData = () => {
    if (options.dataDirectory === undefined) nodeRuntime.files.removeTreeSync(dataDirectory);
  };
  try {
    const node = await startEmbeddedNode({
      dataDirectory,
      port: options.port ?? 0,
      controllerPort: 0,
      overrides,
      runtime: nodeRuntime,
      logger: loggerOf(options),
      hostname: nodeProcesses.hostname,
      onFatal: options.onFatal ?? throwUncaught,
    });
    const stop = async () => {
      await node.stop();
      removeData();
    };
    const { bootstrapServers, clusterId } = node;
    return { bootstrapServers, clusterId, dataDirectory, stop, [Symbol.asyncDispose]: stop };
  } catch (error) {
    removeData();
    throw error;
  }
}

const OPTION_NAMES = [
  'port',
  'dataDirectory',
  'properties',
  'log',
  'onFatal',
] as const satisfies (keyof BrokerOptions)[];

/** Other words for `dataDirectory`. */
const DIRECTORY = /^(?:(?:data|log|kafka)[-_.]?)*(?:dirs?|directory|path|folder)$/i;

/**
 * A misspelt `dataDirectory` would otherwise lead to a temporary directory, and its data would be lost. What resembles no
 * option is left alone: programs may share an object of settings.
 */
function checkNames(options: BrokerOptions): void {
  const names: readonly string[] = OPTION_NAMES;
  const given = Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [name]));
  for (const name of given) {
    if (names.includes(name)) continue;
    const near = DIRECTORY.test(name) ? 'dataDirectory' : nearestWord(name, names);
    if (near !== undefined && !given.includes(near))
      throw new ConfigError(`${name} is no option of startBroker(); did you mean ${near}?`);
  }
}

function overridesOf(properties: BrokerOptions['properties'] = {}): ReadonlyMap<string, string> {
  const overrides = new Map<string, string>();
  for (const [key, value] of Object.entries(properties)) {
    if (value === undefined) continue;
    if (!['string', 'number', 'boolean'].includes(typeof value)) {
      throw new ConfigError(`the property ${key} takes text, a number, true or false`);
    }
    overrides.set(key, String(value));
  }
  return overrides;
}

function temporaryDirectory(): string {
  const unique = Buffer.from(nodeRuntime.random.bytes(8)).toString('hex');
  const path = join(nodeProcesses.temporaryDirectory, `kts-${unique}`);
  nodeRuntime.files.makeDirectorySync(path);
  return path;
}

function loggerOf(options: BrokerOptions): Logger {
  const { log } = options;
  if (!log) return SILENT_LOGGER;
  return createLogger({ name: 'kafka.Kafka', nowMs: nodeRuntime.clock.nowMs, write: log });
}

function throwUncaught(cause: unknown): never {
  throw cause;
}
