/**
 * Starts the schema registry beside a node. An invalid configuration stops the start before the node runs. Any later
 * failure, such as a port that is in use, is a notice and never a failure of the node.
 */
import { startRegistryThread } from '../../addons/registry/registry-thread.ts';
import { KtsError } from '../../base/kts-error.ts';
import { causeText } from '../../base/logger.ts';
import type { CommandContext } from '../../cli/command.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { SCHEMA_REGISTRY_PORT } from '../../config/keys/kts-keys.ts';
import { serviceEnvironment } from '../../config/sources/java-options.ts';
import { registryProperties } from '../../config/sources/registry-environment.ts';
import type { ServiceThread } from '../../runtime/threads/service-thread.ts';
import type { RunningNode } from '../../server/node.ts';
import { nodeRegistryProperties } from '../../server/registry-target.ts';
import { ignoringErrors } from './log-output.ts';

export interface NodeRegistry {
  /** Resolves to undefined if the registry does not start. */
  readonly url: Promise<string | undefined>;
  stop(): Promise<void>;
}

/** Throws if the `SCHEMA_REGISTRY_*` variables hold a setting that the registry cannot apply. */
export async function checkRegistryVariables({ env, runtime }: CommandContext): Promise<void> {
  const given = registryProperties(env);
  if (given.size === 0) return;
  const { registryConfig } = await import('../../addons/registry/config.ts');
  // The node's address is not known yet, and no connection is made.
  const properties = new Map([['kafkastore.bootstrap.servers', 'localhost:9092'], ...given]);
  await registryConfig(properties, serviceEnvironment(env), runtime.files).catch((error: unknown) => {
    if (!(error instanceof KtsError)) throw error;
    const { message, hint, exitCode } = error;
    throw new KtsError(`SCHEMA_REGISTRY_* variables: ${message}`, { exitCode, ...(hint ? { hint } : {}) });
  });
}

export function announceRegistry({ output }: CommandContext, url: string | undefined): void {
  if (url === undefined) return;
  ignoringErrors(() => {
    output.out(`schema registry: ${url}\n`);
    output.flush();
  });
}

/** A `port` of -1 leaves the choice to the variables. */
export function startNodeRegistry(
  { env, output, runtime }: CommandContext,
  { listeners }: RunningNode,
  config: BrokerConfig,
  port: number = config[SCHEMA_REGISTRY_PORT],
): NodeRegistry {
  const notice = (text: string) => ignoringErrors(() => output.err(`kts: ${text}\n`));
  let thread: ServiceThread | undefined;
  let isStopping = false;
  const start = async (): Promise<string> => {
    const properties = nodeRegistryProperties({ config, listeners }, registryProperties(env));
    if (port >= 0) properties.set('port', String(port));
    thread = startRegistryThread({ properties, env: serviceEnvironment(env) }, runtime.timers, notice);
    return thread.url;
  };
  const url = start().catch((error: unknown) => {
    const reason =
      error instanceof KtsError ? `${error.message}${error.hint ? ` (${error.hint})` : ''}` : causeText(error);
    if (!isStopping) notice(`${reason}; the node runs without the schema registry`);
    return undefined;
  });
  return {
    url,
    async stop() {
      isStopping = true;
      await thread?.stop();
    },
  };
}
