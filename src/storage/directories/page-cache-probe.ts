/**
 * Asks the kernel whether parts of a log directory's files are in the page cache. It stops asking if the answers are
 * useless, as on ZFS, which has a cache of its own and reports even bytes that were just read as missing.
 */
import type { Clock, FileHandle } from '../../runtime/runtime.ts';
import type { LogSegment } from '../segment/log-segment.ts';

/** How long an index that was found in the page cache is assumed to stay there. Every read of its segment uses it. */
const INDEX_CACHED_MS = 10_000;
/** A page can be evicted right after it was read, but not this many times in a row. */
const MAX_CONTRADICTIONS = 8;

/** How long records that were found in the page cache are assumed to stay there. */
const RECORDS_CACHED_MS = 1000;
/** A call costs as much as checking a megabyte, so a sequential reader's next records are checked in the same call. */
const AHEAD_BYTES = 8 * 1024 * 1024;

export interface CachedRange {
  readonly from: number;
  readonly to: number;
  readonly expiresMs: number;
}

export class PageCacheProbe {
  readonly #clock: Clock;
  readonly #indexCachedUntilMs = new WeakMap<LogSegment, number>();
  readonly #cachedRecords = new WeakMap<LogSegment, CachedRange>();
  #contradictions = 0;
  #isConfirmed = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether the kernel has confirmed that a read leaves its bytes in the page cache. */
  get isUseful(): boolean {
    return this.#isConfirmed && this.#contradictions < MAX_CONTRADICTIONS;
  }

  /** Returns null if that is unknown. */
  isCached(handle: FileHandle, position: number, length: number): boolean | null {
    return this.#contradictions < MAX_CONTRADICTIONS ? (handle.isCached?.(position, length) ?? null) : null;
  }

  /** Reports whether these bytes of the segment's log file are cached. Null if that is unknown. */
  areRecordsCached(segment: LogSegment, from: number, to: number): boolean | null {
    const nowMs = this.#clock.monotonicMs();
    const known = this.#cachedRecords.get(segment);
    const isSequential = known !== undefined && nowMs < known.expiresMs && known.from <= from && from <= known.to;
    if (isSequential && to <= known.to) return true;
    const check = (end: number): boolean | null => {
      const isCached = this.isCached(segment.log.get(), from, end - from);
      if (isCached === true) this.#cachedRecords.set(segment, { from, to: end, expiresMs: nowMs + RECORDS_CACHED_MS });
      return isCached;
    };
    return (isSequential && check(Math.min(segment.size, to + AHEAD_BYTES))) || check(to);
  }

  /** Reports whether looking up an offset in the segment would not wait for the disk. Null if that is unknown. */
  isIndexCached(segment: LogSegment): boolean | null {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < (this.#indexCachedUntilMs.get(segment) ?? Number.NEGATIVE_INFINITY)) return true;
    // An empty range takes no system call, and shows whether the kernel can be asked at all.
    if (this.isCached(segment.log.get(), 0, 0) === null) return null;
    const handle = segment.offsetIndex.file.get();
    const isCached = this.isCached(handle, 0, handle.sizeSync());
    if (isCached === true) this.#indexCachedUntilMs.set(segment, nowMs + INDEX_CACHED_MS);
    return isCached;
  }

  /** Called when the bytes have just been read. */
  verify(handle: FileHandle, position: number, length: number): void {
    const isCached = this.isCached(handle, position, length);
    this.#isConfirmed ||= isCached === true;
    if (isCached !== null) this.#contradictions = isCached ? 0 : this.#contradictions + 1;
  }
}
