/**
 * The completions at the cursor: commands, options, the values of options, topics and groups. Names are requested from
 * the brokers that the arguments (or the defaults) name, with a short timeout, because a slow completion is worse than
 * none.
 */

import { ENTITY_TYPES, type EntityType } from '../../admin/config-entities.ts';
import { printable } from '../../base/printable.ts';
import { listGroups } from '../../client/admin/groups.ts';
import { listTopics } from '../../client/admin/topics.ts';
import { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { CommandContext } from '../../console/command.ts';
import { readProfiles } from '../../console/connection/profiles.ts';
import { bootstrapOf } from '../../console/connection/target.ts';
import type { OptionRow, ToolTable } from '../../console/options/table.ts';
import { ParsedOptions, plainName } from '../../console/parser/parsed-options.ts';
import { ALL_TABLES, tableOf } from '../all-options.ts';

const PATIENCE_MS = 800;

export interface Candidate {
  readonly word: string;
  readonly what: string;
}

/** The shell itself completes files. */
export const FILES: Candidate = { word: ':file', what: '' };

const VALUES: Readonly<Record<string, readonly string[]>> = {
  'compression-codec': ['none', 'gzip', 'snappy', 'lz4', 'zstd'],
  'isolation-level': ['read_committed', 'read_uncommitted'],
  'request-required-acks': ['all', '1', '0'],
  offset: ['earliest', 'latest'],
  from: ['earliest', '10m', '1h', '1d'],
  to: ['latest'],
  state: ['Stable', 'Empty', 'PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling', 'Dead'],
  type: ['classic', 'consumer'],
  'group-type': ['classic', 'consumer', 'share', 'streams'],
  'election-type': ['preferred', 'unclean'],
  'process-role': ['broker', 'controller'],
  'entity-type': [...ENTITY_TYPES],
  'key-distribution': ['none', 'range', 'random'],
  operation: [
    ...['All', 'Read', 'Write', 'Create', 'Delete', 'Alter', 'Describe', 'ClusterAction', 'DescribeConfigs'],
    ...['AlterConfigs', 'IdempotentWrite', 'CreateTokens', 'DescribeTokens', 'TwoPhaseCommit'],
  ],
  'resource-pattern-type': ['literal', 'prefixed', 'any', 'match'],
  output: ['table', 'json', 'yaml', 'csv', 'text'],
};

const OF_TOPICS: ReadonlySet<string> = new Set([
  ...['topic', 'include', 'topic-list', 'topics-include'],
  ...['input-topic', 'input-topics', 'intermediate-topics'],
]);

const WORDS: Readonly<Record<string, readonly Candidate[]>> = {
  profile: [
    { word: 'list', what: 'the profiles' },
    { word: 'use', what: 'work with a profile' },
    { word: 'leave', what: 'work without a profile again' },
    { word: 'set', what: 'make or change a profile' },
    { word: 'remove', what: 'take a profile away' },
  ],
  completion: ['bash', 'zsh', 'fish'].map((word) => ({ word, what: `the script for ${word}` })),
};

interface Situation {
  readonly context: CommandContext;
  readonly table: ToolTable;
  /** The arguments after the command's name, without the one at the cursor. */
  readonly before: readonly string[];
  readonly current: string;
}

function optionOf(rows: readonly OptionRow[], word: string): OptionRow | undefined {
  return rows.find((row) => row.names.includes(word));
}

function rowsOf({ table, before }: Situation): readonly OptionRow[] {
  const sub = table.subcommands.find((command) => command.name === before[0]);
  return sub?.options ?? table.options;
}

function optionCandidates(situation: Situation): Candidate[] {
  const given = new Set(situation.before.flatMap((word) => (word.startsWith('-') ? [word] : [])));
  const open = rowsOf(situation).filter(
    (row) =>
      row.replacedBy === undefined && !row.deprecated && (row.many || !row.names.some((name) => given.has(name))),
  );
  return open.map((row) => ({ word: row.names[0] as string, what: row.help }));
}

/** Returns the servers that the command would connect to with the arguments typed so far. */
function bootstrapIn(situation: Situation): Promise<string> {
  const { context, before } = situation;
  const given = new Map<string, string[]>();
  for (const name of ['bootstrap-server', 'profile', 'command-config']) {
    const at = before.lastIndexOf(`--${name}`);
    if (at >= 0) given.set(name, before.slice(at + 1, at + 2));
  }
  const options = new ParsedOptions(rowsOf(situation), given, []);
  return bootstrapOf({ ...context, mode: 'default', options }, options, '');
}

function profileNames({ context }: Situation): Candidate[] {
  return Object.keys(readProfiles(context)?.profiles ?? {}).map((word) => ({ word, what: '' }));
}

async function ask(
  situation: Situation,
  question: (cluster: ClusterClient) => Promise<string[]>,
): Promise<Candidate[]> {
  const bootstrapServers = await bootstrapIn(situation).catch(() => undefined);
  if (bootstrapServers === undefined) return [];
  const cluster = new ClusterClient({
    runtime: situation.context.runtime,
    settings: {
      clientId: 'completion',
      bootstrapServers,
      bootstrapTimeoutMs: PATIENCE_MS,
      apiTimeoutMs: PATIENCE_MS,
      requestTimeoutMs: PATIENCE_MS,
      connectTimeoutMs: PATIENCE_MS,
    },
  });
  try {
    // The shell displays candidates itself and reads one per line, so names with control characters are left out.
    return (await question(cluster))
      .filter((name) => printable(name) === name)
      .sort()
      .map((word) => ({ word, what: '' }));
  } catch {
    // Without a broker there are no names. An error message would disturb typing.
    return [];
  } finally {
    cluster.close();
  }
}

function topicNames(situation: Situation): Promise<Candidate[]> {
  const internal = situation.current.startsWith('_');
  return ask(situation, async (cluster) => {
    const topics = await listTopics(cluster);
    return topics.filter((topic) => internal || !topic.isInternal).map((topic) => topic.name);
  });
}

function groupNames(situation: Situation): Promise<Candidate[]> {
  return ask(situation, async (cluster) => (await listGroups(cluster)).map((group) => group.id));
}

/** Names from the cluster, requested with a short timeout. */
async function entityNames(situation: Situation): Promise<Candidate[]> {
  const type = entityTypeIn(situation);
  if (type === 'topics') return topicNames(situation);
  return type === 'groups' ? groupNames(situation) : [];
}

const TYPES_OF_OPTIONS: Readonly<Record<string, EntityType>> = {
  '--broker': 'brokers',
  '--broker-defaults': 'brokers',
  '--group': 'groups',
  '--user': 'users',
  '--user-defaults': 'users',
  '--client': 'clients',
  '--client-defaults': 'clients',
  '--ip': 'ips',
  '--ip-defaults': 'ips',
  '--client-metrics': 'client-metrics',
  '--broker-logger': 'broker-loggers',
};

/** The entity type that the arguments before the cursor name. */
function entityTypeIn({ before }: Situation): EntityType {
  const named = before[before.indexOf('--entity-type') + 1];
  const type = ENTITY_TYPES.find((type) => before.includes('--entity-type') && type === named);
  const flag = before.find((word) => Object.hasOwn(TYPES_OF_OPTIONS, word));
  return type ?? (flag === undefined ? 'topics' : (TYPES_OF_OPTIONS[flag] as EntityType));
}

async function configKeys(situation: Situation, end: string): Promise<Candidate[]> {
  const { knownKeys } = await import('../../admin/known-configs.ts');
  const keys = await knownKeys(entityTypeIn(situation));
  return (keys ?? []).map((key) => ({ word: `${key}${end}`, what: '' }));
}

async function valueCandidates(situation: Situation, row: OptionRow): Promise<Candidate[]> {
  const name = plainName(row.names[0] as string);
  // A new topic must have another name than the existing ones.
  if (OF_TOPICS.has(name)) return situation.before.includes('--create') ? [] : topicNames(situation);
  if (name === 'profile' || name === 'to-profile') return profileNames(situation);
  if (name === 'group') return groupNames(situation);
  if (name === 'add-config') return configKeys(situation, '=');
  if (name === 'delete-config' && situation.table.name === 'configs') return configKeys(situation, '');
  if (name === 'entity-name') return entityNames(situation);
  if (row.type === 'file' || name === 'data-dir' || name === 'files') return [FILES];
  return (VALUES[name] ?? []).map((word) => ({ word, what: '' }));
}

async function wordCandidates(situation: Situation): Promise<Candidate[]> {
  const { table, before } = situation;
  const words = before.filter((word, i) => !word.startsWith('-') && !optionOf(rowsOf(situation), before[i - 1] ?? ''));
  if (table.subcommands.length > 0 && words.length === 0) {
    return subcommandCandidates(table);
  }
  if (table.name === 'profile' && words.length === 1) return profileNames(situation);
  // Several topics may follow each other, for grep behind the pattern.
  if (table.word?.name.endsWith('TOPIC…'))
    return words.length < table.word.name.split(' ').length - 1 ? [] : topicNames(situation);
  if (table.word?.name === 'FILE…') return [FILES];
  if (words.length > 0) return [];
  const fixed = WORDS[table.name];
  if (fixed !== undefined) return [...fixed];
  if (['server-start', 'shims', 'dump-log'].includes(table.name)) return [FILES];
  if (table.word?.name === 'GROUP') return groupNames(situation);
  if (table.name === 'configs') return entityNames(situation);
  return table.word?.name === 'TOPIC' && !before.includes('--create') ? topicNames(situation) : [];
}

/** `--topic=orders` as `--topic` and `orders`. */
function optionAndValue(word: string): string[] {
  const [, option, value] = /^(-[^=]*)=(.*)$/s.exec(word) ?? [];
  return option === undefined || value === undefined ? [word] : [option, value];
}

/** `words` are the arguments after `kts`. The last one is being typed. */
export async function candidates(context: CommandContext, words: readonly string[]): Promise<Candidate[]> {
  const current = words.at(-1) ?? '';
  if (words.length <= 1) return starting(commandCandidates(), current);
  const table = tableOf(words[0] as string);
  if (table === undefined) return words[0] === 'help' ? starting(helpCandidates(words), current) : [];
  const before = words.slice(1, -1).flatMap(optionAndValue);
  const situation: Situation = { context, table, before, current };
  const previous = optionOf(rowsOf(situation), before.at(-1) ?? '');
  if (previous?.arg === 'required') return starting(await valueCandidates(situation, previous), current);
  if (current.startsWith('-')) {
    const equals = current.indexOf('=');
    const row = equals < 0 ? undefined : optionOf(rowsOf(situation), current.slice(0, equals));
    if (row === undefined) return starting(optionCandidates(situation), current);
    const values = await valueCandidates(situation, row);
    return starting(
      values.filter((v) => v !== FILES).map((v) => ({ ...v, word: `${current.slice(0, equals + 1)}${v.word}` })),
      current,
    );
  }
  const values = previous?.arg === 'optional' ? await valueCandidates(situation, previous) : [];
  const found = starting([...values, ...(await wordCandidates(situation))], current);
  return found.length > 0 || current !== '' ? found : optionCandidates(situation);
}

/** `help` takes a command and its subcommand. */
function helpCandidates([, name = '', ...more]: readonly string[]): Candidate[] {
  if (more.length === 0) return commandCandidates();
  return more.length > 1 ? [] : subcommandCandidates(tableOf(name));
}

function subcommandCandidates(table: ToolTable | undefined): Candidate[] {
  return (table?.subcommands ?? []).map((command) => ({ word: command.name, what: command.summary }));
}

function commandCandidates(): Candidate[] {
  return ALL_TABLES.map((table) => ({ word: table.name, what: table.summary }));
}

function starting(all: readonly Candidate[], beginning: string): Candidate[] {
  return all.filter((candidate) => candidate === FILES || candidate.word.startsWith(beginning));
}
