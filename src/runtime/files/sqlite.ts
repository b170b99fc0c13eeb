/** Opens SQLite databases. The module is loaded on first use. */
import type { DatabaseSync } from 'node:sqlite';
import { withoutWarnings } from '../modules/experimental-module.ts';

export type Sqlite = DatabaseSync;

export function openSqlite(path: string): Sqlite {
  return withoutWarnings(() => new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path));
}
