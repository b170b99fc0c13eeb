/**
 * One compaction of a log, as in Kafka's Cleaner. The first pass scans the dirty section for the latest record of each
 * key; the second pass rewrites all segments up to the end of that section. If the keys do not all fit in memory, the
 * rest is left for the next run.
 *
 * Each group of segments is swapped in before the next is written, oldest first, so a tombstone is removed only after
 * the records that it deletes.
 */
import { join } from 'node:path';
import {
  BATCH_HEADER_BYTES,
  baseOffsetAt,
  batchSizeAt,
  codecAt,
  crcMatches,
  isControlAt,
  lastOffsetAt,
  recordCountAt,
} from '../../protocol/batch/batch.ts';
import { CODEC, decompress } from '../../protocol/compression/compression.ts';
import type { FileHandle } from '../../runtime/runtime.ts';
import { INDEX_SUFFIX, LOG_SUFFIX, offsetName, TIME_INDEX_SUFFIX } from '../file-names.ts';
import { damaged } from '../segment/batch-scan.ts';
import { BatchChunks } from './batch-chunks.ts';
import { BatchCleaner } from './batch-cleaner.ts';
import { removeCleaned } from './cleaned-files.ts';
import { CleanedTransactions } from './cleaned-transactions.ts';
import { CleanedWriter } from './cleaned-writer.ts';
import type { CleanerJob, CleanerOutside, CleanerSource, CleanerStats } from './cleaner-job.ts';
import { LatestRecords } from './latest-records.ts';
import { groupSegments, type SizedSource } from './segment-groups.ts';

/** `position` is the batch's position in the file. `bytes` is reused after the call returns. */
type VisitBatch = (bytes: Buffer, at: number, position: number, file: FileHandle) => boolean;

export async function cleanLog(job: CleanerJob, outside: CleanerOutside): Promise<CleanerStats> {
  return new LogCleaning(job, outside).run();
}

class LogCleaning {
  readonly #job: CleanerJob;
  readonly #outside: CleanerOutside;
  readonly #chunks: BatchChunks;
  readonly #latest: LatestRecords;
  readonly #cleaner: BatchCleaner;
  readonly #transactions: CleanedTransactions;
  #mapBytesRead = 0;
  #bytesRead = 0;
  #bytesWritten = 0;
  /** Bytes written that the throttle has not counted yet. */
  #unpaused = 0;

