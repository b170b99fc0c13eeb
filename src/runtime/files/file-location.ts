/** Finds the file that opening a path would reach, for a check of whether the path may be opened. */
import fs from 'node:fs';
import { basename, dirname, isAbsolute, join, sep } from 'node:path';
import { tryOr } from '../../base/try-or.ts';

const READABLE_BY_OTHERS = 0o004;
const SEARCHABLE_BY_OTHERS = 0o001;

/** Returns the absolute path without symbolic links. Neither the path nor the target of a link has to exist. */
export function fileLocation(path: string): string {
  try {
    return fs.realpathSync.native(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ELOOP' || dirname(path) === path) throw error;
  }
  const directory = fileLocation(dirname(path));
  const target = tryOr(() => fs.readlinkSync(path), undefined);
  if (target === undefined) return join(directory, basename(path));
  // `join` would remove a `..` that follows a link in the target.
  return fileLocation(isAbsolute(target) ? target : directory + sep + target);
}

/** Reports whether the path exists, and its mode keeps other users from reading the file or entering the directory. */
export function isPrivatePath(path: string): boolean {
  const stats = tryOr(() => fs.statSync(path), null);
  // Windows has no such modes.
  return (
    process.platform !== 'win32' &&
    stats !== null &&
    (stats.mode & (stats.isDirectory() ? SEARCHABLE_BY_OTHERS : READABLE_BY_OTHERS)) === 0
  );
}
