/** Removes a segment's files, either immediately or by renaming them now and deleting them once readers are done. */
import type { FileChange, Files } from '../../runtime/runtime.ts';
import {
  DELETED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  offsetName,
  SNAPSHOT_SUFFIX,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';
import type { LogContext } from '../log/log-context.ts';
import type { LogSegment } from './log-segment.ts';

/**
 * The log file goes first, so that a crash cannot leave records without their transaction index. Start-up removes any
 * orphaned index files.
 */
const SUFFIXES = [LOG_SUFFIX, SNAPSHOT_SUFFIX, TXN_INDEX_SUFFIX, TIME_INDEX_SUFFIX, INDEX_SUFFIX];

/**
 * Removes an existing file that is obsolete. Freeing a file's blocks can take a millisecond, which adds up over
 * thousands of logs, so the file is only renamed here. On a nearly full disk it is removed at once, because recovery
 * needs its space and even a rename may fail.
 */
export function discardFile(context: Pick<LogContext, 'files' | 'space' | 'removeInBackground'>, path: string): void {
  if (context.removeInBackground === undefined || context.space?.isLow() === true) {
    context.files.removeSync(path);
    return;
  }
  const deleted = path.endsWith(DELETED_SUFFIX) ? path : path + DELETED_SUFFIX;
  if (deleted !== path) context.files.renameSync(path, deleted);
  context.removeInBackground(deleted);
}

export function discardSegment(files: Files, segment: LogSegment): void {
  segment.isDiscarded = true;
  segment.closeFiles();
  for (const suffix of SUFFIXES) files.removeSync(segment.pathOf(suffix));
}

/**
 * Durably deletes a log's trailing segments, last one first. If the preceding segment is truncated next, a power
 * failure must not bring them back after a gap.
 */
export function discardTail(files: Files, directory: string, segments: readonly LogSegment[]): void {
  if (segments.length === 0) return;
  for (const segment of segments.toReversed()) discardSegment(files, segment);
  files.syncDirectorySync(directory);
}

/** Returns an unused `.deleted` name, because readers may still hold an earlier replaced segment with the same name. */
function deletedName(files: Files, path: string): string {
  let name = path + DELETED_SUFFIX;
  for (let i = 1; files.statSync(name) !== null; i++) name = `${path}.${i}${DELETED_SUFFIX}`;
  return name;
}

/** When a segment is replaced by one with the same base offset, its producer snapshot remains valid and is kept. */
export const REPLACED_SUFFIXES = SUFFIXES.filter((suffix) => suffix !== SNAPSHOT_SUFFIX);

/** Renames the segment and deletes it later, so that slices of it stay readable until then. */
export function discardSegmentLater(
  context: LogContext,
  segment: LogSegment,
  delayMs: number,
  suffixes: readonly string[] = SUFFIXES,
): void {
  const { files } = context;
  segment.isDiscarded = true;
  segment.closeFiles();
  const paths: string[] = [];
  for (const suffix of suffixes) {
    const path = segment.pathOf(suffix);
    if (suffix !== LOG_SUFFIX && files.statSync(path) === null) continue;
    const deleted = deletedName(files, path);
    if (suffix === LOG_SUFFIX) segment.log.rename(deleted);
    else files.renameSync(path, deleted);
    paths.push(deleted);
  }
  removeLater(context, segment, paths, delayMs);
}

/**
 * Like `discardSegmentLater`, but leaves the renames to the caller's thread, after which `ended` must be called.
 */
export function planDiscard(
  context: LogContext,
  segment: LogSegment,
  delayMs: number,
): { readonly changes: readonly FileChange[]; readonly ended: (hasSucceeded: boolean) => void } {
  const { files, pool } = context;
  segment.isDiscarded = true;
  segment.closeFiles();
  const changes = SUFFIXES.map((suffix) => {
    const path = segment.pathOf(suffix);
    return { kind: 'rename', path, to: deletedName(files, path) } as const;
  });
  const paths = changes.map(({ to }) => to);
  const deletedLog = paths[0] as string;
  pool.renaming.set(segment.log, deletedLog);
  const ended = (hasSucceeded: boolean): void => {
    pool.renaming.delete(segment.log);
    if (!hasSucceeded) return;
    segment.log.moved(deletedLog);
    removeLater(context, segment, paths, delayMs);
  };
  return { changes, ended };
}

/** Unlinking a large file takes long even on a fast disk, so it runs in the thread pool. */
function removeLater(context: LogContext, segment: LogSegment, paths: readonly string[], delayMs: number): void {
  const { files, timers, logger } = context;
  const remove = async () => {
    segment.closeFiles();
    try {
      for (const path of paths) await files.removeTree(path);
      // A reader may have reopened the file meanwhile, and an open descriptor would keep its space allocated.
      segment.closeFiles();
      logger.info(
        `Deleted log ${segment.pathOf(LOG_SUFFIX)}${DELETED_SUFFIX} of segment ${offsetName(segment.baseOffset)}.`,
      );
    } catch (error) {
      logger.error(`${segment.log.path} could not be removed`, error);
    }
  };
  timers.after(delayMs, remove, { unref: true });
}
