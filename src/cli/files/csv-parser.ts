/**
 * Parses CSV leniently: cells may be quoted or not, and rows may be empty. The separator may be a semicolon, which
 * spreadsheets use in many locales, or a tab, which they use for copied cells.
 */

export type Separator = ',' | ';' | '\t';

export interface CsvRow {
  /** The line at which the row begins, counted from 1. */
  readonly line: number;
  readonly cells: readonly string[];
}

/** Returns the first separator outside quotes. */
function separatorOf(text: string): Separator {
  for (const [found] of text.matchAll(/"[^"]*"|[,;\t]/g)) if (found.length === 1) return found as Separator;
  return ',';
}

/** Matches one cell and its terminator. A quote inside an unquoted cell is an ordinary character. */
function cellPattern(separator: Separator): RegExp {
  const other = separator === '\t' ? '\\t' : separator;
  const blank = separator === '\t' ? ' ' : '[ \\t]';
  return new RegExp(`${blank}*(?:"([^"]*(?:""[^"]*)*)"${blank}*|([^${other}\\r\\n]*))(${other}|\\r\\n|\\n|\\r|$)`, 'y');
}

/**
 * Trims cells and skips empty rows. If `only` is given, no other separator is recognised. Excel's `sep=;` header line
 * is supported.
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
    // The pattern always matches, because any text is a valid unquoted cell.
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
