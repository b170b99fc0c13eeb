/** Creates and opens the segments of a log, and rebuilds their indexes, both at start-up and while the log is in use. */
import { baseOffsetAt, lastOffsetAt } from '../../protocol/batch/batch.ts';
import { isEndTxnAt } from '../../protocol/batch/control-batch.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import {
  childPath,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  OFFSET_NAME_LENGTH,
  offsetOfName,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';
import type { LogConfig } from '../log/log-config.ts';
import type { LogContext } from '../log/log-context.ts';
import type { OpenLogOptions } from '../log/open-log-options.ts';
import { indexAborted } from '../producers/aborted-transactions.ts';
import { corruptBatchError, walkHeaders } from '../segment/batch-scan.ts';
import type { CorruptIndexError } from '../segment/entry-file.ts';
import { LogSegment, MAX_RELATIVE_OFFSET, type SegmentOptions } from '../segment/log-segment.ts';

const INDEX_SUFFIXES = [INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX];

/** The log that a segment belongs to. */
export interface SegmentScope {
  readonly config: LogConfig;
  readonly directory: string;
  /** The log's live list of segments. */
  readonly segments: readonly LogSegment[];
}

export function segmentScope(options: OpenLogOptions, segments: readonly LogSegment[]): SegmentScope {
  return { config: options.config, directory: options.path, segments };
}

export function createSegment(context: LogContext, scope: SegmentScope, baseOffset: number): LogSegment {
  const segment = newSegment(context, scope, { baseOffset, size: 0, isNew: true, hasTransactionIndex: false });
  // Truncate a leftover file with the same name, whose content would be mistaken for this segment's records. Leave an
  // empty file alone: ext4 flushes a file on close if it was ever truncated to zero, which would block the event loop
  // for a whole segment.
  const file = segment.log.get();
  if (file.sizeSync() > 0) file.truncateSync(0);
  segment.resetIndexes();
  return segment;
}

/** Creates the segment of a new directory, which has no leftover files. */
export function createFirstSegment(context: LogContext, scope: SegmentScope, baseOffset: number): LogSegment {
  const segment = newSegment(context, scope, { baseOffset, size: 0, isNew: true, hasTransactionIndex: false });
  segment.log.get();
  segment.log.close();
  return segment;
}

/** Opens or creates the files of a segment. */
export function newSegment(
  context: LogContext,
  { config, directory, segments }: SegmentScope,
  of: Pick<SegmentOptions, 'baseOffset' | 'size' | 'isNew' | 'hasTransactionIndex'>,
): LogSegment {
  const jitter = Math.min(config.segmentJitterMs, config.segmentMs, 0x7fffffff);
  return new LogSegment({
    pool: context.pool,
    directory,
    ...of,
    createdMs: context.clock.nowMs(),
    rebuild: (segment, cause) => {
      logCorruptIndex(context, segment, cause);
      rebuildIndexes(context, { config, directory, segments }, segment);
    },
    rollJitterMs: jitter > 0 ? context.random.int(jitter) : 0,
  });
}

export function openSegments(context: LogContext, options: OpenLogOptions, names: readonly string[]): LogSegment[] {
  const { files, logger } = context;
  const current = new Set(names);
  const segments: LogSegment[] = [];
  const scope = segmentScope(options, segments);
  for (const name of [...names].sort()) {
    const stem = name.slice(0, OFFSET_NAME_LENGTH);
    if (!current.has(stem + LOG_SUFFIX) && INDEX_SUFFIXES.some((suffix) => offsetOfName(name, suffix) >= 0)) {
      logger.warn(`Found an orphaned index file ${childPath(options.path, name)}, with no corresponding log file.`);
      files.removeSync(childPath(options.path, name));
    }
    const baseOffset = offsetOfName(name, LOG_SUFFIX);
    if (baseOffset < 0) continue;
    const size = files.statSync(childPath(options.path, name))?.size ?? 0;
    const segment = newSegment(context, scope, {
      baseOffset,
      size,
      isNew: false,
      hasTransactionIndex: current.has(stem + TXN_INDEX_SUFFIX),
    });
    segments.push(segment);
    const hasIndexes = current.has(stem + INDEX_SUFFIX) && current.has(stem + TIME_INDEX_SUFFIX);
    if (hasIndexes || size === 0 || !options.clean) continue;
    logger.error(
      `Could not find offset index file corresponding to log file ${segment.log.path}, recovering segment and rebuilding index files...`,
    );
    rebuildIndexes(context, scope, segment);
  }
  return segments;
}

/** Rebuilds the indexes from the batch headers without verifying checksums. Corruption is reported when it is read. */
export function rebuildIndexes(context: LogContext, scope: SegmentScope, segment: LogSegment): void {
  const { config, segments } = scope;
  const { files } = context;
  const transactionPath = segment.pathOf(TXN_INDEX_SUFFIX);
  // If the node is killed meanwhile, an empty transaction index is rebuilt again, whereas a missing one is trusted.
  const isEmptied = (path: string): boolean => path === transactionPath && files.statSync(path) !== null;
  segment.resetIndexes((path) => (isEmptied(path) ? files.writeFileSync(path, '') : files.removeSync(path)));
  let next = segment.baseOffset;
  let hasMarkers = false;
  try {
    walkHeaders(segment.log.get(), 0, segment.size, (bytes, at, position, size) => {
      const last = lastOffsetAt(bytes, at);
      if (baseOffsetAt(bytes, at) < next || last < next || last - segment.baseOffset > MAX_RELATIVE_OFFSET) {
        throw corruptBatchError(segment.log.path, position);
      }
      next = last + 1;
      hasMarkers ||= isEndTxnAt(bytes, at);
      segment.noteAppended(bytes, position, { interval: config.indexIntervalBytes, at, size });
      return undefined;
    });
  } catch (error) {
    // An index that covers only the part before the corruption is still valid.
    if (!(error instanceof KafkaError)) throw error;
  }
  if (hasMarkers) indexAborted(context, segments, new Set([segment]));
  segment.seal();
  if (segment.transactionIndex.entries === 0) files.removeSync(transactionPath);
}

export function logCorruptIndex(context: LogContext, segment: LogSegment, cause: CorruptIndexError): void {
  context.logger.warn(
    `Found a corrupted index file corresponding to log file ${segment.log.path} due to ${cause.message}, recovering segment and rebuilding index files...`,
  );
}
