/**
 * Closes the logs of one directory for a clean shutdown. A log that has not changed needs no disk access. Each changed
 * log needs several fsyncs, so many of them are made durable together instead, by syncing their file system. The work
 * runs in slices, because the node may still be serving the quorum.
 */

import { inSlices } from '../../runtime/in-slices.ts';
import type { FileSystem, Runtime } from '../../runtime/runtime.ts';
import type { UnsyncedLog } from '../log/log-closing.ts';
import type { UnifiedLog } from '../log/unified-log.ts';

const CLOSE_CONCURRENCY = 16;

type ClosingRuntime = Pick<Runtime, 'files' | 'clock' | 'timers'>;

/** Closes all logs, then throws the first error, if any. */
export async function closeLogs(
  runtime: ClosingRuntime,
  directory: string,
  logs: readonly UnifiedLog[],
): Promise<void> {
  const errors: unknown[] = [];
  const changed: UnifiedLog[] = [];
  await inSlices(runtime, logs, (log) => {
    if (!log.closing.closeIfUnchanged()) changed.push(log);
  });
  const fileSystem = (await runtime.files.fileSystemOf?.(directory, changed.length)) ?? null;
  if (fileSystem !== null) await closeTogether(runtime, fileSystem, changed, errors);
  // Closing a closed log does nothing.
  const closer = async () => {
    for (let log = changed.pop(); log !== undefined; log = changed.pop()) {
      await log.close().catch((error: unknown) => errors.push(error));
    }
  };
  await Promise.all(Array.from({ length: CLOSE_CONCURRENCY }, closer));
  if (errors.length > 0) throw errors[0];
}

/** The logs are closed before the first sync, so a failed sync is not retried and advances no recovery point. */
async function closeTogether(
  runtime: ClosingRuntime,
  fileSystem: FileSystem,
  logs: readonly UnifiedLog[],
  errors: unknown[],
): Promise<void> {
  const unsynced: UnsyncedLog[] = [];
  await inSlices(runtime, logs, (log) => {
    try {
      // A partition directory may be a link to another disk.
      const closed = fileSystem.contains(log.path) ? log.closing.closeUnsynced() : null;
      if (closed !== null) unsynced.push(closed);
    } catch (error) {
      errors.push(error);
    }
  });
  try {
    await fileSystem.sync();
    const renames = unsynced.flatMap(({ renameEpochs }) => renameEpochs ?? []);
    await inSlices(runtime, renames, (rename) => rename(fileSystem));
    if (renames.length > 0) await fileSystem.sync();
    for (const log of unsynced) log.markSynced();
  } catch (error) {
    errors.push(error);
  }
}
