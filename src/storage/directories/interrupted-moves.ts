/**
 * Decides at start-up what becomes of the future logs of interrupted moves (see future-logs.ts). Usually the current log
 * has every record, so the future log is deleted and the move starts over. A future log is promoted if the current log
 * was already renamed away, or if the current log is an outdated one, as on a disk that has failed and returned. If that
 * leaves two logs, the metadata decides between them later, and the other one is kept as stray.
 */
import { causeText, type Logger } from '../../base/logger.ts';
import type { Files } from '../../runtime/runtime.ts';
import { isDiskError, isShortage } from '../log/log-context.ts';
import { topicIdOfDirectory } from '../log/partition-metadata.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import { type DirectoryLoad, type FoundFuture, openFuture, openPromoted } from '../recovery/log-directory-loader.ts';
import type { LogDirectory } from './log-directory.ts';
import { isAhead, type LogTable } from './log-table.ts';

export interface SettlingParts {
  readonly files: Files;
  readonly logger: Logger;
  readonly directories: readonly LogDirectory[];
  readonly table: LogTable;
  /** Returns the partition's logs in all directories, after opening a deferred one. */
  readonly logsOf: (name: string) => readonly UnifiedLog[];
  readonly loadOf: (directory: LogDirectory) => DirectoryLoad;
  readonly discard: (future: FoundFuture) => void;
}

/** Throws if the future log's disk fails. */
export async function settleFuture(parts: SettlingParts, future: FoundFuture): Promise<void> {
  const { files, logger, directories, table } = parts;
  const { directory, found, path } = future;
  const topicId = topicIdOfDirectory(files, path);
  const logs = parts.logsOf(found.name);
  // A future log is never created beside a current one, so that one is newer.
  if (logs.some((log) => directory.logs.has(log))) return parts.discard(future);
  const current = logs.filter((log) => log.topicId === (topicId ?? log.topicId));
  if (current.length > 0) return compareWithCurrent(parts, future, current);
  if (!table.unusable.has(found.name) && !directories.some(({ offline }) => offline)) {
    logger.warn(
      `The move of ${found.name} was interrupted and its original log is gone, so the copy in ${path} replaces it. If the original was on a disk that is lost or not mounted, the copy may lack records`,
    );
    return openPromoted(parts.loadOf(directory), future);
  }
  logger.warn(`Found future log dir ${path}, whose current log is offline; it is kept`);
  if (topicId !== null && !directory.unopened.has(found.name))
    directory.keptFutures.set(found.name, { ...found, path, topicId, recoveryPoint: future.syncedEnd });
}

async function compareWithCurrent(
  parts: SettlingParts,
  future: FoundFuture,
  current: readonly UnifiedLog[],
): Promise<void> {
  if (!current.every((log) => mayBeOutdated(parts, log, future))) return parts.discard(future);
  const load = parts.loadOf(future.directory);
  let copy: UnifiedLog;
  try {
    copy = await openFuture(load, future);
  } catch (error) {
    if (isDiskError(error) && !isShortage(error)) throw error;
    return parts.logger.warn(`Found future log dir ${future.path}; it is kept and not served: ${causeText(error)}`);
  }
  copy.abandon();
  if (!current.every((log) => isAhead(copy, log))) return parts.discard(future);
  const ends = current.map(({ path, logEndOffset }) => `${path} (end offset ${logEndOffset})`).join(' and ');
  parts.logger.warn(
    `The copy in ${future.path} (end offset ${copy.logEndOffset}) is newer than ${ends}. The one in the replica's assigned directory will be served, and the other renamed to -stray`,
  );
  // A deletion may have been acknowledged since the copy's last checkpoint.
  const logStartOffset = Math.max(future.found.logStartOffset, ...current.map((log) => log.logStartOffset));
  await openPromoted(load, { ...future, found: { ...future.found, logStartOffset } });
}

/**
 * Avoids reading the partial copies of a whole disk while the current log is intact. A move completes only after its
 * recovery point has been checkpointed, and a clean shutdown of both directories does not interrupt its last step.
 */
function mayBeOutdated({ directories }: SettlingParts, log: UnifiedLog, future: FoundFuture): boolean {
  if (log.gaps.mayBeShortened || future.syncedEnd > log.logEndOffset) return true;
  const involved = directories.filter((directory) => directory === future.directory || directory.logs.has(log));
  if (involved.every(({ cleanShutdown }) => cleanShutdown !== null)) return false;
  return future.syncedEnd === 0 || future.syncedEnd === log.logEndOffset;
}
