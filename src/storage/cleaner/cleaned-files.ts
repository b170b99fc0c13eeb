/**
 * Removes the `.cleaned` files that an unfinished cleaning left in a log's directory. The next start-up would also
 * remove them.
 */
import { join } from 'node:path';
import type { Files } from '../../runtime/runtime.ts';
import {
  CLEANED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  offsetName,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';

const SUFFIXES = [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX];

/** Removes the `.cleaned` files of one segment. */
export function removeCleaned(files: Files, directory: string, baseOffset: number): void {
  for (const suffix of SUFFIXES) files.removeSync(join(directory, offsetName(baseOffset) + suffix + CLEANED_SUFFIX));
}

export function removeAllCleaned(files: Files, directory: string): void {
  try {
    for (const name of files.listSync(directory)) {
      if (name.endsWith(CLEANED_SUFFIX)) files.removeSync(join(directory, name));
    }
  } catch {
    // The directory was moved or removed, or its disk failed, which is reported elsewhere.
  }
}
