/**
 * Fills the table of one topic. Rows are collected in a second table, from which they are sorted at the end. With a
 * sieve they first pass through the topic's own table, a few megabytes at a time, and only those that matter are kept.
 */
import type { Sqlite } from '../../../runtime/files/sqlite.ts';
import type { DateColumn } from './date-column.ts';
import type { Cell } from './field-cell.ts';
import type { SqlValue } from './json-functions.ts';
import type { Chunk } from './row-chunks.ts';
import type { Sieve } from './simple-select.ts';
import { fieldColumn, type TableLayout, WEIGHT_COLUMN } from './table-layout.ts';

const DEFINITIONS =
  '"partition" integer, "offset" integer, "key" text, msg text, timespan integer, date text collate rtrim, headers text';
const ROWS_PER_INSERT = 64;
const SQLITE_ERROR = 1;
/** The size of the rows that one statement passes to JavaScript functions. */
const STEP_BYTES = 64 << 10;
const MIN_STEP_ROWS = 8;
const IN_STEP = 'where rowid >= ? and rowid < ?';

interface NewColumn {
  readonly name: string;
  readonly expression: string;
  readonly isIndexed: boolean;
}

export interface TableSieve extends Omit<Sieve, 'sql'> {
  /** Returns the translated query of a `Sieve`. */
  readonly sql: () => string;
  /** The sieve runs after chunks of this total size. */
  readonly everyBytes: number;
}

function sqlValueOf(cell: Cell): SqlValue {
  if (typeof cell === 'number') return Number.isSafeInteger(cell) ? BigInt(cell) : cell;
  return cell === null || typeof cell === 'string' ? cell : Buffer.from(cell[0]);
}

export class TopicTable {
  sieve: TableSieve | undefined;
  readonly #database: Sqlite;
  readonly #layout: TableLayout;
  readonly #dates: DateColumn;
  readonly #table: string;
  readonly #kept: string;
  readonly #names: readonly string[];
  readonly #inserts = new Map<number, ReturnType<Sqlite['prepare']>>();
  #unsifted = { rows: 0, bytes: 0 };
  #rankedRows = 0;
  /** The highest average size of the rows of a chunk. */
  #rowBytes = 1;

