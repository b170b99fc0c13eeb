/**
 * Draws tables without borders, with a bold heading. On a terminal, the columns shrink to fit and their cells wrap. A
 * name that is too long for its column stays unbroken, so that it can be copied, and its row continues on the next line.
 */
import { cellText } from './cell-text.ts';
import { drawLines, GAP, type GridCell, type GridLine, padLines } from './grid.ts';
import type { Paint } from './paint.ts';
import type { Cell, Sheet } from './shown.ts';
import { displayWidth } from './width.ts';
import { longestWord, wrapCell } from './wrap-words.ts';

/** Columns do not become narrower than this. */
const MIN_WIDTH = 8;
/** Matches topics, ids, addresses, paths and times. */
const NAME = /^[\w.:/@+*-]+$/;
const MAX_NAME_LENGTH = 255;
const EMPTY: GridCell = { text: '', painted: '' };

type Style = Parameters<Paint>[0] | undefined;
type Texts = readonly (readonly string[])[];

/** Avoids spreading into Math.max, because a cluster may have more partitions than a call can take arguments. */
function widest(texts: Texts, column: number, minimum: number): number {
  return texts.reduce((width, row) => Math.max(width, displayWidth(row[column] as string)), minimum);
}

/** Returns the minimum column widths, which keep numbers and heading words unbroken. */
function minWidths({ columns }: Sheet, texts: Texts): number[] {
  return columns.map(({ head, right }, at) => {
    const width = widest(texts, at, 0);
    const isNumber = right || texts.every((row) => /^[\d.-]+$/.test(row[at] as string));
    return Math.max(longestWord(head), isNumber ? width : Math.min(width, MIN_WIDTH));
  });
}

function total(widths: readonly number[]): number {
  return widths.reduce((sum, width) => sum + width + GAP, -GAP);
}

/** Shrinks the widest columns first until the table fits. Returns undefined if it cannot fit. */
function squeeze(natural: readonly number[], minimum: readonly number[], available: number): number[] | undefined {
  if (total(minimum) > available) return undefined;
  // Clamp first, because the loop shrinks by one column per step and a record may have millions of characters.
  const widths = natural.map((width) => Math.min(width, available));
  while (total(widths) > available) {
    const open = widths.flatMap((width, at) => (width > (minimum[at] as number) ? [width] : []));
    const at = widths.findIndex((width, i) => width === Math.max(...open) && width > (minimum[i] as number));
    widths[at] = (widths[at] as number) - 1;
  }
  return widths;
}

export interface TableOptions {
  readonly paint: Paint;
  /** The width of the terminal; undefined in a pipe. */
  readonly columns: number | undefined;
  /** Minimum column widths, used to continue a table that was partly drawn earlier. */
  readonly widths?: readonly number[];
  readonly withoutHead?: boolean;
}

export interface DrawnTable {
  readonly text: string;
  readonly widths: readonly number[];
}

function styleOf(sheet: Sheet, cell: Cell, column: number): Style {
  return cell === null ? 'dim' : sheet.columns[column]?.mark?.(cell);
}

/** Returns the column in which an unbroken name starts: `at`, or an earlier one if it must. -1 if the text may wrap. */
function startOfName(text: string, at: number, widths: readonly number[]): number {
  if (text.length <= (widths[at] as number) || !NAME.test(text)) return -1;
  const start = widths.findLastIndex((_, column) => column <= at && total(widths.slice(column)) >= text.length);
  // The terminal wraps a name that is wider than itself. In the last column, such a text is more likely a value.
  return start < 0 && at < widths.length - 1 && text.length <= MAX_NAME_LENGTH ? 0 : start;
}

/** Returns the lines of one row. Each line of a cell is painted on its own, so that its colour ends with the line. */
function wrapRow(
  texts: readonly string[],
  widths: readonly number[],
  cellOf: (text: string, at: number) => GridCell,
): GridLine[] {
  const lines: GridCell[][] = [];
  const put = (line: number, column: number, cell: GridCell): void => {
    lines[line] ??= [];
    while (lines[line].length < column) lines[line].push(EMPTY);
    lines[line].push(cell);
  };
  let top = 0;
  for (const [at, text] of texts.entries()) {
    const start = startOfName(text, at, widths);
    if (start >= 0) {
      if (start < at) top = lines.length;
      put(top++, start, cellOf(text, at));
    } else if (text !== '' || at === 0) {
      for (const [more, part] of wrapCell(text, widths[at] as number).entries()) put(top + more, at, cellOf(part, at));
    }
  }
  return lines;
}

/** Prints each cell on its own line, for terminals that are too narrow for columns. */
function listText(heads: readonly string[], rows: readonly GridLine[], paint: Paint): string {
  const width = Math.max(...heads.map(displayWidth));
  const labels = heads.map((head) => paint('head', head) + ' '.repeat(width - displayWidth(head) + GAP));
  return rows.map((cells) => cells.map(({ painted }, at) => `${labels[at]}${painted}\n`).join('')).join('\n');
}

export function drawTable(sheet: Sheet, options: TableOptions): DrawnTable {
  const { paint, columns, withoutHead } = options;
  const heads = sheet.columns.map((column) => column.head);
  const texts = sheet.rows.map((row) => row.map((cell, at) => cellText(cell, sheet.columns[at])));
  const natural = heads.map((head, i) => widest(texts, i, Math.max(options.widths?.[i] ?? 0, displayWidth(head))));
  const headCell = (text: string): GridCell => ({ text, painted: paint('head', text) });
  const cellsOf = (row: number) => (text: string, at: number) => {
    const style = styleOf(sheet, sheet.rows[row]?.[at] as Cell, at);
    return { text, painted: style === undefined ? text : paint(style, text) };
  };
  const fits = columns === undefined || total(natural) <= columns;
  const widths = fits ? natural : squeeze(natural, minWidths(sheet, texts), columns);
  if (widths === undefined) {
    const rows = texts.map((row, r) => row.map(cellsOf(r)));
    return { text: listText(heads, rows, paint), widths: natural };
  }
  const linesOf = (row: readonly string[], cellOf: (text: string, at: number) => GridCell) =>
    fits ? [row.map(cellOf)] : wrapRow(row, widths, cellOf);
  const lines = (withoutHead ? [] : linesOf(heads, headCell)).concat(
    texts.flatMap((row, r) => linesOf(row, cellsOf(r))),
  );
  const grid = widths.map((width, at) => ({ width, right: sheet.columns[at]?.right ?? false }));
  // A continued table may be a stream of millions of records.
  return { text: columns === undefined || withoutHead ? padLines(lines, grid) : drawLines(lines, grid), widths };
}
