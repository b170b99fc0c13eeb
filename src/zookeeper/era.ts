/**
 * The entry to the support for ZooKeeper's time. People still have files, scripts and containers that were written for
 * a ZooKeeper. This folder makes them work, with KRaft's controllers in ZooKeeper's place. Kafka 4 has nothing like it.
 *
 * Other folders call one function here for each thing that may be of that time: a listener, a broker's file, a
 * container's environment, the arguments of a command. The function checks quickly whether it is, and only then loads
 * the code for it. So current nodes and commands load only this file.
 */
import type { Logger } from '../base/logger.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { Properties } from '../config/config-values.ts';
import type { ContainerConfig } from '../config/sources/container-environment.ts';
import type { CommandContext } from '../console/command.ts';
import type { ModernWords } from '../console/old-habits.ts';
import type { ToolTable } from '../console/options/table.ts';
import type { Runtime } from '../runtime/runtime.ts';
import type { ListenerKind } from '../server/listeners/listener-kind.ts';

/** The controllers' listener that stands for ZooKeeper's client port. */
export const ENSEMBLE_LISTENER = 'ZOOKEEPER';

/** The option with which Kafka's tools were given the address of a ZooKeeper. */
export const ZOOKEEPER_OPTION = 'zookeeper';

/** Undefined for listeners that Kafka has too. */
export async function listenerKind(name: string): Promise<ListenerKind | undefined> {
  return name === ENSEMBLE_LISTENER ? (await import('./node/ensemble-listener.ts')).ensembleListener : undefined;
}

/** A server.properties that names a ZooKeeper and has no roles. */
export interface OldBrokerFile {
  /** The configuration of a KRaft node that replaces it. New directories are formatted. */
  prepareBroker(given: Properties, runtime: Runtime, logger: Logger): Promise<BrokerConfig>;
  /** One line for a person whose node starts in the background. */
  brokerNote(path: string): string;
}

/** Undefined for a current file. */
export async function oldBrokerFile(properties: Properties): Promise<OldBrokerFile | undefined> {
  if (properties.has('process.roles')) return undefined;
  const { isZookeeperConfig } = await import('./config/broker-properties.ts');
  return isZookeeperConfig(properties) ? import('./node/prepare.ts') : undefined;
}

/** When an environment names a ZooKeeper and no roles, its node gets a controller of its own. */
export async function withController(
  container: ContainerConfig,
  env: Readonly<Record<string, string | undefined>>,
): Promise<ContainerConfig> {
  const { properties } = container;
  if (!properties.has('zookeeper.connect') || properties.has('process.roles')) return container;
  return (await import('./config/container.ts')).withControllerInside(container, env);
}

/** The handling of a command that names a ZooKeeper. */
export interface OldCommand {
  /**
   * The same command with the brokers that the controllers at those addresses name; undefined when no controller
   * answers.
   */
  throughEnsemble(
    table: ToolTable,
    argv: readonly string[],
    context: Pick<CommandContext, 'runtime' | 'env'>,
  ): Promise<ModernWords | undefined>;
  /** Default mode's error when no controller answers. */
  zookeeperError(table: ToolTable, argv: readonly string[]): Error;
  /** One line to print after Kafka's own message in strict mode. */
  zookeeperHint(table: ToolTable, argv: readonly string[]): string;
}

/** Undefined when the arguments do not name a ZooKeeper. */
export async function oldCommand(argv: readonly string[]): Promise<OldCommand | undefined> {
  if (!argv.some((word) => word.includes(ZOOKEEPER_OPTION))) return undefined;
  const { hasZookeeper, zookeeperOption } = await import('./tools/zookeeper-option.ts');
  return hasZookeeper(argv) ? zookeeperOption : undefined;
}
