/** Runs a command whose result is printed in a format other than Kafka's text, or repeated with --watch. */
import type { CommandClass, CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { formatOf } from './format.ts';
import { printData, reportEmpty } from './print.ts';

export async function runShown(
  commandClass: CommandClass,
  options: ParsedOptions,
  context: CommandContext,
): Promise<number> {
  if (commandClass.handlesOutput) return runPlain(commandClass, options, context);
  const asked = commandClass.isReadOnly && !options.has('output') ? 'table' : formatOf(context, options);
  // These commands have no Kafka equivalent, and therefore no text format.
  const format = commandClass.isReadOnly && asked === 'text' ? 'table' : asked;
  if (options.has('watch')) {
    const isReadOnly =
      commandClass.isReadOnly ||
      commandClass.canAlwaysWatch ||
      ['list', 'describe', 'verify', 'clients'].some((action) => options.has(action));
    if (!isReadOnly && options.subcommand === undefined) {
      throw usageError('--watch requires a read-only action such as --list or --describe', 'remove --watch');
    }
    const { watch } = await import('./watch.ts');
    return watch(commandClass, options, context, format);
  }
  const command = new commandClass(context, options);
  await printData(command, await command.run(), format);
  context.output.flush();
  return command.exitCode;
}

async function runPlain(commandClass: CommandClass, options: ParsedOptions, context: CommandContext): Promise<number> {
  const command = new commandClass(context, options);
  command.render(await command.run());
  context.output.flush();
  if (!context.output.hasPrinted) reportEmpty(context.output, command.emptyNotice?.());
  return command.exitCode;
}
