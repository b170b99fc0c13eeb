/**
 * Closes the logs of one directory for a clean shutdown. A log that has not changed needs no disk access. Each changed
 * log needs several fsyncs, so many of them are made durable together instead, by syncing their file system. The work
 * runs in slices, because the node may still be serving the quorum.
 */

import type { Logger } from '../../base/logger.ts';
import type { FileSystem, Runtime } from '../../runtime/runtime.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import type { UnsyncedLog } from '../log/log-closing.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import { writeCleanShutdownFile } from './clean-shutdown-file.ts';
import type { DiskMonitor } from './disk-monitor.ts';
import type { LogDirectory } from './log-directory.ts';

const CLOSE_CONCURRENCY = 16;
/** A healthy disk may need this long to write the whole page cache, and shows no progress meanwhile. */
const FILE_SYSTEM_SYNC_MS = 60_000;

type ClosingRuntime = Pick<Runtime, 'files' | 'clock' | 'timers'>;

/** The directory gets its clean shutdown marker only if all of its logs were intact and closed without error. */
export async function closeDirectory(
  runtime: ClosingRuntime & { readonly logger: Logger },
  directory: LogDirectory,
  brokerEpoch: number,
): Promise<void> {
  const { files, logger } = runtime;
  const { path, disk } = directory;
  await disk.whenWritten();
  if (directory.offline) return;
  await closeLogs(runtime, disk, [...directory.logs]);
  await directory.writeOffsetCheckpoints();
  await directory.writeHighWatermarks();
  if (directory.offline) return;
  const { recoveryReason } = directory;
  if (recoveryReason !== undefined) {
    logger.warn(`${recoveryReason}: the next start recovers ${path} again`);
    return;
  }
  logger.debug(`Writing clean shutdown marker for ${path}`);
  await disk.watchSync(writeCleanShutdownFile(files, path, brokerEpoch));
}

/** Closes all logs, then throws the first error, if any. */
async function closeLogs(runtime: ClosingRuntime, disk: DiskMonitor, logs: readonly UnifiedLog[]): Promise<void> {
  const errors: unknown[] = [];
  const changed: UnifiedLog[] = [];
  await inSlices(runtime, logs, (log) => {
    if (!log.closeIfUnchanged()) changed.push(log);
  });
  const fileSystem = (await runtime.files.fileSystemOf?.(disk.directory, changed.length)) ?? null;
  if (fileSystem !== null) await closeTogether(runtime, { fileSystem, disk }, changed, errors);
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
  { fileSystem, disk }: { readonly fileSystem: FileSystem; readonly disk: DiskMonitor },
  logs: readonly UnifiedLog[],
  errors: unknown[],
): Promise<void> {
  const unsynced: UnsyncedLog[] = [];
  await inSlices(runtime, logs, (log) => {
    try {
      // A partition directory may be a link to another disk.
      const closed = fileSystem.contains(log.path) ? log.closeUnsynced() : null;
      if (closed !== null) unsynced.push(closed);
    } catch (error) {
      errors.push(error);
    }
  });
  try {
    await disk.watchSync(fileSystem.sync(), FILE_SYSTEM_SYNC_MS);
    const renames = unsynced.flatMap(({ renameEpochs }) => renameEpochs ?? []);
    await inSlices(runtime, renames, (rename) => rename(fileSystem));
    if (renames.length > 0) await disk.watchSync(fileSystem.sync(), FILE_SYSTEM_SYNC_MS);
    for (const log of unsynced) log.markSynced();
  } catch (error) {
    errors.push(error);
  }
}
