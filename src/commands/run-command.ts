/**
 * Runs one command from its arguments to its exit code: parsing, help and version, the work, and the report of a
 * failure.
 */

import { EXIT } from '../base/kts-error.ts';
import { KAFKA_VERSION } from '../base/versions.ts';
import type { CommandClass, CommandContext } from '../console/command.ts';
import { CommandError } from '../console/command-error.ts';
import type { ToolTable } from '../console/options/table.ts';
import { isClosedPipe } from '../console/output.ts';
import { parseJoptsimple } from '../console/parser/joptsimple.ts';
import type { TranslatedArguments } from '../console/parser/legacy-options.ts';
import { OptionError } from '../console/parser/option-error.ts';
import type { ParsedOptions } from '../console/parser/parsed-options.ts';
import { withTerminalEscaping } from '../console/terminal-output.ts';

/** The exit code that a shell reports for a closed pipe: 128 + SIGPIPE. */
const STRICT_PIPE_EXIT = 141;

async function parse(table: ToolTable, argv: readonly string[], context: CommandContext): Promise<ParsedOptions> {
  const isStrict = context.mode === 'strict';
  if (table.parser === 'argparse4j') {
    // No node is started with such words.
    const { parseArgparse4j } = await import('../console/parser/argparse4j.ts');
    return parseArgparse4j(isStrict ? withoutKtsOptions(table) : table, argv, isStrict);
  }
  const rows = isStrict ? table.options.filter((row) => row.ktsOnly !== true) : table.options;
  return parseJoptsimple(rows, argv, isStrict);
}

interface Understood {
  readonly options: ParsedOptions;
  /** Work that is done before the tool's own; see TranslatedArguments. */
  readonly beside?: TranslatedArguments['beside'];
}

/** Returns the arguments in their current form, or undefined if they contain no legacy option. */
async function translateLegacyOptions(
  table: ToolTable,
  argv: readonly string[],
  context: CommandContext,
): Promise<TranslatedArguments | undefined> {
  const { translateOptions } = await import('../console/parser/legacy-options.ts');
  const { hasZookeeper, translateZookeeperOption } = await import('../zookeeper/zookeeper-option.ts');
  if (hasZookeeper(argv)) return translateZookeeperOption(table, argv, context);
  return translateOptions(table, argv, context.mode === 'strict');
}

/** Options of older versions of Kafka's tools are accepted where they still have a meaning. */
async function parseWords(table: ToolTable, argv: readonly string[], context: CommandContext): Promise<Understood> {
  try {
    return { options: await parse(table, argv, context) };
  } catch (error) {
    if (!(error instanceof OptionError) || error.kind !== 'unknown') throw error;
    const modern = await translateLegacyOptions(table, argv, context);
    if (modern === undefined) throw error;
    const options = await parse(table, modern.argv, context);
    for (const hint of modern.hints) context.output.err(`kts: ${hint}\n`);
    return { options, beside: modern.beside };
  }
}

function withoutKtsOptions(table: ToolTable): ToolTable {
  const subcommands = table.subcommands
    .filter((command) => command.ktsOnly !== true)
    .map((command) => ({ ...command, options: command.options.filter((row) => row.ktsOnly !== true) }));
  return { ...table, options: table.options.filter((row) => row.ktsOnly !== true), subcommands };
}

function withExitCode(error: CommandError, exitCode: number | undefined): CommandError {
  if (exitCode === undefined) return error;
  const { stage, hint, cause } = error;
  return new CommandError(error.message, { stage, exitCode, cause, ...(hint === undefined ? {} : { hint }) });
}

function reportStrictFailure(
  command: CommandClass,
  error: CommandError,
  context: CommandContext,
  argv: readonly string[],
): number {
  const answer = command.strictFailure?.(error, argv) ?? { err: `${error.strictText}\n`, exitCode: 1 };
  if (answer.out !== undefined) context.output.out(answer.out);
  context.output.flush();
  if (answer.err !== undefined) context.output.err(answer.err);
  return answer.exitCode;
}

/** Prints oclif's help in default mode. In the strict one it is a plain page, on the same stream as Kafka's. */
async function printHelp(table: ToolTable, context: CommandContext, subcommand?: string): Promise<number> {
  if (context.mode === 'default') {
    const { showHelp } = await import('../console/oclif/show-help.ts');
    await showHelp(context, subcommand === undefined ? [table.name] : [table.name, subcommand], async () => [table]);
    return 0;
  }
  const { commandHelp } = await import('../console/strict-help.ts');
  const text = commandHelp(table);
  // Kafka's tools with joptsimple print their usage on stderr and exit with 1; those with argparse4j print it on stdout
  // and exit with 0.
  if (table.parser === 'joptsimple') {
    context.output.err(text);
    return 1;
  }
  context.output.out(text);
  context.output.flush();
  return table.strictHelpExit ?? 0;
}