  constructor(job: CleanerJob, outside: CleanerOutside) {
    this.#job = job;
    this.#outside = outside;
    this.#chunks = new BatchChunks(job.ioBytes);
    this.#latest = new LatestRecords({
      firstOffset: job.firstDirtyOffset,
      endOffset: job.firstUncleanableOffset,
      memoryBytes: job.dedupeBytes,
      loadFactor: job.loadFactor,
    });
    this.#transactions = this.#transactionsFrom(job.sources[0]?.baseOffset ?? 0);
    this.#cleaner = new BatchCleaner(job, this.#latest, this.#transactions);
  }

  async run(): Promise<CleanerStats> {
    const job = this.#job;
    const outside = this.#outside;
    const startMs = outside.monotonicMs();
    await this.#findLatest();
    const mappedMs = outside.monotonicMs();
    const endOffset = this.#latest.latestOffset + 1;
    const sources = job.sources.filter(({ baseOffset }) => baseOffset < endOffset).map((source) => this.#sized(source));
    for (const group of groupSegments(sources, { ...job, endOffset: job.firstUncleanableOffset })) {
      await this.#cleanGroup(group);
    }
    return {
      endOffset,
      bytesRead: this.#bytesRead,
      bytesWritten: this.#bytesWritten,
      recordsRead: this.#cleaner.recordsRead,
      recordsWritten: this.#cleaner.recordsKept,
      mapBytesRead: this.#mapBytesRead,
      invalidRecords: this.#latest.recordsWithoutKey,
      mapUtilization: this.#latest.utilization,
      mapSeconds: (mappedMs - startMs) / 1000,
      seconds: (outside.monotonicMs() - startMs) / 1000,
    };
  }

  /** The first pass. Runs to the end of the dirty section, or until the offset map is full. */
  async #findLatest(): Promise<void> {
    const { sources, firstDirtyOffset, firstUncleanableOffset } = this.#job;
    const transactions = this.#transactionsFrom(firstDirtyOffset);
    for (const [i, source] of sources.entries()) {
      const nextBase = sources[i + 1]?.baseOffset ?? firstUncleanableOffset;
      if (nextBase <= firstDirtyOffset) continue;
      const isWhole = await this.#eachBatch(source, (bytes, at, position, file) => {
        this.#mapBytesRead += batchSizeAt(bytes, at);
        if (lastOffsetAt(bytes, at) < firstDirtyOffset) return true;
        if (!crcMatches(bytes, at)) throw damaged(file.path, position);
        return this.#note(bytes, at, transactions);
      });
      if (!isWhole) return;
      // There may be an offset gap after the last batch of a segment.
      this.#latest.latestOffset = nextBase - 1;
    }
  }

  /** Adds a batch to the offset map. Returns false if the map is full. */
  #note(bytes: Buffer, at: number, transactions: CleanedTransactions): boolean {
    const isControl = isControlAt(bytes, at);
    if (isControl) transactions.isMarkerOfNothing(bytes, at);
    if (isControl || transactions.isAborted(bytes, at) || recordCountAt(bytes, at) === 0) {
      this.#latest.latestOffset = lastOffsetAt(bytes, at);
      return true;
    }
    const codec = codecAt(bytes, at);
    if (codec === CODEC.none) return this.#latest.add(bytes, at, bytes);
    const packed = bytes.subarray(at + BATCH_HEADER_BYTES, at + batchSizeAt(bytes, at));
    return this.#latest.add(bytes, at, decompress(codec, packed, this.#job.maxInflatedBytes), 0);
  }

  async #cleanGroup(group: readonly SizedSource[]): Promise<void> {
    const first = group[0] as SizedSource;
    const last = group.findLast(({ size }) => size > 0);
    this.#transactions.indexed.length = 0;
    // A single segment is rewritten only once a change is found, because most of a clean log stays the same.
    let writer = group.length > 1 ? this.#writerFor(first) : null;
    try {
      for (const source of group) {
        await this.#eachBatch(source, (bytes, at, position, file) => {
          const size = batchSizeAt(bytes, at);
          const verdict = this.#cleaner.clean(bytes, at, source === last && position + size === source.size);
          if (verdict === 'damaged') throw damaged(file.path, position);
          if (verdict !== 'stays' && writer === null) writer = this.#copyOfStart(source, position);
          const before = writer?.size ?? 0;
          if (verdict === 'stays') writer?.add(bytes, at);
          if (verdict === 'changed') writer?.add(this.#cleaner.output.bytes, 0);
          this.#unpaused += (writer?.size ?? 0) - before;
          return true;
        });
        this.#bytesRead += source.size;
      }
      this.#bytesWritten += writer?.size ?? first.size;
      if (writer === null) return;
      await writer.finish(this.#transactions.indexed, Math.max(...group.map((source) => this.#modifiedMs(source))));
      await this.#outside.replace({
        baseOffset: first.baseOffset,
        size: writer.size,
        count: group.length,
        hasTransactionIndex: this.#transactions.indexed.length > 0,
      });
    } catch (error) {
      writer?.close();
      removeCleaned(this.#outside.files, this.#job.directory, first.baseOffset);
      throw error;
    }
  }
  /** Visits the batches in order. Stops and returns false if `visit` returns false. */
  async #eachBatch(source: CleanerSource, visit: VisitBatch): Promise<boolean> {
    const file = this.#open(source);
    try {
      for (let position = 0; position < source.size; ) {
        const filled = this.#chunks.read(file, position, source.size);
        const written = this.#unpaused;
        this.#unpaused = 0;
        await this.#outside.pause(filled + written);
        const { bytes } = this.#chunks;
        for (let at = 0; at < filled; at += batchSizeAt(bytes, at)) {
          const baseOffset = baseOffsetAt(bytes, at);
          if (baseOffset < source.baseOffset || lastOffsetAt(bytes, at) < baseOffset)
            throw damaged(file.path, position);
          if (!visit(bytes, at, position + at, file)) return false;
        }
        position += filled;
      }
      return true;
    } finally {
      file.close();
    }
  }

  #writerFor({ baseOffset }: CleanerSource): CleanedWriter {
    const { directory, indexIntervalBytes, ioBytes } = this.#job;
    const { files } = this.#outside;
    return new CleanedWriter({ files, directory, baseOffset, indexIntervalBytes, bufferBytes: ioBytes });
  }

  /** Returns a writer that already contains the batches before `end`. */
  #copyOfStart(source: CleanerSource, end: number): CleanedWriter {
    const writer = this.#writerFor(source);
    const chunks = new BatchChunks(this.#job.ioBytes);
    const file = this.#open(source);
    try {
      for (let position = 0; position < end; ) {
        const filled = chunks.read(file, position, end);
        for (let at = 0; at < filled; at += batchSizeAt(chunks.bytes, at)) writer.add(chunks.bytes, at);
        position += filled;
      }
    } finally {
      file.close();
    }
    this.#unpaused += 2 * end;
    return writer;
  }

  #open(source: CleanerSource): FileHandle {
    return this.#outside.files.openSync(this.#pathOf(source), 'r');
  }

  #modifiedMs(source: CleanerSource): number {
    return this.#outside.files.statSync(this.#pathOf(source))?.modifiedMs ?? this.#job.nowMs;
  }

  #pathOf({ baseOffset }: CleanerSource): string {
    return join(this.#job.directory, offsetName(baseOffset) + LOG_SUFFIX);
  }

  #sized(source: CleanerSource): SizedSource {
    const path = join(this.#job.directory, offsetName(source.baseOffset));
    const sizes = [INDEX_SUFFIX, TIME_INDEX_SUFFIX].map((suffix) => this.#outside.files.statSync(path + suffix)?.size);
    return { ...source, indexBytes: Math.max(...sizes.map((size) => size ?? 0)) };
  }

  #transactionsFrom(offset: number): CleanedTransactions {
    return new CleanedTransactions(this.#job.abortedTransactions.filter(({ lastOffset }) => lastOffset >= offset));
  }
}
