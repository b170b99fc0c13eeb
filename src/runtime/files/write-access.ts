/**
 * Finds the owner of a directory that this process cannot write to, because the system error does not include the
 * owner.
 */
import fs from 'node:fs';
import { dirname } from 'node:path';

export interface UnwritableFolder {
  readonly path: string;
  readonly ownerId: number;
  readonly userId: number;
}

/** Returns the directory, or its nearest existing ancestor, if this process cannot write to it; otherwise null. */
export function unwritableFolder(path: string): UnwritableFolder | null {
  const stat = fs.statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return dirname(path) === path ? null : unwritableFolder(dirname(path));
  if (!stat.isDirectory()) return unwritableFolder(dirname(path));
  try {
    fs.accessSync(path, fs.constants.W_OK | fs.constants.X_OK);
    return null;
  } catch {
    return { path, ownerId: stat.uid, userId: process.geteuid?.() ?? -1 };
  }
}
