/**
 * One segment: a .log file of consecutive batches and its sparse indexes, all named after the base offset. `size`
 * counts only complete batches; any bytes after that are left over from a failed write and are never read. The indexes
 * never refer to data that is not yet in the file.
 */
import { assert } from '../../base/assert.ts';
import { baseOffsetAt, batchSizeAt, lastOffsetAt, maxTimestampAt } from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Clock, FileHandle, ThreadedWrite } from '../../runtime/runtime.ts';
import { childPath, INDEX_SUFFIX, LOG_SUFFIX, offsetName, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX } from '../file-names.ts';
import type { FilePool, PooledFile } from '../file-pool.ts';
import { findBatch, found, walkHeaders } from './batch-scan.ts';
import { CorruptIndexError, type EntryFile } from './entry-file.ts';
import { OFFSET_INDEX_ENTRY_BYTES, OffsetIndex } from './offset-index.ts';
import { SegmentIndex } from './segment-index.ts';
import { SegmentTail } from './segment-tail.ts';
import { TIME_INDEX_ENTRY_BYTES, TimeIndex, type TimestampOffset } from './time-index.ts';
import { TransactionIndex } from './transaction-index.ts';

export const MAX_RELATIVE_OFFSET = 0x7fffffff;
/** Kafka keeps byte positions as int32. */
const MAX_SEGMENT_BYTES = 0x7fffffff;
/** Up to this size, reading all batch headers is faster than opening the indexes. */
const SMALL_SEGMENT_BYTES = 32 * 1024;

export interface SegmentOptions {
  readonly pool: FilePool;
  readonly directory: string;
  readonly baseOffset: number;
  /** The size of the complete batches in the file. */
  readonly size: number;
  /** True if none of the files exist yet. */
  readonly isNew: boolean;
  /** Whether the segment's `.txnindex` file exists. */
  readonly hasTransactionIndex: boolean;
  readonly createdMs: number;
  readonly rollJitterMs: number;
  /** Logs the problem and rebuilds the indexes of a segment whose index is corrupt. */
  readonly rebuild: (segment: LogSegment, cause: CorruptIndexError) => void;
}

export interface RollLimits {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentIndexBytes: number;
}

type Indexes = readonly [SegmentIndex<OffsetIndex>, SegmentIndex<TimeIndex>, SegmentIndex<TransactionIndex>];

export class LogSegment {
  readonly baseOffset: number;
  readonly log: PooledFile;
  readonly rollJitterMs: number;
  /** Whether the segment had a `.txnindex` file when it was opened. */
  readonly hadTransactionIndex: boolean;
  size: number;
  /** The time at which the file was created or last emptied. */
  createdMs: number;
  /** True once the segment has been removed from its log, whether or not its files are deleted yet. */
  isDiscarded = false;
  readonly #pool: FilePool;
  readonly #rebuild: SegmentOptions['rebuild'];
  #directory: string;
  #isNew: boolean;
  /** Created on first use, because most segments are never read. */
  #usedIndexes: Indexes | null = null;
  /** Whether `checkIndexes` was left to the first use of the offset index. */
  #isCheckDeferred = false;
  #areIndexesOpen = false;
  #bytesSinceIndexEntry = 0;
  /** Null unless batches were appended since the segment was opened, truncated or sealed. */
  #tail: SegmentTail | null = null;
  /**
   * The position of a batch whose offsets `loadTail` found to be out of order, which means corruption; otherwise null.
   */
  misplacedAt: number | null = null;
  /** Null until the time index has been read. */
  #maxTimestamp: TimestampOffset | null = null;
  #maxTimestampMs = -1;
  #maxTimestampOffset: number;
  /**
   * The max timestamp of the first batch, from which time-based rolling is measured. Undefined until it is read; -1 if
   * there is none.
   */
  #firstTimestamp: number | undefined;

