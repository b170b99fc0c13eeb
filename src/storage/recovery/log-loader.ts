/**
 * Opens a partition directory, like Kafka's LogLoader: resolves interrupted renames, opens the segments, recovers from
 * an unclean shutdown, and brings the epochs and producer state up to the log end offset.
 *
 * After a clean shutdown, only the data after the active segment's last index entry is read. A node may have
 * 100,000 logs of which few are in use, so the files of an empty log, and the indexes of a small one, stay closed.
 */
import { type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import { baseOffsetAt, batchIntegrity, lastOffsetDeltaAt } from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Files } from '../../runtime/runtime.ts';
import { CorruptCheckpointError, readEpochCheckpoint } from '../directories/checkpoint-file.ts';
import {
  childPath,
  INDEX_SUFFIX,
  LEADER_EPOCH_CHECKPOINT,
  LOG_SUFFIX,
  PARTITION_METADATA,
  TIME_INDEX_SUFFIX,
} from '../file-names.ts';
import { type EpochEntry, LeaderEpochCache } from '../log/leader-epoch-cache.ts';
import type { LogContext } from '../log/log-context.ts';
import type { OpenLogOptions } from '../log/open-log-options.ts';
import { encodePartitionMetadata, readPartitionMetadata } from '../log/partition-metadata.ts';
import { reloadProducerState } from '../producers/producer-loading.ts';
import { ProducerState } from '../producers/producer-state.ts';
import { corruptBatchError, walkHeaders } from '../segment/batch-scan.ts';
import { CorruptIndexError } from '../segment/entry-file.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import { discardSegment } from '../segment/segment-removal.ts';
import { settleRenames } from './interrupted-swap.ts';
import { epochsOfRecords, type RecoveryScope, recoverSegments, rejectOldFormat } from './log-recovery.ts';
import {
  createFirstSegment,
  createSegment,
  logCorruptIndex,
  openSegments,
  rebuildIndexes,
  segmentScope,
} from './log-segments.ts';
import {
  differsFromClosedLog,
  endOfUncleanedSegment,
  findRemovedStart,
  firstRestoredOffset,
  warnOfPossibleRestore,
} from './restored-files.ts';

export interface LoadedLog {
  readonly topicId: Uuid;
  /** The entries that were found in the partition directory. */
  readonly names: readonly string[];
  /** In offset order and never empty. The last segment is the active one. */
  readonly segments: LogSegment[];
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  /**
   * The offsets, ascending, at which a segment ends before the next one starts, or at which the first segment should
   * have started. File data and directory entries reach the disk in any order, so a power failure may lose a segment or
   * its end but keep the next one. A gap can also result from compaction, or from retention running ahead of the
   * checkpoints.
   */
  readonly gaps: readonly number[];
  /** The first of `gaps`, if it is certain that the segments from there to the first one were removed by hand. */
  readonly removedStart: number | null;
  /** Whether the log ends before its recovery point, or is not what the node left. */
  readonly mayBeShortened: boolean;
  readonly epochs: LeaderEpochCache;
  /** The entries of `leader-epoch-checkpoint`. */
  readonly storedEpochs: readonly EpochEntry[];
  readonly producers: ProducerState;
  /** Offset of the newest producer snapshot, -1 when there is none. */
  readonly snapshotOffset: number;
  /** Whether the directory has changes that are not yet durable. */
  readonly changed: boolean;
  /**
   * Whether the directory and its `partition.metadata` may not be durable, because they were created just now, just
   * before a crash, or by a failed attempt.
   */
  readonly isNew: boolean;
}

