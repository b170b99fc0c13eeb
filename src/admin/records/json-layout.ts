/**
 * Compiles a scanner for documents that resemble some samples, as the records of a topic tend to do. It compares the
 * usual keys several bytes at a time, and notes only where the wanted paths are. Members may be missing, unknown, in
 * another order or of another type.
 */
import { functionFromSource } from '../../runtime/modules/code-generation.ts';
import { INVALID, lastScan, MAX_VALUES, scan, skipLiteral, skipRestOfString, skipSpace } from './json-scan.ts';
import { isSearchable, layoutSource, type Span, type Steps } from './layout-source.ts';

/** A value takes at least two bytes, so `scan` can index every document that a layout accepts. */
export const MAX_LAYOUT_BYTES: number = 2 * MAX_VALUES;
/** A smaller buffer, such as a key or a batch of one record, does not repay the cost of a `DataView`. */
const MIN_BUFFER_BYTES = 256;
/** Looking for spaces takes a tenth of the time, so a layout accepts them only if a sample has some. */
const SEEMS_SPACED = /":\s|,\s["\d[{]/;
/** Beyond these limits, a `FieldProbe` rules out a record up to three times as fast as a layout reads it. */
const MAX_SLOW_BYTES = 128;
const MAX_DISTINCT_KEYS = 32;
const STRING_OR_KEY = /"(?:[^"\\]|\\.)*":?/g;
const ESCAPE_OR_NON_ASCII = /\\|[^ -~]/;

type Skip = (view: DataView, bytes: Buffer, at: number, end: number) => number;

export class JsonLayout {
  readonly isFasterThanProbe: boolean;
  readonly #skip: Skip;
  readonly #spans: readonly Span[];
  #bytes: Buffer | undefined;
  #view: DataView = new DataView(new ArrayBuffer(0));

  constructor(skip: Skip, spans: readonly Span[], isFasterThanProbe: boolean) {
    this.isFasterThanProbe = isFasterThanProbe;
    this.#skip = skip;
    this.#spans = spans;
  }

  /** Returns the end of the document. It also returns `INVALID` for some valid ones, such as with an array on a path. */
  scan(bytes: Buffer, start: number, end: number): number {
    if (end - start > MAX_LAYOUT_BYTES || bytes.length < MIN_BUFFER_BYTES) return INVALID;
    if (bytes !== this.#bytes) {
      this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
      this.#bytes = bytes;
    }
    return this.#skip(this.#view, bytes, start, end);
  }

  /** Returns undefined if the layout does not look for this path. */
  spanOf(steps: Steps): Readonly<Span> | undefined {
    const spans = this.#spans;
    for (let i = 0; i < spans.length; i++) if (spans[i]?.steps === steps) return spans[i];
    return undefined;
  }
}

/** A layout reads ASCII strings without escapes several bytes at a time. All other bytes are slow, as are unknown keys. */
function areQuickToScan(texts: readonly string[]): boolean {
  const all = texts.join('');
  const strings = all.match(STRING_OR_KEY) ?? [];
  const slowBytes = Buffer.byteLength(all) - strings.filter((text) => !ESCAPE_OR_NON_ASCII.test(text)).join('').length;
  const keys = new Set(strings.filter((text) => text.endsWith(':')));
  return slowBytes <= MAX_SLOW_BYTES * texts.length && keys.size <= MAX_DISTINCT_KEYS;
}

/** The texts must be valid JSON. Returns undefined if Node does not allow generated code. */
export function compileLayout(texts: readonly string[], paths: readonly Steps[]): JsonLayout | undefined {
  const spans = paths
    .filter(isSearchable)
    .map((steps) => ({ steps, start: 0, end: 0, number: Number.NaN, textIndex: -1, usualTexts: [] }));
  const samples = texts.map((text): unknown => JSON.parse(text));
  const allowsSpace = texts.some((text) => SEEMS_SPACED.test(text));
  const scope = { spans, lastScan, scan, skipLiteral, skipRestOfString, skipSpace };
  const source = `const { ${Object.keys(scope)} } = scope; ${layoutSource(samples, spans, allowsSpace)}`;
  const link = functionFromSource(['scope'], source);
  return link === null ? undefined : new JsonLayout(link(scope as never) as Skip, spans, areQuickToScan(texts));
}
