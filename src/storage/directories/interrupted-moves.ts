/**
 * Decides at start-up what becomes of the future logs of interrupted moves (see future-logs.ts). Usually the current log
 * has every record, so the future log is deleted and the move starts over. A future log is promoted if the current log
 * was already renamed away, or if the current log is an outdated one, as on a disk that has failed and returned. If that
 * leaves two logs, the metadata decides between them later, and the other one is kept as stray.
 *
 * Each decision depends only on the files, so a start that is interrupted reaches the same result the next time.
 */
import { causeText, type Logger } from '../../base/logger.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { Files } from '../../runtime/runtime.ts';
import { isDiskError } from '../log/log-context.ts';
import { topicIdOfDirectory } from '../log/partition-metadata.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import { type DirectoryLoad, type FoundFuture, openFuture, openPromoted } from '../recovery/log-directory-loader.ts';
import type { LogDirectory } from './log-directory.ts';
import type { LogTable } from './log-table.ts';

export interface SettlingParts {
  readonly files: Files;
  readonly logger: Logger;
  readonly directories: readonly LogDirectory[];
  readonly table: LogTable;
  /** Returns the partition's logs in all directories, after opening a deferred one. */
  readonly logsOf: (name: string) => readonly UnifiedLog[];
  readonly loadOf: (directory: LogDirectory) => DirectoryLoad;
  /** Deletes the future log, and lets its move start over. */
  readonly restart: (future: FoundFuture) => void;
}

/** Throws if the future log's disk fails. */
export async function settleFuture(parts: SettlingParts, future: FoundFuture): Promise<void> {
  const { files, directories, table } = parts;
  const { directory, found } = future;
  const topicId = topicIdOfDirectory(files, future.path);
  const logs = parts.logsOf(found.name);
  // A future log is never created beside a current one, so that one is newer.
  if (logs.some((log) => directory.logs.has(log))) return parts.restart(future);
  const current = logs.filter((log) => log.topicId === (topicId ?? log.topicId));
  if (current.length > 0) return compareWithCurrent(parts, future, current);
  if (table.unusable.has(found.name) || directories.some(({ offline }) => offline)) return keep(parts, future, topicId);
  await openPromoted(parts.loadOf(directory), future, 'has no current log');
}

async function compareWithCurrent(parts: SettlingParts, future: FoundFuture, current: readonly UnifiedLog[]) {
  if (!current.every((log) => mayBeOutdated(parts, log, future))) return parts.restart(future);
  // A deletion may have been acknowledged since the copy's last checkpoint.
  const logStartOffset = Math.max(future.found.logStartOffset, ...current.map((log) => log.logStartOffset));
  const candidate = { ...future, found: { ...future.found, logStartOffset } };
  const load = parts.loadOf(future.directory);
  let copy: UnifiedLog;
  try {
    copy = await openFuture(load, candidate);
  } catch (error) {
    if (isDiskError(error)) throw error;
    return parts.logger.warn(`Found future log dir ${future.path}; it is kept and not served: ${causeText(error)}`);
  }
  copy.abandon();
  if (!current.every((log) => isAhead(copy, log))) return parts.restart(future);
  await openPromoted(load, candidate, `has an outdated log in ${current.map((log) => log.directory).join(', ')}`);
}

/**
 * Avoids reading the partial copies of a whole disk. A move completes only after its recovery point has been checkpointed,
 * and a disk that is left with an outdated log has not been shut down cleanly.
 */
function mayBeOutdated({ directories }: SettlingParts, log: UnifiedLog, { syncedEnd }: FoundFuture): boolean {
  const wasClean = directories.some(({ logs, cleanShutdown }) => logs.has(log) && cleanShutdown !== null);
  return !wasClean && (syncedEnd ?? log.logEndOffset) >= log.logEndOffset;
}

function isAhead(copy: UnifiedLog, log: UnifiedLog): boolean {
  const lastEpochOf = ({ leaderEpochCache, logEndOffset }: UnifiedLog) => leaderEpochCache.epochFor(logEndOffset - 1);
  const hasRecords = [copy, log].every(({ logStartOffset, logEndOffset }) => logStartOffset < logEndOffset);
  const epochs = hasRecords ? lastEpochOf(copy) - lastEpochOf(log) : 0;
  return (epochs || copy.logEndOffset - log.logEndOffset || copy.logStartOffset - log.logStartOffset) > 0;
}

/**
 * The current log may be on the offline disk, and have more records. The metadata may already name the future log's
 * directory, so the partition must be marked as offline, or an empty log would be created there.
 */
function keep({ logger, table }: SettlingParts, { directory, path, found }: FoundFuture, topicId: Uuid | null): void {
  logger.warn(`Found future log dir ${path}, whose current log is offline; it is kept`);
  if (topicId === null) return;
  if (!table.unusable.has(found.name)) {
    const reason = `its move to ${directory.path} was interrupted, and its records may be in an offline log directory`;
    table.unusable.set(found.name, { reason, topicId });
  }
  // This preserves the log start offset in the checkpoint.
  if (table.get(found.name) === undefined && !directory.unopened.has(found.name))
    directory.unopened.set(found.name, { ...found, recoveryPoint: 0, needsRecovery: false });
}