export function loadLog(context: LogContext, options: OpenLogOptions): LoadedLog {
  const { files } = context;
  const isNew = options.topicId !== null && files.statSync(options.path) === null;
  if (isNew) files.makeDirectorySync(options.path);
  const topicId = loadTopicId(context, options, isNew);
  const found = isNew ? [] : files.listSync(options.path);
  const names = settleRenames(context, options.path, found);
  const segments = openSegments(context, options, names);
  const opened = [...segments];
  const scope = segmentScope(options, segments);
  const { epochs, storedEpochs } = loadEpochs(context, options, segments, names);
  const restoredAt = firstRestoredOffset(options, segments, epochs);
  if (restoredAt !== null) return reloadChanged(context, options, segments, restoredAt + 1);
  warnOfPossibleRestore(context, options, segments);
  // When a log is created, the directory may already exist from an earlier attempt that hit a disk error.
  const isCreated = options.topicId !== null;
  let changed = isCreated;
  let gaps: readonly number[] = [];
  if (!options.clean && segments.length > 0) {
    changed ||= !hasOnlyEmptyFiles(files, segments);
    gaps = recover(context, { options, segments, epochs });
  }
  if (segments.length === 0) {
    segments.push((isNew ? createFirstSegment : createSegment)(context, scope, options.logStartOffset));
    changed = true;
  }
  let logEndOffset: number;
  try {
    logEndOffset = openActive(context, options, segments);
  } catch (error) {
    if (!(error instanceof KafkaError) || error.code === ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT) throw error;
    context.logger.error(`${error.message}, although the last stop was clean; the log is recovered`);
    gaps = recover(context, { options, segments, epochs });
    changed = true;
    logEndOffset = openActive(context, options, segments);
  }
  if (options.clean && !changed && differsFromClosedLog(options, segments.at(-1) as LogSegment, logEndOffset, names)) {
    return reloadChanged(context, options, segments);
  }
  if (segments.at(-1)?.misplacedAt !== null) {
    logEndOffset = rollAfterCorruption(context, options, segments);
    changed = true;
  }
  const oldest = segments[0] as LogSegment;
  const removedStart = findRemovedStart(context, options, oldest, { names: found, storedEpochs });
  if (removedStart !== null) gaps = [removedStart, ...gaps.filter((offset) => offset >= oldest.baseOffset)];
  const logStartOffset = startOf(options, oldest, logEndOffset);
  if (logEndOffset < logStartOffset) {
    restartAt(context, options, segments, { logStartOffset, logEndOffset });
    logEndOffset = logStartOffset;
    changed = true;
  }
  epochs.truncateFromEnd(logEndOffset);
  epochs.truncateFromStart(logStartOffset);
  // Recovery deletes snapshots together with their segments.
  const left = opened.some(({ isDiscarded }) => isDiscarded) ? files.listSync(options.path) : names;
  const { producers, snapshotOffset } = loadProducers(context, options, { segments, logEndOffset, gaps, names: left });
  return {
    topicId,
    names,
    segments,
    logStartOffset,
    logEndOffset,
    gaps,
    removedStart,
    mayBeShortened: removedStart !== null || logEndOffset < options.recoveryPoint,
    epochs,
    storedEpochs,
    producers,
    snapshotOffset,
    changed,
    // The node may have been killed before the first flush.
    isNew: isCreated || !options.clean,
  };
}

function loadProducers(
  context: LogContext,
  { topic, partition, path: directory, clean }: OpenLogOptions,
  { segments, logEndOffset, gaps, names }: Pick<LoadedLog, 'segments' | 'logEndOffset' | 'gaps' | 'names'>,
): Pick<LoadedLog, 'producers' | 'snapshotOffset'> {
  const producers = new ProducerState(`${topic}-${partition}`, () => context.verifiesTransactions?.() ?? true);
  const first = (segments[0] as LogSegment).baseOffset;
  const trustedUpTo = gaps.find((offset) => offset >= first) ?? logEndOffset;
  const scope = { directory, segments, logEndOffset, trustedUpTo, names, assumeEmpty: clean };
  return { producers, snapshotOffset: reloadProducerState(context, scope, producers) };
}

function reloadChanged(
  context: LogContext,
  options: OpenLogOptions,
  opened: readonly LogSegment[],
  intactEnd = options.recoveryPoint,
): LoadedLog {
  context.logger.warn(`${options.path} has changed since the node stopped; the log is recovered`);
  for (const segment of opened) segment.closeFiles();
  const checkpointedEnd = options.recoveryPoint;
  const recoveryPoint = Math.min(checkpointedEnd, intactEnd);
  const loaded = loadLog(context, { ...options, clean: false, recoveryPoint, checkpointedEnd });
  const gapAt = endOfUncleanedSegment(options, opened);
  const isFirstGap = gapAt !== null && gapAt < (loaded.gaps[0] ?? loaded.logEndOffset);
  return { ...loaded, gaps: isFirstGap ? [gapAt, ...loaded.gaps] : loaded.gaps, mayBeShortened: true };
}

