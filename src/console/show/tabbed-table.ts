/** Tables as the younger tools of Kafka print them. */
import { longest } from './longest.ts';

/** Each cell is as wide as its column, and a tab stands behind it, also behind the last one. */
export function tabbedTable(rows: readonly (readonly string[])[]): string[] {
  const widths = (rows[0] ?? []).map((_, at) => longest(rows.map((row) => row[at] as string)));
  return rows.map((row) => row.map((cell, at) => `${cell.padEnd(widths[at] as number)}\t`).join(''));
}