  constructor(database: Sqlite, topic: string, layout: TableLayout, dates: DateColumn) {
    this.#database = database;
    this.#layout = layout;
    this.#dates = dates;
    this.#table = `"${topic}"`;
    this.#kept = `"kept ${topic}"`;
    const fields = layout.fields.map((_, index) => fieldColumn(index));
    if (layout.isMerged) fields.push(WEIGHT_COLUMN);
    this.#names = [...layout.columns.map((column) => `"${column}"`), ...fields];
    for (const table of [this.#table, this.#kept]) database.exec(`create table ${table} (${[DEFINITIONS, ...fields]})`);
  }

  add({ cells, bytes }: Chunk): void {
    const width = this.#names.length;
    const dateIndex = this.#layout.columns.indexOf('date');
    for (let at = dateIndex; at >= 0 && at < cells.length; at += width)
      cells[at] = this.#dates.valueAt(cells[at] as number);
    for (let at = 0; at < cells.length; ) {
      const rows = cells.length - at >= ROWS_PER_INSERT * width ? ROWS_PER_INSERT : 1;
      const values = new Array<SqlValue>(rows * width);
      for (let i = 0; i < values.length; i++) values[i] = sqlValueOf(cells[at++] as Cell);
      this.#insertOf(rows).run(...values);
    }
    if (cells.length > 0) this.#rowBytes = Math.max(this.#rowBytes, (bytes * width) / cells.length);
    if (this.sieve === undefined) return;
    this.#unsifted.rows += cells.length / width;
    this.#unsifted.bytes += bytes;
    // Ranked rows are sifted again each time, so the new rows must outnumber them.
    if (this.#unsifted.bytes >= this.sieve.everyBytes && this.#unsifted.rows > 4 * this.#rankedRows)
      this.#sift(this.sieve);
  }

  /** Returns the timestamp below which no further row can enter the result, if there is one yet. */
  cutoffMs(): number | undefined {
    if (this.sieve?.newestCount !== undefined && this.#unsifted.rows > 0) this.#sift(this.sieve);
    if (this.#rankedRows !== this.sieve?.newestCount) return undefined;
    const oldest = this.#database.prepare(`select cast(min(timespan) as real) as ms from ${this.#table}`).get();
    return (oldest as { ms: number | null }).ms ?? undefined;
  }

  /** Moves all rows to the topic's table. */
  finish(): void {
    this.#move(this.#table, this.#kept);
    if (this.#layout.isOrdered)
      this.#move(this.#kept, this.#table, 'order by timespan desc, "offset" desc, "partition"');
    else this.#database.exec(`drop table ${this.#table}; alter table ${this.#kept} rename to ${this.#table}`);
  }

  /** Call `finish` first. */
  totalOf(expression: string): number {
    const select = this.#database.prepare(`select total(${expression}) as total from ${this.#table} ${IN_STEP}`);
    return this.#steps().reduce((sum, step) => sum + (select.get(...step) as { total: number }).total, 0);
  }

  /** Call `finish` first. */
  addColumns(columns: readonly NewColumn[]): void {
    const [database, table] = [this.#database, this.#table];
    for (const { name } of columns) database.exec(`alter table ${table} add column ${name}`);
    const assignments = columns.map(({ name, expression }) => `${name} = ${expression}`);
    const update = database.prepare(`update ${table} set ${assignments} ${IN_STEP}`);
    for (const step of this.#steps()) update.run(...step);
    // Two adjacent quoted names form one name. SQLite cannot scan a partial index in place of the table, in another order.
    for (const { name, isIndexed } of columns)
      if (isIndexed) database.exec(`create index ${table}${name} on ${table} (${name}) where ${name} is not null`);
  }

  /** Yields the parameters of `IN_STEP`. */
  *#steps(): Generator<readonly [number, number]> {
    const { last } = this.#database.prepare(`select max(rowid) as last from ${this.#table}`).get() as {
      last: number | null;
    };
    const size = Math.max(MIN_STEP_ROWS, Math.floor(STEP_BYTES / this.#rowBytes));
    for (let first = 1; first <= (last ?? 0); first += size) yield [first, first + size];
  }

  #insertOf(rows: number): ReturnType<Sqlite['prepare']> {
    let insert = this.#inserts.get(rows);
    if (insert === undefined) {
      const tuples = new Array(rows).fill(`(${this.#names.map(() => '?')})`);
      const table = this.sieve === undefined ? this.#kept : this.#table;
      insert = this.#database.prepare(`insert into ${table} (${this.#names}) values ${tuples}`);
      this.#inserts.set(rows, insert);
    }
    return insert;
  }

  #sift({ sql, isRanking }: TableSieve): void {
    this.#unsifted = { rows: 0, bytes: 0 };
    try {
      this.#move(this.#table, this.#kept, `where rowid in (select kts_row from (${sql()}))`);
    } catch (error) {
      if (((error as { errcode?: number }).errcode ?? SQLITE_ERROR) !== SQLITE_ERROR) throw error;
      // An expression has failed, as on malformed JSON. The query may never reach that row, so it gets all rows.
      this.sieve = undefined;
      this.#inserts.clear();
      return;
    }
    if (isRanking) this.#rankedRows = this.#move(this.#kept, this.#table);
  }

  /** Empties a table. Returns the number of rows that the other one has received. */
  #move(from: string, to: string, clause = ''): number {
    this.#database.exec(`insert into ${to} select * from ${from} ${clause}`);
    const { count } = this.#database.prepare('select changes() as count').get() as { count: number };
    this.#database.exec(`delete from ${from}`);
    return count;
  }
}
