/**
 * Writes a replacement segment and its indexes under Kafka's file names plus `.cleaned`, so that start-up removes them
 * after a crash. Everything is durable before the segment is swapped in.
 */
import { join } from 'node:path';
import { batchSizeAt, lastOffsetAt, maxTimestampAt } from '../../protocol/batch/batch.ts';
import type { FileHandle, Files } from '../../runtime/runtime.ts';
import { RESERVED_BYTES } from '../directories/space-guard.ts';
import {
  CLEANED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  offsetName,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';
import { FilePool } from '../file-pool.ts';
import type { EntryFile } from '../segment/entry-file.ts';
import { OffsetIndex } from '../segment/offset-index.ts';
import { TimeIndex } from '../segment/time-index.ts';
import { TransactionIndex } from '../segment/transaction-index.ts';
import { removeCleaned } from './cleaned-files.ts';
import type { AbortedTransaction } from './cleaner-job.ts';

/** Only a few files are open at a time, so the pool never has to evict. */
const OPEN_FILES = 16;
/** The file grows quickly, and each write-back may be a sync, so it takes several steps at once. */
const WRITE_BACK_STEPS = 16;

export interface CleanedWriterOptions {
  readonly files: Files;
  readonly directory: string;
  readonly baseOffset: number;
  readonly indexIntervalBytes: number;
  readonly bufferBytes: number;
}

export class CleanedWriter {
  readonly #options: CleanedWriterOptions;
  readonly #log: FileHandle;
  readonly #offsetIndex: OffsetIndex;
  readonly #timeIndex: TimeIndex;
  readonly #transactionIndex: TransactionIndex;
  readonly #indexes: readonly EntryFile[];
  #buffer: Buffer;
  #buffered = 0;
  #written = 0;
  /** The position up to which write-back has been started. */
  #writeBackEnd = 0;
  /** The write-back in progress. A rejected promise stays, because a second sync would not report the error again. */
  #writingBack: Promise<void> | null = null;
  #isClosed = false;
  #bytesSinceIndexEntry = 0;
  #maxTimestamp = -1;
  #maxTimestampOffset: number;

  constructor(options: CleanedWriterOptions) {
    const { files, baseOffset, bufferBytes } = options;
    this.#options = options;
    removeCleaned(files, options.directory, baseOffset);
    const pool = new FilePool(files, OPEN_FILES);
    this.#log = files.openSync(this.#pathOf(LOG_SUFFIX), 'create');
    this.#offsetIndex = new OffsetIndex(pool, this.#pathOf(INDEX_SUFFIX), baseOffset, true);
    this.#timeIndex = new TimeIndex(pool, this.#pathOf(TIME_INDEX_SUFFIX), baseOffset, true);
    this.#transactionIndex = new TransactionIndex(pool, this.#pathOf(TXN_INDEX_SUFFIX), baseOffset, true);
    this.#indexes = [this.#offsetIndex, this.#timeIndex, this.#transactionIndex];
    this.#buffer = Buffer.allocUnsafeSlow(bufferBytes);
    this.#maxTimestampOffset = baseOffset;
  }

  get size(): number {
    return this.#written + this.#buffered;
  }

  /** Adds the batch at `at`. */
  add(bytes: Buffer, at: number): void {
    const size = batchSizeAt(bytes, at);
    this.#index(bytes, at, size);
    this.addBytes(bytes, at, size);
  }

  /** Adds raw bytes without indexing them as a batch. */
  addBytes(bytes: Buffer, at: number, size: number): void {
    if (this.#buffered + size > this.#buffer.length) this.#write();
    if (size > this.#buffer.length) {
      this.#log.writeSync(bytes, at, size, this.#written);
      this.#written += size;
      this.#writeBackIfDue();
      return;
    }
    bytes.copy(this.#buffer, this.#buffered, at, at + size);
    this.#buffered += size;
  }

  /**
   * Resolves when everything is durable. The file inherits the modification time of the segments that it replaces,
   * because retention uses that for records without timestamps.
   */
  async finish(aborted: readonly AbortedTransaction[], modifiedMs: number): Promise<void> {
    this.#write();
    this.#options.files.setModifiedSync(this.#log.path, modifiedMs);
    if (this.#maxTimestamp >= 0) this.#timeIndex.maybeAppend(this.#maxTimestamp, this.#maxTimestampOffset);
    for (const transaction of aborted) this.#transactionIndex.append(transaction);
    for (const index of this.#indexes) {
      index.seal();
      await index.sync();
    }
    await this.#writingBack;
    await this.#log.sync();
    this.close();
  }

  close(): void {
    this.#isClosed = true;
    this.#log.close();
    for (const index of this.#indexes) index.file.close();
  }

  #pathOf(suffix: string): string {
    return join(this.#options.directory, offsetName(this.#options.baseOffset) + suffix + CLEANED_SUFFIX);
  }

  /** Indexes a batch the same way the log does on append. */
  #index(bytes: Buffer, at: number, size: number): void {
    const lastOffset = lastOffsetAt(bytes, at);
    const maxTimestamp = maxTimestampAt(bytes, at);
    if (maxTimestamp > this.#maxTimestamp) {
      this.#maxTimestamp = maxTimestamp;
      this.#maxTimestampOffset = lastOffset;
    }
    if (this.#bytesSinceIndexEntry > this.#options.indexIntervalBytes) {
      this.#offsetIndex.append(lastOffset, this.size);
      if (this.#maxTimestamp >= 0) this.#timeIndex.maybeAppend(this.#maxTimestamp, this.#maxTimestampOffset);
      this.#bytesSinceIndexEntry = 0;
    }
    this.#bytesSinceIndexEntry += size;
  }

  #write(): void {
    const { files, directory } = this.#options;
    const { totalBytes, usableBytes } = files.freeBytesSync(directory);
    // The last free space is reserved for metadata. Some file systems report no size.
    if (totalBytes > 0 && usableBytes < RESERVED_BYTES + this.#buffered) {
      throw Object.assign(new Error(`ENOSPC: too little space is left in ${directory}`), { code: 'ENOSPC' });
    }
    this.#log.writeSync(this.#buffer, 0, this.#buffered, this.#written);
    this.#written += this.#buffered;
    this.#buffered = 0;
    this.#writeBackIfDue();
  }

  /** Keeps the final sync from filling the disk's queue with the whole segment, which would stall appends. */
  #writeBackIfDue(): void {
    const { files } = this.#options;
    const stepBytes = files.writeBackBytes?.() ?? null;
    if (stepBytes === null || this.#writingBack !== null) return;
    const end = this.#written - (this.#written % stepBytes);
    if (end - this.#writeBackEnd < WRITE_BACK_STEPS * stepBytes) return;
    this.#writingBack = this.#writeBack(this.#writeBackEnd, end);
    this.#writeBackEnd = end;
    this.#writingBack.catch(() => {});
  }

  async #writeBack(start: number, end: number): Promise<void> {
    try {
      await this.#log.writeBack?.(start, end - start, this.#options.files);
    } catch {
      // The hint is unsupported or the disk has failed. A sync replaces it, or reports the error.
      if (!this.#isClosed) await this.#log.sync();
    }
    this.#writingBack = null;
  }
}
