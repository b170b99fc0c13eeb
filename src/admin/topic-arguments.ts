/**
 * Topics as people name them on a command line: a name, a name with gaps (`orders-*`), or a regular expression for whole
 * names. A topic that exists is meant by its own name, whatever its characters mean in an expression.
 */
import type { ListedTopic } from '../client/admin/topics.ts';
import { matchingTopics, topicPattern } from './topic-pattern.ts';

/** Throws a SyntaxError for an invalid expression. */
export function wordPattern(word: string): RegExp {
  // In an expression a star stands behind a dot, a bracket or an escaped character; elsewhere it is a gap.
  return topicPattern(word.replace(/(^|[^.)\]\\])\*/g, '$1.*'));
}

export interface NamedTopics {
  /** Sorted by name, each once. */
  readonly topics: readonly ListedTopic[];
  /** The words that name no topic. */
  readonly missing: readonly string[];
}

/** Internal topics are meant only by their names, or by a pattern that begins as theirs do. */
export function topicsOfWords(all: readonly ListedTopic[], words: readonly string[]): NamedTopics {
  const found = new Map<string, ListedTopic>();
  const missing: string[] = [];
  for (const word of words) {
    const named = all.find(({ name }) => name === word);
    const excludeInternal = !word.startsWith('_');
    const topics = named === undefined ? matchingTopics(all, wordPattern(word), { excludeInternal }) : [named];
    if (topics.length === 0) missing.push(word);
    for (const topic of topics) found.set(topic.name, topic);
  }
  return { topics: [...found.values()].sort((a, b) => (a.name < b.name ? -1 : 1)), missing };
}
