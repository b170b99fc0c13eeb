/**
 * Java properties files do not support quotes, trailing comments or UTF-8, so these become part of the value. Like
 * Kafka, kts creates a directory named `"/data"`, including the quotes, but it also prints a warning.
 */
import { excerpt } from '../../base/excerpt.ts';
import { wideCharacterHint } from '../../base/wide-characters.ts';
import { isSecretKey } from '../keys/secret-keys.ts';

const QUOTES = 'the quotes are part of the value; remove them';

/** Describes a likely mistake in the value, or returns undefined if there is none. */
function likelyMistake(value: string): string | undefined {
  if (/^(["']).*\1$/s.test(value)) return QUOTES;
  if (/[\u00c2-\u00f4][\u0080-\u00bf]/.test(value))
    return wideCharacterHint(value) ?? 'Java reads properties files as ISO-8859-1; write \\u00E4 for ä';
  const [comment] = /\s#.*$/s.exec(value) ?? [];
  return comment === undefined
    ? undefined
    : `'${excerpt(comment.trim())}' is part of the value; put comments on their own line`;
}

/**
 * Returns a hint for an invalid value or list entry that contains characters which were probably not meant as part of
 * it.
 */
export function literalHint(value: string): string | undefined {
  return /^["']|["']$/.test(value) ? QUOTES : likelyMistake(value);
}

/** Returns a warning for each value that is probably not read as intended. */
export function literalValues(properties: Iterable<readonly [string, string]>): string[] {
  const lines: string[] = [];
  for (const [name, value] of properties) {
    const part = isSecretKey(name) ? undefined : likelyMistake(value);
    if (part !== undefined) lines.push(`${excerpt(name)}=${excerpt(value)}: ${part}`);
  }
  return lines;
}
