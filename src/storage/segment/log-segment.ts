/**
 * One segment: a .log file of batches back to back with its sparse indexes, all named by the base offset. `size`
 * counts whole batches only: bytes behind it are leftovers of a failed write and are never read. Indexes follow what is
 * in the file, never lead it.
 */
import { join } from 'node:path';
import { baseOffsetAt, batchSizeAt, lastOffsetAt, maxTimestampAt } from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { INDEX_SUFFIX, LOG_SUFFIX, offsetName, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX } from '../file-names.ts';
import type { FilePool, PooledFile } from '../file-pool.ts';
import { findBatch, found, walkHeaders } from './batch-scan.ts';
import { CorruptIndexError } from './entry-file.ts';
import { OFFSET_INDEX_ENTRY_BYTES, OffsetIndex } from './offset-index.ts';
import { SegmentIndex } from './segment-index.ts';
import { TIME_INDEX_ENTRY_BYTES, TimeIndex, type TimestampOffset } from './time-index.ts';
import { TransactionIndex } from './transaction-index.ts';

export const MAX_RELATIVE_OFFSET = 0x7fffffff;
/** Kafka keeps byte positions as int32. */
const MAX_SEGMENT_BYTES = 0x7fffffff;

export interface SegmentOptions {
  readonly pool: FilePool;
  readonly directory: string;
  readonly baseOffset: number;
  /** Bytes of whole batches in the file. */
  readonly size: number;
  /** True: none of the files exists yet. */
  readonly isNew: boolean;
  /** Its `.txnindex` exists. */
  readonly hasTransactionIndex: boolean;
  readonly createdMs: number;
  readonly rollJitterMs: number;
  /** Called with a segment whose indexes are broken, to say so and rebuild them. */
  readonly rebuild: (segment: LogSegment, cause: CorruptIndexError) => void;
}

export interface RollLimits {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentIndexBytes: number;
}

