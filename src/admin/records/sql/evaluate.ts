/** Receives the rows of one query, and evaluates it with SQLite. That blocks, so it runs in a child process. */
import { getOrCreate } from '../../../base/maps.ts';
import { LOCAL_ZONE } from '../../../base/time-zone.ts';
import { tryOr } from '../../../base/try-or.ts';
import { isDiskError, openTemporarySqlite, type Sqlite } from '../../../runtime/files/sqlite.ts';
import { ComputedColumns, isComputedColumn } from './computed-columns.ts';
import { DateColumn } from './date-column.ts';
import { ExactSum, isPartialSum } from './exact-sum.ts';
import { valuesOfCell } from './field-cell.ts';
import { withJoinIndexes } from './join-indexes.ts';
import { JSON_FUNCTIONS, type SqlFunction, type SqlValue, toSql } from './json-functions.ts';
import type { Chunk } from './row-chunks.ts';
import type { Sieve } from './simple-select.ts';
import { FIRST_VALUE } from './stored-values.ts';
import type { TableLayout } from './table-layout.ts';
import { type TableSieve, TopicTable } from './topic-table.ts';
import { EXACT_SUM, translate } from './translate.ts';

export interface QueryPlan {
  readonly sql: string;
  readonly topics: readonly string[];
  readonly layout: TableLayout;
  readonly sieves: readonly Sieve[];
  /** The size of the chunks after which a sieve runs. */
  readonly sieveBytes: number;
  /** The directory for the rows that exceed SQLite's cache. Without one, all rows stay in memory. */
  readonly directory: string | undefined;
  /** The time to which ages such as `10m` are relative. */
  readonly nowMs: number;
  readonly maxRows: number;
  readonly maxResultBytes: number;
}

/** Integers beyond 2^53, and decimals that a double cannot hold, are strings, so that they keep their digits. Blobs are hex digits. */
export type ResultCell = string | number | null;

export interface ResultRows {
  readonly columns: string[];
  readonly rows: ResultCell[][];
  /** Whether rows were dropped because of the limit on their number or size. */
  readonly isTruncated: boolean;
  /** For each column that holds values of `date`, by its index: the offset from UTC in each row, such as `+08:00`. */
  readonly dateOffsets?: Record<number, (string | null)[]>;
}

/** A query consists of these requests, in this order. `rows` and `cutoff` may repeat. */
export type QueryRequest =
  | { readonly kind: 'plan'; readonly plan: QueryPlan }
  | { readonly kind: 'rows'; readonly topic: string; readonly chunk: Chunk }
  | { readonly kind: 'cutoff'; readonly topic: string }
  | { readonly kind: 'result' };

export interface QueryResponse {
  readonly result?: ResultRows | undefined;
  readonly cutoffMs?: number | undefined;
  readonly error?: string;
  readonly isDiskError?: boolean;
}

const FUNCTION_OPTIONS = { deterministic: true, useBigIntArguments: true };

function defineFunctions(database: Sqlite): void {
  for (const [name, run] of Object.entries(JSON_FUNCTIONS)) database.function(name, { deterministic: true }, run);
  database.function(FIRST_VALUE, FUNCTION_OPTIONS, (cell) =>
    isPartialSum(cell) ? cell : toSql(valuesOfCell(cell)[0]),
  );
  // Node's types allow only SQL values as the state of an aggregate, but any value works.
  database.aggregate(EXACT_SUM, {
    ...FUNCTION_OPTIONS,
    start: () => new ExactSum(),
    step: (sum: ExactSum, value: SqlValue) => sum.add(value, 1),
    inverse: (sum: ExactSum, value: SqlValue) => sum.add(value, -1),
    result: (sum: ExactSum) => sum.result,
  } as unknown as Parameters<Sqlite['aggregate']>[1]);
}

function cellOf(value: SqlValue): ResultCell {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  return value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value;
}

function readRows(database: Sqlite, sql: string, { maxRows, maxResultBytes }: QueryPlan) {
  const statement = database.prepare(sql);
  statement.setReadBigInts(true);
  statement.setReturnArrays(true);
  const isShown = statement.columns().map(({ column }) => !isComputedColumn(column ?? ''));
  const rows: ResultCell[][] = [];
  let bytes = 0;
  for (const values of statement.iterate()) {
    const row = Object.values(values)
      .filter((_, i) => isShown[i])
      .map(cellOf);
    for (const cell of row) bytes += typeof cell === 'string' ? cell.length : 8;
    if (rows.length === maxRows || bytes > maxResultBytes) return { rows, isTruncated: true };
    rows.push(row);
  }
  return { rows, isTruncated: false };
}

