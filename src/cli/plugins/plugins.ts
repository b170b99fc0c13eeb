/** The commands of the loaded plugins: runs them through oclif, and describes them for help and completion. */
import type { Command, Config } from '@oclif/core';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { nearestWord } from '../../base/nearest.ts';
import { printable } from '../../base/printable.ts';
import { pendingExitCode } from '../../runtime/modules/plugin-host.ts';
import type { CommandContext } from '../command.ts';
import { helpColumns } from '../oclif/pages.ts';
import { flag, HELP, type OptionRow, type ToolTable, value } from '../options/table.ts';
import { draw } from '../output.ts';
import { pluginFailure, requestedExitCode } from './failure.ts';
import { PluginHelp } from './help.ts';

export interface PluginProblem {
  readonly message: string;
  /** The commands that are missing because of the problem, as far as they are known. */
  readonly commands: readonly string[];
  readonly cause?: unknown;
  /** Whether a hook may be missing because of the problem. Built-in commands then report it too. */
  readonly mayHideHooks?: boolean;
}

function optionRows(command: Command.Loadable | undefined): OptionRow[] {
  const visible = Object.entries(command?.flags ?? {}).filter(([, { hidden }]) => !hidden);
  const rows = visible.map(([name, option]): OptionRow => {
    const help = (option.summary ?? option.description ?? '').split('\n')[0] as string;
    const short = option.char && `-${option.char}`;
    if (option.type === 'boolean') return flag(`--${name}`, help, { short });
    const row = value(`--${name}`, 'VALUE', help, { short, many: option.multiple });
    return { ...row, choices: option.options ?? [], type: option.helpValue === 'FILE' ? 'file' : 'string' };
  });
  return [...rows, HELP];
}

function asksForHelp(command: Command.Loadable | undefined, argv: readonly string[]): boolean {
  const options = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  const hasOwnShort = Object.values(command?.flags ?? {}).some(({ char }) => char === 'h');
  return options.includes('--help') || (options.includes('-h') && !hasOwnShort);
}

export class Plugins {
  readonly #context: CommandContext;
  readonly #config: Config;
  /** The commands of the plugins, without the built-in ones. */
  readonly #commands: readonly Command.Loadable[];
  readonly #problems: readonly PluginProblem[];

  constructor(context: CommandContext, config: Config, problems: readonly PluginProblem[]) {
    this.#context = context;
    this.#config = config;
    this.#commands = config.commands.filter(({ pluginType }) => pluginType !== 'core');
    this.#problems = problems;
  }

  /** The visible commands as option tables, for completion and suggestions. A topic's commands are its subcommands. */
  get tables(): ToolTable[] {
    const help = this.#help();
    const describe = (id: string, name: string) => {
      const command = this.#config.findCommand(id);
      const [argument] = Object.keys(command?.args ?? {});
      const word = argument === undefined ? undefined : { name: argument.toUpperCase(), help: '' };
      return { name, summary: help.summaryOf(id), options: optionRows(command), exclusive: [], word };
    };
    return this.#namesBelow('').map((name) => ({
      ...describe(name, name),
      parser: 'argparse4j',
      group: 'Plugins',
      examples: [],
      subcommands: this.#namesBelow(`${name}:`).map((sub) => describe(`${name}:${sub}`, sub)),
    }));
  }

  #namesBelow(prefix: string): string[] {
    const ids = this.#commands.filter(({ id, hidden }) => !hidden && id.startsWith(prefix)).map(({ id }) => id);
    return [...new Set(ids.map((id) => id.slice(prefix.length).split(':')[0] as string))].sort();
  }

  #exists(id: string): boolean {
    return this.#commands.some((other) => other.id === id || other.id.startsWith(`${id}:`));
  }

  /** Whether `word` names a command or a topic. Throws if it belongs to a plugin that failed to load. */
  provides(word: string): boolean {
    if (this.#exists(word)) return true;
    const problem = this.#problems.find(({ commands }) => commands.includes(word));
    if (problem === undefined) return false;
    const error = new KtsError(problem.message, { cause: problem.cause });
    error.stack = (problem.cause as Error | undefined)?.stack ?? error.stack;
    throw error;
  }

  reportProblems(): void {
    for (const { message } of this.#problems) this.#context.output.err(`kts: ${printable(message)}\n`);
  }

  #help(): PluginHelp {
    const { output } = this.#context;
    const print = (text: string) => {
      draw(output, text);
      output.flush();
    };
    return new PluginHelp(this.#config, { columns: helpColumns(this.#context), colour: output.colour, print });
  }

  /** Prints the section that follows the overview of the built-in commands. */
  showOverview(): void {
    this.#help().showOverview(this.#namesBelow(''));
    this.reportProblems();
  }

  /** Splits `words` into the id of the deepest command or topic that they name, and its arguments. */
  #resolve(words: readonly string[]): { id: string; argv: string[] } {
    let length = 1;
    while (length < words.length && this.#exists(words.slice(0, length + 1).join(':'))) length++;
    return { id: words.slice(0, length).join(':'), argv: words.slice(length) };
  }

  async showHelp(words: readonly string[]): Promise<number> {
    await this.#help().showPage(this.#resolve(words).id);
    return EXIT.ok;
  }

  #subcommandError(id: string, typed: string | undefined): KtsError {
    const name = id.replaceAll(':', ' ');
    const names = this.#namesBelow(`${id}:`);
    const isMissing = typed === undefined || typed.startsWith('-');
    const near = isMissing ? undefined : nearestWord(typed, names);
    return new KtsError(isMissing ? `${name} needs a subcommand` : `unknown ${name} subcommand '${typed}'`, {
      hint: near === undefined ? `use one of ${names.join(', ')}` : `did you mean ${near}?`,
      exitCode: EXIT.usage,
    });
  }

  /** Runs the command that `words`, the arguments after `kts`, name. Returns its exit code. */
  async run(words: readonly string[]): Promise<number> {
    const { id, argv } = this.#resolve(words);
    const command = this.#config.findCommand(id);
    if (asksForHelp(command, argv)) return this.showHelp(words);
    if (command === undefined) throw this.#subcommandError(id, argv[0]);
    const failed = { name: id.replaceAll(':', ' '), pluginName: command.pluginName, argv };
    try {
      const handled = await this.#runWithHooks(command, argv);
      if (handled === undefined || pendingExitCode() === EXIT.ok) return pendingExitCode();
      return requestedExitCode(handled) ?? pluginFailure(handled, failed).exitCode;
    } catch (error) {
      const exitCode = requestedExitCode(error);
      if (exitCode !== undefined) return exitCode;
      throw pluginFailure(error, failed);
    }
  }

  /** Returns the error that the command has handled itself. With `--json`, oclif prints an error and does not throw. */
  async #runWithHooks(command: Command.Loadable, argv: string[]): Promise<unknown> {
    const { prototype } = (await command.load()) as unknown as { prototype?: { catch?(error: unknown): unknown } };
    const handle = prototype?.catch;
    let handled: unknown;
    if (prototype !== undefined && handle !== undefined) {
      prototype.catch = function (error) {
        handled = error;
        return handle.call(this, error);
      };
    }
    try {
      await this.#config.runHook('init', { id: command.id, argv });
      await this.#config.runCommand(command.id, argv, command);
      return handled;
    } catch (error) {
      handled = error;
      throw error;
    } finally {
      const error = handled as Error | undefined;
      await this.#config.runHook('finally', { id: command.id, argv, Command: command, error }, undefined, true);
    }
  }
}
