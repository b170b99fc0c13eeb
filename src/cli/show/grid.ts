/**
 * Turns the lines of a table into text. On a terminal, cli-table3 aligns them. It is too slow for a table with a row
 * per partition, so it draws the first pages, and the remaining lines are padded to the same text, as in a pipe.
 */
import { createRequire } from 'node:module';
import type CliTable from 'cli-table3';
import { displayWidth } from './width.ts';

/** The number of spaces between columns. */
export const GAP = 2;
const SEPARATOR = ' '.repeat(GAP);
/** The layout of cli-table3 takes quadratic time in the number of lines. */
const PAGE_LINES = 20;
const MAX_DRAWN_LINES = 200;
/**
 * Matches characters other than Latin, common punctuation, Chinese, Japanese and Korean. cli-table3 gives a width to
 * most combining marks, so it would misalign or truncate Thai, for example.
 */
const MAY_BE_MISMEASURED =
  /[^ -~\u00a0-\u00ac\u00ae-\u02ff\u2010-\u2027\u3000-\u3029\u3041-\u3096\u30a0-\u30ff\u4e00-\u9fff\uac00-\ud7a3\uff01-\uff60]/;
const BORDERS = [
  ...['top', 'top-mid', 'top-left', 'top-right', 'bottom', 'bottom-mid', 'bottom-left', 'bottom-right'],
  ...['left', 'left-mid', 'mid', 'mid-mid', 'right', 'right-mid'],
];
const NO_BORDERS = { ...Object.fromEntries(BORDERS.map((name) => [name, ''])), middle: ' ' };

export interface GridCell {
  readonly text: string;
  /** The text with its colour sequences. */
  readonly painted: string;
}

/** One line of the screen. If its last cell is wider than its column, the cell spans the remaining columns. */
export type GridLine = readonly GridCell[];

export interface GridColumn {
  readonly width: number;
  readonly right: boolean;
}

function padLine(line: GridLine, columns: readonly GridColumn[]): string {
  const cells = line.map(({ text, painted }, at) => {
    const { width, right } = columns[at] as GridColumn;
    const padding = ' '.repeat(Math.max(0, width - displayWidth(text)));
    return right ? padding + painted : painted + padding;
  });
  return `${cells.join(SEPARATOR).trimEnd()}\n`;
}

export function padLines(lines: readonly GridLine[], columns: readonly GridColumn[]): string {
  return lines.map((line) => padLine(line, columns)).join('');
}

/** Whether cli-table3 would change the line: it truncates a name that is wider than the whole table. */
function needsPadding(line: GridLine, columns: readonly GridColumn[]): boolean {
  const tableWidth = columns.reduce((sum, { width }) => sum + width + GAP, -GAP);
  return line.some(({ text }) => MAY_BE_MISMEASURED.test(text) || displayWidth(text) > tableWidth);
}

function drawPage(lines: readonly GridLine[], columns: readonly GridColumn[]): string {
  if (lines.some((line) => needsPadding(line, columns))) return padLines(lines, columns);
  // Loaded here, so that commands that draw no table on a terminal do not pay for it.
  const Table: typeof CliTable = createRequire(import.meta.url)('cli-table3');
  const table = new Table({
    chars: NO_BORDERS,
    style: { 'padding-left': 0, 'padding-right': GAP - 1, border: [], compact: true },
    colWidths: columns.map(({ width }) => width + GAP - 1),
  });
  for (const line of lines) {
    const cells = line.map(({ text, painted }, at): CliTable.CellOptions => {
      const { width, right } = columns[at] as GridColumn;
      if (displayWidth(text) > width) return { content: painted, colSpan: columns.length - at };
      return { content: painted, hAlign: right ? 'right' : 'left' };
    });
    table.push(cells);
  }
  const drawn = table.toString().split('\n');
  return drawn.map((line) => `${line.trimEnd()}\n`).join('');
}

export function drawLines(lines: readonly GridLine[], columns: readonly GridColumn[]): string {
  let text = '';
  for (let at = 0; at < Math.min(lines.length, MAX_DRAWN_LINES); at += PAGE_LINES) {
    text += drawPage(lines.slice(at, at + PAGE_LINES), columns);
  }
  return text + padLines(lines.slice(MAX_DRAWN_LINES), columns);
}
