/**
 * The `.index` file: entries of {int32 offset relative to the segment's base offset, int32 byte position}. An entry
 * holds a batch's last offset and its start position. A lookup returns the position from which to scan.
 */
import { assert } from '../../base/assert.ts';
import { int32At, setInt32At } from '../../protocol/batch/batch.ts';
import type { FilePool } from '../file-pool.ts';
import { CorruptIndexError, EntryFile, indexOverflow } from './entry-file.ts';

export const OFFSET_INDEX_ENTRY_BYTES = 8;

export class OffsetIndex extends EntryFile {
  readonly baseOffset: number;
  /** The last entry appended since the file was opened or truncated. */
  #lastRelative = -1;
  #lastPosition = -1;

  constructor(pool: FilePool, path: string, baseOffset: number, isNew: boolean) {
    super(pool, path, OFFSET_INDEX_ENTRY_BYTES, isNew);
    this.baseOffset = baseOffset;
  }

  // No real entry has position 0, because the first one is written only after the index interval has passed.
  protected override isEntry(at: number): boolean {
    return int32At(this.view, at + 4) !== 0;
  }

  get lastOffset(): number {
    const count = this.entries;
    return count === 0 ? this.baseOffset : this.baseOffset + this.#relativeAt(count - 1);
  }

  get lastPosition(): number {
    const count = this.entries;
    return count === 0 ? 0 : this.#positionAt(count - 1);
  }

  append(offset: number, position: number): void {
    const relative = offset - this.baseOffset;
    if (relative < 0 || relative > 0x7fffffff) throw indexOverflow(this.file.path, offset);
    assert(relative > this.#lastRelative && position > this.#lastPosition, 'the entries of an offset index ascend');
    const at = this.extend();
    setInt32At(this.view, at, relative);
    setInt32At(this.view, at + 4, position);
    this.#lastRelative = relative;
    this.#lastPosition = position;
  }

  /** Position of the entry with the greatest offset <= `offset`; 0 when there is none. */
  positionBefore(offset: number): number {
    const index = this.#floor(offset - this.baseOffset);
    return index < 0 ? 0 : this.#positionAt(index);
  }

  /** Returns the offset of the first entry whose batch starts at or after `position`, or null. */
  offsetAtOrAfter(position: number): number | null {
    const count = this.entries;
    let low = 0;
    let high = count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#positionAt(middle) < position) low = middle + 1;
      else high = middle;
    }
    return low === count ? null : this.baseOffset + this.#relativeAt(low);
  }

  /** Offset and position of an entry, for rebuilding and checks. */
  entry(index: number): { readonly offset: number; readonly position: number } {
    return { offset: this.baseOffset + this.#relativeAt(index), position: this.#positionAt(index) };
  }

  override truncateTo(offset: number): void {
    this.truncateToEntries(this.#floor(offset - 1 - this.baseOffset) + 1);
    this.#lastRelative = -1;
    this.#lastPosition = -1;
  }

  /** Checks that the last entry is within a segment of `segmentBytes` bytes. */
  sanityCheck(segmentBytes: number): void {
    const count = this.entries;
    if (count === 0) return;
    const { offset, position } = this.entry(count - 1);
    if (offset < this.baseOffset || position <= 0 || position >= segmentBytes) {
      throw new CorruptIndexError(
        `Corrupt index found, index file (${this.file.path}) has non-zero size but the last entry (${offset}, ${position}) is outside the segment with base offset ${this.baseOffset} and ${segmentBytes} bytes`,
      );
    }
  }

  // `locate` may replace `view`, so it must be called first.
  #relativeAt(index: number): number {
    const at = this.locate(index);
    return int32At(this.view, at);
  }

  #positionAt(index: number): number {
    const at = this.locate(index);
    return int32At(this.view, at + 4);
  }

  #floor(relative: number): number {
    let low = -1;
    let high = this.entries - 1;
    const memory = this.firstInMemory;
    // Most lookups are near the end, so check the in-memory tail first and avoid reading the file.
    if (memory <= high && this.#relativeAt(memory) <= relative) low = memory;
    else if (memory <= high) high = memory - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.#relativeAt(middle) <= relative) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
