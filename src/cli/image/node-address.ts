/**
 * Finds the node that runs in this container, so that the health check and other commands need no address. As for the
 * node itself, a properties file on its command line takes precedence over the environment.
 */

import type { LocalListener } from '../../admin/cluster/node-credentials.ts';
import { addedBrokerIds } from '../../base/broker-hosts.ts';
import { KtsError } from '../../base/kts-error.ts';
import type { Properties } from '../../config/config-values.ts';
import { splitList } from '../../config/listeners.ts';
import { resolveProviders } from '../../config/sources/config-providers.ts';
import { containerConfig } from '../../config/sources/container-environment.ts';
import { type Environment, listenerProtocols } from '../../config/sources/environment.ts';
import { nodeSystemProperties } from '../../config/sources/java-options.ts';
import { environmentOf, ownProcesses } from '../../runtime/node/node-children.ts';
import type { Files } from '../../runtime/runtime.ts';
import { hostNodeIdOf, ktsNodes, ktsProcesses, nodeArguments } from '../nodes/kts-processes.ts';
import { mountedConfig } from './mounted-config.ts';

export interface NodeAddress {
  /** host:port, valid inside the container. */
  readonly address: string;
  readonly listener: string;
  /** True if the node has no broker, so that only controller commands work. */
  readonly isController: boolean;
}

const DEFAULT_LISTENERS = 'PLAINTEXT://:9092';
const ANY_HOST = /^(?:|0\.0\.0\.0|\[::\])$/;

/**
 * Returns the inter-broker listener, which is reachable inside the container, or else the first broker listener. With
 * `preferPlaintext`, a broker listener that needs no credentials comes first.
 */
export function addressOf(properties: Properties, preferPlaintext = false): NodeAddress {
  const upper = (key: string): string | undefined => properties.get(key)?.trim().toUpperCase();
  const controllerNames = splitList(upper('controller.listener.names') ?? 'CONTROLLER');
  const interBroker = upper('inter.broker.listener.name') ?? upper('security.inter.broker.protocol') ?? 'PLAINTEXT';
  const listeners = splitList(properties.get('listeners') ?? DEFAULT_LISTENERS).flatMap((text) => {
    const [, name, host, port] = /^(.+?):\/\/(.*):(\d+)$/.exec(text) ?? [];
    if (name === undefined || host === undefined) return [];
    return [{ listener: name.toUpperCase(), address: `${ANY_HOST.test(host) ? 'localhost' : host}:${port}` }];
  });
  const brokerListeners = listeners.filter(({ listener }) => !controllerNames.includes(listener));
  const protocols = listenerProtocols(properties);
  const plaintext = brokerListeners.filter(({ listener }) => protocols.get(listener) === 'PLAINTEXT');
  const candidates = preferPlaintext && plaintext.length > 0 ? plaintext : brokerListeners;
  const chosen = candidates.find(({ listener }) => listener === interBroker) ?? candidates[0];
  const found = chosen ?? listeners[0] ?? { listener: 'PLAINTEXT', address: 'localhost:9092' };
  return { ...found, isController: chosen === undefined && listeners.length > 0 };
}

/** The configuration of the running node or, if there is none yet, of the node that the environment describes. */
function localConfig(ownEnv: Environment, files: Files): Pick<LocalListener, 'properties' | 'systemProperties'> {
  const [node] = ktsNodes(ownProcesses());
  // A start script may have exported variables that this process does not have.
  const env = (node && environmentOf(node.pid)) ?? ownEnv;
  const { fileProperties, overrides = [], port } = (node && nodeArguments(node, files)) ?? {};
  const container = fileProperties ? undefined : containerConfig(env, { file: mountedConfig(files), files, port });
  const given = new Map([...(fileProperties ?? container?.properties ?? []), ...overrides]);
  return {
    properties: resolveProviders(given, { env, files }),
    systemProperties: container?.systemProperties ?? nodeSystemProperties(env),
  };
}

/** The default address for commands in the container. */
export function nodeAddress(env: Environment, files: Files): NodeAddress {
  try {
    return addressOf(localConfig(env, files).properties);
  } catch (error) {
    // The node reports an invalid configuration itself. Other commands, such as a shell, must still run.
    if (error instanceof KtsError) return addressOf(new Map());
    throw error;
  }
}

/** The listener that the health check connects to. Throws a ConfigError if the configuration is invalid. */
export function healthCheckListener(env: Environment, files: Files): NodeAddress & LocalListener {
  const config = localConfig(env, files);
  return { ...addressOf(config.properties, true), ...config };
}

/** Returns the ids of the node's added brokers. A generated node id is not in the properties, but their processes name it. */
export function ownAddedBrokers(
  properties: ReadonlyMap<string, string>,
  processes: typeof ownProcesses = ownProcesses,
): number[] {
  const count = Number(properties.get('kts.brokers') ?? 1);
  if (!(count > 1)) return [];
  const configured = Number(properties.get('node.id') ?? properties.get('broker.id'));
  const nodeId = configured >= 0 ? configured : Number(ktsProcesses(processes()).map(hostNodeIdOf).find(Boolean) ?? 1);
  return addedBrokerIds(nodeId, count);
}
