/** Reads the scalars of compact JSON for a compiled parser. A method returns undefined for anything else. */
import { tryJson } from '../../base/try-json.ts';
import { narrowed } from '../values.ts';
import { decimalToDouble } from './decimal.ts';

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const MINUS = 0x2d;
const PLUS = 0x2b;
const POINT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;
const LOWER_E = 0x65;
const LOWER_CASE = 0x20;
/** An array of numbers with more bytes is left to `JSON.parse`, which is faster for small integers and tiny fractions. */
const MAX_SHORT_ARRAY = 200;

export const isDigit = (byte: number | undefined): boolean => (byte as number) >= ZERO && (byte as number) <= NINE;

/** Whether `JSON.parse` cannot have rounded an integer to this number. */
export const isUnrounded = (value: number): boolean => Math.abs(value) <= Number.MAX_SAFE_INTEGER;

/** The scanner's strings are slices, and a program that keeps one keeps the text of the whole record in memory. */
export const MAX_SCANNED_BYTES: number = 32 * 1024;
/** A copy of the current record, followed by a zero. V8 reads a constant buffer much faster than one that varies. */
const BYTES = Buffer.alloc(MAX_SCANNED_BYTES + 4);
const WORDS = new DataView(BYTES.buffer);

/** Returns four bytes. The first is the lowest. */
const wordAt = (at: number): number => WORDS.getInt32(at, true);

/** Marks the first control character, quote or backslash of a word with its highest bit. Later marks may be false. */
function specialBytes(word: number): number {
  // Flipping one bit makes the quote follow the control characters.
  return (((word ^ 0x02020202) - 0x21212121) | ((word ^ 0x5c5c5c5c) - 0x01010101)) & ~word & 0x80808080;
}

/** Returns how many more bytes than UTF-16 units a word has: each continuation byte, less one for a surrogate pair. */
function surplusBytes(word: number): number {
  const pairs = word & (word << 1);
  const continuations = ((word ^ pairs) >> 7) & 0x01010101;
  const longStarts = ((pairs & (pairs << 2)) >> 7) & 0x01010101;
  return (Math.imul(continuations, 0x01010101) >> 24) - (Math.imul(longStarts, 0x01010101) >> 24);
}

/** Returns a word in which each digit is replaced by its value. */
const digitsAt = (at: number): number => wordAt(at) ^ 0x30303030;

/** Whether each of the four bytes is at most 9. */
const areDigits = (word: number): boolean => ((word | (word + 0x06060606)) & 0xf0f0f0f0) === 0;

function valueOfDigits(word: number): number {
  const pairs = (Math.imul(word, 10) + (word >> 8)) & 0x00ff00ff;
  return (pairs & 0xff) * 100 + (pairs >> 16);
}

/** Only the newest scanner may be used, because all share one buffer. */
export class Scanner {
  /** The position in the bytes. */
  at = 0;
  readonly #text: string;
  /** How far the position in the bytes is ahead of that in the text. */
  #shift = 0;

  /** `text` is the decoded form of the bytes from `start` on, which must be valid UTF-8 within the size limit. */
  constructor(bytes: Buffer, start: number, text: string) {
    BYTES.set(bytes);
    BYTES[bytes.length] = 0;
    this.at = start;
    this.#text = text;
    this.#shift = start;
  }

  get bytes(): Buffer {
    return BYTES;
  }

  scalar(): unknown {
    const first = BYTES[this.at];
    if (first === QUOTE) return this.string();
    if ((first as number) <= NINE) return this.#number();
    if (this.#accept('null')) return null;
    return this.#accept('true') || (this.#accept('false') ? false : undefined);
  }

  /** Reads the string whose opening quote is at the position. */
  string(): string | undefined {
    let shift = this.#shift;
    const start = this.at - shift;
    let at = this.at + 1;
    let hasEscapes = false;
    for (;;) {
      let word = wordAt(at);
      for (; specialBytes(word) === 0; at += 4, word = wordAt(at)) shift += surplusBytes(word);
      const special = specialBytes(word);
      const first = special & -special;
      shift += surplusBytes(word & (first - 1));
      at += 3 - (Math.clz32(first) >> 3);
      if (BYTES[at] === QUOTE) break;
      if (BYTES[at] !== BACKSLASH || BYTES[at + 1] === 0) return undefined;
      hasEscapes = true;
      at += 2;
    }
    this.at = at + 1;
    this.#shift = shift;
    const end = at - shift;
    return hasEscapes
      ? (tryJson(this.#text.slice(start, end + 1)) as string | undefined)
      : this.#text.slice(start + 1, end);
  }

  /** Reads a long array of numbers. Returns null, and reads nothing, if the array is short. */
  longArray(): unknown[] | null | undefined {
    const start = this.at - this.#shift;
    const end = this.#text.indexOf(']', start) + 1;
    if (end === 0) return undefined;
    if (end - start <= MAX_SHORT_ARRAY) return null;
    const items = tryJson(this.#text.slice(start, end)) as unknown[] | undefined;
    this.at += end - start;
    if (items === undefined) return undefined;
    for (let i = 0; i < items.length; i++) {
      const item = items[i];
      if (typeof item !== 'number' || !isUnrounded(item)) return undefined;
    }
    return items;
  }

  #accept(word: string): boolean {
    for (let i = 0; i < word.length; i++) if (BYTES[this.at + i] !== word.charCodeAt(i)) return false;
    this.at += word.length;
    return true;
  }

  #number(): number | bigint | undefined {
    const start = this.at;
    const first = BYTES[start] === MINUS ? start + 1 : start;
    let at = first;
    let point = -1;
    let digits = 0;
    let lowBits = 0;
    for (; ; point = at++) {
      let word = digitsAt(at);
      for (; areDigits(word); at += 4, word = digitsAt(at)) {
        const value = valueOfDigits(word);
        digits = digits * 10_000 + value;
        lowBits = (Math.imul(lowBits, 10_000) + value) | 0;
      }
      for (; (word & 0xff) <= 9; at++, word >>= 8) {
        digits = digits * 10 + (word & 0xff);
        lowBits = (Math.imul(lowBits, 10) + (word & 0xff)) | 0;
      }
      if (point >= 0 || BYTES[at] !== POINT) break;
    }
    const wholeEnd = point < 0 ? at : point;
    if (wholeEnd === first || point === at - 1 || (BYTES[first] === ZERO && wholeEnd > first + 1)) return undefined;
    this.at = at;
    const exponent = ((BYTES[at] as number) | LOWER_CASE) === LOWER_E ? this.#exponent() : 0;
    if (exponent === undefined) return undefined;
    const size = decimalToDouble(digits, lowBits, (point < 0 ? 0 : at - point - 1) - exponent);
    if (size <= Number.MAX_SAFE_INTEGER) return first === start ? size : -size;
    const text = this.#text.slice(start - this.#shift, this.at - this.#shift);
    return this.at === wholeEnd ? narrowed(BigInt(text)) : Number.parseFloat(text);
  }

  /** Reads the exponent whose letter is at the position. */
  #exponent(): number | undefined {
    const sign = BYTES[++this.at];
    if (sign === MINUS || sign === PLUS) this.at++;
    if (!isDigit(BYTES[this.at])) return undefined;
    let size = 0;
    while (isDigit(BYTES[this.at])) size = size * 10 + (BYTES[this.at++] as number) - ZERO;
    return sign === MINUS ? -size : size;
  }
}
