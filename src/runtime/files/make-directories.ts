/**
 * Creates a directory and its parents. Node's recursive mkdir loops forever if a parent exists but the system still
 * returns ENOENT, as happens under /proc and in automounted directories.
 */
import fs from 'node:fs';
import { dirname } from 'node:path';

export function makeDirectories(path: string): void {
  if (isDirectory(path)) return;
  const parent = dirname(path);
  if (parent !== path) makeDirectories(parent);
  try {
    fs.mkdirSync(path);
  } catch (error) {
    // Another process may have created it in the meantime.
    if (!isDirectory(path)) throw error;
  }
}

const isDirectory = (path: string): boolean => fs.statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