export class LogSegment {
  readonly baseOffset: number;
  readonly log: PooledFile;
  readonly rollJitterMs: number;
  size: number;
  /** When the file was made or last emptied. */
  createdMs: number;
  /** No longer part of its log: deleted, or about to be. */
  isDiscarded = false;
  readonly #pool: FilePool;
  readonly #rebuild: SegmentOptions['rebuild'];
  #directory: string;
  #isNew: boolean;
  readonly #offsetIndex: SegmentIndex<OffsetIndex>;
  readonly #timeIndex: SegmentIndex<TimeIndex>;
  readonly #transactionIndex: SegmentIndex<TransactionIndex>;
  /** Whatever concerns every index goes over these. */
  readonly #indexes: readonly SegmentIndex[];
  #bytesSinceIndexEntry = 0;
  /** The position of a batch that `loadTail` has found not to lie behind the one before it, which is damage; else null. */
  misplacedAt: number | null = null;
  /** Null until the time index was asked. */
  #maxTimestamp: TimestampOffset | null = null;
  #maxTimestampMs = -1;
  #maxTimestampOffset: number;
  /** Largest timestamp of the first batch, which rolling by time counts from; undefined until it was read, -1: none. */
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
    const { pool, directory, baseOffset } = options;
    this.#offsetIndex = new SegmentIndex(directory, baseOffset, {
      suffix: INDEX_SUFFIX,
      open: (path, isNew) => new OffsetIndex(pool, path, baseOffset, isNew),
      check: (index) => index.sanityCheck(this.size),
    });
    this.#timeIndex = new SegmentIndex(directory, baseOffset, {
      suffix: TIME_INDEX_SUFFIX,
      open: (path, isNew) => new TimeIndex(pool, path, baseOffset, isNew),
      check: (index) => this.#checkTimeIndex(index),
    });
    this.#transactionIndex = new SegmentIndex(directory, baseOffset, {
      suffix: TXN_INDEX_SUFFIX,
      open: (path, isNew) => new TransactionIndex(pool, path, baseOffset, isNew || !options.hasTransactionIndex),
      check: (index) => index.sanityCheck(),
    });
    this.#indexes = [this.#offsetIndex, this.#timeIndex, this.#transactionIndex];
    this.log = options.pool.file(this.pathOf(LOG_SUFFIX), options.isNew ? 'create' : 'rw');
    if (options.isNew) this.#maxTimestamp = { timestamp: -1, offset: options.baseOffset };
  }

  pathOf(suffix: string): string {
    return join(this.#directory, offsetName(this.baseOffset) + suffix);
  }

  /** Throws CorruptIndexError when the file cannot be this segment's. */
  get offsetIndex(): OffsetIndex {
    return this.#offsetIndex.get(this.#isNew);
  }

  /** Throws CorruptIndexError when the file cannot be this segment's. */
  get timeIndex(): TimeIndex {
    return this.#timeIndex.get(this.#isNew);
  }

  get transactionIndex(): TransactionIndex {
    return this.#healed(() => this.#transactionIndex.get(this.#isNew));
  }

  /** The latest timestamp in the segment with the offset up to which it was seen; timestamp -1 when it is empty. */
  get maxTimestamp(): TimestampOffset {
    this.#healed(() => this.#loadMaxTimestamp());
    return { timestamp: this.#maxTimestampMs, offset: this.#maxTimestampOffset };
  }

  /** For retention: the file's age where the records tell none. */
  get largestTimestampMs(): number {
    this.#healed(() => this.#loadMaxTimestamp());
    if (this.#maxTimestampMs >= 0) return this.#maxTimestampMs;
    return this.#pool.files.statSync(this.log.path)?.modifiedMs ?? this.createdMs;
  }

  shouldRoll(
    limits: RollLimits,
    incoming: { batches: number; bytes: number; maxTimestamp: number; maxOffset: number },
    nowMs: number,
  ): boolean {
    if (this.size > Math.min(limits.segmentBytes, MAX_SEGMENT_BYTES) - incoming.bytes) return true;
    if (incoming.maxOffset - this.baseOffset > MAX_RELATIVE_OFFSET) return true;
    if (this.size === 0) return false;
    if (this.#waitedMs(incoming.maxTimestamp, nowMs) > limits.segmentMs - this.rollJitterMs) return true;
    return (
      this.offsetIndex.entries + incoming.batches > Math.floor(limits.segmentIndexBytes / OFFSET_INDEX_ENTRY_BYTES) ||
      this.timeIndex.entries + incoming.batches >= Math.floor(limits.segmentIndexBytes / TIME_INDEX_ENTRY_BYTES)
    );
  }

  /** How long the segment has been open, by the clock of its records where they have one. */
  #waitedMs(maxTimestamp: number, nowMs: number): number {
    const first = this.#rollingTimestamp();
    return first >= 0 ? maxTimestamp - first : nowMs - this.createdMs;
  }

  /**
   * Writes whole batches, whose offsets are final, at the end, all parts with one call. All or nothing: after an error the file
   * is cut back to what it was; when even that fails the error says so.
   */
  append(parts: readonly Buffer[], indexIntervalBytes: number): void {
    const file = this.log.get();
    // Whatever can fail without having written fails here: nothing may fail between the write and the bookkeeping.
    this.#loadMaxTimestamp();
    void this.offsetIndex.entries;
    try {
      const [first] = parts as [Buffer];
      if (parts.length === 1) file.writeSync(first, 0, first.length, this.size);
      else file.writevSync(parts, this.size);
    } catch (error) {
      this.#cutBack(error);
    }
    for (const bytes of parts) {
      for (let at = 0; at < bytes.length; ) {
        const size = batchSizeAt(bytes, at);
        this.noteAppended(bytes, this.size, { at, size, interval: indexIntervalBytes });
        this.size += size;
        at += size;
      }
    }
    this.#isNew = false;
  }

  /** Index entries for the batch at `batch.at`, which lies in the file at `position`; for appends and rebuilding alike. */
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

  /** The batch that holds `offset`, or the next one behind it: true when there is one, and then it stands in `found`. */
  locate(offset: number): boolean {
    const from = this.#healed(() => this.offsetIndex.positionBefore(offset));
    const isFound = findBatch(this, from, offset);
    if (isFound && found.baseOffset <= offset) return true;
    this.#checkGap(offset, isFound ? found.lastOffset + 1 : offset);
    return isFound && findBatch(this, from, offset);
  }

  /**
   * No batch holds the offset. That is right in a compacted log; else a batch has another offset on the disk than it was
   * written with, and then it does not fit between its neighbours. Throws CORRUPT_MESSAGE.
   */
  #checkGap(offset: number, behind: number): void {
    findBatch(
      this,
      this.#healed(() => this.offsetIndex.positionBefore(offset - 1)),
      behind,
    );
  }

  /** Where to begin looking for records at or behind `fromOffset` that are not earlier than `timestamp`. */
  positionForTimestamp(timestamp: number, fromOffset: number): number {
    return this.#healed(() => {
      // Nothing up to the entry's offset is as late as what is looked for.
      const entry = this.timeIndex.lookup(timestamp - 1);
      return this.offsetIndex.positionBefore(Math.max(entry.offset, fromOffset));
    });
  }

  /** Where the batches below `offset` end. */
  endPositionBefore(offset: number): number {
    return this.locate(offset) ? found.position : this.size;
  }

  /**
   * Walks what lies behind the last index entry and returns the offset after the last batch. Bytes behind that are the
   * torn end of a write; the caller decides about them by comparing `size` before and after.
   */
  loadTail(): number {
    let next = this.baseOffset;
    this.misplacedAt = null;
    this.#loadMaxTimestamp();
    const from = this.offsetIndex.lastPosition;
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

  /** Drops all batches that reach `offset` or beyond. Returns the offset at which the log now ends. */
  truncateTo(offset: number, nowMs: number): number {
    let end = offset;
    let position = this.size;
    if (offset <= this.baseOffset) position = 0;
    else if (this.locate(offset)) {
      position = found.position;
      // Cut within a batch: the whole batch goes, and the log ends where it began.
      end = Math.min(offset, found.baseOffset);
    }
    this.truncateToPosition(position, end, nowMs);
    return end;
  }

  truncateToPosition(position: number, endOffset: number, nowMs: number): void {
    this.#healed(() => {
      for (const index of this.#indexes) index.get(this.#isNew).truncateTo(endOffset);
    });
    this.log.get().truncateSync(position);
    this.size = position;
    this.#bytesSinceIndexEntry = 0;
    if (position === 0) {
      this.createdMs = nowMs;
      this.#firstTimestamp = -1;
    }
    this.#maxTimestamp = null;
    this.loadTail();
  }

  /** Throws CorruptIndexError when an index cannot be this segment's. */
  checkIndexes(): void {
    void this.timeIndex.entries;
    void this.#transactionIndex.get(this.#isNew).entries;
    const entries = this.offsetIndex.entries;
    if (entries === 0) return;
    const { offset, position } = this.offsetIndex.entry(entries - 1);
    let matches = false;
    try {
      // Followers of Kafka before 4.1 have written several batches with one entry: where the first begins, and the last one ends.
      matches = findBatch(this, position, offset) && found.lastOffset === offset;
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
    }
    if (matches) return;
    throw new CorruptIndexError(
      `the last entry of ${this.offsetIndex.file.path} (${offset}, ${position}) names no batch of it`,
    );
  }

  /** Throws the indexes away; the caller then walks the batches and calls noteAppended for each. */
  resetIndexes(): void {
    for (const index of this.#indexes) index.reset(this.#pool.files);
    this.#bytesSinceIndexEntry = 0;
    this.#maxTimestampMs = -1;
    this.#maxTimestampOffset = this.baseOffset;
    this.#maxTimestamp = { timestamp: -1, offset: this.baseOffset };
  }

  /** Everything into the files and the last time index entry added: what a segment looks like that takes no more. */
  seal(): void {
    this.log.get();
    this.#healed(() => {
      this.#loadMaxTimestamp();
      if (this.#maxTimestampMs >= 0) this.timeIndex.maybeAppend(this.#maxTimestampMs, this.#maxTimestampOffset);
      for (const index of this.#indexes) index.get(this.#isNew).seal();
    });
  }

  /** fsync through the pool. Indexes are synced with the segment once they are complete. */
  async sync(withIndexes: boolean): Promise<void> {
    if (!withIndexes) return this.log.get().sync();
    this.seal();
    await Promise.all([this.log.get().sync(), ...this.#indexes.map((index) => index.get(this.#isNew).sync())]);
  }

  closeFiles(): void {
    this.log.close();
    for (const index of this.#indexes) index.close();
  }

  /** The directory was renamed; the files went with it. */
  moved(directory: string): void {
    this.#directory = directory;
    this.log.moved(this.pathOf(LOG_SUFFIX));
    for (const index of this.#indexes) index.moved(directory);
  }

  /** An index that turns out to be broken while it is used is rebuilt from the records, once. */
  #healed<T>(use: () => T): T {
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
      // Damaged records say nothing against the index, and retention needs it.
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
    // The records have no timestamps, or the index was emptied by hand.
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

  #cutBack(cause: unknown): never {
    let text = `Error while appending to ${this.log.path}`;
    try {
      this.log.get().truncateSync(this.size);
    } catch (second) {
      throw new CutBackError(`${text}, and what was written could not be cut off`, { cause: second });
    }
    const reason = cause instanceof Error ? cause.message : String(cause);
    text += `: ${reason}`;
    throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, text, { cause });
  }
}

/** The file may hold a torn batch behind its size: the log must take no more appends. */
export class CutBackError extends Error {
  override readonly name = 'CutBackError';
}
