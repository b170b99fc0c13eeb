/** Runs one query over loaded records in an in-memory SQLite database. It blocks, so it runs in a child process. */
import { LOCAL_ZONE } from '../../../base/time-zone.ts';
import { openSqlite, type Sqlite } from '../../../runtime/files/sqlite.ts';
import { DateColumn } from './date-column.ts';
import { ExactSum } from './exact-sum.ts';
import { JSON_FUNCTIONS, type SqlFunction, type SqlValue } from './json-functions.ts';
import type { TableRow } from './load-table.ts';
import { EXACT_SUM, translate } from './translate.ts';

export interface QueryRequest {
  readonly sql: string;
  readonly tables: ReadonlyMap<string, readonly TableRow[]>;
  /** Whether the statement reads the column `date`. */
  readonly usesDate: boolean;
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

export type QueryResponse = ResultRows | { readonly error: string };

const COLUMNS =
  '"partition" integer, "offset" integer, "key" text, msg text, timespan integer, date text collate rtrim, headers text';
const FUNCTION_OPTIONS = { deterministic: true, useBigIntArguments: true };

function defineFunctions(database: Sqlite): void {
  for (const [name, run] of Object.entries(JSON_FUNCTIONS)) database.function(name, { deterministic: true }, run);
  // Node's types allow only SQL values as the state of an aggregate, but any value works.
  database.aggregate(EXACT_SUM, {
    ...FUNCTION_OPTIONS,
    start: () => new ExactSum(),
    step: (sum: ExactSum, value: SqlValue) => sum.add(value, 1),
    inverse: (sum: ExactSum, value: SqlValue) => sum.add(value, -1),
    result: (sum: ExactSum) => sum.result,
  } as unknown as Parameters<Sqlite['aggregate']>[1]);
}

function loadTables(database: Sqlite, { tables, usesDate }: QueryRequest, dates: DateColumn): void {
  database.exec('pragma temp_store = memory; begin');
  for (const [topic, rows] of tables) {
    database.exec(`create table "${topic}" (${COLUMNS})`);
    const insert = database.prepare(`insert into "${topic}" values (?, ?, ?, ?, ?, ?, ?)`);
    for (const [partition, offset, timespan, key, msg, headers] of rows) {
      insert.run(partition, offset, key, msg, timespan, usesDate ? dates.valueAt(timespan) : null, headers);
    }
  }
  database.exec('commit; pragma query_only = true');
}

function cellOf(value: SqlValue): ResultCell {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  return value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value;
}

function readRows(database: Sqlite, sql: string, { maxRows, maxResultBytes }: QueryRequest) {
  const statement = database.prepare(sql);
  statement.setReadBigInts(true);
  statement.setReturnArrays(true);
  const rows: ResultCell[][] = [];
  let bytes = 0;
  for (const values of statement.iterate()) {
    const row = Object.values(values).map(cellOf);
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

export function evaluate(request: QueryRequest): QueryResponse {
  try {
    using database = openSqlite(':memory:');
    const dates = new DateColumn();
    defineFunctions(database);
    loadTables(database, request, dates);
    const columns = database
      .prepare(request.sql)
      .columns()
      .map(({ name }) => name);
    // `query_only` does not keep ATTACH and VACUUM INTO from creating files. Neither has result columns.
    if (columns.length === 0) return { error: 'only SELECT statements are supported' };
    let count = 0;
    const define = (run: SqlFunction) => {
      database.function(`kts_${++count}`, FUNCTION_OPTIONS, run);
      return `kts_${count}`;
    };
    const time = { nowMs: request.nowMs, zone: LOCAL_ZONE };
    const { sql, kinds } = translate(request.sql, { columns, dates, define, time });
    const { rows, isTruncated } = readRows(database, sql, request);
    const offsets = kinds.flatMap((kind, i) => (kind === 'date' ? [[i, takeOffsets(rows, i, dates)] as const] : []));
    return { columns, rows, isTruncated, ...(offsets.length > 0 && { dateOffsets: Object.fromEntries(offsets) }) };
  } catch (error) {
    return { error: (error as Error).message };
  }
}
