/** Reads fields of JSON documents for filters and SQL. Numbers keep all their digits. */

import { tryJson } from '../../base/try-json.ts';
import { exactNumber, LongNumber } from './values/number.ts';

/** A field name, an array index, or null for every element of an array. */
export type PathStep = string | number | null;

const STEP = /\.([\p{L}\p{N}_$@-]+)|\[(\d+)\]|\[\*\]|\["([^"]*)"\]|\['([^']*)'\]|\."([^"]*)"/uy;

/** Parses steps such as `.items[0]["unit price"]` from position `at` on, and returns the position after them. */
export function parsePath(text: string, at: number): { readonly steps: PathStep[]; readonly end: number } {
  const steps: PathStep[] = [];
  for (let end = at; ; end = STEP.lastIndex) {
    STEP.lastIndex = end;
    const match = STEP.exec(text);
    if (match === null) return { steps, end };
    steps.push(match[2] === undefined ? (match[1] ?? match[3] ?? match[4] ?? match[5] ?? null) : Number(match[2]));
  }
}

/** Returns undefined unless the text is a JSON object or array. Numbers are rounded to doubles. */
export function parseJson(text: string): unknown {
  // The check avoids the cost of an exception for most other text.
  if (!/^\s*(?:\{\s*["}]|\[)/.test(text) || !/[}\]]/.test(text.trimEnd().slice(-1))) return undefined;
  return tryJson(text);
}

/** Returns the values at a path: none if it does not exist, and possibly several if it contains `[*]`. */
export function valuesAt(document: unknown, steps: readonly PathStep[]): unknown[] {
  let values: unknown[] = document === undefined ? [] : [document];
  for (const step of steps) {
    const next: unknown[] = [];
    for (const value of values) {
      if (typeof value !== 'object' || value === null || value instanceof LongNumber) continue;
      if (step === null) for (const item of Array.isArray(value) ? value : []) next.push(item);
      else if (Object.hasOwn(value, step)) next.push((value as Record<string, unknown>)[step]);
    }
    values = next;
  }
  return values;
}

/** Finds every number of 16 characters or with an exponent, and some text within strings that resembles one. */
const LONG_NUMBER = /[:,[]\s*(-?\d(?:[\d.]{15,}(?:e[+-]?\d+)?|[\d.]*e[+-]?\d+))/gi;

/** V8 searches for the repeated class seven times as fast as for `{15}`. */
const MANY_DIGITS = new RegExp(`\\d${'[\\d.]'.repeat(15)}`);

/** Returns the doubles that have lost digits, each with its number, or with null if several numbers round to it. */
function roundedNumbers(text: string): Map<number, LongNumber | null> {
  const rounded = new Map<number, LongNumber | null>();
  const exact: number[] = [];
  LONG_NUMBER.lastIndex = 0;
  for (let match = LONG_NUMBER.exec(text); match !== null; match = LONG_NUMBER.exec(text)) {
    const number = exactNumber(match[1] as string);
    if (typeof number === 'number') exact.push(number);
    else rounded.set(number.nearest, rounded.has(number.nearest) ? null : number);
  }
  for (const number of exact) if (rounded.has(number)) rounded.set(number, null);
  return rounded;
}

/** Returns whether `LONG_NUMBER` finds every way to write the double. */
function isAlwaysLong(double: number): boolean {
  const size = Math.abs(double);
  return size >= 1e15 || (size >= 1e-6 && String(size).length >= 16);
}

function reviveExactly(_: string, value: unknown, context?: { readonly source?: string }): unknown {
  return typeof value === 'number' ? exactNumber(context?.source ?? String(value)) : value;
}

/** Some Windows programs start JSON with a byte order mark, which RFC 8259 allows a parser to ignore. */
function withoutBom(text: string): string {
  return text.startsWith('\ufeff') ? text.slice(1) : text;
}

/** A JSON object or array. Parsing it with exact numbers is much slower, so that is done only as a last resort. */
export class JsonDocument {
  readonly text: string;
  #root: unknown;
  /** Undefined until a number is selected. */
  #rounded: ReadonlyMap<number, LongNumber | null> | undefined;
  #hasManyDigits: boolean | undefined;
  #hasLargeExponent: boolean | undefined;

  /** Any other text is a document without fields. */
  constructor(text: string) {
    this.text = text;
    this.#root = parseJson(withoutBom(text));
  }

  get isArray(): boolean {
    return Array.isArray(this.#root);
  }

  /** Returns the values that `pick` finds in the parsed document. A number may be a `LongNumber`. */
  select(pick: (root: unknown) => unknown[]): unknown[] {
    const rounded = pick(this.#root);
    if (!rounded.some((value) => this.#mayBeRounded(value))) return rounded;
    const values = rounded.map((value) => this.#restored(value));
    if (!values.includes(undefined)) return values;
    this.#rounded = new Map();
    try {
      this.#root = JSON.parse(withoutBom(this.text), reviveExactly);
    } catch {
      // Only a reviver limits the depth. Such a document has no fields, rather than wrong numbers.
      this.#root = undefined;
    }
    return pick(this.#root);
  }

  /** A quick check. A number of fewer than 16 digits is exact, unless its exponent is beyond the range of doubles. */
  #mayBeRounded(value: unknown): boolean {
    if (typeof value !== 'number') return typeof value === 'object' && value !== null;
    this.#hasManyDigits ??= MANY_DIGITS.test(this.text);
    if (this.#hasManyDigits || (Math.abs(value) > 1e-300 && Number.isFinite(value))) return this.#hasManyDigits;
    this.#hasLargeExponent ??= /e[+-]?\d{3}/i.test(this.text);
    return this.#hasLargeExponent;
  }

  /** Returns the value with all its digits, or undefined if that takes an exact parse. */
  #restored(value: unknown): unknown {
    if (value === null || (typeof value !== 'number' && typeof value !== 'object')) return value;
    this.#rounded ??= roundedNumbers(this.text);
    if (typeof value !== 'number') return this.#rounded.size === 0 ? value : undefined;
    const long = this.#rounded.get(value);
    if (long === undefined) return value;
    return long !== null && isAlwaysLong(value) ? long : undefined;
  }
}
