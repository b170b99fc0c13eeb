/** The choice of a file's encoding, line endings and character boundaries in that encoding, and the conversion to UTF-8. */
import { TextDecoder } from 'node:util';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { getOrCreate } from '../../../base/maps.ts';

const LF = 10;
const CR = 13;
/** In GBK, GB18030, Shift_JIS, EUC and Big5, a byte below this one is never part of a longer character. */
const FIRST_TRAIL_BYTE = 0x30;
const MAX_BOUNDARY_SEARCH_BYTES = 4_096;

/** Returns the last offset in (start, end] that does not divide a UTF-8 character. `bytes[end]` must exist. */
export function utf8Boundary(bytes: Buffer, start: number, end: number): number {
  for (let at = end; at > start && at > end - 4; at--) if (((bytes[at] as number) & 0xc0) !== 0x80) return at;
  return end;
}

export function endsWithinCharacter(bytes: Buffer): boolean {
  const start = utf8Boundary(bytes, -1, bytes.length - 1);
  const lead = bytes[start] ?? 0;
  return lead >= 0xc0 && bytes.length - start < Math.clz32(~lead << 24);
}

const MARKS = [
  ['utf-32le', [0xff, 0xfe, 0, 0]],
  ['utf-32be', [0, 0, 0xfe, 0xff]],
  ['utf-16le', [0xff, 0xfe]],
  ['utf-16be', [0xfe, 0xff]],
  ['utf-8', [0xef, 0xbb, 0xbf]],
] as const;

/** The encoding that a byte order mark announces. */
export type Mark = (typeof MARKS)[number][0];

export function markOf(bytes: Buffer): Mark | undefined {
  return MARKS.find(([, mark]) => mark.every((byte, index) => bytes[index] === byte))?.[0];
}

/** Returns the character encoding that the `encoding` option names, if any. */
function namedEncoding(option: string | undefined): string | undefined {
  return option === 'auto' || option === 'bytes' ? undefined : option;
}

export function checkEncoding(option: string | undefined): void {
  const encoding = namedEncoding(option);
  if (encoding !== undefined) decoderFor(encoding);
}

function decoderFor(encoding: string): TextDecoder {
  try {
    return new TextDecoder(encoding, { ignoreBOM: true });
  } catch (cause) {
    const hint =
      'use auto, bytes, or a name such as utf-8, gbk, gb18030, big5, shift_jis, euc-kr, latin1, utf-16le or utf-16be';
    throw new KtsError(`unknown encoding '${encoding}'`, { hint, exitCode: EXIT.usage, cause });
  }
}

export class LineFormat {
  /** The size of a line feed: 2 in UTF-16, otherwise 1. */
  readonly unitBytes: number;
  readonly decoder: TextDecoder | undefined;
  readonly #isBigEndian: boolean;

  constructor(encoding: string | undefined) {
    this.decoder = encoding === undefined ? undefined : decoderFor(encoding);
    this.unitBytes = this.decoder?.encoding.startsWith('utf-16') ? 2 : 1;
    this.#isBigEndian = this.decoder?.encoding === 'utf-16be';
  }

  #unitAt(bytes: Buffer, at: number): number {
    if (this.unitBytes === 1) return bytes[at] as number;
    return this.#isBigEndian ? bytes.readUInt16BE(at) : bytes.readUInt16LE(at);
  }

  /** Returns the offset after the first line feed from `start`, which must exist. */
  endOfLine(bytes: Buffer, start: number): number {
    let at = start;
    while (this.#unitAt(bytes, at) !== LF) at += this.unitBytes;
    return at + this.unitBytes;
  }

  /** Returns the offset after the last line feed in [start, end), or `start` if there is none. */
  endOfLastLine(bytes: Buffer, start: number, end: number): number {
    if (this.unitBytes === 1) return start + bytes.subarray(start, end).lastIndexOf(LF) + 1;
    let at = end - ((end - start) % 2);
    while (at > start && this.#unitAt(bytes, at - 2) !== LF) at -= 2;
    return at;
  }

  /** Returns the end of the line [start, end) without its LF or CRLF. */
  endOfText(bytes: Buffer, start: number, end: number): number {
    const unit = this.unitBytes;
    if (end - unit < start || this.#unitAt(bytes, end - unit) !== LF) return end;
    return end - 2 * unit >= start && this.#unitAt(bytes, end - 2 * unit) === CR ? end - 2 * unit : end - unit;
  }

  /** Returns an offset shortly before `end` at which a long line can be cut without dividing a character. */
  boundaryBefore(bytes: Buffer, start: number, end: number): number {
    if (this.unitBytes === 2) {
      const at = end - 2 - ((end - start) % 2);
      return (this.#unitAt(bytes, at) & 0xfc00) === 0xdc00 ? at - 2 : at;
    }
    if (this.decoder === undefined || this.decoder.encoding === 'utf-8') return utf8Boundary(bytes, start, end - 1);
    for (let at = end - 1; at > end - MAX_BOUNDARY_SEARCH_BYTES; at--) {
      if ((bytes[at] as number) < FIRST_TRAIL_BYTE) return at;
    }
    return end;
  }

  text(bytes: Buffer, start: number, end: number): string {
    return this.decoder?.decode(bytes.subarray(start, end)) ?? bytes.toString('utf8', start, end);
  }
}

/** Chooses each file's format from the `encoding` option and the file's byte order mark. */
export class LineFormats {
  readonly #option: string | undefined;
  readonly #obeysMarks: boolean;
  readonly #default: LineFormat;
  readonly #marked = new Map<Mark, LineFormat>();

  /** `obeysMarks` is false for a set-up whose records must keep the bytes that they had before marks were detected. */
  constructor(option: string | undefined, obeysMarks: boolean) {
    this.#option = option;
    this.#obeysMarks = option === 'auto' || (obeysMarks && option !== 'bytes');
    this.#default = new LineFormat(namedEncoding(option));
  }

  /** A UTF-8 mark needs no conversion, so it stays in the first line unless an encoding is named. */
  of(mark: Mark | undefined): LineFormat {
    if (mark === undefined || !this.#obeysMarks || mark.startsWith('utf-32')) return this.#default;
    if (mark === 'utf-8' && this.#default.decoder === undefined) return this.#default;
    return getOrCreate(this.#marked, mark, () => new LineFormat(mark));
  }

  /** Explains why a file with this mark is not read in the encoding that the mark announces. */
  conflict(mark: Mark | undefined): string | undefined {
    const used = this.of(mark).decoder?.encoding;
    if (mark === undefined || this.#option === 'bytes' || mark === (used ?? 'utf-8')) return undefined;
    const outcome = used === undefined ? 'its bytes are sent unchanged' : `it is read as ${used}`;
    const remedy = mark.startsWith('utf-32')
      ? 'UTF-32 is not supported, so have the log written in UTF-8'
      : `set the encoding to auto to ${used ? 'follow the mark' : 'convert it to UTF-8, or to bytes to keep it so'}`;
    return `has a ${mark.toUpperCase()} byte order mark, but ${outcome}; ${remedy}`;
  }
}
