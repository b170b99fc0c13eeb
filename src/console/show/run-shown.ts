/** Runs a command whose result is shown in another format than Kafka's text, or repeatedly. */
import type { CommandClass, CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { formatOf } from './format.ts';
import { printData } from './print.ts';

export async function runShown(
  CommandOf: CommandClass,
  options: ParsedOptions,
  context: CommandContext,
): Promise<number> {
  if (CommandOf.handlesOutput) return runPlain(CommandOf, options, context);
  const asked = CommandOf.isReadOnly && !options.has('output') ? 'table' : formatOf(context, options);
  // What Kafka has no tool for has no text of Kafka's either.
  const format = CommandOf.isReadOnly && asked === 'text' ? 'table' : asked;
  if (options.has('watch')) {
    const looks =
      CommandOf.isReadOnly || ['list', 'describe', 'verify', 'clients'].some((action) => options.has(action));
    if (!looks && options.subcommand === undefined) {
      throw usageError('--watch goes with what only looks, as --list', 'leave it out');
    }
    const { watch } = await import('./watch.ts');
    return watch(CommandOf, options, context, format);
  }
  const command = new CommandOf(context, options);
  await printData(command, await command.run(), format);
  context.output.flush();
  return command.exitCode;
}

async function runPlain(CommandOf: CommandClass, options: ParsedOptions, context: CommandContext): Promise<number> {
  const command = new CommandOf(context, options);
  command.render(await command.run());
  context.output.flush();
  return command.exitCode;
}
