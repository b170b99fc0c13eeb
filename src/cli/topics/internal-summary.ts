/** On a terminal, one line summarizes the internal topics, whose many partitions would bury the user's own. */

import { BROKER_STATE_TOPICS } from '../../admin/topics/internal-topic.ts';
import { counted } from '../../base/plural.ts';
import type { TopicPartition } from '../../client/offsets.ts';
import type { Command } from '../command.ts';
import type { Sheet } from '../show/shown.ts';

/** Options that name topics, or that ask for a particular form of the result. */
const EXPLICIT_OPTIONS = ['topic', 'topic-id', 'topic-list', 'topic-partitions', 'output', 'fields'];

/** Returns a test for the topics that the command's tables summarize. */
export function summarizedTopics({ context, options }: Command<unknown>): (topic: string) => boolean {
  const isExplicit = options.words.length > 0 || EXPLICIT_OPTIONS.some((name) => options.has(name));
  return (topic) => context.output.outIsTerminal && !isExplicit && BROKER_STATE_TOPICS.includes(topic);
}

/** Returns the line for these partitions, or nothing if there are none. `extra` follows the number of partitions. */
export function internalSummary(partitions: readonly TopicPartition[], extra = ''): Sheet[] {
  if (partitions.length === 0) return [];
  const names = [...new Set(partitions.map(({ topic }) => topic))].sort().join(', ');
  const count = new Set(partitions.map(({ topic, partition }) => `${topic}-${partition}`)).size;
  return [
    {
      detail: `Internal topics: ${names} (${counted(count, 'partition')}${extra}); name one for details`,
      columns: [],
      rows: [],
    },
  ];
}
