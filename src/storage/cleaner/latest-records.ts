/**
 * What the first pass over the uncleaned part of a log finds: the latest offset of each key, as far as the memory reaches. Which
 * of the records that it has seen are superseded it keeps in a bit for each, so that the second pass need not hash their keys
 * again, nor look into a batch whose records all stay or all go.
 */
import {
  BATCH_HEADER_BYTES,
  baseOffsetAt,
  batchSizeAt,
  lastOffsetAt,
  recordCountAt,
} from '../../protocol/batch/batch.ts';
import { OffsetBits } from './offset-bits.ts';
import { OffsetMap } from './offset-map.ts';
import { RecordSpans } from './record-spans.ts';

/** The bits take at most this part of the memory. Records behind their end are looked up by their keys. */
const BITS_SHARE = 1 / 8;
/** Two for each record. */
const BITS = 2;

export interface LatestRecordsOptions {
  readonly firstOffset: number;
  /** Behind the last record that can come. */
  readonly endOffset: number;
  readonly memoryBytes: number;
  readonly loadFactor: number;
}

/** What is known of a batch from the first pass. */
export type Knowledge = 'stays' | 'goes' | 'unknown';

export class LatestRecords {
  /** The last offset of which the latest records are known. */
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

  /** How full the map is. */
  get utilization(): number {
    return this.#map.utilization;
  }

  /** Takes in the batch at `at`, whose records are inflated in records[start, end). False: the memory is used up. */
  add(batch: Uint8Array, at: number, records: Uint8Array, start = at + BATCH_HEADER_BYTES): boolean {
    const baseOffset = baseOffsetAt(batch, at);
    const end = records === batch ? at + batchSizeAt(batch, at) : records.length;
    const record = this.#record;
    record.open(records, start, end);
    while (record.next()) {
      const offset = baseOffset + record.offsetDelta;
      // A part of the batch belongs to an earlier round.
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

  /** Whether all records of the batch stay or go, as far as that can be told without a look at them. */
  knows(batch: Uint8Array, at: number): Knowledge {
    const first = baseOffsetAt(batch, at);
    const last = lastOffsetAt(batch, at);
    if (last > this.latestOffset || !this.#superseded.covers(first, last)) return 'unknown';
    const gone = this.#superseded.count(first, last);
    if (gone === recordCountAt(batch, at)) return 'goes';
    return gone === 0 && !this.#withTombstone.has(first) ? 'stays' : 'unknown';
  }

  /** Whether no later record has the key in bytes[start, end); `length` is -1 where there is no key. */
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
