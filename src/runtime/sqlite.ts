/** Opens SQLite databases. The module is loaded on first use. */
import type { DatabaseSync } from 'node:sqlite';

export type Sqlite = DatabaseSync;

export function openSqlite(path: string): Sqlite {
  return new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path);
}
