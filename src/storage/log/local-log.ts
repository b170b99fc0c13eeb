/**
 * The files of one partition (Kafka's LocalLog): segments in order, the offset behind the last batch, and how far all of it
 * is on the disk. What the records mean (leader epochs, producers, what readers may see) belongs to UnifiedLog.
 *
 * Invariants: segments ascend and the last one takes the appends; the log end offset moves only when a whole batch is in the
 * file; the recovery point moves only to an end offset that was taken before an fsync that succeeded, after all older
 * segments were synced, and never past a truncation that came between. Everything but `sync` is synchronous.
 */
import { dirname, join } from 'node:path';
import { baseOffsetAt } from '../../protocol/batch/batch.ts';
import type { CleanedSegment } from '../cleaner/cleaner-job.ts';
import type { LogCleaning } from '../cleaner/log-cleaning.ts';
import { swapSegments } from '../cleaner/segment-swap.ts';
import { PARTITION_METADATA } from '../file-names.ts';
import { createSegment, type LoadedLog, type SegmentScope } from '../recovery/log-loader.ts';
import type { LogSegment, RollLimits } from '../segment/log-segment.ts';
import { floorSegment, type ReadOptions, sliceSegments } from '../segment/segment-read.ts';
import { discardSegmentLater, discardTail } from '../segment/segment-removal.ts';
import { syncDirectory, syncFile } from '../sync-directory.ts';
import type { FetchSlice } from './fetch-slice.ts';
import type { LogConfig } from './log-config.ts';
import type { LogContext } from './log-context.ts';
import type { LogHealth } from './log-health.ts';

export interface LocalLogOptions {
  readonly path: string;
  readonly config: LogConfig;
  readonly recoveryPoint: number;
  /** Shared with the log that owns this one. */
  readonly health: LogHealth;
  readonly cleaning: LogCleaning;
  /** The directory was just made with its `partition.metadata`; the entry above is not durable yet. */
  readonly isNew: boolean;
}

/** Where the log ended when a flush began. */
export interface FlushMark {
  readonly endOffset: number;
  readonly truncations: number;
}

export class LocalLog {
  config: LogConfig;
  #path: string;
  readonly #context: LogContext;
  readonly #health: LogHealth;
  readonly #cleaning: LogCleaning;
  readonly #segments: LogSegment[];
  #active: LogSegment;
  #logEndOffset: number;
  #recoveryPoint: number;
  /** Files were made or renamed since the directory was last synced. */
  #hasNewNames: boolean;
  #isNew: boolean;
  /** Appended, truncated or rebuilt since it was opened: a clean end has to sync the indexes. */
  #hasChanged: boolean;
  #truncations = 0;

  constructor(context: LogContext, loaded: LoadedLog, options: LocalLogOptions) {
    this.config = options.config;
    this.#path = options.path;
    this.#context = context;
    this.#health = options.health;
    this.#cleaning = options.cleaning;
    this.#segments = loaded.segments;
    this.#active = loaded.segments.at(-1) as LogSegment;
    this.#logEndOffset = loaded.logEndOffset;
    this.#recoveryPoint = options.recoveryPoint;
    this.#hasNewNames = loaded.changed;
    this.#hasChanged = loaded.changed;
    this.#isNew = options.isNew;
  }

  /** The partition's own directory. */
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

  /** Nothing has been written or renamed since the last sync. */
  get isDurable(): boolean {
    return this.#recoveryPoint >= this.#logEndOffset && !this.#hasNewNames;
  }

