/** Reads the intact batches of a remote segment in order. After corrupt bytes, it searches for the next intact batch. */
import type { ObjectStore } from '../../../object-store/object-store.ts';
import {
  BATCH_HEADER_BYTES,
  baseOffsetAt,
  batchSizeAt,
  crcMatches,
  MAGIC_V2,
  magicAt,
  nextOffsetAt,
  partitionLeaderEpochAt,
} from '../../../protocol/batch/batch.ts';
import { epochAt } from '../../../storage/remote/remote-segments.ts';
import { LOG_OBJECT } from '../../../storage/remote/segment-objects.ts';
import type { StoredSegment } from '../../../storage/remote/stored-segments.ts';
import type { ListedSegment } from './catalog.ts';

const WINDOW_BYTES = 4 << 20;
/** A larger length counts as corrupt, and is not loaded. */
const MAX_BATCH_BYTES = 256 << 20;
/** The indexes hold offsets relative to the segment's start, as 32-bit integers. */
const MAX_OFFSETS = 2 ** 31;

export interface SourceSegment extends ListedSegment {
  /** Null without a valid manifest. The records are still usable, because only committed ones are uploaded. */
  readonly described: StoredSegment | null;
}

export class SegmentCursor {
  readonly segment: SourceSegment;
  /** The current batch is at `at`. A buffer is never reused. */
  bytes: Buffer = Buffer.alloc(0);
  at = 0;
  isDone = false;
  /** Whether bytes were skipped before the current batch, or before the end. */
  followsDamage = false;
  /** The offset after the previous batch. */
  expectedOffset: number;
  readonly #store: ObjectStore;
  /** The position of `bytes` in the object. */
  #position = 0;
  #batchBytes = 0;

  constructor(store: ObjectStore, segment: SourceSegment) {
    this.#store = store;
    this.segment = segment;
    this.expectedOffset = segment.startOffset;
  }

  get offset(): number {
    return baseOffsetAt(this.bytes, this.at);
  }

  get nextOffset(): number {
    return nextOffsetAt(this.bytes, this.at);
  }

  get epoch(): number {
    return partitionLeaderEpochAt(this.bytes, this.at);
  }

  /** Moves to the next batch, or to the first. */
  async advance(): Promise<void> {
    if (this.#batchBytes > 0) this.expectedOffset = this.nextOffset;
    this.at += this.#batchBytes;
    this.followsDamage = false;
    for (; this.#remainingBytes >= BATCH_HEADER_BYTES; this.at++) {
      if (this.at + BATCH_HEADER_BYTES > this.bytes.length) await this.#load(BATCH_HEADER_BYTES);
      if (this.#hasPlausibleHeader()) {
        this.#batchBytes = batchSizeAt(this.bytes, this.at);
        const neededBytes = Math.min(this.#batchBytes + BATCH_HEADER_BYTES, this.#remainingBytes);
        if (this.at + neededBytes > this.bytes.length) await this.#load(neededBytes);
        if (crcMatches(this.bytes, this.at) && !this.#overtakesNextBatch()) return;
      }
      this.followsDamage = true;
    }
    const { logBytes, described } = this.segment;
    this.followsDamage ||= this.#remainingBytes > 0 || (logBytes ?? -1) < (described?.manifest.logBytes ?? 0);
    this.isDone = true;
  }

  get #remainingBytes(): number {
    return (this.segment.logBytes ?? 0) - this.#position - this.at;
  }

  /** The checksum does not cover the offset, the length and the leader epoch. */
  #hasPlausibleHeader(): boolean {
    if (magicAt(this.bytes, this.at) !== MAGIC_V2) return false;
    const { startOffset, described } = this.segment;
    const lastOffset = described?.segment.endOffset ?? startOffset + MAX_OFFSETS;
    const size = batchSizeAt(this.bytes, this.at);
    const fits = size >= BATCH_HEADER_BYTES && size <= Math.min(this.#remainingBytes, MAX_BATCH_BYTES);
    const epoch = described === null ? -1 : epochAt(described.segment, this.offset);
    return (
      fits &&
      (epoch < 0 || epoch === this.epoch) &&
      this.offset >= this.expectedOffset &&
      this.nextOffset <= lastOffset + 1
    );
  }

  /** Distinguishes a corrupt offset from a gap that compaction has left. */
  #overtakesNextBatch(): boolean {
    if (this.offset === this.expectedOffset || this.#batchBytes + BATCH_HEADER_BYTES > this.#remainingBytes)
      return false;
    return baseOffsetAt(this.bytes, this.at + this.#batchBytes) < this.nextOffset;
  }

  async #load(minBytes: number): Promise<void> {
    const bytes = Buffer.allocUnsafeSlow(Math.min(Math.max(minBytes, WINDOW_BYTES), this.#remainingBytes));
    const kept = this.bytes.copy(bytes, 0, this.at);
    this.#position += this.at;
    await this.#store.read(this.segment.stem + LOG_OBJECT, bytes.subarray(kept), this.#position + kept);
    this.bytes = bytes;
    this.at = 0;
  }
}
