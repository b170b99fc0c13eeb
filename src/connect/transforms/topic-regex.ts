/**
 * Matches and rewrites topic names with Java's regex and replacement syntax. Results are cached by name, so that each
 * match can run under a time limit and a backtracking regex cannot block the other connectors.
 */

import { asError } from '../../base/as-error.ts';
import { excerpt } from '../../base/excerpt.ts';
import { javaRegex, wholeNameRegex } from '../../base/java/pattern.ts';
import { ConfigError } from '../../config/config-error.ts';
import { runWithTimeLimit } from '../../runtime/scheduling/time-limit.ts';
import { DataError } from '../data/data-error.ts';
import { parseKey } from '../plugin/key-error.ts';
import type { Properties } from '../plugin/plugin.ts';

const MAX_CACHED_TOPICS = 10_000;
const MAX_TOPIC_LENGTH = 249;
const MATCH_TIMEOUT_MS = 500;
/** An escape, a character class, the start of a group, the end of a group with its quantifier, or any other character. */
const REGEX_TOKEN = /\\.|\[(?:\\.|[^\\\]])*\]|\((?:\?<(\w+)>|\?)?|\)[*+{]?|./gs;
const REPLACEMENT_TOKEN = /\\(.)|\$\{([a-zA-Z][a-zA-Z0-9]*)\}|\$(\d+)|([^\\$]+)|./gs;

interface Group {
  readonly name: string | undefined;
  isRepeated: boolean;
}

interface TopicRegex {
  readonly pattern: string;
  readonly whole: RegExp;
  readonly search: RegExp;
  /** By number. The first is the whole match. */
  readonly groups: readonly Group[];
}

function compile(pattern: string): TopicRegex {
  try {
    const search = javaRegex(pattern);
    return { pattern, search, whole: wholeNameRegex(pattern), groups: groupsOf(search.source) };
  } catch (error) {
    const reason = asError(error).message.replace(/^.*: /s, '');
    throw new ConfigError(
      `the regex '${excerpt(pattern, 200)}' is invalid, or uses syntax that only Java has: ${reason}`,
    );
  }
}

function groupsOf(source: string): Group[] {
  const groups: Group[] = [{ name: undefined, isRepeated: false }];
  const firstInner: number[] = [];
  for (const [token, name] of source.matchAll(REGEX_TOKEN)) {
    // A reference to a group that did not match fails in Java, and matches the empty string in JavaScript.
    if (/^\\[\dk]/.test(token)) throw new SyntaxError('backreferences and octal escapes are not supported');
    if (token.startsWith('(')) {
      firstInner.push(groups.length);
      if (token !== '(?') groups.push({ name, isRepeated: false });
    } else if (token.startsWith(')')) {
      for (const group of groups.slice(firstInner.pop())) group.isRepeated ||= token !== ')';
    }
  }
  return groups;
}

/** Returns literal text and group numbers. */
function parseReplacement(replacement: string, groups: readonly Group[]): (string | number)[] {
  const invalid = (reason: string): ConfigError =>
    new ConfigError(`the replacement '${excerpt(replacement, 200)}' ${reason}`);
  return [...replacement.matchAll(REPLACEMENT_TOKEN)].flatMap(([token, escaped, name, digits = '', literal]) => {
    if (escaped !== undefined || literal !== undefined) return escaped ?? token;
    if (name === undefined && digits === '') throw invalid(`has a lone ${token}; escape it with a backslash`);
    // Java reads as many digits as still name a group.
    let length = Math.min(1, digits.length);
    while (length < digits.length && Number(digits.slice(0, length + 1)) < groups.length) length++;
    const number =
      name === undefined ? Number(digits.slice(0, length)) : groups.findIndex((group) => group.name === name);
    if (groups[number] === undefined) throw invalid(`refers to ${token}, but the regex has no such group`);
    if (groups[number].isRepeated) {
      throw invalid(
        `refers to the repeated group ${token}, which Java captures differently; put a group around the repetition`,
      );
    }
    return [number, digits.slice(length)];
  });
}

function cachedByTopic<T extends string | boolean>(
  pattern: string,
  compute: (topic: string) => T,
): (topic: string) => T {
  const results = new Map<string, T | null>();
  return (topic) => {
    let result = results.get(topic);
    if (result === undefined) {
      // The second attempt keeps a pause of the whole process from failing a record.
      const attempt = (): T | undefined => runWithTimeLimit(() => compute(topic), MATCH_TIMEOUT_MS);
      result = attempt() ?? attempt() ?? null;
      if (results.size >= MAX_CACHED_TOPICS) results.clear();
      if (topic.length <= MAX_TOPIC_LENGTH) results.set(topic, result);
    }
    if (result !== null) return result;
    throw new DataError(
      `the regex '${excerpt(pattern, 200)}' takes more than ${MATCH_TIMEOUT_MS} ms on '${excerpt(topic)}'`,
    );
  };
}

export function topicMatcher(config: Properties, key: string): (topic: string) => boolean {
  const { pattern, whole } = parseKey(config, key, compile);
  return cachedByTopic(pattern, (topic) => whole.test(topic));
}

/** If the whole name matches, replaces the first match. As in Java, that match may be shorter than the name. */
export function topicRewriter(config: Properties, regexKey: string, replacementKey: string): (topic: string) => string {
  const { pattern, whole, search, groups } = parseKey(config, regexKey, compile);
  const parts = parseKey(config, replacementKey, (replacement) => parseReplacement(replacement, groups));
  return cachedByTopic(pattern, (topic) => {
    if (!whole.test(topic)) return topic;
    const match = search.exec(topic) as RegExpExecArray;
    const replaced = parts.map((part) => (typeof part === 'string' ? part : (match[part] ?? ''))).join('');
    return replaced + topic.slice(match[0].length);
  });
}