  /** Writes whole batches, whose offsets are final, behind the last one. */
  append(parts: readonly Buffer[], nextOffset: number): void {
    const baseOffset = baseOffsetAt(parts[0] as Buffer, 0);
    this.#health.assert(
      baseOffset >= this.#logEndOffset && nextOffset > baseOffset,
      'appended offsets lie behind the log end offset',
    );
    this.#health.assert(baseOffset >= this.#active.baseOffset, 'a segment holds no offset below its own');
    this.#active.append(parts, this.config.indexIntervalBytes);
    this.#hasChanged = true;
    this.#logEndOffset = nextOffset;
  }

  /** From the batch that holds `startOffset` on; the offset lies within the log. */
  read(startOffset: number, maxBytes: number, options: ReadOptions): FetchSlice {
    return sliceSegments(this, startOffset, maxBytes, options);
  }

  shouldRoll(incoming: Parameters<LogSegment['shouldRoll']>[1], limits: RollLimits = this.config): boolean {
    return this.#active.shouldRoll(limits, incoming, this.#context.clock.nowMs());
  }

  /** Begins a new active segment; the one before it was sealed. */
  startSegment(baseOffset: number): void {
    this.#health.assert(baseOffset >= this.#logEndOffset, 'a segment begins at or behind the log end offset');
    this.#health.assert(baseOffset > (this.#segments.at(-1)?.baseOffset ?? -1), 'segments ascend');
    this.#active = createSegment(this.#context, this.#segmentScope, baseOffset);
    this.#segments.push(this.#active);
    this.#hasNewNames = true;
    this.#hasChanged = true;
  }

  /** Drops every batch that reaches `offset` or lies behind it; the log may then end before `offset`, where a batch began. */
  truncateTo(offset: number): void {
    const last = floorSegment(this.#segments, offset);
    // Damage may hide the place, which is told while the log is still whole.
    const segment = this.#segments[last] as LogSegment;
    if (offset > segment.baseOffset) segment.locate(offset);
    this.#discardFrom(last + 1);
    this.#active = this.#segments.at(-1) as LogSegment;
    this.#hasChanged = true;
    this.#logEndOffset = this.#active.truncateTo(offset, this.#context.clock.nowMs());
    this.#afterTruncation();
  }

  truncateFullyAndStartAt(offset: number): void {
    this.#discardFrom(0);
    this.#logEndOffset = offset;
    this.startSegment(offset);
    this.#afterTruncation();
  }

  /** Takes the oldest segments out of the log; their files go after `file.delete.delay.ms`. Returns where the log begins now. */
  deleteOldest(count: number): number {
    this.#health.assert(count < this.#segments.length, 'a log always has a segment to append to');
    const doomed = this.#segments.splice(0, count);
    for (const segment of doomed) discardSegmentLater(this.#context, segment, this.config.fileDeleteDelayMs);
    this.#hasNewNames = true;
    return (this.#segments[0] as LogSegment).baseOffset;
  }

  /** Puts a cleaned segment into the place of those from `index` on that it was made of. */
  replaceSegments(index: number, cleaned: CleanedSegment): void {
    this.#health.assert(index + cleaned.count < this.#segments.length, 'the active segment is not cleaned');
    const replaced = this.#segments.slice(index, index + cleaned.count);
    const segment = swapSegments(this.#context, this.#segmentScope, { replaced, cleaned });
    this.#segments.splice(index, cleaned.count, segment);
    this.#hasNewNames = true;
    this.#hasChanged = true;
  }

  /** Taken before a flush does anything that waits. */
  flushMark(endOffset: number): FlushMark {
    return { endOffset, truncations: this.#truncations };
  }

  /** Writes what the indexes of rolled segments still hold in memory. A full disk may refuse it, and it is tried again. */
  sealUnflushed(): void {
    for (const segment of this.#unflushedSegments().slice(0, -1)) segment.seal();
  }

  /** Moves the recovery point to the mark. Records that a failed fsync has refused are lost: it is not tried again. */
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
    // What was written behind a truncation has not been synced.
    if (this.#health.closed || mark.truncations !== this.#truncations) return;
    this.#health.assert(mark.endOffset <= this.#logEndOffset, 'the recovery point lies within the log');
    this.#recoveryPoint = Math.max(this.#recoveryPoint, mark.endOffset);
  }

  /** For a clean end: the next start trusts the active segment's indexes, so they are synced too. */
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
    // Slices that are on their way into an answer still find their files.
    for (const segment of this.#segments) segment.moved(path);
  }

  get #segmentScope(): SegmentScope {
    return { config: this.config, directory: this.#path, segments: this.#segments };
  }

  #discardFrom(index: number): void {
    discardTail(this.#context.files, this.#path, this.#segments.splice(index));
  }

  #afterTruncation(): void {
    this.#truncations++;
    this.#cleaning.truncated(this.#logEndOffset);
    // The cut has to reach the disk before anything behind it counts: a crash would bring back what was cut off.
    this.#recoveryPoint = Math.min(this.#recoveryPoint, this.#active.baseOffset);
  }

  /** Older segments first, with their indexes; the last one's are rebuilt after a crash. */
  async #syncSegments(): Promise<void> {
    const active = this.#active;
    for (const segment of this.#unflushedSegments()) {
      try {
        if (!segment.isDiscarded && !this.#health.closed) await segment.sync(segment !== active);
      } catch (error) {
        // Retention or truncation may have taken the segment meanwhile.
        if (!segment.isDiscarded) throw error;
      }
    }
  }

  /**
   * From the last one below the recovery point on: it may have been the active segment when it was synced, without its
   * indexes.
   */
  #unflushedSegments(): LogSegment[] {
    return this.#segments.slice(floorSegment(this.#segments, this.#recoveryPoint - 1));
  }

  async #syncDirectory(): Promise<void> {
    const { files } = this.#context;
    await syncDirectory(files, this.#path);
    if (!this.#isNew) return;
    await syncFile(files, join(this.#path, PARTITION_METADATA));
    await syncDirectory(files, dirname(this.#path));
    this.#isNew = false;
  }
}
