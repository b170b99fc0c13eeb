/**
 * The wildcard `*` in patterns that select topics, groups and other names. Patterns in the syntax of a replaced program,
 * such as those of strict mode and MirrorMaker, have no wildcards: see `wholeNameRegex`.
 */
import { EXIT, KtsError } from './kts-error.ts';

/** A quotation, an escape, a class, a dot or a closing bracket, with the star that repeats it; or else wildcards. */
const TOKEN = /(?:\\Q.*?(?:\\E|$)|\\(?:x\w\w|u\w{4}|[pP]\w|.)|\[(?:\\.|[^\\\]])*\]|[.)\]}])\*?|(\*+)/gs;

/** Converts a pattern that may also use regex syntax to a regex. `orders-*` has a wildcard; `.*` and `\d*` do not. */
export function expandWildcards(pattern: string): string {
  return pattern.replace(TOKEN, (token, wildcard) => (wildcard === undefined ? token : '.*'));
}

/** Whether a pattern has regex syntax other than dots and stars. In `logs-0*[1-9]`, the star may be a repetition. */
export const hasRegexSyntax = (pattern: string): boolean => /[[({|\\+?^$]/.test(pattern);

/** Whether an argument is more than a name. A dot alone does not make a pattern, because it is common in names. */
export const isPattern = (word: string): boolean => /[*,]/.test(word) || hasRegexSyntax(word);

/** Returns the form of a regex whose stars cannot be taken for wildcards, such as `logs-[0]*` for `logs-0*`. */
export function spellRepetitions(regex: string): string {
  const marked = regex.replace(TOKEN, (token, wildcard) => (wildcard === undefined ? token : '\0'));
  return marked.replace(/(.)\0/gs, '[$1]*');
}

/** Whether a star may be meant as a wildcard or as a repetition. In `*-(eu|us)`, it has nothing to repeat. */
function hasAmbiguousStar(pattern: string): boolean {
  if (!hasRegexSyntax(pattern) || expandWildcards(pattern) === pattern) return false;
  return !/(?:^|[(|*])\*/.test(pattern.replace(/\\.|\[[^\]]*\]/gs, 'x'));
}

export function rejectAmbiguousStar(pattern: string): void {
  if (hasAmbiguousStar(pattern)) throw ambiguousStar(pattern);
}

export function ambiguousStar(pattern: string): KtsError {
  return new KtsError(`the star in '${pattern}' can be a wildcard or a repetition`, {
    hint: `write '${expandWildcards(pattern)}' for a wildcard, or '${spellRepetitions(pattern)}' for a repetition`,
    exitCode: EXIT.usage,
  });
}

/**
 * For roles, alert rules and hosts, where every other character is literal, so that `shop.*` grants nothing on `shopping`.
 * An empty pattern matches any name. Searching for each part in turn cannot backtrack, unlike a regex.
 */
export function matchesPattern(pattern: string, name: string): boolean {
  return patternMatcher(pattern || '*')(name);
}

/** Prepares a pattern for many names. Unlike in `matchesPattern`, an empty pattern matches only the empty name. */
export function patternMatcher(pattern: string): (name: string) => boolean {
  const [first = '', ...parts] = pattern.split(/\*+/);
  const last = parts.pop();
  return (name) => {
    if (last === undefined) return name === first;
    if (!name.startsWith(first)) return false;
    let position = first.length;
    for (const part of parts) {
      const index = name.indexOf(part, position);
      if (index < 0) return false;
      position = index + part.length;
    }
    return name.length - last.length >= position && name.endsWith(last);
  };
}
