/**
 * The files of one partition (Kafka's LocalLog): the ordered segments, the log end offset and the recovery point.
 * Everything that depends on the meaning of records (leader epochs, producers, visibility) belongs to UnifiedLog.
 *
 * Invariants: segments are in offset order and only the last one is appended to; the log end offset advances only after
 * a complete batch is in the file; the recovery point advances only to an end offset captured before a successful fsync
 * of all segments up to it, and never across a truncation. While a thread changes files by path, the log must
 * not be truncated, renamed or closed, and no segment may be replaced.
 */

import { dirname, join } from 'node:path';
import { baseOffsetAt } from '../../protocol/batch/batch.ts';
import type { ChangesRequest, FileChange, ThreadedWrite } from '../../runtime/runtime.ts';
import type { CleanedSegment } from '../cleaner/cleaner-job.ts';
import type { LogCleaning } from '../cleaner/log-cleaning.ts';
import type { ColdReads, Prefetch } from '../directories/cold-reads.ts';
import type { DiskMonitor } from '../directories/disk-monitor.ts';
import type { GrowingLog } from '../directories/write-back.ts';
import {
  CLEANED_SUFFIX,
  childPath,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  PARTITION_METADATA,
  SWAP_SUFFIX,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';
import type { LoadedLog } from '../recovery/log-loader.ts';
import { createSegment, newSegment, type SegmentScope } from '../recovery/log-segments.ts';
import type { LogSegment, RollLimits } from '../segment/log-segment.ts';
import { floorSegment, type ReadOptions, sliceSegments } from '../segment/segment-read.ts';
import { discardSegmentLater, discardTail, planDiscard, REPLACED_SUFFIXES } from '../segment/segment-removal.ts';
import { syncDirectory, syncFile } from '../sync-directory.ts';
import { FetchSlice } from './fetch-slice.ts';
import type { LogConfig } from './log-config.ts';
import type { LogContext } from './log-context.ts';
import type { LogHealth } from './log-health.ts';
import { RecentAppends } from './recent-appends.ts';

export interface LocalLogOptions {
  readonly path: string;
  readonly config: LogConfig;
  readonly recoveryPoint: number;
  readonly owner: GrowingLog;
  /** Shared with the UnifiedLog that owns this log. */
  readonly health: LogHealth;
  readonly cleaning: LogCleaning;
  /**
   * Whether the directory and its `partition.metadata` were just created, so that its entry in the parent directory is
   * not yet durable.
   */
  readonly isNew: boolean;
}

/** The end of the log at the time a flush started. */
export interface FlushMark {
  readonly endOffset: number;
  readonly generation: number;
}

export class LocalLog {
  config: LogConfig;
  #path: string;
  readonly #context: LogContext;
  readonly #owner: GrowingLog;
  readonly #health: LogHealth;
  readonly #cleaning: LogCleaning;
  readonly #segments: LogSegment[];
  #active: LogSegment;
  #logEndOffset: number;
  #recoveryPoint: number;
  /** Whether files were created or renamed since the directory was last synced. */
  #hasNewNames: boolean;
  #isNew: boolean;
  /** Whether the directory was renamed since its parent was last synced. */
  #isRenamed = false;
  /**
   * Whether the log was appended to, truncated or rebuilt since it was opened, in which case a clean close must sync
   * the indexes.
   */
  #hasChanged: boolean;
  /** Counts the calls of `limitRecoveryPoint`. */
  #generation = 0;
  /** Created on first use. */
  #changing: Set<ThreadedWrite> | null = null;
  #isDeleting = false;
  /** The number of `deleteOldest` calls whose renames are not durable yet. */
  #unsyncedDeletions = 0;
  readonly #recent = new RecentAppends();

  constructor(context: LogContext, loaded: LoadedLog, options: LocalLogOptions) {
    this.config = options.config;
    this.#path = options.path;
    this.#context = context;
    this.#owner = options.owner;
    this.#health = options.health;
    this.#cleaning = options.cleaning;
    this.#segments = loaded.segments;
    this.#active = loaded.segments.at(-1) as LogSegment;
    this.#logEndOffset = loaded.logEndOffset;
    this.#recoveryPoint = options.recoveryPoint;
    this.#hasNewNames = loaded.changed || options.isNew;
    this.#hasChanged = loaded.changed;
    this.#isNew = options.isNew;
  }

  /** The partition directory. */
  get path(): string {
    return this.#path;
  }

  get segments(): readonly LogSegment[] {
    return this.#segments;
  }

  get activeSegment(): LogSegment {
    return this.#active;
  }

  get logEndOffset(): number {
    return this.#logEndOffset;
  }

  get recoveryPoint(): number {
    return this.#recoveryPoint;
  }

  /** Whether everything that was written or renamed has been synced. */
  get isDurable(): boolean {
    return this.#recoveryPoint >= this.#logEndOffset && !this.#hasNewNames;
  }

  /** Whether a clean close must complete and sync the active segment's indexes. */
  get hasChanged(): boolean {
    return this.#hasChanged;
  }

  /** The calls of `startChanges` that have not ended. */
  get changing(): ThreadedWrite[] {
    return [...(this.#changing ?? [])];
  }

  /** Whether a thread is still renaming the segments of the last `deleteOldest`, which must not be called meanwhile. */
  get isDeleting(): boolean {
    return this.#isDeleting;
  }

  get hasUnsyncedDeletions(): boolean {
    return this.#unsyncedDeletions > 0;
  }

  /** Changes files of the log in a thread. Only for a log whose directory has a monitor. */
  startChanges(changes: readonly FileChange[], done: ChangesRequest['done']): ThreadedWrite {
    this.#changing ??= new Set();
    const changing = this.#changing;
    const disk = this.#context.disk as DiskMonitor;
    const ended = (): boolean => {
      disk.threadedWriteEnded(changes);
      return changing.delete(write);
    };
    disk.threadedWriteStarted(changes);
    const write = this.#context.files.startChanges({
      changes,
      disk,
      done: (error, completed) => {
        ended();
        done(error, completed);
      },
    });
    changing.add(write);
    return { wait: () => write.wait(), cancel: () => write.cancel() && ended() };
  }

  /** Writes a file that the log can work without, in a thread if the disk is slow. A failure is only logged. */
  writeOptionalFile(name: string, bytes: Uint8Array): void {
    const { disk, files, logger } = this.#context;
    const to = childPath(this.#path, name);
    const path = `${to}.tmp`;
    const ended = (error: Error | null): void => {
      if (error !== null) logger.warn(`${to} could not be written: ${error.message}`);
    };
    if (disk?.isSlow === true) {
      const write = { kind: 'write', path, bytes, position: 0 } as const;
      this.startChanges([{ kind: 'empty', path }, write, { kind: 'rename', path, to }], ended);
      return;
    }
    try {
      files.writeFileSync(path, bytes);
      files.renameSync(path, to);
    } catch (error) {
      ended(error as Error);
    }
  }

  /** Appends complete batches whose offsets are already assigned. */
  append(parts: readonly Buffer[], nextOffset: number): void {
    this.#checkOffsets(parts, nextOffset);
    const { clock, disk } = this.#context;
    const startMs = clock.monotonicMs();
    const oldSize = this.#active.size;
    this.#active.append(parts, this.config.indexIntervalBytes);
    this.#appended(nextOffset, oldSize, startMs);
    disk?.recordWrite(clock.monotonicMs() - startMs);
  }

  /**
   * Starts to write batches in a thread. They become part of the log when the owner calls the function passed to
   * `ended`, which throws if the write has failed. Until then the log must not be appended to, truncated or rolled.
   */
  startAppend(parts: readonly Buffer[], nextOffset: number, ended: (complete: () => void) => void): ThreadedWrite {
    this.#checkOffsets(parts, nextOffset);
    const disk = this.#context.disk as DiskMonitor;
    const segment = this.#active;
    return segment.startAppend({ parts, disk }, this.config.indexIntervalBytes, (complete, tookMs) => {
      ended(() => {
        this.#health.assert(segment === this.#active, 'a segment is not rolled while a thread writes to it');
        const oldSize = segment.size;
        complete();
        this.#appended(nextOffset, oldSize, this.#context.clock.monotonicMs());
      });
      disk.recordWrite(tookMs);
    });
  }

  #appended(nextOffset: number, oldSize: number, nowMs: number): void {
    this.#recent.record(this.#logEndOffset, nowMs);
    this.#hasChanged = true;
    this.#logEndOffset = nextOffset;
    this.#context.writeBack?.appended(this.#owner, this.#active.log, oldSize, this.#active.size);
  }

  #checkOffsets(parts: readonly Buffer[], nextOffset: number): void {
    const baseOffset = baseOffsetAt(parts[0] as Buffer, 0);
    this.#health.assert(
      baseOffset >= this.#logEndOffset && nextOffset > baseOffset,
      'appended offsets are not below the log end offset',
    );
    this.#health.assert(baseOffset >= this.#active.baseOffset, 'a segment holds no offset below its base offset');
  }

  /** Reads from the batch that contains `startOffset`, which must be within the log. */
  read(startOffset: number, maxBytes: number, options: ReadOptions): FetchSlice {
    const { coldReads, disk, clock } = this.#context;
    if (coldReads === undefined) return sliceSegments(this, startOffset, maxBytes, options);
    const isRecent = this.#recent.includes(startOffset, clock.monotonicMs());
    let cachedBytes = isRecent ? Number.POSITIVE_INFINITY : 0;
    if (!isRecent && options.mayPrefetch) {
      const wanted = this.#wanted(startOffset, Math.min(maxBytes, options.maxPrefetchBytes ?? maxBytes));
      const isCached = coldReads.isCached(wanted);
      const mayBeCold = isCached === null ? coldReads.areLikely || disk?.isSlow === true : !isCached;
      if (mayBeCold) return this.#prefetch(coldReads, wanted);
      if (isCached === true && !coldReads.areLikely) cachedBytes = wanted.maxBytes;
    }
    const slice = isRecent
      ? sliceSegments(this, startOffset, maxBytes, options, true)
      : coldReads.timed(() => sliceSegments(this, startOffset, maxBytes, options));
    if (slice.sizeInBytes === 0) return slice;
    slice.coldReads = coldReads;
    slice.wasCached = slice.sizeInBytes <= cachedBytes;
    return slice;
  }

  #wanted(offset: number, maxBytes: number): Prefetch {
    const segment = this.#segments[floorSegment(this.#segments, offset)] as LogSegment;
    return { segment, offset, maxBytes, isOpen: () => !this.#health.closed && this.#health.failure === null };
  }

  /** Returns a slice without content, whose size is an estimate. */
  #prefetch(coldReads: ColdReads, wanted: Prefetch): FetchSlice {
    const { segment, offset, maxBytes } = wanted;
    const endOffset = this.#segments[floorSegment(this.#segments, offset) + 1]?.baseOffset ?? this.#logEndOffset;
    const bytesLeft = Math.ceil((segment.size * (endOffset - offset)) / (endOffset - segment.baseOffset));
    const slice = new FetchSlice(null, 0, Math.min(maxBytes, bytesLeft));
    slice.prefetch = coldReads.prefetch(wanted);
    return slice;
  }

  shouldRoll(incoming: Parameters<LogSegment['shouldRoll']>[1], limits: RollLimits = this.config): boolean {
    return this.#active.shouldRoll(limits, incoming, this.#context.clock);
  }

  /** Starts a new active segment. The previous one must have been sealed. With `hasFiles`, its empty files exist. */
  startSegment(baseOffset: number, hasFiles = false): void {
    this.#health.assert(baseOffset >= this.#logEndOffset, 'a segment begins at or after the log end offset');
    this.#health.assert(baseOffset > (this.#segments.at(-1)?.baseOffset ?? -1), 'segments ascend');
    this.#active = (hasFiles ? adoptSegment : createSegment)(this.#context, this.#segmentScope, baseOffset);
    this.#segments.push(this.#active);
    this.#hasNewNames = true;
    this.#hasChanged = true;
  }

  /**
   * Removes every batch that contains `offset` or a later offset. The log may then end before `offset`, at a batch
   * boundary. Without `syncs`, the caller must sync the active segment before the next append.
   */
  truncateTo(offset: number, syncs = true): void {
    const last = floorSegment(this.#segments, offset);
    // Corruption may make the offset impossible to locate. Report that before anything is removed.
    const segment = this.#segments[last] as LogSegment;
    if (offset > segment.baseOffset) segment.locate(offset);
    this.#discardFrom(last + 1);
    this.#active = this.#segments.at(-1) as LogSegment;
    this.#hasChanged = true;
    // The owner removes later producer snapshots, which a power failure must not bring back.
    this.#hasNewNames = true;
    this.#logEndOffset = this.#active.truncateTo(offset, this.#context.clock.nowMs(), syncs);
    this.#afterTruncation();
  }

  truncateFullyAndStartAt(offset: number): void {
    this.#discardFrom(0);
    this.#logEndOffset = offset;
    this.startSegment(offset);
    this.#afterTruncation();
  }

  /**
   * Removes the oldest segments from the log; their files are deleted after `file.delete.delay.ms`. Returns the base
   * offset of the first remaining segment.
   */
  deleteOldest(count: number): number {
    this.#health.assert(count < this.#segments.length, 'a log always has a segment to append to');
    const deleted = this.#segments.splice(0, count);
    this.#unsyncedDeletions++;
    if (this.#context.disk?.isSlow === true) this.#discardInThread(deleted);
    else for (const segment of deleted) discardSegmentLater(this.#context, segment, this.config.fileDeleteDelayMs);
    this.#hasNewNames = true;
    return (this.#segments[0] as LogSegment).baseOffset;
  }

  /** Renames the oldest segment first, so that the segments that a crash leaves behind are contiguous with the log. */
  #discardInThread(segments: readonly LogSegment[]): void {
    const plans = segments.map((segment) => planDiscard(this.#context, segment, this.config.fileDeleteDelayMs));
    const changes = plans.flatMap((plan) => plan.changes);
    this.#isDeleting = true;
    this.startChanges(changes, (error) => {
      this.#isDeleting = false;
      this.#hasNewNames = true;
      for (const { ended } of plans) ended(error === null);
      if (error === null || this.#health.closed) return;
      this.#health.fail(`Error while deleting old segments in ${this.#path}`, error);
    });
  }

  /** Replaces the segments starting at `index` with the cleaned segment built from them. */
  replaceSegments(index: number, cleaned: CleanedSegment): void {
    this.#health.assert(index + cleaned.count < this.#segments.length, 'the active segment is not cleaned');
    const replaced = this.#segments.slice(index, index + cleaned.count);
    const segment = swapSegments(this.#context, this.#segmentScope, { replaced, cleaned });
    this.#segments.splice(index, cleaned.count, segment);
    this.#hasNewNames = true;
    this.#hasChanged = true;
  }

  /** Must be called before a flush first awaits anything. */
  flushMark(endOffset: number): FlushMark {
    return { endOffset, generation: this.#generation };
  }

  /** Writes the buffered index entries of rolled segments. This may fail on a full disk and can be retried. */
  sealUnflushed(): void {
    for (const segment of this.#unflushedSegments().slice(0, -1)) segment.seal();
  }

  /**
   * Syncs the log and advances the recovery point to the mark. After a failed fsync the data may be lost, so it is
   * never retried.
   */
  async sync(mark: FlushMark): Promise<void> {
    const hasNewNames = this.#hasNewNames;
    this.#hasNewNames = false;
    try {
      await this.#syncSegments();
      if (hasNewNames) await this.#syncDirectory();
    } catch (error) {
      this.#hasNewNames ||= hasNewNames;
      throw error;
    }
    // This flush does not cover a concurrent truncation or move.
    if (this.#health.closed || mark.generation !== this.#generation) return;
    this.#health.assert(mark.endOffset <= this.#logEndOffset, 'the recovery point is within the log');
    this.#recoveryPoint = Math.max(this.#recoveryPoint, mark.endOffset);
  }

  /** Blocks until the records are durable. The indexes are not, so the recovery point stays. */
  syncRecords(): void {
    const { files } = this.#context;
    for (const segment of this.#unflushedSegments()) segment.log.get().syncSync();
    files.syncDirectorySync(this.#path);
  }

  /** Lowers the recovery point to at most `offset`. A flush that is already running does not advance it. */
  limitRecoveryPoint(offset: number): void {
    this.#generation++;
    this.#recoveryPoint = Math.min(this.#recoveryPoint, offset);
  }

  /** Called for a closed log once its file system has been synced. */
  markSynced(): void {
    this.#unsyncedDeletions = 0;
    this.#recoveryPoint = this.#logEndOffset;
  }

  /** Syncs the active segment's indexes for a clean shutdown, because the next start-up trusts them. */
  async syncIndexes(): Promise<void> {
    if (!this.#hasChanged) return;
    await this.#active.sync(true);
    await syncDirectory(this.#context.files, this.#path);
  }

  closeFiles(): void {
    for (const segment of this.#segments) segment.closeFiles();
  }

  rename(path: string): void {
    this.#context.files.renameSync(this.#path, path);
    this.#path = path;
    this.#isRenamed = true;
    this.#hasNewNames = true;
    // Update the paths, so that slices in pending responses can still be read.
    for (const segment of this.#segments) segment.moved(path);
  }

  get #segmentScope(): SegmentScope {
    return { config: this.config, directory: this.#path, segments: this.#segments };
  }

  #discardFrom(index: number): void {
    discardTail(this.#context.files, this.#path, this.#segments.splice(index));
  }

  #afterTruncation(): void {
    this.#cleaning.truncated(this.#logEndOffset);
    // The truncation must be synced before later appends count as durable, or a crash could bring the truncated data
    // back.
    this.limitRecoveryPoint(this.#active.baseOffset);
  }

  /** Syncs the older segments first, with their indexes. The active segment's indexes are rebuilt after a crash. */
  async #syncSegments(): Promise<void> {
    const active = this.#active;
    for (const segment of this.#unflushedSegments()) {
      try {
        if (!segment.isDiscarded && !this.#health.closed) await segment.sync(segment !== active);
      } catch (error) {
        // Retention or truncation may have removed the segment in the meantime.
        if (!segment.isDiscarded) throw error;
      }
    }
  }

  /**
   * Starts with the last segment below the recovery point, which may have been synced without its indexes while it was
   * active.
   */
  #unflushedSegments(): LogSegment[] {
    return this.#segments.slice(floorSegment(this.#segments, this.#recoveryPoint - 1));
  }

  async #syncDirectory(): Promise<void> {
    const { files } = this.#context;
    const deletions = this.#isDeleting ? 0 : this.#unsyncedDeletions;
    await syncDirectory(files, this.#path);
    this.#unsyncedDeletions -= deletions;
    if (this.#isNew) await syncFile(files, join(this.#path, PARTITION_METADATA));
    const path = this.#path;
    if (this.#isNew || this.#isRenamed) await syncDirectory(files, dirname(path));
    this.#isNew = false;
    if (path === this.#path) this.#isRenamed = false;
  }
}

/** Returns a new segment whose empty files a thread has created. */
function adoptSegment(context: LogContext, scope: SegmentScope, baseOffset: number): LogSegment {
  const segment = newSegment(context, scope, { baseOffset, size: 0, isNew: true, hasTransactionIndex: false });
  for (const file of [segment.log, segment.offsetIndex.file, segment.timeIndex.file]) file.mode = 'rw';
  return segment;
}

interface SegmentSwap {
  /** The segments to replace, in order. The first has the same base offset as the cleaned segment. */
  readonly replaced: readonly LogSegment[];
  readonly cleaned: CleanedSegment;
}

/**
 * Replaces segments with the cleaned segment built from them, using Kafka's file names and rename order, so that
 * start-up after a crash at any point either completes or rolls back the swap (interrupted-swap.ts). Readers that hold
 * an old segment can keep reading it.
 */
function swapSegments(context: LogContext, scope: SegmentScope, { replaced, cleaned }: SegmentSwap): LogSegment {
  const { files } = context;
  const first = replaced[0] as LogSegment;
  const { baseOffset, size, hasTransactionIndex } = cleaned;
  const suffixes = [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX];
  if (hasTransactionIndex) suffixes.push(TXN_INDEX_SUFFIX);
  const paths = suffixes.map((suffix) => first.pathOf(suffix));
  for (const path of paths) files.renameSync(path + CLEANED_SUFFIX, path + SWAP_SUFFIX);
  for (const segment of replaced) {
    const left = segment === first ? REPLACED_SUFFIXES : undefined;
    discardSegmentLater(context, segment, scope.config.fileDeleteDelayMs, left);
  }
  // The log file is renamed first; see interrupted-swap.ts.
  for (const path of paths) files.renameSync(path + SWAP_SUFFIX, path);
  return newSegment(context, scope, { baseOffset, size, isNew: false, hasTransactionIndex });
}
