/**
 * Suggests the command that a mistyped command line probably means. It recognises the names of Kafka's scripts, verbs
 * in place of command names, and actions without their dashes. A suggestion is only printed, never run.
 */
import { nearestWord } from '../../base/nearest.ts';
import { shellQuoted } from '../../base/shell-words.ts';
import type { ToolTable } from '../options/table.ts';
import { plainName } from '../parser/parsed-options.ts';
import { redactArguments } from '../redact-secrets.ts';

/** Common synonyms for each action option. */
const ACTIONS: Readonly<Record<string, readonly string[]>> = {
  list: ['ls', 'show', 'get'],
  describe: ['desc', 'show', 'get', 'info', 'status', 'lag'],
  create: ['add', 'new', 'make'],
  add: ['create', 'new', 'grant', 'allow'],
  alter: ['set', 'edit', 'update', 'change', 'modify'],
  delete: ['rm', 'remove', 'del', 'drop'],
  remove: ['rm', 'delete', 'del', 'revoke'],
  'reset-offsets': ['reset', 'seek', 'rewind'],
  generate: ['plan'],
  execute: ['run', 'apply', 'start'],
  verify: ['check', 'status'],
  cancel: ['stop', 'abort'],
};

/** Common synonyms for commands, each with the arguments that it implies. */
const COMMANDS: Readonly<Record<string, readonly [string, ...string[]]>> = {
  produce: ['console-producer'],
  producer: ['console-producer'],
  send: ['console-producer'],
  publish: ['console-producer'],
  pub: ['console-producer'],
  write: ['console-producer'],
  consume: ['console-consumer'],
  consumer: ['console-consumer'],
  read: ['console-consumer'],
  subscribe: ['console-consumer'],
  sub: ['console-consumer'],
  start: ['server-start'],
  run: ['server-start'],
  serve: ['server-start'],
  server: ['server-start'],
  broker: ['server-start'],
  up: ['server-start'],
  stop: ['server-stop'],
  down: ['server-stop'],
  format: ['storage', 'format'],
  status: ['cluster', 'status'],
  topic: ['topics'],
  group: ['consumer-groups'],
  'consumer-group': ['consumer-groups'],
  config: ['configs'],
  acl: ['acls'],
  offset: ['get-offsets'],
  offsets: ['get-offsets'],
  quorum: ['metadata-quorum', 'describe'],
  controllers: ['metadata-quorum', 'describe'],
  brokers: ['cluster', 'list-endpoints'],
  nodes: ['cluster', 'list-endpoints'],
  reassign: ['reassign-partitions'],
  elect: ['leader-election'],
  perf: ['producer-perf-test'],
  dashboard: ['ui'],
  web: ['ui'],
  gui: ['ui'],
  console: ['ui'],
  doctor: ['cluster', 'doctor'],
  health: ['cluster', 'doctor'],
  diagnose: ['cluster', 'doctor'],
  logs: ['cluster', 'logs'],
  restart: ['cluster', 'restart'],
  ping: ['ready'],
  wait: ['ready'],
  monitor: ['top'],
  stats: ['top'],
  context: ['profile'],
  contexts: ['profile'],
  login: ['profile'],
  cat: ['console-consumer'],
  follow: ['tail', '-f'],
  search: ['grep'],
  find: ['grep'],
  query: ['sql'],
  cp: ['copy'],
  clone: ['copy'],
  dump: ['export'],
  replicate: ['mirror'],
  purge: ['topics', '--empty'],
  truncate: ['topics', '--empty'],
  trim: ['delete-records'],
  partitions: ['topics', '--describe'],
  rebalance: ['balance'],
  drain: ['balance'],
  decommission: ['balance'],
  quotas: ['configs'],
  permissions: ['acls'],
  certs: ['certificates'],
  tls: ['certificates'],
  registry: ['schemas'],
  subjects: ['schemas'],
  txn: ['transactions'],
  du: ['log-dirs'],
  bench: ['producer-perf-test'],
  benchmark: ['producer-perf-test'],
  autocomplete: ['completion'],
  ps: ['jps'],
  zookeeper: ['zookeeper-server-start'],
  metadata: ['cluster', 'list-endpoints'],
};

function optionNamed(table: ToolTable, name: string): boolean {
  return table.options.some((row) => row.arg !== 'required' && plainName(row.names[0] as string) === name);
}

/** Returns the action option that a bare word refers to. */
function actionOf(table: ToolTable, word: string): string | undefined {
  if (Object.hasOwn(ACTIONS, word) && optionNamed(table, word)) return word;
  return Object.keys(ACTIONS).find((name) => ACTIONS[name]?.includes(word) && optionNamed(table, name));
}

function line(words: readonly string[]): string {
  return `kts ${redactArguments(words).map(shellQuoted).join(' ')}`;
}

