/** Starts the embedded default: inspects the machine, formats the directory on first use and runs the node. */

import { join } from 'node:path';
import { KtsError } from '../base/kts-error.ts';
import type { Logger } from '../base/logger.ts';
import { randomHex } from '../base/random-hex.ts';
import { BrokerConfig } from '../config/broker-config.ts';
import { configReport } from '../config/config-report.ts';
import { CONTROLLER_ONLY_KEYS } from '../config/keys/controller-keys.ts';
import { resolveProviders } from '../config/sources/config-providers.ts';
import { makePrivateDirectory } from '../runtime/files/private-files.ts';
import { isFree } from '../runtime/net/free-address.ts';
import { nodeProcesses } from '../runtime/process/processes.ts';
import type { Runtime } from '../runtime/runtime.ts';
import { META_PROPERTIES } from '../storage/file-names.ts';
import { clientListener } from './client-listener.ts';
import { embeddedProperties } from './embedded-default.ts';
import type { InitialCredential } from './format/format-options.ts';
import { hasAddedBrokers } from './host/has-added-brokers.ts';
import { type NodeOptions, type RunningNode, startNode } from './node.ts';

export interface EmbeddedNodeOptions {
  readonly dataDirectory: string;
  /** 0 chooses a free port, on 127.0.0.1 only. */
  readonly port: number;
  /** 0 chooses a free port. */
  readonly controllerPort: number;
  /** Broker properties that override the embedded defaults. */
  readonly overrides?: ReadonlyMap<string, string>;
  /** Set if the separate controller has the same overrides, so that its keys are no cause for a warning. */
  readonly sharesOverrides?: boolean;
  /** Adjusts the defaults for a container's environment. */
  readonly configured?: (defaults: ReadonlyMap<string, string>) => Map<string, string>;
  /** The cluster id to use if this start formats the directory. Defaults to a new random id. */
  readonly clusterId?: string;
  /** SCRAM credentials for a directory that this start formats. */
  readonly addScram?: readonly InitialCredential[];
  /** Java system properties, such as the path of the JAAS file. */
  readonly systemProperties?: ReadonlyMap<string, string>;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly hostname: string;
  readonly onFatal: (cause: unknown) => void;
  readonly whenAskedToStop?: Promise<unknown> | undefined;
  /** Receives the warnings about `overrides`, in addition to the logger. */
  readonly onConfigWarning?: ((warning: string) => void) | undefined;
  /** Runs before anything is written. A rejection stops the start. */
  readonly checkConfig?: (config: BrokerConfig) => Promise<void>;
  /** Replaces `startNode`, for a caller that can run added brokers. */
  readonly start?: typeof startNode;
  readonly intercept?: NodeOptions['intercept'];
  readonly interceptController?: NodeOptions['intercept'];
  readonly onOutsideRuntime?: NodeOptions['onOutsideRuntime'];
}

export interface EmbeddedNode extends RunningNode {
  readonly config: BrokerConfig;
  /** Empty if the node has no broker. */
  readonly bootstrapServers: string;
  /** Whether this start formatted the directory. */
  readonly isNew: boolean;
}

export async function startEmbeddedNode(options: EmbeddedNodeOptions): Promise<EmbeddedNode> {
  const { dataDirectory, port, controllerPort, overrides, runtime, logger, hostname, onFatal } = options;
  // `localhost` may resolve to either address. Both belong to one listener, so that its settings apply to both, unless
  // the properties configure the second one by its name.
  const hasIpv6 = port !== 0 && (await isFree({ host: '::1', port: 0 }, runtime));
  const ipv6 = hasIpv6 && [...(overrides ?? [])].some((entry) => /\blocal6\b/i.test(entry.join('=')));
  const defaults = embeddedProperties(dataDirectory, { port, controllerPort, ipv6 }, overrides);
  const world = { env: nodeProcesses.env, files: runtime.files };
  const config = BrokerConfig.from(options.configured?.(defaults) ?? resolveProviders(defaults, world));
  await options.checkConfig?.(config);
  if (overrides !== undefined && overrides.size > 0) {
    const own = [...overrides].filter(([key]) => !(options.sharesOverrides && CONTROLLER_ONLY_KEYS.includes(key)));
    for (const warning of configReport(config, new Map(own)).warnings) {
      logger.warn(warning);
      options.onConfigWarning?.(warning);
    }
  }
  if (options.start === undefined && hasAddedBrokers(config, runtime.files)) {
    throw new KtsError(
      `the node in ${config.metadataLogDir} has several brokers (kts.brokers), so it cannot be embedded`,
      {
        hint: 'run it with kts server-start, without --supervised',
      },
    );
  }
  const isNew = [config.metadataLogDir, ...config.logDirs].every(
    (directory) => runtime.files.statSync(join(directory, META_PROPERTIES)) === null,
  );
  if (isNew) {
    const { formatNewNode } = await import('./format/format-new-node.ts');
    formatNewNode(runtime, config, options.clusterId, options.addScram);
  }
  const { whenAskedToStop, intercept, interceptController, onOutsideRuntime, systemProperties = new Map() } = options;
  const hooks = { onFatal, whenAskedToStop, intercept, interceptController, onOutsideRuntime };
  const isDefaultListener =
    !overrides?.has('listeners') &&
    config.listeners.some(
      (listener) => listener.listener === 'PLAINTEXT' && listener.host === '127.0.0.1' && listener.port === port,
    );
  const extraHosts = new Map(hasIpv6 && !ipv6 && isDefaultListener ? [['PLAINTEXT', '::1']] : []);
  const node = await (options.start ?? startNode)({
    config,
    runtime,
    logger,
    hostname,
    systemProperties,
    extraHosts,
    ...hooks,
  });
  const bound = clientListener(config, node.listeners)?.port;
  return {
    config,
    clusterId: node.clusterId,
    nodeId: node.nodeId,
    listeners: node.listeners,
    bootstrapServers: bound === undefined ? '' : `${port === 0 ? '127.0.0.1' : 'localhost'}:${bound}`,
    isNew,
    isDiskBlocked: () => node.isDiskBlocked(),
    parts: () => node.parts(),
    stop: () => node.stop(),
  };
}

/** Creates a directory for a node whose data is removed when it stops. */
export function makeTemporaryDataDirectory({ random, files }: Runtime): string {
  const path = join(nodeProcesses.temporaryDirectory, `kts-${randomHex(random, 8)}`);
  makePrivateDirectory(files, path);
  return path;
}
