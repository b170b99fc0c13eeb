/**
 * Detects broker files and container environments that were written for ZooKeeper. This folder makes them work, with
 * KRaft controllers in place of ZooKeeper.
 *
 * Each function makes a cheap check first and loads the conversion only if it is needed, so a node with a current
 * configuration loads only this file.
 */
import type { Logger } from '../../base/logger.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import type { Properties } from '../../config/config-values.ts';
import type { ContainerConfig } from '../../config/sources/container-environment.ts';
import type { Runtime } from '../../runtime/runtime.ts';

/** The handling of a server.properties that sets `zookeeper.connect` and no `process.roles`. */
export interface OldBrokerFile {
  /** Returns the configuration of the equivalent KRaft node, and formats new log directories. */
  prepareBroker(given: Properties, runtime: Runtime, logger: Logger): Promise<BrokerConfig>;
  /** Returns the notice to print when the node starts in the background. */
  brokerNote(path: string): string;
}

/** Returns undefined for a KRaft configuration. */
export async function oldBrokerFile(properties: Properties): Promise<OldBrokerFile | undefined> {
  if (properties.has('process.roles')) return undefined;
  const { isZookeeperConfig } = await import('./config/broker-properties.ts');
  return isZookeeperConfig(properties) ? import('./prepare-node.ts') : undefined;
}

/** Adds a controller to the node if the environment names a ZooKeeper and no roles. */
export async function withController(
  container: ContainerConfig,
  env: Readonly<Record<string, string | undefined>>,
  files: Pick<Runtime['files'], 'readFileSync'>,
  overrides: Properties = new Map(),
): Promise<ContainerConfig> {
  const { properties } = container;
  if (!properties.has('zookeeper.connect') || properties.has('process.roles')) return container;
  return (await import('./config/container.ts')).withControllerInside(container, env, files, overrides);
}
