/** Splits a stream of bytes into lines of bounded length. */

const LF = 0x0a;
const CR = 0x0d;
const EMPTY = Buffer.alloc(0);

export interface Line {
  readonly bytes: Buffer;
  /** The line exceeds the limit, and continues in the next `Line`. */
  readonly isCut: boolean;
}

export class LineSplitter {
  readonly #maxBytes: number;
  readonly #endsAtCr: boolean;
  #rest: Buffer = EMPTY;
  #followsCr = false;

  /** With `endsAtCr`, CR and CRLF also end a line, as in Java's BufferedReader. Otherwise a CR is part of the line. */
  constructor(maxBytes: number, endsAtCr = false) {
    this.#maxBytes = maxBytes;
    this.#endsAtCr = endsAtCr;
  }

  push(chunk: Buffer): Line[] {
    const data = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const lines: Line[] = [];
    const hasCr = this.#endsAtCr && chunk.includes(CR);
    let start = this.#followsCr && data[0] === LF ? 1 : 0;
    this.#followsCr = this.#endsAtCr && data.at(-1) === CR;
    for (;;) {
      const end = hasCr ? indexOfCrOrLf(data, start) : data.indexOf(LF, start);
      while ((end < 0 ? data.length : end) - start > this.#maxBytes) {
        lines.push({ bytes: data.subarray(start, start + this.#maxBytes), isCut: true });
        start += this.#maxBytes;
      }
      if (end < 0) break;
      lines.push({ bytes: data.subarray(start, end), isCut: false });
      start = end + (data[end] === CR && data[end + 1] === LF ? 2 : 1);
    }
    this.#rest = data.subarray(start);
    return lines;
  }

  /** Returns the last line, if it has no line break. */
  end(): Line[] {
    return this.#rest.length === 0 ? [] : [{ bytes: this.#rest, isCut: false }];
  }
}

function indexOfCrOrLf(data: Buffer, start: number): number {
  for (let at = start; at < data.length; at++) if (data[at] === LF || data[at] === CR) return at;
  return -1;
}
