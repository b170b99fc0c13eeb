/** The table layout of Kafka's group tools. */
import { longest } from '../show/longest.ts';
import type { Cell, Sheet } from '../show/shown.ts';

/** Aligns columns to the given minimum widths. A column with width 0 is not padded. */
export function columns(rows: readonly (readonly string[])[], minWidths: readonly number[]): string {
  const widths = minWidths.map((width, i) =>
    width === 0 ? 0 : Math.max(width, longest(rows.map((row) => row[i] ?? ''))),
  );
  return rows.map((row) => `${row.map((cell, i) => cell.padEnd(widths[i] as number)).join(' ')}\n`).join('');
}

/** The offsets, members or state of one group. */
export interface PartTable {
  readonly heads: readonly string[];
  readonly minWidths: readonly number[];
  readonly rows: readonly (readonly Cell[])[];
}

export function partText({ heads, minWidths, rows }: PartTable): string {
  const texts = rows.map((row) => row.map((cell) => (cell === null ? '-' : String(cell))));
  return columns([heads, ...texts], minWidths);
}

/** Joins the tables of several groups. */
export function partSheet(tables: readonly PartTable[]): Sheet {
  const keyOf = (head: string) => head.toLowerCase().replace(/\W+/g, '_').replace(/^_|_$/g, '');
  return {
    columns: (tables[0]?.heads ?? []).map((head) => ({ head, key: keyOf(head) })),
    rows: tables.flatMap(({ rows }) => rows),
  };
}
