/**
 * Parses CSV files as people have them: with or without quotation marks, and with empty rows. In half of the world
 * spreadsheets separate cells with semicolons, and copied cells have tabs.
 */

export type Separator = ',' | ';' | '\t';

export interface CsvRow {
  /** The line at which the row begins, counted from 1. */
  readonly line: number;
  readonly cells: readonly string[];
}

/** The first separator outside of quotation marks. */
function separatorOf(text: string): Separator {
  for (const [found] of text.matchAll(/"[^"]*"|[,;\t]/g)) if (found.length === 1) return found as Separator;
  return ',';
}

/** Matches one cell and its end. A quotation mark within a word is an ordinary character. */
function cellPattern(separator: Separator): RegExp {
  const other = separator === '\t' ? '\\t' : separator;
  const blank = separator === '\t' ? ' ' : '[ \\t]';
  return new RegExp(`${blank}*(?:"([^"]*(?:""[^"]*)*)"${blank}*|([^${other}\\r\\n]*))(${other}|\\r\\n|\\n|\\r|$)`, 'y');
}

/**
 * Removes blanks around cells, and leaves out empty rows. With `only` no other separator is recognised. Excel's first
 * line `sep=;` is supported.
 */
export function parseCsv(text: string, only?: Separator): CsvRow[] {
  const named = only === undefined ? /^sep=([,;\t])\r?\n/.exec(text) : null;
  const separator = only ?? (named?.[1] as Separator | undefined) ?? separatorOf(text);
  const pattern = cellPattern(separator);
  const rows: CsvRow[] = [];
  let cells: string[] = [];
  let line = named === null ? 1 : 2;
  let start = line;
  pattern.lastIndex = named?.[0].length ?? 0;
  while (pattern.lastIndex < text.length || cells.length > 0) {
    // A cell without quotation marks is taken as it is.
    const [whole, quoted, plain = '', end] = pattern.exec(text) as RegExpExecArray;
    cells.push((quoted?.replaceAll('""', '"') ?? plain).trim());
    line += whole.split(/\r\n|\r|\n/).length - 1;
    if (end === separator) continue;
    if (cells.some((cell) => cell !== '')) rows.push({ line: start, cells });
    cells = [];
    start = line;
    if (end === '') break;
  }
  return rows;
}
