/**
 * Detects queries whose result may depend on JSON quotes. A key or value with a string schema is decoded as `"a"`, which
 * SQLite finds equal to neither the field `a` nor the plain key `a`.
 *
 * A column is reported if it holds a JSON string, and the statement does more with it than list or count it, compare
 * it with a literal or pass it to `unquote`.
 */
import { stringContent } from '../../base/json-escapes.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { Chunk } from './row-chunks.ts';
import type { Statement } from './statement.ts';
import type { TableLayout } from './table-layout.ts';
import { is, type Token } from './tokens.ts';

type TextColumn = 'key' | 'msg';

/** The uses of a column in which its quotes do not matter, in the notation of `shapeOf`. */
const UNQUOTED_OR_COUNTED = /(?<= (?:unquote|count) \( (?:distinct )?)COLUMN(?= \) )/g;
const ALIAS = /(?<= (?:as|\)) )COLUMN/g;
const COMPARED =
  /(?<= (?:where|on|having|when|and|or|not|\() )COLUMN (?:(?:[=!<>]+|is(?: not)?) LITERAL|(?:not )?in \((?: LITERAL| ,)+ \))(?= (?!collate )[a-z)]| NEXT | $)/g;
/** An item of the select list, `group by` or `order by`. */
const LISTED = /(?<= (?:select|distinct|by|NEXT) )COLUMN(?= (?:NEXT|from|having|order|limit|asc|desc) | $)/g;

/** Returns the words that may be the topic's name or alias. */
function namesOf(tokens: readonly Token[], topic: string): string[] {
  const name = topic.toLowerCase();
  const aliases = tokens.filter((_, i) => tokens[is(tokens[i - 1], 'as') ? i - 2 : i - 1]?.text === name);
  return [name, ...aliases.map(({ text }) => text)];
}

/** Returns the statement with COLUMN for the topic's column, LITERAL for a literal, and NEXT for a top-level comma. */
function shapeOf({ tokens, tables }: Statement, topic: string, column: TextColumn): string {
  const allNames = new Set([...new Set(tables)].flatMap((table) => namesOf(tokens, table)));
  const otherNames = allNames.difference(new Set(namesOf(tokens, topic)));
  const words = tokens.map((token, i) => {
    if (token.kind === 'string' || token.kind === 'number' || is(token, 'null')) return 'LITERAL';
    const isOfOtherTopic = is(tokens[i - 1], '.') && otherNames.has(tokens[i - 2]?.text ?? '');
    if (token.text === column && !isOfOtherTopic) return 'COLUMN';
    if (is(token, ',') && token.depth === 0) return 'NEXT';
    return token.kind === 'name' ? 'name' : token.text;
  });
  return ` ${words.join(' ')} `.replace(/ \S+ \. COLUMN/g, ' COLUMN');
}

function mayUseQuotes(statement: Statement, topic: string, column: TextColumn): boolean {
  const shape = shapeOf(statement, topic, column)
    .replace(UNQUOTED_OR_COUNTED, 'SAFE')
    .replace(ALIAS, 'SAFE')
    .replace(COMPARED, 'SAFE');
  if (shape.includes(' natural ')) return true;
  // A subquery or a part of a union passes its columns on to other operations, also with `*`.
  const hasSeveralSelects = statement.tokens.filter((token) => is(token, 'select')).length > 1;
  return hasSeveralSelects ? /COLUMN| \* (?:,|NEXT|from) /.test(shape) : shape.replace(LISTED, '').includes('COLUMN');
}

export class QuoteWatch {
  readonly #statement: Statement;
  readonly #layout: TableLayout;
  /** The columns that have held a JSON string, by topic. */
  readonly #quoted = new Map<string, Set<TextColumn>>();

  constructor(statement: Statement, layout: TableLayout) {
    this.#statement = statement;
    this.#layout = layout;
  }

  observe(topic: string, { cells }: Chunk): void {
    const { columns, fields, isMerged } = this.#layout;
    const width = columns.length + fields.length + Number(isMerged);
    const quoted = getOrCreate(this.#quoted, topic, () => new Set());
    for (const column of columns.filter((name) => name === 'key' || name === 'msg')) {
      for (let at = columns.indexOf(column); at < cells.length && !quoted.has(column); at += width) {
        const cell = cells[at];
        if (typeof cell === 'string' && stringContent(cell) !== undefined) quoted.add(column);
      }
    }
  }

  /** Returns the topic's columns whose JSON quotes or escapes can change the result. */
  quotedColumnsOf(topic: string): TextColumn[] {
    const quoted = [...(this.#quoted.get(topic) ?? [])].sort();
    return quoted.filter((column) => mayUseQuotes(this.#statement, topic, column));
  }
}
