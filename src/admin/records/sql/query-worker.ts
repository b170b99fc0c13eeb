/** The child process that runs one query in an in-memory SQLite database. */
import { DatabaseSync, type SQLInputValue, type SQLOutputValue } from 'node:sqlite';
import { serveChildTask } from '../../../runtime/child-task.ts';
import { jsonText, parseJson, parsePath, valuesAt } from '../json-path.ts';
import type { TableRow } from './load-table.ts';

export interface QueryRequest {
  readonly sql: string;
  readonly tables: ReadonlyMap<string, readonly TableRow[]>;
  readonly maxRows: number;
  readonly maxResultBytes: number;
}

/** Integers beyond 2^53 are strings, so that they keep their digits. Blobs are hex digits. */
export type ResultCell = string | number | null;

export interface ResultRows {
  readonly columns: string[];
  readonly rows: ResultCell[][];
  /** Whether rows were dropped because of the limit on their number or size. */
  readonly isTruncated: boolean;
}

export type QueryResponse = ResultRows | { readonly error: string };

/** `date` is not deterministic because of the time zone, so it cannot be a generated column. */
const COLUMNS =
  '"partition" integer, "offset" integer, "key" text, msg text, timespan integer, date text, headers text';
const VALUES = "?, ?, ?, ?, ?, datetime(? / 1000, 'unixepoch', 'localtime'), ?";

/** A query often reads several fields of the same message in a row. */
let lastParsed: { readonly text: unknown; readonly document: unknown } | undefined;

function documentOf(text: SQLOutputValue): unknown {
  if (lastParsed?.text !== text)
    lastParsed = { text, document: typeof text === 'string' ? parseJson(text) : undefined };
  return lastParsed?.document;
}

/** `path` is a field name, which may contain any character, or a path such as `items[0].sku`. */
function fieldsOf(document: unknown, path: string): unknown[] {
  const direct = valuesAt(document, [path]);
  if (direct.length > 0) return direct;
  const text = /^\$?[.[]/.test(path) ? path.replace(/^\$/, '') : `.${path}`;
  const { steps, end } = parsePath(text, 0);
  return end === text.length ? valuesAt(document, steps) : [];
}

function sqlValue(value: unknown): SQLInputValue {
  if (value === undefined || value === null) return null;
  if (typeof value === 'number') return Number.isSafeInteger(value) ? BigInt(value) : value;
  if (typeof value === 'bigint') return BigInt.asIntN(64, value) === value ? value : String(value);
  return typeof value === 'string' ? value : jsonText(value);
}

function openDatabase(tables: QueryRequest['tables']): DatabaseSync {
  const database = new DatabaseSync(':memory:');
  const pure = { deterministic: true };
  database.function('json', pure, (text, path) => sqlValue(fieldsOf(documentOf(text), String(path))[0]));
  database.function('jsons', pure, (text, path) => {
    const items = documentOf(text);
    return Array.isArray(items) ? jsonText(items.flatMap((item) => fieldsOf(item, String(path)))) : null;
  });
  database.exec('pragma temp_store = memory; begin');
  for (const [topic, rows] of tables) {
    database.exec(`create table "${topic}" (${COLUMNS})`);
    const insert = database.prepare(`insert into "${topic}" values (${VALUES})`);
    for (const [partition, offset, timespan, key, msg, headers] of rows) {
      insert.run(partition, offset, key, msg, timespan, timespan, headers);
    }
  }
  database.exec('commit; pragma query_only = true');
  return database;
}

function cellOf(value: SQLOutputValue): ResultCell {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  return value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value;
}

function execute({ sql, tables, maxRows, maxResultBytes }: QueryRequest): QueryResponse {
  try {
    using database = openDatabase(tables);
    const statement = database.prepare(sql);
    statement.setReadBigInts(true);
    statement.setReturnArrays(true);
    const columns = statement.columns().map(({ name }) => name);
    // `query_only` does not keep ATTACH and VACUUM INTO from creating files. Neither has result columns.
    if (columns.length === 0) return { error: 'only SELECT statements are supported' };
    const rows: ResultCell[][] = [];
    let bytes = 0;
    for (const values of statement.iterate()) {
      const row = Object.values(values).map(cellOf);
      for (const cell of row) bytes += typeof cell === 'string' ? cell.length : 8;
      if (rows.length === maxRows || bytes > maxResultBytes) return { columns, rows, isTruncated: true };
      rows.push(row);
    }
    return { columns, rows, isTruncated: false };
  } catch (error) {
    return { error: (error as Error).message };
  }
}

serveChildTask(execute);
