/**
 * Splits an input line into headers, key and value according to the reader properties. It works on byte ranges of the
 * input; only headers are copied and decoded.
 */
import { excerpt } from '../../base/excerpt.ts';
import { EXIT } from '../../base/kts-error.ts';
import { tryOr } from '../../base/try-or.ts';
import { CommandError } from '../../cli/command-error.ts';
import type { EncodedHeader } from '../../client/producer/batch-writer.ts';
import type { Bytes } from '../../protocol/batch/record-encoding.ts';

export interface LineParserSettings {
  readonly parseKey: boolean;
  readonly keySeparator: Buffer;
  readonly parseHeaders: boolean;
  readonly headersDelimiter: Buffer;
  readonly headersSeparator: string | RegExp;
  readonly headerKeySeparator: string;
  readonly ignoreError: boolean;
  readonly nullMarker: Buffer | null;
  readonly fixed?: FixedFields | undefined;
}

/** The key and headers that every record gets. A line's own headers follow these. */
export type FixedFields = Omit<ParsedLine, 'value'>;

export interface ParsedLine {
  readonly key: Bytes | null;
  readonly value: Bytes | null;
  readonly headers: readonly EncodedHeader[];
}

export interface RecordParser {
  /** Parses source[start, end), the line without its line break. Returns undefined for a line that has no record. */
  parse(source: Buffer, start: number, end: number): ParsedLine | undefined;
  /** Counts a line that is not parsed. */
  skip?(): void;
}

const KAFKA_EXCEPTION = 'org.apache.kafka.common.KafkaException: ';

function parseError(message: string, strictText: string, hint: string): CommandError {
  return new CommandError(message, {
    stage: 'run',
    exitCode: EXIT.failed,
    strictText: KAFKA_EXCEPTION + strictText,
    hint,
  });
}

function checkDistinct(pairs: readonly (readonly [string, string, string, string])[]): void {
  for (const [nameA, a, nameB, b] of pairs) {
    if (a !== b) continue;
    throw new CommandError(`${nameA} and ${nameB} must differ`, {
      stage: 'usage',
      strictText: `${KAFKA_EXCEPTION}${nameA} and ${nameB} may not be equal`,
      hint: 'give them different values with --reader-property',
    });
  }
}

/**
 * Kafka's tool treats the headers separator as a regex, so scripts write `\\|`. Default mode also accepts a plain `|`.
 */
function headersSeparatorOf(text: string, asJava: boolean): string | RegExp {
  if (!asJava) return text.replace(/^\\(?=[^a-z\d]$)/i, '');
  return tryOr(() => new RegExp(text), text);
}

/** Returns undefined if every line is just a value, without a key or headers. */
export function lineParserSettings(
  properties: ReadonlyMap<string, string>,
  { asJava = false, fixed }: { readonly asJava?: boolean; readonly fixed?: FixedFields | undefined } = {},
): LineParserSettings | undefined {
  const on = (name: string) => (properties.get(name) ?? '').trim().toLowerCase() === 'true';
  const parseKey = on('parse.key');
  const parseHeaders = on('parse.headers');
  const keySeparator = properties.get('key.separator') ?? '\t';
  const delimiter = properties.get('headers.delimiter') ?? '\t';
  const separator = properties.get('headers.separator') ?? ',';
  const headerKey = properties.get('headers.key.separator') ?? ':';
  const marker = properties.get('null.marker');
  checkDistinct([
    ['headers.delimiter', delimiter, 'headers.separator', separator],
    ['headers.delimiter', delimiter, 'headers.key.separator', headerKey],
    ['headers.separator', separator, 'headers.key.separator', headerKey],
  ]);
  if (marker !== undefined) {
    checkDistinct([
      ['null.marker', marker, 'key.separator', keySeparator],
      ['null.marker', marker, 'headers.separator', separator],
      ['null.marker', marker, 'headers.delimiter', delimiter],
      ['null.marker', marker, 'headers.key.separator', headerKey],
    ]);
  }
  if (!parseKey && !parseHeaders && marker === undefined && fixed === undefined) return undefined;
  return {
    parseKey,
    keySeparator: Buffer.from(keySeparator),
    parseHeaders,
    headersDelimiter: Buffer.from(delimiter),
    headersSeparator: headersSeparatorOf(separator, asJava),
    headerKeySeparator: headerKey,
    ignoreError: on('ignore.error'),
    nullMarker: marker === undefined ? null : Buffer.from(marker),
    fixed,
  };
}

