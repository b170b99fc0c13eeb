/**
 * Options that Kafka's tools had in older versions. This file is loaded only when the parser has found an unknown
 * option. Where a current option means the same, the arguments are translated and a hint is printed. Otherwise they are
 * refused with the command to use.
 */
import { oldCommand, ZOOKEEPER_OPTION } from '../zookeeper/era.ts';
import type { CommandContext } from './command.ts';
import type { ToolTable } from './options/table.ts';
import { type ParsedOptions, plainName } from './parser/parsed-options.ts';

interface Habit {
  readonly arg: boolean;
  /** The current option; undefined when its behaviour is the only one today, so that no hint is needed. */
  readonly now?: string;
  /** Converts the value. */
  readonly value?: (old: string) => string;
  /**
   * Whether strict mode accepts the option too. `with brokers`: only when bootstrap servers are given as well,
   * since it could not work without them.
   */
  readonly strict?: boolean | 'with brokers';
  readonly hint: string;
}

const HABITS: Readonly<Record<string, Habit>> = {
  'broker-list': {
    arg: true,
    now: 'bootstrap-server',
    strict: true,
    hint: '--broker-list is the old name of --bootstrap-server',
  },
  'new-consumer': { arg: false, strict: true, hint: '--new-consumer is not needed any more: there is no other' },
  'new-producer': { arg: false, hint: '--new-producer is not needed any more: there is no other' },
  whitelist: { arg: true, now: 'include', hint: '--whitelist is the old name of --include' },
  blacklist: {
    arg: true,
    now: 'include',
    value: (pattern) => `(?!(?:${pattern})$).*`,
    hint: '--blacklist is gone; all other topics are meant, as --include says with (?!…)',
  },
  force: { arg: false, hint: '--force is not needed any more' },
  authorizer: {
    arg: true,
    strict: 'with brokers',
    hint: '--authorizer is not needed any more: the brokers know theirs',
  },
  'authorizer-properties': {
    arg: true,
    strict: 'with brokers',
    hint: '--authorizer-properties are not needed any more: the brokers have them',
  },
  'disable-rack-aware': { arg: false, hint: '--disable-rack-aware is not needed any more' },
};

export function isOldOption(name: string): boolean {
  return name === ZOOKEEPER_OPTION || Object.hasOwn(HABITS, name);
}

interface Token {
  readonly name: string;
  readonly attached: string | undefined;
}

/** Undefined for an argument that is not an option. */
export function tokenOf(word: string): Token | undefined {
  if (!word.startsWith('-') || word === '-' || word === '--') return undefined;
  const equals = word.indexOf('=');
  return equals < 0
    ? { name: plainName(word), attached: undefined }
    : { name: plainName(word.slice(0, equals)), attached: word.slice(equals + 1) };
}

export interface ModernWords {
  readonly argv: readonly string[];
  readonly hints: readonly string[];
  /** Additional work that the tool itself no longer does. Returns `done` if nothing is left for the tool to do. */
  readonly beside?: (context: CommandContext, options: ParsedOptions) => Promise<'done' | 'continue'>;
}

export function knows(table: ToolTable, name: string): boolean {
  return table.options.some((row) => row.names.some((known) => plainName(known) === name));
}

/** Undefined when there is no old option among the arguments. */
export function modernWords(table: ToolTable, argv: readonly string[], strict: boolean): ModernWords | undefined {
  const words: string[] = [];
  const hints: string[] = [];
  const hasBrokers = argv.some((word) => tokenOf(word)?.name === 'bootstrap-server');
  for (let at = 0; at < argv.length; at++) {
    const word = argv[at] as string;
    const token = tokenOf(word);
    const habit = token !== undefined && Object.hasOwn(HABITS, token.name) ? HABITS[token.name] : undefined;
    const usable =
      habit !== undefined &&
      (!strict || habit.strict === true || (hasBrokers && habit.strict)) &&
      (habit.now === undefined || knows(table, habit.now));
    if (token === undefined || habit === undefined || !usable || knows(table, token.name)) {
      words.push(word);
      continue;
    }
    hints.push(habit.hint);
    if (!habit.arg) continue;
    const value = token.attached ?? argv[++at];
    if (value !== undefined && habit.now !== undefined) words.push(`--${habit.now}`, habit.value?.(value) ?? value);
  }
  return hints.length === 0 ? undefined : { argv: words, hints };
}

/** The arguments in their current form; undefined when none of them is an old option. */
export async function todaysWords(
  table: ToolTable,
  argv: readonly string[],
  context: CommandContext,
): Promise<ModernWords | undefined> {
  const isStrict = context.mode === 'strict';
  const old = await oldCommand(argv);
  if (old === undefined) return modernWords(table, argv, isStrict);
  const modern = await old.throughEnsemble(table, argv, context);
  if (modern === undefined && !isStrict) throw old.zookeeperError(table, argv);
  return modern;
}

/** The whole current command, to be printed after Kafka's own message; undefined when the arguments are current. */
export async function todaysCommand(table: ToolTable, argv: readonly string[]): Promise<string | undefined> {
  return (await oldCommand(argv))?.zookeeperHint(table, argv);
}
