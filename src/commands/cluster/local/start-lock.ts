/** One `cluster start` at a time works on a directory, so that the next one finds the nodes that the first has made. */
import { dirname, join } from 'node:path';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { Deadline, pause } from '../../../runtime/deadline.ts';
import type { FileLock, Files, Runtime } from '../../../runtime/runtime.ts';

const POLL_MS = 25;
const LOCK_FILE = '.lock';

export async function whileLocked<T>(
  runtime: Runtime,
  { directory, timeoutMs }: { readonly directory: string; readonly timeoutMs: number },
  work: () => Promise<T>,
): Promise<T> {
  const deadline = new Deadline(runtime, timeoutMs);
  const { files } = runtime;
  for (;;) {
    const missing = missingDirectories(files, directory);
    files.makeDirectorySync(directory);
    const lock = lockOf(files, directory);
    if (lock !== null) {
      try {
        return await work();
      } catch (error) {
        if (lock !== undefined) forget(files, directory, missing);
        throw error;
      } finally {
        lock?.release();
      }
    }
    if (deadline.passed) {
      const hint = 'try again when it has ended';
      throw new KtsError(`another kts cluster start works on ${directory}`, { hint, exitCode: EXIT.refused });
    }
    await pause(runtime, POLL_MS);
  }
}

/** This one and those around it, the innermost first. */
function missingDirectories(files: Files, directory: string): string[] {
  const missing: string[] = [];
  for (let path = directory; files.statSync(path) === null; path = dirname(path)) missing.push(path);
  return missing;
}

/** What was made for a start that is refused is in nobody's way, and was not asked for. */
function forget(files: Files, directory: string, made: readonly string[]): void {
  if (made.length === 0) return;
  files.removeSync(join(directory, LOCK_FILE));
  for (const path of made) {
    if (files.listSync(path).length > 0) return;
    files.removeTreeSync(path);
  }
}

/**
 * Null while another start has the lock, or has just taken the directory away. Undefined where nobody can have it, as in a directory that may not be written:
 * the nodes that are in it can be started, and an attempt to make some says what is wrong.
 */
function lockOf(files: Files, directory: string): FileLock | null | undefined {
  try {
    return files.lockSync(join(directory, LOCK_FILE));
  } catch {
    return files.statSync(directory) === null ? null : undefined;
  }
}

/** For a directory whose cluster is removed. */
export function removeLock(runtime: Runtime, directory: string): void {
  runtime.files.removeSync(join(directory, LOCK_FILE));
}
