/**
 * Reads the records of one log that are only in remote storage, and reads ahead for sequential readers. A read never
 * waits: it returns what is in memory, or a promise after which to repeat it.
 */

import { isMissingOrCorrupt, ObjectStoreError } from '../../object-store/object-store.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { TimeSlicer } from '../../runtime/scheduling/time-slicer.ts';
import { EMPTY_SLICE, type FetchSlice } from '../log/fetch-slice.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import type { ReadOptions } from '../segment/segment-read.ts';
import { CHUNK_BYTES } from './chunk-cache.ts';
import type { Attempt } from './load-cache.ts';
import { LostReads } from './lost-reads.ts';
import { MemorySlice } from './memory-slice.ts';
import { type BatchPosition, type BatchRequest, type RemoteBatches, readBatches } from './remote-batches.ts';
import { logObject, type RemoteAbort, type RemoteFiles } from './remote-files.ts';
import { matchingEnd, type RemoteSegment, type RemoteSegments } from './remote-segments.ts';

/** More readers of one partition look up their position in the index. */
const MAX_CURSORS = 64;
/** Bounds the read-ahead if segments are tiny. */
const MAX_SEGMENTS_AHEAD = 16;
/** A search for aborted transactions reads the producer snapshot of one in this many segments. */
const SEGMENTS_PER_SNAPSHOT = 8;

/** The last read of one reader. */
interface Cursor {
  segment: RemoteSegment;
  start: BatchPosition;
  end: BatchPosition;
  /** How much the reader has read without seeking. */
  runBytes: number;
}

/** The metadata lists no copy of an offset that is not local either. */
export class MissingSegmentError extends KafkaError {
  constructor({ name }: UnifiedLog, offset: number) {
    super(ErrorCode.KAFKA_STORAGE_ERROR, `__remote_log_metadata lists no segment with offset ${offset} of ${name}`);
  }
}

/** A `read_committed` reader needs the transaction index of this segment, which may be later than the one that it reads. */
export class LostAbortsError extends ObjectStoreError {
  readonly segment: RemoteSegment;
  /** The first offset of the read that needs the index. */
  readonly offset: number;

  constructor(cause: ObjectStoreError, segment: RemoteSegment, offset = segment.startOffset) {
    super(cause.failure, cause.message, { cause });
    this.segment = segment;
    this.offset = offset;
  }
}

/** Both may be replaced at any time. */
export interface RemoteLogParts {
  readonly log: UnifiedLog;
  readonly segments: RemoteSegments;
}

export class RemoteLog {
  readonly files: RemoteFiles;
  /** The caller adds to it, because only it can tell a lost segment from one that retention has deleted. */
  readonly lost = new LostReads();
  readonly #parts: RemoteLogParts;
  /** The most recently used cursor comes last. */
  readonly #cursors: Cursor[] = [];

  constructor(files: RemoteFiles, parts: RemoteLogParts) {
    this.files = files;
    this.#parts = parts;
  }

  get log(): UnifiedLog {
    return this.#parts.log;
  }

  /** Returns the segment with the log's record at `offset`, and the offset up to which it can be used. */
  segmentAt(offset: number): { readonly segment: RemoteSegment; readonly endOffset: number } {
    const { log, segments } = this.#parts;
    const segment = segments.find(offset, log.leaderEpochCache);
    if (segment === null) throw new MissingSegmentError(log, offset);
    return { segment, endOffset: matchingEnd(segment, log.leaderEpochCache, offset) };
  }

  /** Like `UnifiedLog.read`, for any offset of the log. Throws a KafkaError or an ObjectStoreError. */
  read(startOffset: number, maxBytes: number, options: ReadOptions): Attempt<FetchSlice> {
    const { log } = this;
    let offset = startOffset;
    while (offset >= log.logStartOffset && offset < Math.min(log.localStartOffset, options.maxOffset)) {
      const { segment, endOffset } = this.segmentAt(offset);
      const cursor = this.#cursorAt(offset);
      const limits = { maxOffset: Math.min(options.maxOffset, endOffset), maxBytes, minOneBatch: options.minOneBatch };
      let batches: Attempt<RemoteBatches>;
      try {
        batches = this.#readSegment({ segment, startOffset: offset, ...limits }, cursor);
      } catch (error) {
        if (segment.isBroken || !isMissingOrCorrupt(error)) throw error;
        // There may be another copy.
        segment.isBroken = true;
        if (this.segmentAt(offset).segment === segment) throw error;
        continue;
      }
      if (batches instanceof Promise) return batches;
      if (batches.parts.length > 0) {
        const slice = this.#complete({ segment, batches, offset }, cursor, options);
        if (!(slice instanceof Promise)) this.lost.remove(startOffset, batches.end.offset, Boolean(options.aborted));
        return slice;
      }
      if (!batches.isAtEnd) return EMPTY_SLICE;
      offset = endOffset;
    }
    if (offset >= options.maxOffset) return EMPTY_SLICE;
    return log.read(offset, maxBytes, { ...options, mayPrefetch: false });
  }

