/**
 * For oclif plugins of kts: the connection options of the built-in commands, with their profiles and variables.
 *
 * ```ts
 * export default class Count extends Command {
 *   static flags = connectionFlags;
 *   async run() {
 *     const { flags } = await this.parse(Count);
 *     await using client = await connect(flags);
 *     this.log(`${(await client.listTopics()).length} topics`);
 *   }
 * }
 * ```
 *
 * See docs/guides/develop/plugins.md.
 */
import '../runtime/process/check-node-version.ts';
import type { Interfaces } from '@oclif/core';
import { DEFAULT_MODE_CONNECT_MS } from '../cli/command.ts';
import { pluginClientProperties, pluginFlags, warn } from '../cli/plugins/connection.ts';
import { Client } from './client.ts';

/** The parsed values of `connectionFlags`. */
export interface ConnectionFlagValues {
  readonly 'bootstrap-server'?: string | undefined;
  readonly profile?: string | undefined;
  readonly 'command-config'?: string | undefined;
  readonly 'command-property'?: readonly string[] | undefined;
}

/** `--bootstrap-server`, `--profile`, `--command-config` and `--command-property`, to spread into a command's flags. */
export const connectionFlags: {
  readonly 'bootstrap-server': Interfaces.OptionFlag<string | undefined>;
  readonly profile: Interfaces.OptionFlag<string | undefined>;
  readonly 'command-config': Interfaces.OptionFlag<string | undefined>;
  readonly 'command-property': Interfaces.OptionFlag<string[] | undefined>;
} = pluginFlags;

/**
 * Returns the Java client properties, including `bootstrap.servers`, that a built-in command would use with these
 * flags. Pass them to `createProducer`, `createConsumer` or `createAdmin` of `kts/client`.
 */
export function clientProperties(flags: ConnectionFlagValues = {}): Promise<Record<string, string>> {
  return pluginClientProperties(flags);
}

/** Creates a client for the cluster that a built-in command would use with these flags. The caller must close it. */
export async function connect(flags: ConnectionFlagValues = {}): Promise<Client> {
  return new Client(
    { bootstrapTimeoutMs: DEFAULT_MODE_CONNECT_MS },
    { properties: await clientProperties(flags), warn },
  );
}
