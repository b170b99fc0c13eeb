/**
 * Parses YAML text into js-yaml's flat list of events. The list takes about 100 bytes per node and cannot be read in
 * parts, so the size of the text and its number of nodes are bounded before it is parsed.
 */

import { EVENT_ID, type Event, parseEvents, YAMLException } from 'js-yaml';
import { excerpt } from '../../base/excerpt.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { countText } from '../../base/plural.ts';
import { fileError, type Position } from './file-error.ts';

export const MAX_FILE_BYTES = 8 << 20;
export const MAX_INDICATORS = 1_000_000;
export const MAX_NESTING = 32;

const SPLIT_HINT = 'check that this is the right file, or split it into smaller files';
/** Every list item, map entry and further document needs one of these. Those in comments and strings count too. */
const INDICATOR = /[,:?[{]|-(?!\S)|^\.\.\./gm;
/** The position before a closing bracket that starts a line. */
const CLOSING_LINE = /^ *(?=[\]}])/gm;
const INNER_TABS = /(?<=\S) *\t[ \t]*/g;
/** Replacements for the parser's messages that do not name the likely mistake. */
const REASONS: ReadonlyMap<string, string> = new Map([
  ['deficient indentation', 'the line is not indented enough, or a bracket or quote before it is not closed'],
  ['end of the stream or a document separator is expected', "expected 'name: value' on this line or the one before it"],
]);

export interface YamlEvents {
  /** The text that the offsets of the events refer to. It has the same lines as the file. */
  readonly source: string;
  readonly events: readonly Event[];
}

export function tooLargeError(file: string): KtsError {
  return new KtsError(`${file} is larger than the limit of ${MAX_FILE_BYTES >> 20} MiB`, {
    exitCode: EXIT.usage,
    hint: SPLIT_HINT,
  });
}

function checkIndicators(text: string, file: string): void {
  const pattern = new RegExp(INDICATOR);
  for (let count = 0; pattern.test(text); count++) {
    if (count < MAX_INDICATORS) continue;
    const limit = countText(MAX_INDICATORS);
    throw new KtsError(`${file} has more than the limit of ${limit} list items and keys`, {
      exitCode: EXIT.usage,
      hint: SPLIT_HINT,
    });
  }
}

export function nestingError(at: Position): KtsError {
  return fileError(at, `the nesting exceeds the limit of ${MAX_NESTING} levels`);
}

function eventsOf(source: string): YamlEvents {
  // The parser takes a tab between items in brackets for indentation. Values are read from `source`, which keeps them.
  const spaced = source.includes('\t') ? source.replace(INNER_TABS, ({ length }) => ' '.repeat(length)) : source;
  // The parser's depth also counts a scalar, and the attempt to read a node as a key. The tree checks the exact limit.
  return { source, events: parseEvents(spaced, { maxDepth: MAX_NESTING + 3 }) };
}

function withSpacesAt(text: string, offsets: readonly number[]): string {
  return [0, ...offsets].map((start, i) => text.slice(start, offsets[i])).join(' ');
}

/**
 * People often close a list in brackets on a line of its own, below its key. YAML requires one more space there, but
 * most parsers do not. Lines within a scalar, which a space would change, are left as they are.
 */
function withClosingLinesIndented(text: string): YamlEvents {
  const offsets = Array.from(text.matchAll(CLOSING_LINE), (match) => match.index + match[0].length);
  const indented = eventsOf(withSpacesAt(text, offsets));
  const scalars = indented.events.filter((event) => event.type === EVENT_ID.SCALAR);
  let next = 0;
  const outside = offsets.filter((offset, inserted) => {
    while ((scalars[next]?.valueEnd ?? Number.POSITIVE_INFINITY) <= offset + inserted) next++;
    return (scalars[next]?.valueStart ?? Number.POSITIVE_INFINITY) > offset + inserted;
  });
  return outside.length === offsets.length ? indented : eventsOf(withSpacesAt(text, outside));
}

function parseLeniently(text: string): YamlEvents {
  try {
    return eventsOf(text);
  } catch (error) {
    const isAtBracket = error instanceof YAMLException && /[\]}]/.test(text.charAt(error.mark?.position ?? -1));
    if (isAtBracket) return withClosingLinesIndented(text);
    throw error;
  }
}

function hintFor(reason: string, text: string): string | undefined {
  if (reason.startsWith('name of an alias')) return "quote a value that starts with *, as in '*'";
  if (/^```/m.test(text)) return 'remove the Markdown code fences (```)';
  return text.includes('\u00a0') ? 'the file contains no-break spaces; replace them with spaces' : undefined;
}

function syntaxError({ reason, mark }: YAMLException, text: string, file: string): KtsError {
  const at = { file, line: (mark?.line ?? 0) + 1 };
  if (reason.includes('maxDepth')) return nestingError(at);
  return fileError(at, `invalid YAML: ${REASONS.get(reason) ?? excerpt(reason, 120)}`, hintFor(reason, text));
}

/** `file` is the name for error messages. */
export function parseYamlEvents(text: string, file: string): YamlEvents {
  if (text.length > MAX_FILE_BYTES) throw tooLargeError(file);
  checkIndicators(text, file);
  try {
    return parseLeniently(text);
  } catch (error) {
    throw error instanceof YAMLException ? syntaxError(error, text, file) : error;
  }
}
