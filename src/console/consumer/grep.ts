/** `--grep`: prints only records whose key or value matches. */
import type { RecordCursor } from '../../protocol/batch/record.ts';
import { usageError } from '../command-error.ts';

/** Whether the expression means something else without the flag u. */
function needsUnicode(source: string): boolean {
  return /\\[pPu]\{|[^\0-\uffff]/u.test(source);
}

/** The flag u makes a character of each sign, and refuses the braces of JSON, which stand for themselves without it. */
function expressionOf(text: string): RegExp {
  try {
    return new RegExp(text, 'u');
  } catch (error) {
    if (needsUnicode(text)) throw error;
    return new RegExp(text);
  }
}

/** Accepts `text`, or `/text/i` with flags. */
export function grepPattern(word: string): RegExp {
  const slashes = /^\/(.*)\/([imsu]*)$/s.exec(word);
  try {
    return slashes === null ? expressionOf(word) : new RegExp(slashes[1] as string, `${slashes[2]}`);
  } catch (error) {
    const reason = (error as Error).message.replace(/^.*: /s, '');
    throw usageError(
      `'${word}' is not a regular expression: ${reason}`,
      'a backslash takes a character as it is, for example \\[ or \\(',
    );
  }
}

/** Without the flag u, a search passes over whole batches. */
export function inAnyCase({ source, flags }: RegExp): RegExp {
  const others = flags.replace('i', '');
  return new RegExp(source, `${needsUnicode(source) ? others : others.replace('u', '')}i`);
}

export function grepFilter(word: string): (record: Pick<RecordCursor, 'key' | 'value'>) => boolean {
  const pattern = grepPattern(word);
  const matches = (bytes: Buffer | null) => bytes !== null && pattern.test(bytes.toString());
  return (record) => matches(record.value) || matches(record.key);
}
