/**
 * Serializes `cluster start` runs on a directory, so that the second run finds the nodes that the first one created.
 */
import { dirname, join } from 'node:path';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import type { FileLock, Files, Runtime } from '../../../runtime/runtime.ts';
import { Deadline, pause } from '../../../runtime/scheduling/deadline.ts';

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
        if (lock !== undefined) removeCreated(files, directory, missing);
        throw error;
      } finally {
        lock?.release();
      }
    }
    if (deadline.passed) {
      const hint = 'try again when it has finished';
      throw new KtsError(`another kts cluster start is running in ${directory}`, { hint, exitCode: EXIT.refused });
    }
    await pause(runtime, POLL_MS);
  }
}

/** Returns the directory and its ancestors that do not exist, innermost first. */
function missingDirectories(files: Files, directory: string): string[] {
  const missing: string[] = [];
  for (let path = directory; files.statSync(path) === null; path = dirname(path)) missing.push(path);
  return missing;
}

/** Removes the directories that were created only to hold the lock of a start that then failed. */
function removeCreated(files: Files, directory: string, created: readonly string[]): void {
  if (created.length === 0) return;
  files.removeSync(join(directory, LOCK_FILE));
  for (const path of created) {
    if (files.listSync(path).length > 0) return;
    files.removeTreeSync(path);
  }
}

/**
 * Returns null if another start holds the lock or has just removed the directory. Returns undefined if locking is
 * impossible, as in a read-only directory: existing nodes can still be started, and an attempt to create nodes reports
 * the real error.
 */
function lockOf(files: Files, directory: string): FileLock | null | undefined {
  try {
    return files.lockSync(join(directory, LOCK_FILE));
  } catch {
    return files.statSync(directory) === null ? null : undefined;
  }
}

/** Removes the lock file when the cluster is deleted. */
export function removeLock(runtime: Runtime, directory: string): void {
  runtime.files.removeSync(join(directory, LOCK_FILE));
}
