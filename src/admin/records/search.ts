/** Search patterns for records. */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { RecordView } from './record-view.ts';

/** Returns whether the regex has a different meaning without the `u` flag. */
function needsUnicode(source: string): boolean {
  return /\\[pPu]\{|[^\0-\uffff]/u.test(source);
}

/** Prefers the `u` flag, which matches whole code points. That flag rejects the literal braces of JSON, hence the fallback. */
function compile(source: string): RegExp {
  try {
    return new RegExp(source, 'u');
  } catch (error) {
    if (needsUnicode(source)) throw error;
    return new RegExp(source);
  }
}

/** Compiles `regex`, or `/regex/i` with flags. */
export function grepPattern(text: string): RegExp {
  const literal = /^\/(.*)\/([imsu]*)$/s.exec(text);
  try {
    return literal === null ? compile(text) : new RegExp(literal[1] as string, `${literal[2]}`);
  } catch (error) {
    const reason = (error as Error).message.replace(/^.*: /s, '');
    throw new KtsError(`'${text}' is not a regular expression: ${reason}`, {
      exitCode: EXIT.usage,
      hint: 'escape special characters with a backslash, for example \\[ or \\(',
    });
  }
}

/** Makes a pattern case-insensitive. The `u` flag is dropped if possible, so that the search can skip whole batches. */
export function ignoringCase({ source, flags }: RegExp): RegExp {
  const others = flags.replace('i', '');
  return new RegExp(source, `${needsUnicode(source) ? others : others.replace('u', '')}i`);
}

/** Returns a filter for records whose key or value matches the pattern. */
export function grepFilter(text: string): (record: Pick<RecordView, 'key' | 'value'>) => boolean {
  const pattern = grepPattern(text);
  const matches = (bytes: Buffer | null) => bytes !== null && pattern.test(bytes.toString());
  return (record) => matches(record.value) || matches(record.key);
}
