/** The table layout of Kafka's group tools. */
import { longest } from '../show/longest.ts';

/** Aligns columns to the given minimum widths. A column with width 0 is not padded. */
export function columns(rows: readonly (readonly string[])[], minWidths: readonly number[]): string {
  const widths = minWidths.map((width, i) =>
    width === 0 ? 0 : Math.max(width, longest(rows.map((row) => row[i] ?? ''))),
  );
  return rows.map((row) => `${row.map((cell, i) => cell.padEnd(widths[i] as number)).join(' ')}\n`).join('');
}
