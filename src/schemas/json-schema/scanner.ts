/** Reads the scalars of compact JSON for a compiled parser. A method returns undefined for anything else. */
import { tryJson } from '../../base/try-json.ts';
import { narrowed } from '../values.ts';

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const MINUS = 0x2d;
const PLUS = 0x2b;
const POINT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;
const LOWER_E = 0x65;
const LOWER_CASE = 0x20;
/** Doubles hold this many digits and their powers of ten exactly, so one division rounds correctly. */
const EXACT_DIGITS = 15;
const POWERS = Array.from({ length: EXACT_DIGITS + 1 }, (_, exponent) => Number(`1e${exponent}`));
/** `JSON.parse` is faster for an array of fractions with more characters than this. */
const MAX_SHORT_ARRAY = 200;
const MAX_SHORT_STRING = 24;
/** Any characters but control characters, the quote and the backslash. */
const UNESCAPED = /[ !#-[\]-\uffff]*/y;

export const isDigit = (byte: number | undefined): boolean => (byte as number) >= ZERO && (byte as number) <= NINE;

/** Whether `JSON.parse` cannot have rounded an integer to this number. */
export const isUnrounded = (value: number): boolean => Math.abs(value) <= Number.MAX_SAFE_INTEGER;

export class Scanner {
  readonly bytes: Buffer;
  /** The position in `bytes`. */
  at = 0;
  readonly #text: string;
  /** How far the position in `bytes` is ahead of that in the text. */
  #shift = 0;

  /** `text` is the decoded form of the bytes from `start` on, which must be valid UTF-8. */
  constructor(bytes: Buffer, start: number, text: string) {
    this.bytes = bytes;
    this.at = start;
    this.#text = text;
    this.#shift = start;
  }

  scalar(): unknown {
    const first = this.bytes[this.at];
    if (first === QUOTE) return this.string();
    if ((first as number) <= NINE) return this.#number();
    if (this.#accept('null')) return null;
    return this.#accept('true') || (this.#accept('false') ? false : undefined);
  }

  /** Reads the string whose opening quote is at the position. */
  string(): string | undefined {
    const { bytes } = this;
    const start = this.at + 1;
    const limit = Math.min(bytes.length, start + MAX_SHORT_STRING);
    for (let at = start; at < limit; at++) {
      const byte = bytes[at] as number;
      if (byte === QUOTE) {
        this.at = at + 1;
        return this.#text.slice(start - this.#shift, at - this.#shift);
      }
      if (byte < 0x20 || byte >= 0x80 || byte === BACKSLASH) break;
    }
    return this.#searchedString();
  }

  /** Finds the closing quote with a regex, which is faster for a long string. */
  #searchedString(): string | undefined {
    const text = this.#text;
    const start = this.at - this.#shift;
    for (let from = start + 1; ; ) {
      UNESCAPED.lastIndex = from;
      if (!UNESCAPED.test(text)) return undefined;
      const end = UNESCAPED.lastIndex;
      const stop = text.charCodeAt(end);
      if (stop === QUOTE) {
        this.at = this.#alignAtQuote(end) + 1;
        return from === start + 1 ? text.slice(from, end) : (tryJson(text.slice(start, end + 1)) as string | undefined);
      }
      if (stop !== BACKSLASH) return undefined;
      if (text.charCodeAt(end + 1) === QUOTE) this.#alignAtQuote(end + 1);
      from = end + 2;
    }
  }

  /** Returns the position in the bytes of the next quote, given its index in the text. It is usually a few bytes later. */
  #alignAtQuote(index: number): number {
    const { bytes } = this;
    let at = index + this.#shift;
    for (const limit = at + MAX_SHORT_STRING; at < limit && bytes[at] !== QUOTE; ) at++;
    if (bytes[at] !== QUOTE) at = bytes.indexOf(QUOTE, at);
    this.#shift = at - index;
    return at;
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
    for (let i = 0; i < word.length; i++) if (this.bytes[this.at + i] !== word.charCodeAt(i)) return false;
    this.at += word.length;
    return true;
  }

  #number(): number | bigint | undefined {
    const { bytes, at: start } = this;
    const first = bytes[start] === MINUS ? start + 1 : start;
    let at = first;
    let digits = 0;
    let places = 0;
    let byte = bytes[at] ?? 0;
    for (; byte >= ZERO && byte <= NINE; byte = bytes[++at] ?? 0) digits = digits * 10 + (byte - ZERO);
    const wholeEnd = at;
    if (at === first || (bytes[first] === ZERO && at > first + 1)) return undefined;
    if (byte === POINT) {
      for (byte = bytes[++at] ?? 0; byte >= ZERO && byte <= NINE; byte = bytes[++at] ?? 0)
        digits = digits * 10 + (byte - ZERO);
      places = at - wholeEnd - 1;
      if (places === 0) return undefined;
    }
    if ((byte | LOWER_CASE) === LOWER_E) {
      at += bytes[at + 1] === MINUS || bytes[at + 1] === PLUS ? 2 : 1;
      if (!isDigit(bytes[at])) return undefined;
      while (isDigit(bytes[at])) at++;
    } else if (wholeEnd - first + places <= EXACT_DIGITS) {
      this.at = at;
      const size = places === 0 ? digits : digits / (POWERS[places] as number);
      return first === start ? size : -size;
    }
    this.at = at;
    const text = this.#text.slice(start - this.#shift, at - this.#shift);
    return at === wholeEnd ? narrowed(BigInt(text)) : Number.parseFloat(text);
  }
}
