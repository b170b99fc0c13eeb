/**
 * Runs one command from its arguments to its exit code: parses the options, handles --help and --version, runs the
 * command and reports failures.
 */

import { EXIT } from '../base/kts-error.ts';
import { KAFKA_VERSION } from '../base/versions.ts';
import { wideCharacterHint } from '../base/wide-characters.ts';
import type { CommandClass, CommandContext } from '../console/command.ts';
import { CommandError } from '../console/command-error.ts';
import { defaultModeNames, type OptionRow, type ToolTable } from '../console/options/table.ts';
import { isClosedPipe } from '../console/output.ts';
import { parseJoptsimple } from '../console/parser/joptsimple.ts';
import type { TranslatedArguments } from '../console/parser/legacy-options.ts';
import { OptionError } from '../console/parser/option-error.ts';
import type { ParsedOptions } from '../console/parser/parsed-options.ts';
import { markUntrusted, withTerminalEscaping } from '../console/terminal-output.ts';

/** The exit code that a shell reports for a closed pipe: 128 + SIGPIPE. */
const STRICT_PIPE_EXIT = 141;

async function parse(table: ToolTable, argv: readonly string[], context: CommandContext): Promise<ParsedOptions> {
  const isStrict = context.mode === 'strict';
  const accepted = isStrict ? withoutKtsOptions(table) : withKtsNames(table);
  // Loaded lazily, because server-start does not need argparse4j.
  const options =
    table.parser === 'argparse4j'
      ? (await import('../console/parser/argparse4j.ts')).parseArgparse4j(accepted, argv, isStrict)
      : parseJoptsimple(accepted.options, argv, isStrict);
  return options.expand('json', 'output', 'json');
}

