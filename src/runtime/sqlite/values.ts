/** Converts between JavaScript's values and SQLite's. */
import type { Pointer } from './exports.ts';
import { outOfMemory, type SqliteInstance } from './instance.ts';

/** A bigint is an INTEGER, and a number a REAL. */
export type SqlValue = null | bigint | number | string | Uint8Array;
export type SqlFunction = (...values: SqlValue[]) => SqlValue;

const TYPE = { integer: 1, real: 2, text: 3, null: 5 } as const;
/** SQLITE_TRANSIENT, with which SQLite copies the bytes. */
const COPY = -1;

export function readValue(instance: SqliteInstance, value: Pointer): SqlValue {
  const { exports } = instance;
  const type = exports.sqlite3_value_type(value);
  if (type === TYPE.null) return null;
  if (type === TYPE.integer) return exports.sqlite3_value_int64(value);
  if (type === TYPE.real) return exports.sqlite3_value_double(value);
  const size = exports.sqlite3_value_bytes(value);
  const start = size === 0 ? 0 : exports.sqlite3_value_blob(value) || outOfMemory();
  const { bytes } = instance;
  return type === TYPE.text
    ? bytes.toString('utf8', start, start + size)
    : new Uint8Array(bytes.subarray(start, start + size));
}

/** Returns a result code. The first parameter has the index 1. */
export function bindValue(instance: SqliteInstance, statement: Pointer, index: number, value: SqlValue): number {
  const { exports } = instance;
  if (value === null) return exports.sqlite3_bind_null(statement, index);
  if (typeof value === 'bigint') return exports.sqlite3_bind_int64(statement, index, value);
  if (typeof value === 'number') return exports.sqlite3_bind_double(statement, index, value);
  const size = instance.write(value);
  return typeof value === 'string'
    ? exports.sqlite3_bind_text(statement, index, instance.scratch, size, COPY)
    : exports.sqlite3_bind_blob(statement, index, instance.scratch, size, COPY);
}

/** Sets the result of a function, which is null by default. */
export function returnValue(instance: SqliteInstance, context: Pointer, value: SqlValue): void {
  const { exports } = instance;
  if (typeof value === 'bigint') exports.sqlite3_result_int64(context, value);
  else if (typeof value === 'number') exports.sqlite3_result_double(context, value);
  else if (value !== null) {
    const size = instance.write(value);
    if (typeof value === 'string') exports.sqlite3_result_text(context, instance.scratch, size, COPY);
    else exports.sqlite3_result_blob(context, instance.scratch, size, COPY);
  }
}