/** A long dash at the beginning of an argument, which a web page has made of two hyphens. */
const LONG_DASH = /(?:^| )[\u2010-\u2015\u2212]/;

async function withPlainDashes(table: ToolTable, argv: readonly string[], context: CommandContext): Promise<string[]> {
  const { withoutLongDashes } = await import('../console/parser/long-dashes.ts');
  return withoutLongDashes(table, argv, context);
}

async function runParsed(CommandOf: CommandClass, typed: readonly string[], context: CommandContext): Promise<number> {
  const table = CommandOf.table;
  const argv = LONG_DASH.test(typed.join(' ')) ? await withPlainDashes(table, typed, context) : typed;
  if (argv.length === 0 && context.mode === 'strict' && !table.worksBare) {
    if (table.parser === 'joptsimple') return printHelp(table, context);
    if (table.subcommands.length === 0 && !table.takesCommand) {
      await printHelp(table, context);
      return 0;
    }
  }
  const { options, beside } = await parseWords(table, CommandOf.withNames?.(argv, context) ?? argv, context);
  if (options.has('help')) return printHelp(table, context, options.subcommand);
  if (options.has('version')) {
    const { versionText } = await import('../console/version-text.ts');
    context.output.out(
      context.mode === 'strict' ? `${KAFKA_VERSION}${table.strictVersionNote ?? ''}\n` : versionText(),
    );
    context.output.flush();
    return 0;
  }
  if (beside !== undefined && (await beside(context, options)) === 'done') return 0;
  return runWithOptions(CommandOf, options, { ...context, options });
}

async function runWithOptions(
  CommandOf: CommandClass,
  options: ParsedOptions,
  context: CommandContext,
): Promise<number> {
  const isShown = CommandOf.isReadOnly || options.has('output') || options.has('watch') || context.output.outIsTerminal;
  if (context.mode === 'default' && isShown) {
    const { runShown } = await import('../console/show/run-shown.ts');
    return runShown(CommandOf, options, context);
  }
  const command = new CommandOf(context, options);
  command.render(await command.run());
  context.output.flush();
  return command.exitCode;
}

/** After Kafka's message for an option of an older version, prints the whole current command. */
async function hintAtToday(
  table: ToolTable,
  { cause }: CommandError,
  argv: readonly string[],
  { output }: CommandContext,
): Promise<void> {
  if (!(cause instanceof OptionError) || cause.kind !== 'unknown') return;
  const { hasZookeeper, withoutZookeeper } = await import('../zookeeper/zookeeper-option.ts');
  if (hasZookeeper(argv)) output.err(`kts: use instead: ${withoutZookeeper(`kafka-${table.name}.sh`, argv)}\n`);
}

/** A mistake in the words gets the whole command as its hint, where it is clear what was meant. */
async function withMeantCommand(
  error: CommandError,
  { table, errorExitCode }: CommandClass,
  argv: readonly string[],
): Promise<CommandError> {
  const known = withExitCode(error, errorExitCode);
  const isOfOption = table.parser === 'joptsimple' && error.cause instanceof OptionError;
  if (error.stage !== 'usage' || argv.length === 0 || isOfOption) return known;
  const { suggestArguments } = await import('../console/errors/suggest-command.ts');
  const meant = suggestArguments(table, argv);
  const page = `kts ${table.name} --help`;
  const subcommand = table.subcommands.find(({ name }) => name === argv[0])?.name;
  const ownPage = known.hint?.replace(page, `kts ${table.name} ${subcommand} --help`);
  const hint = meant === undefined ? (subcommand === undefined ? undefined : ownPage) : `did you mean: ${meant}`;
  if (hint === undefined) return known;
  return new CommandError(known.message, { stage: 'usage', exitCode: known.exitCode, hint, cause: error });
}

/**
 * Returns the exit code. Throws errors that mean a bug, and in default mode every failure, which the executable
 * prints.
 */
export async function runCommand(
  CommandOf: CommandClass,
  argv: readonly string[],
  context: CommandContext,
): Promise<number> {
  try {
    if (context.mode === 'strict') return await runParsed(CommandOf, argv, context);
    const output = withTerminalEscaping(context.output);
    const { promise: givenUp, reject: giveUp } = Promise.withResolvers<never>();
    return await Promise.race([runParsed(CommandOf, argv, { ...context, output, giveUp }), givenUp]);
  } catch (error) {
    if (isClosedPipe(error)) return context.mode === 'strict' ? STRICT_PIPE_EXIT : EXIT.ok;
    const { toCommandError } = await import('../console/errors/to-command-error.ts');
    const known = toCommandError(error, CommandOf.table);
    if (known === undefined) throw error;
    context.output.flush();
    if (context.mode !== 'strict') throw await withMeantCommand(known, CommandOf, argv);
    const exitCode = reportStrictFailure(CommandOf, known, context, argv);
    await hintAtToday(CommandOf.table, known, argv, context);
    return exitCode;
  }
}