export class LineParser implements RecordParser {
  readonly #settings: LineParserSettings;
  #lines = 0;

  constructor(settings: LineParserSettings) {
    this.#settings = settings;
  }

  skip(): void {
    this.#lines++;
  }

  parse(source: Buffer, start: number, end: number): ParsedLine {
    this.#lines++;
    const { parseHeaders, parseKey, headersDelimiter, keySeparator, fixed } = this.#settings;
    let at = start;
    let headers: string | undefined;
    if (parseHeaders) {
      const found = this.#find(source, at, start, end, headersDelimiter, 'headers delimiter');
      if (found >= 0) {
        headers = source.toString('utf8', at, found);
        at = found + headersDelimiter.length;
      }
    }
    let key = fixed?.key ?? null;
    if (parseKey) {
      const found = this.#find(source, at, start, end, keySeparator, 'key separator');
      if (found >= 0) {
        key = this.#orNull(source, at, found);
        at = found + keySeparator.length;
      }
    }
    const value = this.#orNull(source, at, end);
    const common = fixed?.headers ?? [];
    return { key, value, headers: headers === undefined ? common : [...common, ...this.#headers(headers)] };
  }

  #orNull(source: Buffer, start: number, end: number): Bytes | null {
    const marker = this.#settings.nullMarker;
    if (
      marker !== null &&
      marker.length === end - start &&
      source.compare(marker, 0, marker.length, start, end) === 0
    ) {
      return null;
    }
    return { source, start, end };
  }

  /** Returns the position of the separator, or -1 if it is missing and `ignore.error` is set. */
  #find(source: Buffer, from: number, lineStart: number, end: number, separator: Buffer, name: string): number {
    // Limit the search to this line, because a megabyte without the separator may follow it.
    const found = separator.length === 0 ? 0 : source.subarray(from, end).indexOf(separator);
    if (found >= 0) return from + found;
    if (this.#settings.ignoreError) return -1;
    const line = source.toString('utf8', lineStart, end);
    throw parseError(
      `line ${this.#lines} has no ${name} '${separator.toString()}': '${excerpt(line)}'`,
      `No ${name} found on line number ${this.#lines}: '${line}'`,
      'use --reader-property ignore.error=true to send such lines as values',
    );
  }

  #headers(text: string): EncodedHeader[] {
    const { headersSeparator, headerKeySeparator, ignoreError, nullMarker } = this.#settings;
    const marker = nullMarker?.toString();
    if (text === marker) return [];
    return pairsOf(text, headersSeparator).map((pair) => {
      const found = pair.indexOf(headerKeySeparator);
      if (found < 0) {
        if (ignoreError) return { key: Buffer.from(pair), value: null };
        throw parseError(
          `line ${this.#lines} has a header without '${headerKeySeparator}': '${excerpt(pair)}'`,
          `No header key separator found in pair '${pair}' on line number ${this.#lines}`,
          'use --reader-property ignore.error=true to treat it as a header with a null value',
        );
      }
      const name = pair.slice(0, found);
      if (name === marker) {
        throw parseError(
          `line ${this.#lines} has a header whose name is the null marker`,
          `Header keys should not be equal to the null marker '${marker}' as they can't be null`,
          'only header values may be null',
        );
      }
      const value = pair.slice(found + headerKeySeparator.length);
      return { key: Buffer.from(name), value: value === marker ? null : Buffer.from(value) };
    });
  }
}

/** Java's `split` drops trailing empty strings, so `a:1,` is one header. */
function pairsOf(text: string, separator: string | RegExp): readonly string[] {
  const pairs = text.split(separator);
  if (pairs.length === 1) return pairs;
  return pairs.slice(0, pairs.findLastIndex((pair) => pair !== '') + 1);
}
