/** Formats tables like Kafka's newer tools. */
import { longest } from './longest.ts';

/** Pads each cell to the width of its column and appends a tab, including after the last cell. */
export function tabbedTable(rows: readonly (readonly string[])[]): string[] {
  const widths = (rows[0] ?? []).map((_, at) => longest(rows.map((row) => row[at] as string)));
  return rows.map((row) => row.map((cell, at) => `${cell.padEnd(widths[at] as number)}\t`).join(''));
}