function restartAt(
  context: LogContext,
  options: OpenLogOptions,
  segments: LogSegment[],
  { logStartOffset, logEndOffset }: Pick<LoadedLog, 'logStartOffset' | 'logEndOffset'>,
): void {
  context.logger.warn(
    `Deleting all segments of ${options.path} because logEndOffset (${logEndOffset}) is smaller than logStartOffset (${logStartOffset}). This could happen if segment files were deleted from the file system.`,
  );
  for (const segment of segments.splice(0)) discardSegment(context.files, segment);
  segments.push(createSegment(context, segmentScope(options, segments), logStartOffset));
}

/** A tiered log may start before its first segment. */
function startOf({ config, clean, logStartOffset }: OpenLogOptions, first: LogSegment, logEndOffset: number): number {
  if (!config.isTiered) return Math.max(logStartOffset, first.baseOffset);
  // A log that has never had a record may have the checkpoint entry of a deleted log with the same name.
  return !clean && logEndOffset === 0 ? 0 : logStartOffset;
}

/** Such a log needs no repair, so a clean shutdown has no indexes to write or sync. */
function hasOnlyEmptyFiles(files: Files, [segment, next]: readonly LogSegment[]): boolean {
  if (segment?.size !== 0 || next !== undefined || segment.hadTransactionIndex) return false;
  return [INDEX_SUFFIX, TIME_INDEX_SUFFIX].every((suffix) => files.statSync(segment.pathOf(suffix))?.size === 0);
}

function recover(context: LogContext, scope: RecoveryScope & { readonly segments: LogSegment[] }): readonly number[] {
  const { dropped, gaps } = recoverSegments(context, scope);
  scope.segments.splice(scope.segments.length - dropped);
  return gaps;
}

function loadTopicId(context: LogContext, options: OpenLogOptions, isNew: boolean): Uuid {
  const path = childPath(options.path, PARTITION_METADATA);
  const stored = isNew ? null : readPartitionMetadata(context.files, path, options.clean);
  const { topicId } = options;
  if (topicId === null) return stored ?? ZERO_UUID;
  if (stored === topicId) return topicId;
  // An empty directory can be reused: a disk error may have interrupted the creation of a topic that was later deleted.
  if (stored !== null && hasRecords(context.files, options.path)) {
    throw new KafkaError(
      ErrorCode.INCONSISTENT_TOPIC_ID,
      `${options.path} contains records of the topic with id ${stored}, not of ${options.topic} (id ${topicId})`,
    );
  }
  try {
    // The log's first flush syncs the file; until then the log holds nothing that could be lost.
    context.files.writeFileSync(path, encodePartitionMetadata(topicId));
  } catch (error) {
    // A full disk may have left a partial file, which the next attempt would report as corrupt.
    context.files.removeSync(path);
    throw error;
  }
  return topicId;
}

function hasRecords(files: Files, directory: string): boolean {
  const segments = files.listSync(directory).filter((name) => name.endsWith(LOG_SUFFIX));
  return segments.some((name) => (files.statSync(childPath(directory, name))?.size ?? 0) > 0);
}

function loadEpochs(
  context: LogContext,
  { path: directory, logStartOffset }: OpenLogOptions,
  segments: readonly LogSegment[],
  names: readonly string[],
): Pick<LoadedLog, 'epochs' | 'storedEpochs'> {
  const path = childPath(directory, LEADER_EPOCH_CHECKPOINT);
  try {
    const storedEpochs = names.includes(LEADER_EPOCH_CHECKPOINT) ? readEpochCheckpoint(context.files, path) : [];
    const epochs = new LeaderEpochCache(storedEpochs);
    const first = epochs.earliest?.startOffset ?? Number.POSITIVE_INFINITY;
    const isIncomplete = first > logStartOffset && hasRecordsBelow(first, segments);
    return { epochs: isIncomplete ? epochsOfRecords(segments, epochs) : epochs, storedEpochs };
  } catch (error) {
    if (!(error instanceof CorruptCheckpointError)) throw error;
    context.logger.error(`${error.message}; leader epochs of ${directory} are taken from its records instead`);
    context.files.removeSync(path);
  }
  return { epochs: epochsOfRecords(segments), storedEpochs: [] };
}

/**
 * Records below the first known epoch either predate Kafka 0.11, which introduced epochs, or mean that the epoch
 * checkpoint was lost.
 */
