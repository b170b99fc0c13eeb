/**
 * Writes CSV as in RFC 4180, but with line feeds. A missing value is an empty cell and an empty string is a quoted empty
 * cell, so that readers can distinguish them. Text that a spreadsheet would evaluate as a formula gets a leading
 * apostrophe, unless the user asks for raw output with --raw-csv.
 */

type Cell = string | number | boolean | null | readonly (string | number)[];

const FORMULA = /^\s*[=+\-@]./s;
const NUMBER = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
/** Spreadsheets in some locales also split at semicolons and tabs, which must not expose a formula. */
const NEEDS_QUOTES = /[",\r\n]|^\s|\s$|[;\t]\s*[=+\-@]/;

export function isFormula(text: string): boolean {
  return FORMULA.test(text) && !NUMBER.test(text);
}

export function csvCell(cell: Cell, isRaw: boolean): string {
  if (cell === null) return '';
  if (typeof cell === 'number' || typeof cell === 'boolean') return String(cell);
  const plain = typeof cell === 'string' ? cell : cell.join(' ');
  const isText = typeof cell === 'string' || cell.some((item) => typeof item === 'string');
  const text = !isRaw && isText && isFormula(plain) ? `'${plain}` : plain;
  return text === '' || NEEDS_QUOTES.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** Formats one row, including its line feed. */
export function csvLine(cells: readonly Cell[], isRaw = false): string {
  return `${cells.map((cell) => csvCell(cell, isRaw)).join(',')}\n`;
}

/** Removes the apostrophe that guards a formula, for commands that read the CSV output of another command. */
export function withoutFormulaGuard(cell: string): string {
  return cell.startsWith("'") && isFormula(cell.slice(1)) ? cell.slice(1) : cell;
}
