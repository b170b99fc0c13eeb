/** Converts a cell to the text that tables show. */
import { printable } from '../../base/printable.ts';
import type { Cell, Column } from './shown.ts';

export function cellText(cell: Cell, column: Column | undefined): string {
  if (cell === null) return '-';
  if (typeof cell === 'number') return column?.format?.(cell) ?? String(cell);
  return printable(String(cell));
}