interface ParsedArguments {
  readonly options: ParsedOptions;
  /** An extra step to run before the command; see TranslatedArguments. */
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

/** Parses the arguments, and accepts options of older Kafka versions that still have an equivalent. */
async function parseArguments(
  table: ToolTable,
  argv: readonly string[],
  context: CommandContext,
): Promise<ParsedArguments> {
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

function withKtsNames(table: ToolTable): ToolTable {
  const named = (rows: readonly OptionRow[]) => rows.map((row) => ({ ...row, names: defaultModeNames(row) }));
  const subcommands = table.subcommands.map((command) => ({ ...command, options: named(command.options) }));
  return { ...table, options: named(table.options), subcommands };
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
  const failure = command.strictFailure?.(error, argv) ?? { err: `${error.strictText}\n`, exitCode: 1 };
  if (failure.out !== undefined) context.output.out(failure.out);
  context.output.flush();
  if (failure.err !== undefined) context.output.err(failure.err);
  // Kafka's message gives no clue, because the character looks right.
  const wide = wideCharacterHint(error.message);
  if (wide !== undefined && wide === error.hint && !`${failure.out}${failure.err}`.includes(wide))
    context.output.err(`kts: ${wide}\n`);
  return failure.exitCode;
}

/** Prints the oclif help page in default mode. Strict mode prints a plain page on the same stream as Kafka's tool. */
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

/** Matches an argument that starts with a typographic dash, which web pages substitute for two hyphens. */
const LONG_DASH = /(?:^| )[\u2010-\u2015\u2212]/;

async function withPlainDashes(table: ToolTable, argv: readonly string[], context: CommandContext): Promise<string[]> {
  const { withoutLongDashes } = await import('../console/parser/long-dashes.ts');
  return withoutLongDashes(table, argv, context);
}

async function runParsed(
  commandClass: CommandClass,
  typed: readonly string[],
  context: CommandContext,
): Promise<number> {
  const table = commandClass.table;
  const argv = LONG_DASH.test(typed.join(' ')) ? await withPlainDashes(table, typed, context) : typed;
  if (argv.length === 0 && context.mode === 'strict' && !table.worksBare) {
    if (table.parser === 'joptsimple') return printHelp(table, context);
    if (table.subcommands.length === 0 && !table.takesCommand) {
      await printHelp(table, context);
      return 0;
    }
  }
  const { options, beside } = await parseArguments(table, commandClass.withNames?.(argv, context) ?? argv, context);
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
  return runWithOptions(commandClass, options, { ...context, options });
}

async function runWithOptions(
  commandClass: CommandClass,
  options: ParsedOptions,
  context: CommandContext,
): Promise<number> {
  const isShown =
    commandClass.isReadOnly || options.has('output') || options.has('watch') || context.output.outIsTerminal;
  if (context.mode === 'default' && isShown) {
    const { runShown } = await import('../console/show/run-shown.ts');
    return runShown(commandClass, options, context);
  }
  const command = new commandClass(context, options);
  command.render(await command.run());
  context.output.flush();
  return command.exitCode;
}

/** Follows Kafka's message about a removed option with the equivalent current command. */
async function printCurrentEquivalent(
  table: ToolTable,
  { cause }: CommandError,
  argv: readonly string[],
  { output }: CommandContext,
): Promise<void> {
  if (!(cause instanceof OptionError) || cause.kind !== 'unknown') return;
  const { hasZookeeper, withoutZookeeper } = await import('../zookeeper/zookeeper-option.ts');
  if (hasZookeeper(argv)) output.err(`kts: use instead: ${withoutZookeeper(`kafka-${table.name}.sh`, argv)}\n`);
}

/** Adds the corrected command line as the hint of a usage error, if the intent is clear. */
async function withSuggestion(
  error: CommandError,
  { table, errorExitCode }: CommandClass,
  argv: readonly string[],
): Promise<CommandError> {
  const known = withExitCode(error, errorExitCode);
  const isParserError = table.parser === 'joptsimple' && error.cause instanceof OptionError;
  if (error.stage !== 'usage' || argv.length === 0 || isParserError) return known;
  const { suggestArguments } = await import('../console/errors/suggest-command.ts');
  const suggestion = suggestArguments(table, argv);
  const page = `kts ${table.name} --help`;
  const subcommand = table.subcommands.find(({ name }) => name === argv[0])?.name;
  const subcommandHint = known.hint?.replace(page, `kts ${table.name} ${subcommand} --help`);
  const hint =
    suggestion === undefined ? (subcommand === undefined ? undefined : subcommandHint) : `did you mean: ${suggestion}`;
  if (hint === undefined) return known;
  return new CommandError(known.message, { stage: 'usage', exitCode: known.exitCode, hint, cause: error });
}

/**
 * Runs a command and returns its exit code. Unexpected errors are always thrown. In default mode expected failures are
 * thrown too, and the executable prints them.
 */
export async function runCommand(
  commandClass: CommandClass,
  argv: readonly string[],
  context: CommandContext,
): Promise<number> {
  try {
    if (context.mode === 'strict') return await runParsed(commandClass, argv, context);
    const output = withTerminalEscaping(context.output);
    markUntrusted(argv.map((argument) => argument.replace(/^-[\w.-]+=/, '')));
    const { promise: givenUp, reject: giveUp } = Promise.withResolvers<never>();
    return await Promise.race([runParsed(commandClass, argv, { ...context, output, giveUp }), givenUp]);
  } catch (error) {
    if (isClosedPipe(error)) return context.mode === 'strict' ? STRICT_PIPE_EXIT : EXIT.ok;
    const { toCommandError } = await import('../console/errors/to-command-error.ts');
    const known = toCommandError(error, commandClass.table);
    if (known === undefined) throw error;
    context.output.flush();
    if (context.mode !== 'strict') throw await withSuggestion(known, commandClass, argv);
    const exitCode = reportStrictFailure(commandClass, known, context, argv);
    await printCurrentEquivalent(commandClass.table, known, argv, context);
    return exitCode;
  }
}
