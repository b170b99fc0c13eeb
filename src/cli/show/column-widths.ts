/** Fits the columns of a table into a terminal. Sentences wrap before a name loses the room that it needs. */
import { GAP } from './grid.ts';
import type { Column } from './shown.ts';
import { displayWidth } from './width.ts';
import { longestWord } from './wrap-words.ts';

/** Columns do not become narrower than this. */
const MIN_WIDTH = 8;
/** Wrapped text is hard to read in a narrower column. */
const READABLE_WIDTH = 16;
/** Matches topics, ids, addresses, paths and times. */
const NAME = /^[\w.:/@+*-]{1,255}$/;

/** Matches short runs of ASCII between spaces, and the words within longer runs, such as JSON. */
const WORDS = /(?<!\S)[!-~]{1,20}(?!\S)|"?(?<![a-zA-Z])[a-zA-Z]{1,20}(?![a-zA-Z])/g;

export type Texts = readonly (readonly string[])[];

/** A name is never broken, so that it can be copied. */
export function isName(text: string): boolean {
  return NAME.test(text);
}

/** Avoids spreading into Math.max, because a cluster may have more partitions than a call can take arguments. */
export function widest(texts: Texts, column: number, minimum: number): number {
  return texts.reduce((width, row) => Math.max(width, displayWidth(row[column] as string)), minimum);
}

/** A column of width 0 is not drawn. */
export function totalWidth(widths: readonly number[]): number {
  return widths.reduce((sum, width) => (width === 0 ? sum : sum + width + GAP), -GAP);
}

/** Shrinks the widest columns first. The minimum widths must fit. */
function squeeze(natural: readonly number[], minimum: readonly number[], available: number): number[] {
  // Clamp first, because the loop shrinks by one column per step and a record may have millions of characters.
  const widths = natural.map((width, at) => (minimum[at] === 0 ? 0 : Math.min(width, available)));
  while (totalWidth(widths) > available) {
    const open = widths.map((width, at) => (width > (minimum[at] as number) ? width : 0));
    const at = open.indexOf(Math.max(...open));
    widths[at] = (widths[at] as number) - 1;
  }
  return widths;
}

/** Also finds the names in a list such as `orders:0 payments:1`. */
function longestNameIn(text: string): number {
  return text.split(' ').reduce((most, word) => Math.max(most, isName(word) ? word.length : 0), 0);
}

/** A name that does not fit is moved out of its column, so only the words of other cells need room. */
function widestWordIn(text: string): number {
  return isName(text) ? 0 : (text.match(WORDS) ?? []).reduce((most, word) => Math.max(most, word.length), 0);
}

/** `minimum` keeps numbers and words unbroken. `preferred` also keeps names in the column. */
function limitsOf({ head, right }: Column, texts: Texts, at: number) {
  const width = widest(texts, at, 0);
  const cells = texts.map((row) => row[at] as string).filter((text) => text !== '' && text !== '-');
  const isNumber = right || cells.every((text) => /^[\d.-]+$/.test(text));
  const least = isNumber ? width : cells.reduce((most, text) => Math.max(most, widestWordIn(text)), MIN_WIDTH);
  const minimum = Math.max(1, longestWord(head), Math.min(width, least));
  const longestName = cells.reduce((most, text) => Math.max(most, longestNameIn(text)), 0);
  const shortestName = cells.reduce((least, text) => Math.min(least, isName(text) ? text.length : 0), width);
  return { minimum, shortestName, preferred: Math.max(minimum, longestName, Math.min(width, READABLE_WIDTH)) };
}

/**
 * Returns undefined if the columns cannot fit. With `mayRemove`, optional columns get width 0 as necessary, and so does
 * a column in which none of its names fits. A natural width of 0 is kept.
 */
export function fitWidths(
  columns: readonly Column[],
  texts: Texts,
  natural: readonly number[],
  { available, mayRemove }: { readonly available: number; readonly mayRemove: boolean },
): number[] | undefined {
  const limits = columns.map((column, at) => ({ at, ...limitsOf(column, texts, at) }));
  const widths = limits.map(({ at, preferred }) => (natural[at] === 0 ? 0 : preferred));
  const widestFirst = limits.toSorted((a, b) => b.preferred - a.preferred);
  for (const { at } of widestFirst)
    if (mayRemove && columns[at]?.isOptional && totalWidth(widths) > available) widths[at] = 0;
  for (const { at, minimum, preferred, shortestName } of widestFirst) {
    const excess = totalWidth(widths) - available;
    if (excess <= 0 || widths[at] === 0) continue;
    const width = Math.max(minimum, preferred - excess);
    widths[at] = mayRemove && at > 0 && shortestName > width ? 0 : width;
  }
  return totalWidth(widths) > available ? undefined : squeeze(natural, widths, available);
}
