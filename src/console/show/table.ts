/** Draws tables without borders, with a bold heading and columns that fit the terminal. */
import { cellText } from './cell-text.ts';
import { listText, narrowText } from './narrow-table.ts';
import type { Paint } from './paint.ts';
import type { Cell, Mark, Sheet } from './shown.ts';
import { displayWidth } from './width.ts';
import { longestWord } from './wrap-words.ts';

const GAP = 2;
const SEPARATOR = ' '.repeat(GAP);
/** Columns do not become narrower than this. */
const MIN_WIDTH = 8;

/** Avoids spreading into Math.max, because a cluster may have more partitions than a call can take arguments. */
function widest(texts: readonly (readonly string[])[], column: number, minimum: number): number {
  return texts.reduce((width, row) => Math.max(width, displayWidth(row[column] as string)), minimum);
}

/** Returns the minimum column widths, which keep numbers and heading words unbroken. */
function minWidths({ columns }: Sheet, texts: readonly (readonly string[])[]): number[] {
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
  /** The width of the terminal; undefined for no limit. */
  readonly columns: number | undefined;
  /** Minimum column widths, used to continue a table that was partly drawn earlier. */
  readonly widths?: readonly number[];
  readonly withoutHead?: boolean;
}

export interface DrawnTable {
  readonly text: string;
  readonly widths: readonly number[];
}

function markOf(sheet: Sheet, cell: Cell, column: number): Mark | undefined {
  return cell === null ? 'dim' : sheet.columns[column]?.mark?.(cell);
}

function drawNarrow(
  sheet: Sheet,
  texts: readonly (readonly string[])[],
  natural: readonly number[],
  { paint, columns = 0, withoutHead = false }: TableOptions,
): DrawnTable {
  const widths = squeeze(natural, minWidths(sheet, texts), columns);
  const rows = texts.map((row, r) =>
    row.map((text, at) => {
      const mark = markOf(sheet, sheet.rows[r]?.[at] as Cell, at);
      return { text, mark, right: sheet.columns[at]?.right ?? false };
    }),
  );
  const heads = sheet.columns.map(({ head, right = false }) => ({ text: head, mark: 'head' as const, right }));
  if (widths === undefined)
    return {
      text: listText(
        heads.map(({ text }) => text),
        rows,
        paint,
      ),
      widths: natural,
    };
  const all = withoutHead ? rows : [heads, ...rows];
  return { text: narrowText(all, { paint, columns, widths, gap: GAP }), widths };
}

export function drawTable(sheet: Sheet, options: TableOptions): DrawnTable {
  const { paint } = options;
  const heads = sheet.columns.map((column) => column.head);
  const texts = sheet.rows.map((row) => row.map((cell, at) => cellText(cell, sheet.columns[at])));
  const widths = heads.map((head, i) => widest(texts, i, Math.max(options.widths?.[i] ?? 0, displayWidth(head))));
  if (total(widths) > (options.columns ?? Number.POSITIVE_INFINITY)) return drawNarrow(sheet, texts, widths, options);
  const line = (cells: readonly string[], markAt: (at: number) => Mark | 'head' | undefined): string => {
    const padded = cells.map((text, at) => {
      const mark = markAt(at);
      const painted = mark === undefined ? text : paint(mark, text);
      const padding = ' '.repeat((widths[at] as number) - displayWidth(text));
      return sheet.columns[at]?.right ? padding + painted : painted + padding;
    });
    return `${padded.join(SEPARATOR).trimEnd()}\n`;
  };
  const head = options.withoutHead ? '' : line(heads, () => 'head');
  const body = texts.map((row, r) => line(row, (at) => markOf(sheet, sheet.rows[r]?.[at] as Cell, at)));
  return { text: head + body.join(''), widths };
}
