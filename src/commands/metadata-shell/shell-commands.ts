/** The commands of the metadata shell, their arguments, and the help generated from them. */
import { OptionError } from '../../cli/parser/option-error.ts';

export interface ShellCommand {
  readonly name: string;
  readonly summary: string;
  /** The command is available only in an interactive shell. */
  readonly needsShell?: boolean;
  readonly argument?: {
    readonly name: string;
    readonly help: string;
    readonly min: 0 | 1;
    readonly max: number;
    readonly isNumber?: boolean;
  };
}

const MANY = Number.POSITIVE_INFINITY;

export const SHELL_COMMANDS: readonly ShellCommand[] = [
  {
    name: 'cat',
    summary: 'print files',
    argument: { name: 'targets', help: 'the files', min: 1, max: MANY },
  },
  {
    name: 'cd',
    summary: 'change the working directory',
    needsShell: true,
    argument: { name: 'target', help: 'the directory (default: /)', min: 0, max: 1 },
  },
  { name: 'exit', summary: 'leave the shell', needsShell: true },
  {
    name: 'find',
    summary: 'list paths recursively',
    argument: { name: 'paths', help: 'the starting paths (default: the working directory)', min: 0, max: MANY },
  },
  { name: 'help', summary: 'print this list', needsShell: true },
  {
    name: 'history',
    summary: 'print the command history',
    needsShell: true,
    argument: {
      name: 'numEntriesToShow',
      help: 'the number of recent entries to show',
      min: 0,
      max: 1,
      isNumber: true,
    },
  },
  {
    name: 'ls',
    summary: 'list directories',
    argument: { name: 'targets', help: 'directories and files (default: the working directory)', min: 0, max: MANY },
  },
  {
    name: 'man',
    summary: 'show the help for a command',
    needsShell: true,
    argument: { name: 'cmd', help: 'the command', min: 1, max: 1 },
  },
  { name: 'pwd', summary: 'print the working directory', needsShell: true },
  {
    name: 'tree',
    summary: 'print directories recursively, with file contents',
    argument: { name: 'targets', help: 'the starting paths', min: 1, max: MANY },
  },
];

export interface TypedCommand {
  readonly command: ShellCommand;
  readonly words: readonly string[];
  readonly wantsHelp: boolean;
}

function usage(message: string): OptionError {
  return new OptionError('usage', '', message);
}

function commandOf(commands: readonly ShellCommand[], typed: string): ShellCommand {
  const exact = commands.find(({ name }) => name === typed);
  if (exact !== undefined) return exact;
  const near = commands.filter(({ name }) => typed !== '' && name.startsWith(typed)).map(({ name }) => name);
  if (near.length === 1) throw usage(`invalid choice: '${typed}': did you mean '${near[0]}'?`);
  if (near.length > 1) throw usage(`ambiguous command: ${typed} could match ${near.join(', ')}`);
  const choices = commands.map(({ name }) => `'${name}'`).join(', ');
  throw usage(`invalid choice: '${typed}' (choose from ${choices})`);
}

/** Finds the command of a line and checks its arguments. The messages are those of Kafka's tool. */
export function parseShellLine(line: readonly string[], commands: readonly ShellCommand[]): TypedCommand {
  const [typed = '', ...rest] = line;
  const command = commandOf(commands, typed);
  const { min, max, name, isNumber } = command.argument ?? { min: 0, max: 0, name: '' };
  const end = rest.includes('--') ? rest.indexOf('--') : rest.length;
  const options = rest.slice(0, end).filter((word) => /^-./.test(word) && !(isNumber && /^-\d+$/.test(word)));
  if (options.some((word) => word === '-h' || word === '--help')) return { command, words: [], wantsHelp: true };
  const words = [...rest.slice(0, end), ...rest.slice(end + 1)];
  const unknown = options[0] ?? words[max];
  if (unknown !== undefined) throw usage(`unrecognized arguments: '${unknown}'`);
  if (words.length < min) throw usage('too few arguments');
  if (isNumber && words[0] !== undefined && !/^[+-]?\d+$/.test(words[0])) {
    throw usage(`argument ${name}: could not convert '${words[0]}' to Integer (For input string: "${words[0]}")`);
  }
  return { command, words, wantsHelp: false };
}

/** Splits a line at unquoted whitespace. Backslashes are kept, because they are part of quota names. */
export function wordsOf(line: string): string[] {
  const words = line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [];
  return words.map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'));
}

function usageOf({ name, argument }: ShellCommand): string {
  if (argument === undefined) return name;
  const more = argument.max === MANY ? ` [${argument.name} ...]` : '';
  return argument.min === 0 ? `${name} [${argument.name}${more}]` : `${name} ${argument.name}${more}`;
}

export function helpLines(): string[] {
  const width = Math.max(...SHELL_COMMANDS.map((command) => usageOf(command).length));
  return SHELL_COMMANDS.map((command) => `  ${usageOf(command).padEnd(width)}  ${command.summary}`);
}

export function manualLines(command: ShellCommand): string[] {
  const { argument, summary, name } = command;
  const lines = [`${name}: ${summary}`, '', `usage: ${usageOf(command)}`];
  return argument === undefined ? lines : [...lines, '', `  ${argument.name}  ${argument.help}`];
}