/** Corrects `create x` to `--create x`, and `--describe` to the subcommand `describe`. */
function withCorrectedAction(table: ToolTable, argv: readonly string[]): readonly string[] | undefined {
  const [first = '', ...rest] = argv;
  if (table.subcommands.length > 0) {
    const name = first.replace(/^--/, '');
    const isSubcommand = name !== first && table.subcommands.some((sub) => sub.name === name);
    return isSubcommand ? [name, ...rest] : undefined;
  }
  if (first.startsWith('-') || table.takesCommand) return undefined;
  const action = actionOf(table, first);
  // The parser accepts this form, so the error has another cause.
  if (table.actions?.includes(first === 'ls' ? 'list' : first)) return undefined;
  if (action !== undefined) return [`--${action}`, ...rest];
  const isGiven = argv.some((word) => word.startsWith('--') && Object.hasOwn(ACTIONS, plainName(word)));
  return first !== '' && !isGiven && optionNamed(table, 'describe') ? ['--describe', ...argv] : undefined;
}

/** Suggests a corrected command line. `argv` holds the arguments after the command name. */
export function suggestArguments(table: ToolTable, argv: readonly string[]): string | undefined {
  const words = withCorrectedAction(table, argv);
  return words === undefined ? undefined : line([table.name, ...words]);
}

function tableOf(tables: readonly ToolTable[], name: string): ToolTable | undefined {
  return tables.find((table) => table.name === name);
}

/** Recognises a subcommand that only one command has, such as `random-uuid`, and an oclif id, such as `storage:format`. */
function subcommandOf(tables: readonly ToolTable[], word: string): readonly [string, string] | undefined {
  const all = tables.flatMap(({ name, subcommands }) => subcommands.map((sub) => [name, sub.name] as const));
  const found = all.filter((words) => words[1] === word || words.join(':') === word);
  return found.length === 1 ? found[0] : undefined;
}

function commandOf(tables: readonly ToolTable[], word: string): readonly [string, ...string[]] | undefined {
  const name = word.replace(/\.(?:sh|bat)$/, '').replace(/^kafka-/, '');
  if (tableOf(tables, name) !== undefined) return [name];
  const lower = name.toLowerCase();
  if (Object.hasOwn(COMMANDS, lower)) return COMMANDS[lower];
  if (/\.properties$/.test(word)) return ['server-start', word];
  const subcommand = subcommandOf(tables, lower);
  if (subcommand !== undefined) return subcommand;
  const near = nearestWord(lower, [...tables.map((table) => table.name), ...Object.keys(COMMANDS)]);
  return near === undefined ? undefined : (COMMANDS[near] ?? [near]);
}

function isAction(word: string): boolean {
  return Object.hasOwn(ACTIONS, word) || Object.values(ACTIONS).some((others) => others.includes(word));
}

/** Handles a leading verb, as in `create topic x` or `list groups`. Without a noun, topics are assumed. */
function withNoun(tables: readonly ToolTable[], verb: string, rest: readonly string[]): readonly string[] | undefined {
  const [noun = '', ...more] = rest;
  const [named] = noun.startsWith('-') || noun === '' ? [] : (commandOf(tables, noun) ?? []);
  const table = named === undefined ? undefined : tableOf(tables, named);
  const action = table === undefined ? undefined : actionOf(table, verb);
  if (table !== undefined && action !== undefined) return [table.name, `--${action}`, ...more];
  const topics = tableOf(tables, 'topics') as ToolTable;
  const ofTopics = actionOf(topics, verb);
  return ofTopics === undefined ? undefined : ['topics', `--${ofTopics}`, ...rest];
}

/** Suggests a command line. `typed` holds all arguments after `kts`, of which the first is not a command. */
export function suggestCommand(tables: readonly ToolTable[], typed: readonly string[]): string | undefined {
  const [word = '', ...rest] = typed;
  const verb = word.toLowerCase();
  // rpk has these under `topic`.
  if (verb === 'topic' && (rest[0] === 'produce' || rest[0] === 'consume')) return suggestCommand(tables, rest);
  const words = Object.hasOwn(COMMANDS, verb) || !isAction(verb) ? undefined : withNoun(tables, verb, rest);
  if (words !== undefined) return line(words);
  const found = commandOf(tables, word);
  const table = found === undefined ? undefined : tableOf(tables, found[0]);
  if (found === undefined || table === undefined) return undefined;
  if (found.length > 1 || rest.length === 0) return line([...found, ...rest]);
  const [first = ''] = rest;
  const isMistaken = !first.startsWith('-') && isAction(first);
  return (isMistaken ? suggestArguments(table, rest) : undefined) ?? line([...found, ...rest]);
}
