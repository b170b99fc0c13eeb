/** The functions of SQLite's WebAssembly build that kts calls. See https://sqlite.org/c3ref/funclist.html. */

/** A position in the memory of an instance. */
export type Pointer = number;

export interface SqliteExports {
  readonly __indirect_function_table: { grow(count: number, value: unknown): number };
  __wasm_call_ctors(): void;
  _emscripten_stack_restore(top: Pointer): void;
  malloc(size: number): Pointer;
  free(memory: Pointer): void;

  sqlite3_vfs_register(vfs: Pointer, isDefault: number): number;
  sqlite3_open(name: Pointer, database: Pointer): number;
  sqlite3_errmsg(database: Pointer): Pointer;
  sqlite3_changes(database: Pointer): number;

  sqlite3_prepare_v2(database: Pointer, sql: Pointer, size: number, statement: Pointer, tail: 0): number;
  sqlite3_step(statement: Pointer): number;
  sqlite3_reset(statement: Pointer): number;
  sqlite3_finalize(statement: Pointer): number;
  sqlite3_column_count(statement: Pointer): number;
  sqlite3_column_name(statement: Pointer, index: number): Pointer;
  sqlite3_column_value(statement: Pointer, index: number): Pointer;

  sqlite3_bind_null(statement: Pointer, index: number): number;
  sqlite3_bind_int64(statement: Pointer, index: number, value: bigint): number;
  sqlite3_bind_double(statement: Pointer, index: number, value: number): number;
  sqlite3_bind_text(statement: Pointer, index: number, bytes: Pointer, size: number, free: number): number;
  sqlite3_bind_blob(statement: Pointer, index: number, bytes: Pointer, size: number, free: number): number;

  sqlite3_value_type(value: Pointer): number;
  sqlite3_value_int64(value: Pointer): bigint;
  sqlite3_value_double(value: Pointer): number;
  sqlite3_value_blob(value: Pointer): Pointer;
  sqlite3_value_bytes(value: Pointer): number;

  sqlite3_create_function(database: Pointer, name: Pointer, ...rest: number[]): number;
  sqlite3_create_window_function(database: Pointer, name: Pointer, ...rest: number[]): number;
  sqlite3_aggregate_context(context: Pointer, size: number): Pointer;
  sqlite3_result_int64(context: Pointer, value: bigint): void;
  sqlite3_result_double(context: Pointer, value: number): void;
  sqlite3_result_text(context: Pointer, bytes: Pointer, size: number, free: number): void;
  sqlite3_result_blob(context: Pointer, bytes: Pointer, size: number, free: number): void;
  sqlite3_result_error(context: Pointer, message: Pointer, size: number): void;
  sqlite3_result_error_nomem(context: Pointer): void;
}

/** SQLite's result codes. */
export const RESULT = {
  ok: 0,
  error: 1,
  noMemory: 7,
  io: 10,
  notFound: 12,
  cannotOpen: 14,
  row: 100,
  done: 101,
  shortRead: 522,
} as const;

export class SqliteError extends Error {
  /** One of SQLite's primary result codes. */
  readonly result: number;

  constructor(message: string, result: number) {
    super(message);
    this.result = result;
  }
}

/** Returns whether a statement or one of its expressions has failed, rather than the disk or the memory. */
export function isStatementError(error: unknown): boolean {
  return error instanceof SqliteError && error.result === RESULT.error;
}