  #readSegment(request: Omit<BatchRequest, 'object' | 'from'>, cursor: Cursor | undefined): Attempt<RemoteBatches> {
    const { files } = this;
    const { segment, startOffset } = request;
    const manifest = files.manifest(segment);
    if (manifest instanceof Promise) return manifest;
    const from = resumeAt(cursor, segment, startOffset) ?? files.positionOf(segment, startOffset);
    if (from instanceof Promise) return from;
    return readBatches(files.store, files.chunks, { ...request, object: logObject(segment), from });
  }

  #complete(
    { segment, batches, offset }: { segment: RemoteSegment; batches: RemoteBatches; offset: number },
    known: Cursor | undefined,
    { aborted }: ReadOptions,
  ): Attempt<FetchSlice> {
    const { start, end, transactionOffset } = batches;
    if (aborted && transactionOffset !== undefined) {
      const aborts = this.#abortsIn(segment, Math.max(offset, transactionOffset), end.offset);
      if (aborts instanceof Promise) return aborts;
      for (const { producerId, firstOffset, lastOffset } of aborts) {
        if (firstOffset < end.offset && lastOffset >= offset) aborted.push({ producerId, firstOffset });
      }
    }
    const slice = new MemorySlice(batches.parts);
    const cursor = known ?? { segment, start, end, runBytes: 0 };
    if (known !== undefined) {
      this.#cursors.splice(this.#cursors.indexOf(known), 1);
      Object.assign(known, { segment, start, end, runBytes: known.runBytes + slice.sizeInBytes });
    }
    if (this.#cursors.push(cursor) > MAX_CURSORS) this.#cursors.shift();
    this.#readAhead(cursor);
    return slice;
  }

  /** A share group continues within its last read, and other readers after it. */
  #cursorAt(offset: number): Cursor | undefined {
    const cursors = this.#cursors;
    return (
      cursors.find(({ end }) => end.offset === offset) ??
      cursors.find(({ start, end }) => start.offset >= 0 && start.offset <= offset && offset < end.offset)
    );
  }

  /** The window grows with the run, so that a look at a few records loads little more. */
  #readAhead(cursor: Cursor): void {
    const { log, files } = this;
    if (cursor.runBytes === 0) return;
    let leftBytes = Math.min(files.chunks.aheadBytes(cursor), 4 * cursor.runBytes);
    let segment: RemoteSegment | null = cursor.segment;
    // The rest of the current chunk is in memory.
    let position = Math.ceil(cursor.end.position / CHUNK_BYTES) * CHUNK_BYTES;
    for (let i = 0; segment !== null && i < MAX_SEGMENTS_AHEAD; i++) {
      const length = Math.max(0, Math.min(leftBytes, segment.sizeInBytes - position));
      if (!files.chunks.loadAhead(logObject(segment), position, length)) return;
      leftBytes -= length;
      const nextOffset: number = segment.endOffset + 1;
      if (leftBytes <= 0 || nextOffset >= log.localStartOffset) return;
      segment = this.#parts.segments.find(nextOffset, log.leaderEpochCache);
      position = 0;
      try {
        if (segment !== null) files.manifest(segment);
      } catch {
        // The reader gets the error when it reaches that segment.
        return;
      }
    }
  }

  /** Returns the aborted transactions with records in the segment, at least up to `offset`. An error names `neededAt`. */
  #abortsIn(segment: RemoteSegment, neededAt: number, offset: number): Attempt<readonly RemoteAbort[]> {
    const { log } = this;
    // A follower that was just rebuilt may not have the markers of all of the segment's transactions yet.
    const upToOffset = log.lastStableOffset > segment.endOffset ? segment.endOffset + 1 : offset;
    // After an unclean election, a transaction may end differently.
    const key = `${segment.id}:${upToOffset}:${log.latestEpoch}`;
    try {
      return this.files.aborts.get(key, () => this.#findAborts(segment.startOffset, upToOffset));
    } catch (error) {
      throw error instanceof LostAbortsError ? new LostAbortsError(error, error.segment, neededAt) : error;
    }
  }

  /** A transaction is indexed in the segment with its marker, which may be a later one, or a local one. */
  async #findAborts(startOffset: number, upToOffset: number): Promise<RemoteAbort[]> {
    const found: RemoteAbort[] = [];
    const slicer = new TimeSlicer(this.files.runtime);
    let offset = startOffset;
    for (let count = 1; ; count++) {
      if (slicer.shouldYield) await slicer.next();
      offset = Math.max(offset, this.log.logStartOffset);
      if (offset >= this.log.localStartOffset) break;
      const { segment, endOffset } = this.segmentAt(offset);
      for (const abort of segment.hasNoAborts ? [] : await this.#transactionIndex(segment)) {
        if (abort.lastOffset < offset || abort.lastOffset >= endOffset) continue;
        if (abort.firstOffset < upToOffset) found.push(abort);
        if (abort.lastStableOffset >= upToOffset) return found;
      }
      // Without a later abort, only a snapshot shows that the transactions have ended. If it fails, the search continues.
      if (count % SEGMENTS_PER_SNAPSHOT === 0 && endOffset > segment.endOffset) {
        segment.stableOffset ??= await this.files.stableOffset(segment).catch(() => undefined);
      }
      if (endOffset > segment.endOffset && (segment.stableOffset ?? -1) >= upToOffset) return found;
      offset = endOffset;
    }
    const local = this.log.abortedTransactions(offset, upToOffset);
    return [...found, ...local.map((abort) => ({ ...abort, lastOffset: Number.POSITIVE_INFINITY }))];
  }

  #transactionIndex(segment: RemoteSegment): ReturnType<RemoteFiles['transactionIndex']> {
    return this.files.transactionIndex(segment).catch((error: unknown) => {
      throw error instanceof ObjectStoreError && isMissingOrCorrupt(error)
        ? new LostAbortsError(error, segment)
        : error;
    });
  }
}

function resumeAt(cursor: Cursor | undefined, segment: RemoteSegment, offset: number): BatchPosition | undefined {
  if (cursor?.segment !== segment) return undefined;
  return cursor.end.offset === offset ? cursor.end : cursor.start;
}
