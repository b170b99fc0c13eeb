/**
 * Finds newlines in a buffer. A native search costs one call per line, which for 100-byte lines exceeds the cost of the
 * search itself. Comparing 16 bytes at a time in JavaScript takes two thirds as long.
 */

export class Newlines {
  readonly #buffer: Buffer;
  readonly #words: Int32Array;

  /** The buffer's byte offset must be a multiple of four. */
  constructor(buffer: Buffer) {
    this.#buffer = buffer;
    this.#words = new Int32Array(buffer.buffer, buffer.byteOffset, buffer.length >> 2);
  }

  /** Returns the position of the first newline at or after `start`, which must exist. */
  next(start: number): number {
    const newline = 10;
    const newlines = 0x0a0a_0a0a;
    const lowestBits = 0x0101_0101;
    const highestBits = 0x8080_8080;
    const buffer = this.#buffer;
    let at = start;
    for (; (at & 3) !== 0; at++) if (buffer[at] === newline) return at;
    const words = this.#words;
    const last = words.length - 4;
    let word = at >> 2;
    for (; word <= last; word += 4) {
      // After the XOR, each newline byte is zero.
      const a = (words[word] as number) ^ newlines;
      const b = (words[word + 1] as number) ^ newlines;
      const c = (words[word + 2] as number) ^ newlines;
      const d = (words[word + 3] as number) ^ newlines;
      // Subtracting 1 from a zero byte sets its top bit. The borrow may also flag the next byte, which is harmless.
      const zeros =
        ((a - lowestBits) & ~a) | ((b - lowestBits) & ~b) | ((c - lowestBits) & ~c) | ((d - lowestBits) & ~d);
      if ((zeros & highestBits) !== 0) break;
    }
    at = word << 2;
    while (buffer[at] !== newline) at++;
    return at;
  }
}
