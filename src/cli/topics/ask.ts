/**
 * Handles a missing topic name. On a terminal it lists the topics and prompts for one. Otherwise it fails with an error
 * that lists them.
 */

import { isReservedTopic } from '../../admin/topics/internal-topic.ts';
import { listExcerpt } from '../../base/excerpt.ts';
import { nearestWord } from '../../base/nearest.ts';
import { listTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import { canPrompt, readLine } from '../prompt.ts';

/** The maximum number of names to list. The rest are only counted. */
const LISTED = 20;

const MISSING_TOPIC = 'missing topic name';

interface Question {
  /** The prompt on a terminal, such as `Topic to read:`. */
  readonly question: string;
  readonly hint: string;
  /** Whether the action is irreversible, in which case a prefix of a name is not accepted. */
  readonly isIrreversible?: boolean;
}

async function namesOf(cluster: ClusterClient): Promise<string[]> {
  const topics = await listTopics(cluster);
  return topics
    .filter((topic) => !isReservedTopic(topic))
    .map((topic) => topic.name)
    .sort();
}

/** Resolves the user's reply, which is a name, a number from the list, or a unique prefix. */
function chosen(answer: string, names: readonly string[], isIrreversible: boolean): string | undefined {
  if (names.includes(answer)) return answer;
  const number = /^\d+$/.test(answer) ? Number(answer) : 0;
  if (number >= 1) return names.slice(0, LISTED)[number - 1];
  const beginning = answer === '' || isIrreversible ? [] : names.filter((name) => name.startsWith(answer));
  return beginning.length === 1 ? beginning[0] : undefined;
}

export async function askForTopic(
  context: CommandContext,
  cluster: ClusterClient,
  { question, hint, isIrreversible = false }: Question,
): Promise<string> {
  const names = await namesOf(cluster);
  if (names.length === 0) throw usageError('the cluster has no topics', 'create one with: kts topics --create NAME');
  if (!canPrompt(context)) throw usageError(MISSING_TOPIC, `${hint}; available topics: ${listExcerpt(names, LISTED)}`);
  const err = (text: string) => context.output.err(text);
  const width = String(Math.min(names.length, LISTED)).length;
  for (const [i, name] of names.slice(0, LISTED).entries()) err(`${String(i + 1).padStart(width + 2)}  ${name}\n`);
  if (names.length > LISTED) err(`${' '.repeat(width + 4)}and ${names.length - LISTED} more\n`);
  for (;;) {
    err(`${question} `);
    const answer = await readLine(context);
    if (answer === undefined) throw usageError(MISSING_TOPIC, hint);
    const name = chosen(answer.trim(), names, isIrreversible);
    if (name !== undefined) return name;
    const near = nearestWord(answer.trim(), names);
    err(
      near === undefined ? 'enter a topic name or a number from the list\n' : `no such topic; did you mean ${near}?\n`,
    );
  }
}

export async function askForNewTopic(context: CommandContext, question: string): Promise<string> {
  const hint = 'kts topics --create NAME';
  if (!canPrompt(context)) throw usageError(MISSING_TOPIC, hint);
  context.output.err(`${question} `);
  const answer = (await readLine(context))?.trim();
  if (!answer) throw usageError(MISSING_TOPIC, hint);
  return answer;
}

/** Chooses the topic for a consumer. If only one topic exists, it is used without a prompt. */
export async function topicToRead(context: CommandContext, cluster: ClusterClient): Promise<string> {
  const names = await namesOf(cluster);
  const [only] = names;
  if (only !== undefined && names.length === 1) {
    context.output.err(`kts: reading ${only}, the only topic in the cluster\n`);
    return only;
  }
  return askForTopic(context, cluster, { question: 'Topic to read:', hint: 'kts console-consumer TOPIC' });
}
