/** The two ways in which a segment leaves its log: at once, or renamed first and removed when readers are done. */
import type { Files } from '../../runtime/runtime.ts';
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

/** The log file is deleted last: without it the others are orphans, which the next start removes. */
const SUFFIXES = [INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX, SNAPSHOT_SUFFIX, LOG_SUFFIX];

export function discardSegment(files: Files, segment: LogSegment): void {
  segment.isDiscarded = true;
  segment.closeFiles();
  for (const suffix of SUFFIXES) files.removeSync(segment.pathOf(suffix));
}

/**
 * Deletes segments at the end of a log, the last one first, and durably: when the segment before them is truncated
 * next, a power cut must not bring them back behind a gap.
 */
export function discardTail(files: Files, directory: string, segments: readonly LogSegment[]): void {
  if (segments.length === 0) return;
  for (const segment of segments.toReversed()) discardSegment(files, segment);
  files.syncDirectorySync(directory);
}

/** Readers may still hold a segment that was replaced before under the same name. */
function deletedName(files: Files, path: string): string {
  let name = path + DELETED_SUFFIX;
  for (let i = 1; files.statSync(name) !== null; i++) name = `${path}.${i}${DELETED_SUFFIX}`;
  return name;
}

/** A segment with the same base offset takes the place, and the producer snapshot there is as good for it. */
export const REPLACED_SUFFIXES = SUFFIXES.filter((suffix) => suffix !== SNAPSHOT_SUFFIX);

/** Renames the segment and deletes it later, so that slices of it stay readable until then. */
export function discardSegmentLater(
  context: LogContext,
  segment: LogSegment,
  delayMs: number,
  suffixes: readonly string[] = SUFFIXES,
): void {
  const { files, timers, logger } = context;
  segment.isDiscarded = true;
  segment.closeFiles();
  const paths: string[] = [];
  for (const suffix of suffixes) {
    const path = segment.pathOf(suffix);
    if (suffix !== LOG_SUFFIX && files.statSync(path) === null) continue;
    const doomed = deletedName(files, path);
    if (suffix === LOG_SUFFIX) segment.log.rename(doomed);
    else files.renameSync(path, doomed);
    paths.push(doomed);
  }
  const remove = () => {
    segment.closeFiles();
    try {
      for (const path of paths) files.removeSync(path);
      logger.info(
        `Deleted log ${segment.pathOf(LOG_SUFFIX)}${DELETED_SUFFIX} of segment ${offsetName(segment.baseOffset)}.`,
      );
    } catch (error) {
      logger.error(`${segment.log.path} could not be removed`, error);
    }
  };
  timers.after(delayMs, remove, { unref: true });
}
