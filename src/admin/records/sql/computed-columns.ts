/**
 * Calls JavaScript functions on the stored rows before the query runs, a few thousand rows at a time. Node's SQLite keeps
 * the arguments and the result of every call in memory until a statement returns a row. A query that made these calls
 * itself, while it groups, sorts or joins, would therefore need memory in proportion to its rows.
 */
import { getOrCreate } from '../../../base/maps.ts';
import type { TopicTable } from './topic-table.ts';

/** Further expressions stay in the query, which may not need them for every row. */
const MAX_COLUMNS = 64;
const PREFIX = 'kts computed ';

export const isComputedColumn = (name: string): boolean => name.startsWith(PREFIX);

/** Expressions refer to the columns of one row, without a table name. They apply to the tables of all topics. */
export class ComputedColumns {
  /** The equalities of indexed columns. See `IndexedForms`. */
  readonly equalities: Map<string, readonly string[]> = new Map();
  readonly #tables: readonly TopicTable[];
  readonly #names = new Map<string, string>();
  readonly #indexed = new Set<string>();
  readonly #filled = new Set<string>();
  readonly #totals = new Map<string, number>();

  constructor(tables: readonly TopicTable[]) {
    this.#tables = tables;
  }

  /** Returns the quoted name of the column that will hold the expression's values, unless there are too many. */
  nameOf(expression: string): string | undefined {
    if (this.#names.size === MAX_COLUMNS) return this.#names.get(expression);
    return getOrCreate(this.#names, expression, () => `"${PREFIX}${this.#names.size}"`);
  }

  addIndex(name: string): void {
    this.#indexed.add(name);
  }

  /** Returns the sum of an expression over all rows. For a condition, that is the number of rows that meet it. */
  totalOf(expression: string): number {
    this.fillFor(expression);
    return getOrCreate(this.#totals, expression, () =>
      this.#tables.reduce((sum, table) => sum + table.totalOf(expression), 0),
    );
  }

  /** Creates and fills the columns that a statement or an expression uses. */
  fillFor(sql: string): void {
    const columns = [...this.#names]
      .filter(([, name]) => sql.includes(name) && !this.#filled.has(name))
      .map(([expression, name]) => ({ name, expression, isIndexed: this.#indexed.has(name) }));
    for (const { name } of columns) this.#filled.add(name);
    if (columns.length > 0) for (const table of this.#tables) table.addColumns(columns);
  }
}
