/**
 * The result of the first pass over a log's dirty section: the latest offset of each key, as far as memory allows. It
 * also keeps one bit per record that marks it as superseded, so that the second pass neither hashes keys again nor
 * opens batches that are entirely retained or entirely removed.
 */
import {
  BATCH_HEADER_BYTES,
  baseOffsetAt,
  batchSizeAt,
  lastOffsetAt,
  recordCountAt,
} from '../../protocol/batch/batch.ts';
import { OffsetMap } from './offset-map.ts';
import { RecordSpans } from './record-spans.ts';

/** The maximum share of memory for the bit sets. Records beyond their range are looked up by key. */
const BITS_SHARE = 1 / 8;
/** The number of bits per record. */
const BITS = 2;

export interface LatestRecordsOptions {
  readonly firstOffset: number;
  /** The exclusive end of the dirty section. */
  readonly endOffset: number;
  readonly memoryBytes: number;
  readonly loadFactor: number;
}

/** The verdict on a whole batch that the first pass allows. */
export type BatchVerdict = 'retain' | 'remove' | 'unknown';

export class LatestRecords {
  /** The last offset that the first pass has covered. */
  latestOffset: number;
  recordsWithoutKey = 0;
  readonly #map: OffsetMap;
  readonly #superseded: OffsetBits;
  /** The base offsets of batches that hold a tombstone. */
  readonly #withTombstone: OffsetBits;
  readonly #record = new RecordSpans();

  constructor({ firstOffset, endOffset, memoryBytes, loadFactor }: LatestRecordsOptions) {
    this.latestOffset = firstOffset - 1;
    const range = endOffset - firstOffset;
    const bits = Math.min(range, Math.floor((memoryBytes * BITS_SHARE * 8) / BITS));
    this.#map = new OffsetMap(memoryBytes - (bits * BITS) / 8, loadFactor);
    this.#superseded = new OffsetBits(firstOffset, bits);
    this.#withTombstone = new OffsetBits(firstOffset, bits);
  }

  /** The fraction of the offset map's memory in use. */
  get utilization(): number {
    return this.#map.utilization;
  }

  /**
   * Adds the batch at `at`, whose decompressed records start at `start` in `records`. Returns false if the map is full.
   */
  add(batch: Uint8Array, at: number, records: Uint8Array, start = at + BATCH_HEADER_BYTES): boolean {
    const baseOffset = baseOffsetAt(batch, at);
    const end = records === batch ? at + batchSizeAt(batch, at) : records.length;
    const record = this.#record;
    record.open(records, start, end);
    while (record.next()) {
      const offset = baseOffset + record.offsetDelta;
      // Part of the batch was cleaned in an earlier run.
      if (offset < this.#superseded.firstOffset) continue;
      if (!this.#map.hasRoom) return false;
      if (record.isTombstone) this.#withTombstone.set(baseOffset);
      if (record.keyLength < 0) this.#noteWithoutKey(offset);
      else this.#supersede(this.#map.put(records, record.keyStart, record.keyStart + record.keyLength, offset));
      this.latestOffset = offset;
    }
    this.latestOffset = lastOffsetAt(batch, at);
    return true;
  }

  /**
   * Reports whether the batch is entirely retained or entirely removed, if that is known without reading its records.
   */
  verdictFor(batch: Uint8Array, at: number): BatchVerdict {
    const first = baseOffsetAt(batch, at);
    const last = lastOffsetAt(batch, at);
    if (last > this.latestOffset || !this.#superseded.covers(first, last)) return 'unknown';
    const gone = this.#superseded.count(first, last);
    if (gone === recordCountAt(batch, at)) return 'remove';
    return gone === 0 && !this.#withTombstone.has(first) ? 'retain' : 'unknown';
  }

  /** Reports whether no later record has the same key. `length` is -1 for a record without a key. */
  isLatest(offset: number, bytes: Uint8Array, start: number, length: number): boolean {
    if (offset > this.latestOffset) return true;
    if (this.#superseded.covers(offset, offset)) return !this.#superseded.has(offset);
    return length >= 0 && offset >= this.#map.get(bytes, start, start + length);
  }

  #noteWithoutKey(offset: number): void {
    this.recordsWithoutKey++;
    this.#superseded.set(offset);
  }

  #supersede(offset: number): void {
    if (offset >= 0) this.#superseded.set(offset);
  }
}

/** A bit set over a range of offsets. */
class OffsetBits {
  readonly firstOffset: number;
  readonly #endOffset: number;
  readonly #words: Int32Array;

  constructor(firstOffset: number, length: number) {
    this.firstOffset = firstOffset;
    this.#endOffset = firstOffset + length;
    this.#words = new Int32Array(Math.ceil(length / 32));
  }

  covers(first: number, last: number): boolean {
    return first >= this.firstOffset && last < this.#endOffset;
  }

  /** Offsets outside the range are ignored. */
  set(offset: number): void {
    if (!this.covers(offset, offset)) return;
    const bit = offset - this.firstOffset;
    const word = Math.floor(bit / 32);
    this.#words[word] = this.#words[word]! | (1 << (bit & 31));
  }

  has(offset: number): boolean {
    const bit = offset - this.firstOffset;
    return (this.#words[Math.floor(bit / 32)]! & (1 << (bit & 31))) !== 0;
  }

  /** Returns the number of set bits in [first, last]. */
  count(first: number, last: number): number {
    let count = 0;
    for (let offset = first; offset <= last; offset++) {
      const bit = offset - this.firstOffset;
      const word = this.#words[Math.floor(bit / 32)]!;
      // Count whole words at once.
      if ((bit & 31) === 0 && last - offset >= 31) {
        count += ones(word);
        offset += 31;
      } else count += (word >>> (bit & 31)) & 1;
    }
    return count;
  }
}

function ones(word: number): number {
  let sum = word - ((word >>> 1) & 0x55555555);
  sum = (sum & 0x33333333) + ((sum >>> 2) & 0x33333333);
  return Math.imul((sum + (sum >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}
