/** A bit set over a range of offsets. */
export class OffsetBits {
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
