/** Gives a plugin command the connection options of the built-in commands, and resolves them by the same rules. */
import * as Flags from '@oclif/core/flags';
import { nodeRuntime } from '../../runtime/node/node-runtime.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import { bootstrapOf, clientProperties } from '../connection/target.ts';
import { findLocalNode } from '../image/container-start.ts';
import { BROKERS, COMMAND_CONFIG, COMMAND_PROPERTY, type OptionRow, PROFILE, VIA } from '../options/table.ts';
import { DescriptorOutput } from '../output.ts';
import { ParsedOptions, plainName } from '../parser/parsed-options.ts';
import { withTerminalEscaping } from '../terminal-output.ts';

const ROWS = [BROKERS, PROFILE, VIA, COMMAND_CONFIG, COMMAND_PROPERTY];

const helpOf = ({ help, metavar }: OptionRow) => ({ description: help, helpValue: metavar, helpGroup: 'Connection' });

export const pluginFlags = {
  'bootstrap-server': Flags.string({ ...helpOf(BROKERS), char: 'b' }),
  profile: Flags.string(helpOf(PROFILE)),
  via: Flags.string({ ...helpOf(VIA), multiple: true, multipleNonGreedy: true }),
  'command-config': Flags.string(helpOf(COMMAND_CONFIG)),
  'command-property': Flags.string({ ...helpOf(COMMAND_PROPERTY), multiple: true, multipleNonGreedy: true }),
};

type FlagValues = { readonly [Name in keyof typeof pluginFlags]?: string | readonly string[] | undefined };

const output = withTerminalEscaping(new DescriptorOutput(nodeProcesses.env));

export function warn(line: string): void {
  output.err(`kts: ${line}\n`);
}

export async function pluginClientProperties(flags: FlagValues): Promise<Record<string, string>> {
  const given = new Map<string, string[]>();
  for (const { names } of ROWS) {
    const name = plainName(names[0] as string) as keyof FlagValues;
    if (flags[name] !== undefined) given.set(name, [flags[name]].flat());
  }
  const options = new ParsedOptions(ROWS, given, []);
  const { env } = nodeProcesses;
  const context: CommandContext = {
    mode: 'default',
    env,
    output,
    runtime: nodeRuntime,
    options,
    input: () => {
      throw usageError('standard input belongs to the plugin command');
    },
    onStop: () => () => undefined,
    ...(given.has('bootstrap-server') ? {} : await findLocalNode([], env, nodeRuntime.files)),
  };
  const servers = await bootstrapOf(context, options, '');
  const properties = await clientProperties(context, options.value('command-config'));
  return { ...Object.fromEntries(properties), 'bootstrap.servers': servers };
}
