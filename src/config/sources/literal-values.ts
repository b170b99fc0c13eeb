/**
 * Java's properties files know neither quotation marks, nor comments behind a value, nor UTF-8: all of these are part
 * of the value. Kafka creates a directory called `"/data"`, and so does kts; but kts warns.
 */
import { isSecretKey } from '../keys/secret-keys.ts';

const QUOTES = 'quotation marks are part of a value: leave them out';

/** What is unusual about a value, for a message; undefined when nothing is. */
function oddityOf(value: string): string | undefined {
  if (/^(["']).*\1$/s.test(value)) return QUOTES;
  if (/[\u00c2-\u00f4][\u0080-\u00bf]/.test(value)) return 'Java reads such a file as ISO-8859-1: write \\u00E4 for ä';
  const [comment] = /\s#.*$/s.exec(value) ?? [];
  return comment === undefined
    ? undefined
    : `'${comment.trim()}' is part of the value: a comment needs a line of its own`;
}

/**
 * A hint for an error, when a value or an entry of a list was refused because of characters that were not meant as part
 * of it.
 */
export function literalHint(value: string): string | undefined {
  return /^["']|["']$/.test(value) ? QUOTES : oddityOf(value);
}

/** A line for each value that probably has another meaning than the intended one. */
export function literalValues(properties: Iterable<readonly [string, string]>): string[] {
  const lines: string[] = [];
  for (const [name, value] of properties) {
    const part = isSecretKey(name) ? undefined : oddityOf(value);
    if (part !== undefined) lines.push(`${name}=${value}: ${part}`);
  }
  return lines;
}
