/** Converts values to cells, and cells to text. */
import { printable } from '../../base/printable.ts';
import type { Cell, Column } from './shown.ts';

export function cellText(cell: Cell, column: Column | undefined): string {
  if (cell === null) return '-';
  if (typeof cell === 'number') return column?.format?.(cell) ?? String(cell);
  return printable(String(cell));
}

/** Nested data becomes JSON. */
export function toCell(value: unknown): Cell {
  const isFlat = Array.isArray(value) ? value.every((item) => typeof item !== 'object') : typeof value !== 'object';
  return isFlat || value === null ? (value as Cell) : JSON.stringify(value);
}

/** A line for `cut` and `read`: plain numbers, tabs between the cells, and escapes for control characters. */
export function tabbedLine(cells: readonly Cell[]): string {
  return `${cells.map((cell) => cellText(cell, undefined)).join('\t')}\n`;
}
