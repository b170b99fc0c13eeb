/**
 * Rebuilds a log's producer state up to an offset, from the newest snapshot below it and the batches in between. Used
 * when a log is opened, after a truncation, and when a segment's aborted transactions must be derived from its records.
 */

import { dirname } from 'node:path';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { expiryTimeMs } from '../../runtime/scheduling/expiry-time.ts';
import { childPath, offsetName, offsetOfName, SNAPSHOT_SUFFIX } from '../file-names.ts';
import type { LogContext } from '../log/log-context.ts';
import { walkProducers } from '../segment/batch-scan.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import { discardFile } from '../segment/segment-removal.ts';
import { restoreDeletedBatches } from './deleted-batches.ts';
import { restoreRecentBatches } from './producer-history.ts';
import { CorruptSnapshotError, decodeProducerSnapshot } from './producer-snapshot.ts';
import { isExpired, ProducerState } from './producer-state.ts';

export interface ProducerScope {
  readonly directory: string;
  readonly segments: readonly LogSegment[];
  readonly logEndOffset: number;
  /**
   * The offset of the first gap. Snapshots above it are ignored, because they include lost batches and would reject
   * their retries.
   */
  readonly trustedUpTo?: number;
  /** The directory listing, if the caller has just read it. */
  readonly names?: readonly string[];
  /** If true and there is no snapshot, assume that there are no producers and skip the scan. */
  readonly assumeEmpty?: boolean;
}

/**
 * Loads the newest valid snapshot that is not beyond the log end, and replays the batches after it. Deletes snapshots
 * that are beyond the end or belong to no segment. Also deletes those before the first segment: the log was restarted
 * after records that it never had, which may include the markers of transactions that were open. Returns the offset of
 * the loaded snapshot, or -1.
 */
export function reloadProducerState(context: LogContext, scope: ProducerScope, producers: ProducerState): number {
  const { files, clock, logger } = context;
  producers.clear(scope.logEndOffset);
  const names = scope.names ?? files.listSync(scope.directory);
  const offsets = names.map((name) => offsetOfName(name, SNAPSHOT_SUFFIX)).filter((offset) => offset >= 0);
  offsets.sort((a, b) => b - a);
  const start = scope.segments[0]?.baseOffset ?? 0;
  let from = -1;
  for (const [i, offset] of offsets.entries()) {
    const path = snapshotPath(scope.directory, offset);
    const isBase = scope.segments.some((s) => s.baseOffset === offset);
    if (offset < start || offset > (scope.trustedUpTo ?? scope.logEndOffset)) {
      files.removeSync(path);
      continue;
    }
    if (from >= 0) {
      if (!isBase) discardFile(context, path);
      continue;
    }
    try {
      const entries = decodeProducerSnapshot(files.readFileSync(path), path);
      const nowMs = expiryTimeMs(clock);
      producers.restore(entries.filter((entry) => !isExpired(entry, nowMs, context.producerIdExpirationMs())));
      from = offset;
    } catch (error) {
      if (!(error instanceof CorruptSnapshotError)) throw error;
      const next = i + 1 < offsets.length ? 'an older one and the log' : 'the log';
      logger.warn(`${error.message}; it is dropped, and producer state is rebuilt from ${next}`);
      files.removeSync(path);
    }
  }
  if (from < 0 && scope.assumeEmpty === true && offsets.length === 0) return -1;
  const restoreBefore = (offset: number): void => {
    restoreRecentBatches(scope.segments, offset, producers);
    // The log may have been moved since it was opened.
    const path = scope.segments[0]?.log.path;
    if (path !== undefined && producers.size > 0) restoreDeletedBatches(context, dirname(path), producers);
  };
  // Defer the scan if start-up reads nothing else. It then runs on the segments that exist when a producer needs it.
  if (scope.assumeEmpty === true) producers.loadOlderBatches = () => restoreBefore(Number.MAX_SAFE_INTEGER);
  else if (from >= 0) restoreBefore(from);
  const nowMs = expiryTimeMs(clock);
  if (from < scope.logEndOffset) {
    replayProducers(scope, from, producers);
    producers.expire(nowMs, context.producerIdExpirationMs());
  }
  return from;
}

export function snapshotPath(directory: string, offset: number): string {
  return childPath(directory, offsetName(offset) + SNAPSHOT_SUFFIX);
}

/** Returns the producer state at the start of a segment, including the transactions open there. Modifies no files. */
export function producersBefore(
  context: LogContext,
  segments: readonly LogSegment[],
  segment: LogSegment,
): ProducerState {
  const { files } = context;
  const producers = new ProducerState('');
  const directory = dirname(segment.log.path);
  const offsets = files.listSync(directory).map((name) => offsetOfName(name, SNAPSHOT_SUFFIX));
  const usable = offsets.filter((offset) => offset >= 0 && offset <= segment.baseOffset).sort((a, b) => b - a);
  const from = usable.find((offset) => {
    const path = snapshotPath(directory, offset);
    try {
      producers.restore(decodeProducerSnapshot(files.readFileSync(path), path));
      return true;
    } catch (error) {
      if (!(error instanceof CorruptSnapshotError)) throw error;
      return false;
    }
  });
  const before = segments.slice(0, segments.indexOf(segment));
  replayProducers({ segments: before, logEndOffset: segment.baseOffset }, from ?? -1, producers);
  return producers;
}

function replayProducers(
  scope: Pick<ProducerScope, 'segments' | 'logEndOffset'>,
  fromOffset: number,
  producers: ProducerState,
): void {
  for (const [i, segment] of scope.segments.entries()) {
    const nextBase = scope.segments[i + 1]?.baseOffset ?? scope.logEndOffset;
    if (nextBase <= fromOffset || segment.size === 0) continue;
    try {
      const position = fromOffset > segment.baseOffset ? segment.endPositionBefore(fromOffset) : 0;
      walkProducers(segment.log.get(), position, segment.size, (bytes, at) => {
        producers.apply(bytes, at);
        return undefined;
      });
    } catch (error) {
      // Corrupt batches are reported when they are read. They must not prevent the other segments from being served.
      if (!(error instanceof KafkaError)) throw error;
    }
  }
}
