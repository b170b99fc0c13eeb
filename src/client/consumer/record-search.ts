/**
 * Searches records for a pattern: in keys, values and headers. Where every match contains a certain text, a batch
 * without that text is refused as a whole, without looking at its records.
 */
import { BATCH_HEADER_BYTES, batchSizeAt, codecAt } from '../../protocol/batch/batch.ts';
import { DEFAULT_MAX_INFLATED_BYTES, type RecordCursor } from '../../protocol/batch/record.ts';
import { CODEC, decompress } from '../../protocol/compression/compression.ts';

export type RecordPart = 'key' | 'value' | 'headers';

/** JavaScript puts a backslash before each slash. */
function sourceOf({ source }: Pick<RegExp, 'source'>): string {
  return source.replaceAll('\\/', '/');
}

/** The longest text that is part of every match; empty where the expression does not tell. */
export function neededText(pattern: Pick<RegExp, 'source' | 'unicodeSets'>): string {
  const source = sourceOf(pattern);
  if (pattern.unicodeSets || /[|()[\]{}\\]/.test(source)) return '';
  const runs = source
    .replace(/.[*?]\??/gsu, '\n')
    .replace(/[+.^$]/g, '\n')
    .split('\n');
  return runs.reduce((longest, run) => (run.length > longest.length ? run : longest), '');
}

function isAscii(text: string): boolean {
  return /^[\x20-\x7e]+$/.test(text);
}

export class RecordSearch {
  readonly #pattern: RegExp;
  readonly #parts: ReadonlySet<RecordPart>;
  /** The bytes that every matching batch contains. */
  readonly #needed: Buffer | undefined;
  /** The same for a search that ignores the case. */
  readonly #neededInAnyCase: RegExp | undefined;
  /** Whether the pattern is nothing but the needed text. */
  readonly #isPlain: boolean;

  constructor(pattern: RegExp, parts: readonly RecordPart[] = ['key', 'value', 'headers']) {
    this.#pattern = pattern;
    this.#parts = new Set(parts);
    const needed = neededText(pattern);
    const isUsable = isAscii(needed);
    if (isUsable && !pattern.ignoreCase) this.#needed = Buffer.from(needed);
    // With the flag u some other letters count as the same, such as the sign for Kelvin.
    if (isUsable && pattern.ignoreCase && !pattern.unicode) this.#neededInAnyCase = new RegExp(needed, 'i');
    this.#isPlain = this.#needed !== undefined && needed === sourceOf(pattern);
  }

  /** False when no record of the batch at this position can match. */
  readonly mayMatch = (records: Buffer, at: number): boolean => {
    if (this.#needed === undefined && this.#neededInAnyCase === undefined) return true;
    const whole = records.subarray(at + BATCH_HEADER_BYTES, at + batchSizeAt(records, at));
    const codec = codecAt(records, at);
    const inflated = codec === CODEC.none ? whole : decompress(codec, whole, DEFAULT_MAX_INFLATED_BYTES);
    const bytes = Buffer.from(inflated.buffer, inflated.byteOffset, inflated.length);
    return this.#needed === undefined
      ? (this.#neededInAnyCase as RegExp).test(bytes.toString('latin1'))
      : bytes.includes(this.#needed);
  };

  matches(record: Pick<RecordCursor, 'key' | 'value' | 'headers'>): boolean {
    const parts = this.#parts;
    if (parts.has('value') && this.#isIn(record.value)) return true;
    if (parts.has('key') && this.#isIn(record.key)) return true;
    return (
      parts.has('headers') && record.headers.some(({ key, value }) => this.#pattern.test(key) || this.#isIn(value))
    );
  }

  #isIn(bytes: Buffer | null): boolean {
    if (bytes === null) return false;
    return this.#isPlain ? bytes.includes(this.#needed as Buffer) : this.#pattern.test(bytes.toString());
  }
}
