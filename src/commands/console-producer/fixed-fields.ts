/** The `--key`, `--key-separator` and `--header` options of console-producer. */
import { isObject } from '../../base/is-object.ts';
import { jsonFields } from '../../base/try-json.ts';
import { usageError } from '../../cli/command-error.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import type { EncodedHeader } from '../../client/producer/batch-writer.ts';
import type { FixedFields } from './line-parser.ts';

/** A name may contain a colon, as in `ns:id=1`. A later `=` belongs to the value only in a URL, a phrase or Base64. */
const COLON_FORM = /^[^=]*:(?:[^=]*$|[^=]*[ /;?]|[^=]+==?$)/;

const JSON_FORM = /^\{\s*"key"/;

/** Parses a header as `--output json` prints it, which can hold any name and any bytes. */
function parseJsonHeader(text: string): EncodedHeader {
  const { key, value } = jsonFields(text);
  const base64 = isObject(value) ? value['base64'] : undefined;
  if (typeof key === 'string') {
    if (value === null) return { key: Buffer.from(key), value };
    if (typeof value === 'string') return { key: Buffer.from(key), value: Buffer.from(value) };
    const bytes = Buffer.from(String(base64), 'base64');
    if (bytes.toString('base64') === base64) return { key: Buffer.from(key), value: bytes };
  }
  throw usageError(
    `invalid header '${text}'`,
    'use {"key":"NAME","value":"TEXT"}, or {"base64":"…"} or null as the value',
  );
}

/** Accepts `NAME=VALUE`, as kcat does, and `NAME:VALUE`, as rpk and curl do. A header without either has a null value. */
function parseHeader(text: string): EncodedHeader {
  if (JSON_FORM.test(text)) return parseJsonHeader(text);
  const separator = (COLON_FORM.test(text) ? /: ?/ : /=/).exec(text);
  const name = text.slice(0, separator?.index);
  if (name === '') throw usageError('a header name cannot be empty', 'for example -H trace-id=42');
  return { key: Buffer.from(name), value: separator && Buffer.from(text.slice(name.length + separator[0].length)) };
}

/** Returns the reader properties that `--key-separator` stands for. */
export function keySeparatorProperties(options: ParsedOptions): [string, string][] {
  const separator = options.value('key-separator');
  if (separator === undefined) return [];
  if (separator === '') throw usageError('--key-separator cannot be empty', 'for example -K :');
  return [
    ['parse.key', 'true'],
    ['key.separator', separator.replaceAll('\\t', '\t')],
  ];
}

/** Returns the key and headers that every record gets, or undefined if there are none. */
export function fixedFields(options: ParsedOptions, properties: ReadonlyMap<string, string>): FixedFields | undefined {
  const text = options.value('key');
  if (text === undefined && !options.has('header')) return undefined;
  if (text !== undefined && properties.get('parse.key')?.trim().toLowerCase() === 'true') {
    const other = options.has('key-separator') ? '--key-separator' : 'parse.key=true';
    throw usageError(`--key cannot be combined with ${other}`, 'give one key for all lines, or a key on each line');
  }
  const source = text === undefined ? null : Buffer.from(text);
  return {
    key: source && { source, start: 0, end: source.length },
    headers: options.values('header').map(parseHeader),
  };
}
