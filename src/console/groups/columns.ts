/** The tables of Kafka's tools for groups. */
import { longest } from '../show/longest.ts';

/** Aligns columns with at least the given widths. The last one is padded only when it has a width. */
export function columns(rows: readonly (readonly string[])[], least: readonly number[]): string {
  const widths = least.map((width, i) => (width === 0 ? 0 : Math.max(width, longest(rows.map((row) => row[i] ?? '')))));
  return rows.map((row) => `${row.map((cell, i) => cell.padEnd(widths[i] as number)).join(' ')}\n`).join('');
}
