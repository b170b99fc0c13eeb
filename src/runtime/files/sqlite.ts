/** Opens SQLite databases. The module is loaded on first use. */
import type { DatabaseSync } from 'node:sqlite';

export type Sqlite = DatabaseSync;

export function openSqlite(path: string): Sqlite {
  // Older versions of Node warn that the module is experimental, which the user of the library cannot act on.
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path);
  } finally {
    process.emitWarning = emitWarning;
  }
}
