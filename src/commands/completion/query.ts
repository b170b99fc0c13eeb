/** Completes the topic or column at the end of a query. To a shell, the whole query is one word. */
import { BUILT_IN_COLUMNS } from '../../admin/records/columns/built-in-columns.ts';
import { topicColumns } from '../../admin/records/columns/topic-columns.ts';
import { columnReference, topicOfQuery } from '../../base/sql-names.ts';
import type { CommandContext } from '../../cli/command.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { recordDecoder } from '../../cli/schemas/decoding.ts';
import { listTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';

const SAMPLED_RECORDS = 100;

type Context = CommandContext & { readonly options: ParsedOptions };

/** Leaves out the names that need quotes, because the shell would interpret those. */
async function columnNames(
  context: Context,
  cluster: ClusterClient,
  topic: string,
  timeoutMs: number,
): Promise<string[]> {
  const decoder = await recordDecoder(context, context.options);
  const { columns } = await topicColumns(cluster, topic, {
    maxRecords: SAMPLED_RECORDS,
    decoder,
    signal: AbortSignal.timeout(timeoutMs),
  });
  return [...columns.map(({ name }) => name), ...BUILT_IN_COLUMNS].filter((name) => columnReference(name) === name);
}

/** `typed` may start with the shell's opening quote. The results do not. */
export async function completeQuery(
  context: Context,
  cluster: ClusterClient,
  typed: string,
  timeoutMs: number,
): Promise<string[]> {
  const query = typed.replace(/^["']/, '');
  const isTopic = /\b(?:from|join|describe)\s+[\w.-]*$/i.test(query);
  const start = query.replace(isTopic ? /[\w.-]*$/ : /[\p{L}\p{N}_.]*$/u, '');
  const topic = topicOfQuery(start);
  if (!isTopic && topic === undefined) return [];
  const names = isTopic
    ? (await listTopics(cluster)).filter(({ isInternal }) => !isInternal).map(({ name }) => name)
    : await columnNames(context, cluster, topic as string, timeoutMs);
  const matches = names.map((name) => start + name).filter((text) => text.startsWith(query));
  // After a single match, a shell would close the quote.
  return matches.length === 1 ? [...matches, `${matches[0]} `] : matches;
}
