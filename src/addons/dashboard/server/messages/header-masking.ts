/**
 * Finds the headers that could reveal a masked key or value. An error can quote a record in any notation, or only in
 * part, so its text is hidden whatever it contains. A header is always hidden as a whole.
 */
import { isContextHeader } from '../../../../admin/records/dead-letters/headers.ts';
import type { RecordView } from '../../../../admin/records/record-view.ts';

const ERROR_HEADER = /exception|error|stack|traceback|reason|cause|fail/i;
/** A shorter value occurs in unrelated headers by chance, so it counts only if it is the whole header. */
const MIN_QUOTED_LENGTH = 4;
/** If the search would read more characters than this, the headers are hidden without it. */
const MAX_SEARCHED_CHARACTERS = 10_000_000;

export interface MaskedText {
  readonly before: string;
  readonly after: string;
  /** The part was not decoded or parsed, so the values in it are unknown and any header may have one. */
  readonly isOpaque: boolean;
}

/** Returns the strings and numbers of a document, or undefined if it is not JSON. */
function leavesOf(text: string): Set<string> | undefined {
  const leaves = new Set<string>();
  try {
    JSON.parse(text, (_, value: unknown, context?: { readonly source?: string }) => {
      if (typeof value === 'number') leaves.add(context?.source ?? String(value));
      else if (typeof value === 'string') leaves.add(value).add(context?.source?.slice(1, -1) ?? value);
      return value;
    });
    return leaves;
  } catch {
    return undefined;
  }
}

function hiddenValuesOf({ before, after }: MaskedText): string[] {
  const visible = leavesOf(after);
  return [...(leavesOf(before) ?? [before])].filter((leaf) => !visible?.has(leaf));
}

const quotes = (text: string, part: string) =>
  text === part || (part.length >= MIN_QUOTED_LENGTH && text.includes(part));

/** Returns whether to hide each header. */
export function revealingHeaders(
  headers: RecordView['headers'],
  texts: readonly MaskedText[],
  isMaskedField: (name: string) => boolean,
): boolean[] {
  if (headers.length === 0) return [];
  const hidden = texts.flatMap(hiddenValuesOf);
  const hiddenLength = hidden.reduce((sum, { length }) => sum + length, 0);
  let searched = 0;
  return headers.map(({ key, value }) => {
    if (!value?.length || isContextHeader(key, value)) return false;
    if (ERROR_HEADER.test(key) || isMaskedField(key) || texts.some(({ isOpaque }) => isOpaque)) return true;
    const text = value.toString();
    searched += hiddenLength + hidden.length * text.length;
    if (searched > MAX_SEARCHED_CHARACTERS) return true;
    if (text.matchAll(/"([^"\\]+)\\*"\s*:/g).some(([, field = '']) => isMaskedField(field))) return true;
    return hidden.some((secret) => quotes(text, secret) || quotes(secret, text));
  });
}