/** Returns the offsets of a column of dates, and removes the marks of repeated times from its cells. */
function takeOffsets(rows: readonly ResultCell[][], column: number, dates: DateColumn): (string | null)[] {
  return rows.map((row) => {
    const offset = dates.offsetOf(row[column]);
    if (offset !== null) row[column] = String(row[column]).trimEnd();
    return offset;
  });
}

class Evaluation {
  readonly tables: ReadonlyMap<string, TopicTable>;
  readonly #plan: QueryPlan;
  readonly #database: Sqlite;
  readonly #dates = new DateColumn();
  readonly #functionNames = new Map<SqlFunction, string>();

  /** Throws if the statement is invalid, so that no topic is read in vain. */
  constructor(plan: QueryPlan) {
    this.#plan = plan;
    this.#database = openTemporarySqlite(plan.directory);
    defineFunctions(this.#database);
    this.tables = new Map(
      plan.topics.map((topic) => [topic, new TopicTable(this.#database, topic, plan.layout, this.#dates)]),
    );
    this.#translate(plan.sql);
    for (const table of this.tables.values()) table.sieve = this.#chooseSieve();
    this.#database.exec('begin');
  }

  result(): ResultRows {
    using database = this.#database;
    for (const table of this.tables.values()) table.finish();
    const computed = new ComputedColumns([...this.tables.values()]);
    const { sql: plain, kinds, columns } = this.#translate(this.#plan.sql);
    const sql = this.tables.size === 0 ? plain : this.#translate(this.#plan.sql, computed).sql;
    computed.fillFor(sql);
    database.exec('commit; pragma query_only = true');
    const { rows, isTruncated } = this.#read(withJoinIndexes(database, sql, computed.equalities), plain);
    const offsets = kinds.flatMap((kind, i) =>
      kind === 'date' ? [[i, takeOffsets(rows, i, this.#dates)] as const] : [],
    );
    return { columns, rows, isTruncated, ...(offsets.length > 0 && { dateOffsets: Object.fromEntries(offsets) }) };
  }

  /** A join repeats rows, so a sum can exceed the total of a topic, and overflow. `plain` adds numbers of any size. */
  #read(sql: string, plain: string) {
    try {
      return readRows(this.#database, sql, this.#plan);
    } catch (error) {
      if ((error as Error).message !== 'integer overflow') throw error;
      return readRows(this.#database, plain, this.#plan);
    }
  }

  #translate(sql: string, computed?: ComputedColumns) {
    const columns = this.#database
      .prepare(sql)
      .columns()
      .map(({ name }) => name);
    // `query_only` does not keep ATTACH and VACUUM INTO from creating files. Neither has result columns.
    if (columns.length === 0) throw new Error('only SELECT statements are supported');
    const define = (run: SqlFunction) =>
      getOrCreate(this.#functionNames, run, () => {
        const name = `kts_${this.#functionNames.size + 1}`;
        this.#database.function(name, FUNCTION_OPTIONS, run);
        return name;
      });
    const { nowMs, layout } = this.#plan;
    const time = { nowMs, zone: LOCAL_ZONE };
    return { columns, ...translate(sql, { columns, layout, dates: this.#dates, define, time, computed }) };
  }

  #chooseSieve(): TableSieve | undefined {
    // The table is still empty, so only an aggregate returns a row.
    const sieve = this.#plan.sieves.find(({ sql }) =>
      tryOr(() => this.#database.prepare(sql).get() === undefined, false),
    );
    if (sieve === undefined) return undefined;
    // The first repeated time changes the translation.
    const translations = new Map<boolean, string>();
    const sql = () => getOrCreate(translations, this.#dates.hasRepeatedTimes, () => this.#translate(sieve.sql).sql);
    return { ...sieve, sql, everyBytes: this.#plan.sieveBytes };
  }
}

/** Returns the handler for the requests of one query. After a failure, it repeats that failure. */
export function queryServer(): (request: QueryRequest) => QueryResponse {
  let evaluation: Evaluation | undefined;
  let failure: QueryResponse | undefined;
  return (request) => {
    if (failure !== undefined) return failure;
    try {
      if (request.kind === 'result') return { result: evaluation?.result() };
      if (request.kind === 'cutoff') return { cutoffMs: evaluation?.tables.get(request.topic)?.cutoffMs() };
      if (request.kind === 'plan') evaluation = new Evaluation(request.plan);
      else evaluation?.tables.get(request.topic)?.add(request.chunk);
      return {};
    } catch (error) {
      failure = { error: (error as Error).message, isDiskError: isDiskError(error) };
      return failure;
    }
  };
}