  constructor(options: SegmentOptions) {
    this.baseOffset = options.baseOffset;
    this.size = options.size;
    this.createdMs = options.createdMs;
    this.rollJitterMs = options.rollJitterMs;
    this.#pool = options.pool;
    this.#rebuild = options.rebuild;
    this.#directory = options.directory;
    this.#isNew = options.isNew;
    this.#maxTimestampOffset = options.baseOffset;
    this.hadTransactionIndex = options.hasTransactionIndex;
    this.log = options.pool.file(this.pathOf(LOG_SUFFIX), options.isNew ? 'create' : 'rw');
    if (options.isNew) this.#maxTimestamp = { timestamp: -1, offset: options.baseOffset };
  }

  #indexes(): Indexes {
    this.#usedIndexes ??= this.#createIndexes();
    return this.#usedIndexes;
  }

  #createIndexes(): Indexes {
    const pool = this.#pool;
    const directory = this.#directory;
    const baseOffset = this.baseOffset;
    return [
      new SegmentIndex(directory, baseOffset, {
        suffix: INDEX_SUFFIX,
        open: (path, isNew) => new OffsetIndex(pool, path, baseOffset, isNew),
        check: (index) => {
          index.sanityCheck(this.size);
          if (this.#isCheckDeferred) this.#checkLastEntry(index);
        },
      }),
      new SegmentIndex(directory, baseOffset, {
        suffix: TIME_INDEX_SUFFIX,
        open: (path, isNew) => new TimeIndex(pool, path, baseOffset, isNew),
        check: (index) => this.#checkTimeIndex(index),
      }),
      new SegmentIndex(directory, baseOffset, {
        suffix: TXN_INDEX_SUFFIX,
        open: (path, isNew) => new TransactionIndex(pool, path, baseOffset, isNew || !this.hadTransactionIndex),
        check: (index) => index.sanityCheck(),
      }),
    ];
  }

  pathOf(suffix: string): string {
    return childPath(this.#directory, offsetName(this.baseOffset) + suffix);
  }

  /** Throws a CorruptIndexError if the file is inconsistent with this segment. */
  get offsetIndex(): OffsetIndex {
    return this.#indexes()[0].get(this.#isNew);
  }

  /** Throws a CorruptIndexError if the file is inconsistent with this segment. */
  get timeIndex(): TimeIndex {
    return this.#indexes()[1].get(this.#isNew);
  }

  get transactionIndex(): TransactionIndex {
    return this.#withIndexRepair(() => this.#indexes()[2].get(this.#isNew));
  }

  /**
   * The segment's largest timestamp and the last offset of the batch that has it. The timestamp is -1 if the segment is
   * empty.
   */
  get maxTimestamp(): TimestampOffset {
    this.#withIndexRepair(() => this.#loadMaxTimestamp());
    return { timestamp: this.#maxTimestampMs, offset: this.#maxTimestampOffset };
  }

  /** The timestamp used for retention. Falls back to the file's modification time if the records have no timestamps. */
  get largestTimestampMs(): number {
    this.#withIndexRepair(() => this.#loadMaxTimestamp());
    return this.#maxTimestampMs >= 0 ? this.#maxTimestampMs : this.lastModifiedMs;
  }

  get lastModifiedMs(): number {
    return this.#pool.files.statSync(this.log.path)?.modifiedMs ?? this.createdMs;
  }

  /** Whether an append has opened the indexes. Until then, `shouldRoll` and an append may have to read the disk. */
  get areIndexesOpen(): boolean {
    return this.#areIndexesOpen;
  }

  /** With `assumesEmpty`, no file is read: the segment's age and its index entries are ignored. */
  shouldRoll(
    limits: RollLimits,
    incoming: { batches: number; bytes: number; maxTimestamp: number; maxOffset: number; assumesEmpty?: boolean },
    clock: Clock,
  ): boolean {
    const { batches } = incoming;
    if (this.size > Math.min(limits.segmentBytes, MAX_SEGMENT_BYTES) - incoming.bytes) return true;
    if (incoming.maxOffset - this.baseOffset > MAX_RELATIVE_OFFSET) return true;
    const maxTimeEntries = Math.floor(limits.segmentIndexBytes / TIME_INDEX_ENTRY_BYTES);
    // The time index has the larger entries. A single batch always fits into an empty segment.
    if (this.size === 0 || incoming.assumesEmpty === true) return batches > 1 && batches >= maxTimeEntries;
    if (this.#waitedMs(incoming.maxTimestamp, clock) > limits.segmentMs - this.rollJitterMs) return true;
    this.#openIndexes();
    return (
      this.offsetIndex.entries + batches > Math.floor(limits.segmentIndexBytes / OFFSET_INDEX_ENTRY_BYTES) ||
      this.timeIndex.entries + batches >= maxTimeEntries
    );
  }

  /** Returns the segment's age, by record timestamps if there are any, and otherwise by the wall clock. */
  #waitedMs(maxTimestamp: number, clock: Clock): number {
    const first = this.#rollingTimestamp();
    return first >= 0 ? maxTimestamp - first : clock.nowMs() - this.createdMs;
  }

  /**
   * Appends complete batches, whose offsets are already assigned, with a single write. The append is atomic: after an
   * error the file is truncated to its previous size. If that also fails, throws a RollbackError.
   */
  append(parts: readonly Buffer[], indexIntervalBytes: number): void {
    const file = this.#prepareAppend();
    try {
      const [first] = parts as [Buffer];
      if (parts.length === 1) file.writeSync(first, 0, first.length, this.size);
      else file.writevSync(parts, this.size);
    } catch (error) {
      this.#rollBack(error);
    }
    this.#noteWritten(parts, indexIntervalBytes);
  }

  /**
   * Like `append`, but a thread performs the write. The batches become part of the segment when the owner calls the
   * function passed to `done`, which rolls back and throws if the write has failed.
   */
  startAppend(
    { parts, disk }: { readonly parts: readonly Buffer[]; readonly disk: object },
    indexIntervalBytes: number,
    done: (complete: () => void, tookMs: number) => void,
  ): ThreadedWrite {
    const position = this.size;
    const complete = (error: Error | null): void => {
      assert(position === this.size && !this.isDiscarded, 'a segment does not change while a thread writes to it');
      if (error !== null) this.#rollBack(error);
      const indexes = [this.offsetIndex, this.timeIndex];
      for (const index of indexes) index.keepsTail = true;
      this.#noteWritten(parts, indexIntervalBytes);
      for (const index of indexes) index.keepsTail = false;
    };
    const file = this.#prepareAppend();
    return file.startWrite({ parts, position, disk, done: (error, tookMs) => done(() => complete(error), tookMs) });
  }

  /** Does everything that can fail before a write, because nothing may fail between the write and the bookkeeping. */
  #prepareAppend(): FileHandle {
    this.#openIndexes();
    if (this.size === 0) this.createIndexFiles();
    return this.log.get();
  }

  /** Kafka's tools expect both files beside a segment with records. An empty partition has none, which keeps it cheap. */
  createIndexFiles(): void {
    this.offsetIndex.create();
    this.timeIndex.create();
  }

  #openIndexes(): void {
    if (this.#areIndexesOpen) return;
    this.#withIndexRepair(() => {
      this.#loadMaxTimestamp();
      void this.offsetIndex.entries;
      void this.timeIndex.entries;
    });
    this.#areIndexesOpen = true;
  }

  #noteWritten(parts: readonly Buffer[], indexIntervalBytes: number): void {
    this.#tail ??= new SegmentTail();
    for (const bytes of parts) {
      for (let at = 0; at < bytes.length;) {
        const size = batchSizeAt(bytes, at);
        this.noteAppended(bytes, this.size, { at, size, interval: indexIntervalBytes });
        this.#tail.add(baseOffsetAt(bytes, at), lastOffsetAt(bytes, at), this.size, size);
        this.size += size;
        at += size;
      }
    }
    this.#isNew = false;
  }

  /**
   * Updates the indexes for the batch at `batch.at`, which is at `position` in the file. Used by both appends and
   * rebuilds.
   */
  noteAppended(
    bytes: Buffer,
    position: number,
    batch: { readonly at: number; readonly size: number; readonly interval: number },
  ): void {
    const lastOffset = lastOffsetAt(bytes, batch.at);
    const maxTimestamp = maxTimestampAt(bytes, batch.at);
    if (position === 0) this.#firstTimestamp = maxTimestamp;
    this.#noteTimestamp(maxTimestamp, lastOffset);
    if (this.#bytesSinceIndexEntry > batch.interval) {
      this.offsetIndex.append(lastOffset, position);
      if (this.#maxTimestampMs >= 0) this.timeIndex.maybeAppend(this.#maxTimestampMs, this.#maxTimestampOffset);
      this.#bytesSinceIndexEntry = 0;
    }
    this.#bytesSinceIndexEntry += batch.size;
  }

  /**
   * Finds the batch that contains `offset`, or else the next one. If it returns true, the batch is in `found`. If the offset
   * `isRecent`, and so cannot have left the page cache, the last few batches are found without reading their headers.
   */
  locate(offset: number, isRecent = false): boolean {
    if (isRecent && this.#tail?.locate(offset)) return true;
    const from = this.#withIndexRepair(() => this.offsetIndex.positionBefore(offset));
    const isFound = findBatch(this, from, offset);
    if (isFound && found.baseOffset <= offset) return true;
    this.#checkGap(offset, isFound ? found.lastOffset + 1 : offset);
    return isFound && findBatch(this, from, offset);
  }

  /**
   * Verifies a gap at an offset that no batch contains. A gap is normal in a compacted log. If it comes from a corrupt
   * base offset instead, that batch does not fit between its neighbours, and this throws CORRUPT_MESSAGE.
   */
  #checkGap(offset: number, nextOffset: number): void {
    findBatch(
      this,
      this.#withIndexRepair(() => this.offsetIndex.positionBefore(offset - 1)),
      nextOffset,
    );
  }

  /**
   * Returns the position from which to search for records at or after `fromOffset` with a timestamp of at least
   * `timestamp`.
   */
  positionForTimestamp(timestamp: number, fromOffset: number): number {
    return this.#withIndexRepair(() => {
      // All records up to this entry's offset are older than the target timestamp.
      const entry = this.timeIndex.lookup(timestamp - 1);
      return this.offsetIndex.positionBefore(Math.max(entry.offset, fromOffset));
    });
  }

  /** Returns the end position of the batches below `offset`. */
  endPositionBefore(offset: number, isRecent = false): number {
    return this.locate(offset, isRecent) ? found.position : this.size;
  }

  /**
   * Scans the batches after the last index entry and returns the offset after the last one. Any remaining bytes are a
   * torn write, which the caller detects by comparing `size` before and after.
   */
  loadTail(): number {
    this.#loadMaxTimestamp();
    return this.#scanFrom(this.offsetIndex.lastPosition);
  }

  /**
   * Replaces `checkIndexes` and `loadTail` for an active segment that is empty, or small and known to end at
   * `endOffset`. The indexes are then checked on first use. Returns false if the segment needs those two calls.
   */
  loadIfSmall(endOffset: number | null): boolean {
    const { size } = this;
    if (this.#usedIndexes !== null || this.hadTransactionIndex || size > SMALL_SEGMENT_BYTES) return false;
    if (size > 0 && (endOffset === null || !this.#endsAt(endOffset))) {
      this.size = size;
      return false;
    }
    this.#maxTimestamp = { timestamp: this.#maxTimestampMs, offset: this.#maxTimestampOffset };
    this.#isCheckDeferred = true;
    this.log.close();
    return true;
  }

  #endsAt(endOffset: number): boolean {
    const { size } = this;
    try {
      return this.#scanFrom(0) === endOffset && this.size === size && this.misplacedAt === null;
    } catch (error) {
      if (error instanceof KafkaError) return false;
      throw error;
    }
  }

  #scanFrom(from: number): number {
    let next = this.baseOffset;
    this.misplacedAt = null;
    this.#bytesSinceIndexEntry = 0;
    this.size = walkHeaders(this.log.get(), from, this.size, (bytes, at, position, size) => {
      const last = lastOffsetAt(bytes, at);
      if (baseOffsetAt(bytes, at) < next || last < next) this.misplacedAt ??= position;
      next = last + 1;
      const maxTimestamp = maxTimestampAt(bytes, at);
      this.#noteTimestamp(maxTimestamp, last);
      if (position === 0) this.#firstTimestamp = maxTimestamp;
      this.#bytesSinceIndexEntry += size;
      return undefined;
    });
    return next;
  }

  /**
   * Removes every batch that contains `offset` or a later offset. Returns the new end offset. Without `syncs`, the
   * caller must sync the file before the next append.
   */
  truncateTo(offset: number, nowMs: number, syncs = true): number {
    let end = offset;
    let position = this.size;
    if (offset <= this.baseOffset) position = 0;
    else if (this.locate(offset)) {
      position = found.position;
      // If the offset is inside a batch, the whole batch is removed and the log ends at its base offset.
      end = Math.min(offset, found.baseOffset);
    }
    const hasRemoved = position < this.size;
    this.truncateToPosition(position, end, nowMs);
    // Otherwise a power failure could keep the removed batches together with later ones, and the log would have no gap
    // from which recovery or the leader could detect that.
    if (hasRemoved && syncs) this.log.get().syncSync();
    return end;
  }

  truncateToPosition(position: number, endOffset: number, nowMs: number): void {
    this.#tail = null;
    this.#withIndexRepair(() => {
      for (const index of this.#indexes()) index.get(this.#isNew).truncateTo(endOffset);
    });
    this.log.truncate(position);
    // The next start would take an empty transaction index for a corrupt one.
    if (this.transactionIndex.entries === 0) this.#indexes()[2].reset((path) => this.#pool.files.removeSync(path));
    this.size = position;
    this.#bytesSinceIndexEntry = 0;
    if (position === 0) {
      this.createdMs = nowMs;
      this.#firstTimestamp = -1;
    }
    this.#maxTimestamp = null;
    this.loadTail();
  }

  /** Throws a CorruptIndexError if an index is inconsistent with this segment. */
  checkIndexes(): void {
    void this.timeIndex.entries;
    void this.#indexes()[2].get(this.#isNew).entries;
    this.#checkLastEntry(this.offsetIndex);
  }

  #checkLastEntry(index: OffsetIndex): void {
    if (index.entries === 0) return;
    const { offset, position } = index.entry(index.entries - 1);
    let matches = false;
    try {
      // Before Kafka 4.1, followers wrote one entry for several batches, with the first batch's position and the last
      // batch's offset.
      matches = findBatch(this, position, offset) && found.lastOffset === offset;
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
    }
    if (matches) return;
    throw new CorruptIndexError(
      `the last entry of ${index.file.path} (${offset}, ${position}) does not match a batch in the segment`,
    );
  }

  /** Discards the indexes. The caller must then call `noteAppended` for each batch. */
  resetIndexes(remove = (path: string): void => this.#pool.files.removeSync(path)): void {
    for (const index of this.#indexes()) index.reset(remove);
    this.#tail = null;
    this.#bytesSinceIndexEntry = 0;
    this.#maxTimestampMs = -1;
    this.#maxTimestampOffset = this.baseOffset;
    this.#maxTimestamp = { timestamp: -1, offset: this.baseOffset };
  }

  /** Makes the segment inactive: appends the final time index entry and writes out the indexes. */
  seal(): void {
    this.#tail = null;
    this.completeIndexes();
    for (const index of this.#indexes()) index.get(this.#isNew).seal();
  }

  /** Appends the final time index entry in memory, and returns the indexes. */
  completeIndexes(): EntryFile[] {
    return this.#withIndexRepair(() => {
      this.#loadMaxTimestamp();
      const { timeIndex } = this;
      timeIndex.keepsTail = true;
      if (this.#maxTimestampMs >= 0) timeIndex.maybeAppend(this.#maxTimestampMs, this.#maxTimestampOffset);
      timeIndex.keepsTail = false;
      return this.#indexes().map((index) => index.get(this.#isNew));
    });
  }

  /** Syncs the segment in the thread pool. The indexes are synced too once they are complete. */
  async sync(withIndexes: boolean): Promise<void> {
    if (!withIndexes) return this.log.get().sync();
    this.seal();
    // An index that cannot be opened must not hide a failed sync of the records, or leave it unhandled.
    const results = await Promise.allSettled([
      this.log.get().sync(),
      ...this.#indexes().map(async (index) => index.get(this.#isNew).sync()),
    ]);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  closeFiles(): void {
    this.log.close();
    for (const index of this.#usedIndexes ?? []) index.close();
  }

  /** Updates the paths after the partition directory was renamed. */
  moved(directory: string): void {
    this.#directory = directory;
    this.log.moved(this.pathOf(LOG_SUFFIX));
    for (const index of this.#usedIndexes ?? []) index.moved(directory);
  }

  /** Runs `use`. If it finds a corrupt index, rebuilds the indexes from the records and retries once. */
  #withIndexRepair<T>(use: () => T): T {
    try {
      return use();
    } catch (error) {
      if (!(error instanceof CorruptIndexError)) throw error;
      this.#rebuild(this, error);
      return use();
    }
  }

  #checkTimeIndex(index: TimeIndex): void {
    index.sanityCheck();
    if (index.entries === 0) return;
    const { offset } = index.last;
    const from = this.offsetIndex.positionBefore(offset);
    try {
      if (findBatch(this, from, offset)) return;
    } catch (error) {
      // Corrupt records do not mean that the index is wrong, and retention needs the index.
      if (error instanceof KafkaError) return;
      throw error;
    }
    throw new CorruptIndexError(`the last entry of ${index.file.path} names offset ${offset}, which its segment lacks`);
  }

  #rollingTimestamp(): number {
    if (this.#firstTimestamp === undefined) {
      this.#firstTimestamp = -1;
      walkHeaders(this.log.get(), 0, this.size, (bytes, at) => {
        this.#firstTimestamp = maxTimestampAt(bytes, at);
        return false;
      });
    }
    return this.#firstTimestamp;
  }

  #loadMaxTimestamp(): void {
    if (this.#maxTimestamp !== null) return;
    this.#maxTimestamp = this.timeIndex.last;
    this.#maxTimestampMs = this.#maxTimestamp.timestamp;
    this.#maxTimestampOffset = this.#maxTimestamp.offset;
    if (this.timeIndex.entries > 0) return;
    // The records have no timestamps, or someone emptied the index manually.
    walkHeaders(this.log.get(), 0, this.size, (bytes, at) => {
      this.#noteTimestamp(maxTimestampAt(bytes, at), lastOffsetAt(bytes, at));
      return undefined;
    });
  }

  #noteTimestamp(timestamp: number, offset: number): void {
    if (timestamp <= this.#maxTimestampMs) return;
    this.#maxTimestampMs = timestamp;
    this.#maxTimestampOffset = offset;
  }

  #rollBack(cause: unknown): never {
    let text = `Error while appending to ${this.log.path}`;
    try {
      this.log.get().truncateSync(this.size);
    } catch (second) {
      throw new RollbackError(`${text}, and the partial write could not be truncated`, { cause: second });
    }
    const reason = cause instanceof Error ? cause.message : String(cause);
    text += `: ${reason}`;
    throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, text, { cause });
  }
}

/**
 * A failed append could not be rolled back. The file may end with a torn batch, so the log must reject further appends.
 */
export class RollbackError extends Error {
  override readonly name = 'RollbackError';
}