function hasRecordsBelow(offset: number, segments: readonly LogSegment[]): boolean {
  const first = segments.find(({ size }) => size > 0);
  if (first === undefined || first.baseOffset >= offset) return false;
  const base = Buffer.alloc(8);
  first.log.get().readSync(base, 0, base.length, 0);
  return baseOffsetAt(base, 0) < offset;
}

/** Finds the end of the active segment; an index that contradicts the records is rebuilt from them. */
function openActive(context: LogContext, options: OpenLogOptions, segments: readonly LogSegment[]): number {
  const active = segments.at(-1) as LogSegment;
  if (active.loadIfSmall(options.clean ? options.recoveryPoint : null)) {
    return active.size === 0 ? active.baseOffset : options.recoveryPoint;
  }
  const sizeOnDisk = active.size;
  // Only a checkpoint from a clean shutdown gives the log end offset.
  const isEndKnown = options.clean && options.recoveryPoint > active.baseOffset;
  let end = tailOf(active);
  const isRestored =
    isEndKnown && end !== options.recoveryPoint && restoreLastOffset(context, active, options.recoveryPoint);
  if (isRestored || end instanceof CorruptIndexError) {
    // The indexes may contain the wrong offset.
    if (!isRestored) logCorruptIndex(context, active, end as CorruptIndexError);
    active.size = sizeOnDisk;
    rebuildIndexes(context, segmentScope(options, segments), active);
    end = active.loadTail();
  }
  if (active.size < sizeOnDisk) {
    rejectOldFormat(active.log, active.size, sizeOnDisk);
    context.logger.warn(
      `${active.log.path} has ${sizeOnDisk - active.size} bytes after its last complete batch, which ends at position ${active.size} and offset ${end}; truncating them`,
    );
    active.log.get().truncateSync(active.size);
  }
  // If the end offset is unknown, the log must be recovered.
  const { misplacedAt } = active;
  if (misplacedAt !== null && !isEndKnown) throw corruptBatchError(active.log.path, misplacedAt);
  return end;
}

/** Returns the segment's end offset, or the error found in its index. */
function tailOf(segment: LogSegment): number | CorruptIndexError {
  try {
    segment.checkIndexes();
    return segment.loadTail();
  } catch (error) {
    if (error instanceof CorruptIndexError) return error;
    throw error;
  }
}

/**
 * Repairs a corrupt base offset in the last batch. No checksum covers that field, but it can be derived from the known
 * log end offset. (Kafka would continue after the wrong offset.) Returns false if nothing was changed.
 */
function restoreLastOffset(context: LogContext, segment: LogSegment, end: number): boolean {
  const file = segment.log.get();
  let next = segment.baseOffset;
  let base = next;
  let delta = -1;
  let position = 0;
  let size = 0;
  try {
    walkHeaders(file, 0, segment.size, (bytes, at, from, batchSize) => {
      next = base + delta + 1;
      base = baseOffsetAt(bytes, at);
      delta = lastOffsetDeltaAt(bytes, at);
      position = from;
      size = batchSize;
      return undefined;
    });
  } catch (error) {
    if (error instanceof KafkaError) return false;
    throw error;
  }
  const correct = end - delta - 1;
  if ((base >= next && base + delta < end) || correct < next) return false;
  const batch = Buffer.alloc(size);
  file.readSync(batch, 0, size, position);
  if (batchIntegrity(batch, 0, size) !== size) return false;
  batch.writeBigInt64BE(BigInt(correct));
  file.writeSync(batch, 0, 8, position);
  // Sync now, because the recovery point is already past this batch.
  file.syncSync();
  context.logger.error(
    `The last batch of ${file.path} had offset ${base}; the log ends at ${end}, so the offset was corrected to ${correct}`,
  );
  return true;
}

/**
 * Handles an active segment that contains a batch with a corrupt offset. The last batch may then not give the log end
 * offset, but the recovery point does, because the shutdown was clean. The segment stays readable, and a new one is
 * started, because records appended after the corruption could not be located.
 */
function rollAfterCorruption(context: LogContext, options: OpenLogOptions, segments: LogSegment[]): number {
  const { log, misplacedAt } = segments.at(-1) as LogSegment;
  const end = options.recoveryPoint;
  const { message } = corruptBatchError(log.path, misplacedAt ?? 0);
  context.logger.error(`${message}; reading it fails, and the log continues in a new segment at offset ${end}`);
  segments.push(createSegment(context, segmentScope(options, segments), end));
  return end;
}
