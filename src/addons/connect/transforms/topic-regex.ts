/**
 * Matches and rewrites topic names with Java's regex and replacement syntax. Results are cached by name, so that each
 * match can run under a time limit and a backtracking regex cannot block the other connectors.
 */

import { excerpt } from '../../../base/excerpt.ts';
import { BoundedMap } from '../../../base/maps.ts';
import { rewriteRegex, rewriter } from '../../../config/regex-rewrite.ts';
import { runWithTimeLimit } from '../../../runtime/scheduling/time-limit.ts';
import { DataError } from '../data/data-error.ts';
import { parseKey } from '../plugin/key-error.ts';
import type { Properties } from '../plugin/plugin.ts';

const MAX_CACHED_TOPICS = 10_000;
const MAX_TOPIC_LENGTH = 249;
const MATCH_TIMEOUT_MS = 500;

function cachedByTopic<T extends string | boolean>(
  pattern: string,
  compute: (topic: string) => T,
): (topic: string) => T {
  const results = new BoundedMap<string, T | null>(MAX_CACHED_TOPICS);
  return (topic) => {
    let result = results.get(topic);
    if (result === undefined) {
      // The second attempt keeps a pause of the whole process from failing a record.
      const attempt = (): T | undefined => runWithTimeLimit(() => compute(topic), MATCH_TIMEOUT_MS);
      result = attempt() ?? attempt() ?? null;
      if (topic.length <= MAX_TOPIC_LENGTH) results.set(topic, result);
    }
    if (result !== null) return result;
    throw new DataError(
      `the regex '${excerpt(pattern, 200)}' takes more than ${MATCH_TIMEOUT_MS} ms on '${excerpt(topic)}'`,
    );
  };
}

export function topicMatcher(config: Properties, key: string): (topic: string) => boolean {
  const { pattern, whole } = parseKey(config, key, rewriteRegex);
  return cachedByTopic(pattern, (topic) => whole.test(topic));
}

/** If the whole name matches, replaces the first match. As in Java, that match may be shorter than the name. */
export function topicRewriter(config: Properties, regexKey: string, replacementKey: string): (topic: string) => string {
  const regex = parseKey(config, regexKey, rewriteRegex);
  const rewrite = parseKey(config, replacementKey, (replacement) => rewriter(regex, replacement, 'first'));
  return cachedByTopic(regex.pattern, (topic) => (regex.whole.test(topic) ? rewrite(topic) : topic));
}
