/**
 * Decodes keys and values for display, filters and SQL. The decoders are tried in order, and the first that recognizes
 * the bytes wins. To support another format, add a row to `DECODERS`.
 */
import { isUtf8 } from 'node:buffer';
import { decode as decodeMessagePack } from '@msgpack/msgpack';
import { decodeInternal } from './internal-topics.ts';
import { parseJson, rawJSON } from './json-path.ts';

export const FORMATS = ['internal', 'json', 'text', 'msgpack', 'binary'] as const;
export type Format = (typeof FORMATS)[number];

export interface Decoded {
  readonly format: Format;
  /** JSON for the structured formats, the unchanged text for `json` and `text`, and hex digits for `binary`. */
  readonly text: string;
}

/** Where the bytes come from. */
export interface Origin {
  readonly topic: string;
  readonly part: 'key' | 'value' | 'header';
  /** The record's key, which determines the type of the value in internal topics. */
  readonly key: Buffer | null;
}

type Decoder = (bytes: Buffer, origin: Origin) => string | undefined;

/** Control characters other than white space and ESC. Binary numbers are often valid UTF-8, but contain these. */
const CONTROL = /[\x00-\x08\x0e-\x1a]/;

function plainText(bytes: Buffer): string | undefined {
  if (!isUtf8(bytes)) return undefined;
  const text = bytes.toString();
  return CONTROL.test(text) ? undefined : text;
}

function json(bytes: Buffer): string | undefined {
  const text = plainText(bytes);
  return text !== undefined && parseJson(text) !== undefined ? text : undefined;
}

/** Only maps and arrays are recognized, because almost any short byte sequence is a valid MessagePack scalar. */
function messagePack(bytes: Buffer): string | undefined {
  const first = bytes[0] ?? 0;
  if (!((first >= 0x80 && first <= 0x9f) || (first >= 0xdc && first <= 0xdf))) return undefined;
  try {
    const options = { useBigInt64: true, maxArrayLength: bytes.length, maxMapLength: bytes.length };
    return JSON.stringify(decodeMessagePack(new Uint8Array(bytes), options), (_, value: unknown) => {
      if (typeof value === 'bigint') return rawJSON(String(value));
      return value instanceof Uint8Array ? `0x${Buffer.from(value).toString('hex')}` : value;
    });
  } catch {
    return undefined;
  }
}

const DECODERS: readonly (readonly [Format, Decoder])[] = [
  ['internal', decodeInternal],
  ['json', json],
  ['text', plainText],
  ['msgpack', messagePack],
];

export function decode(bytes: Buffer, origin: Origin): Decoded {
  for (const [format, decoder] of DECODERS) {
    const text = decoder(bytes, origin);
    if (text !== undefined) return { format, text };
  }
  return { format: 'binary', text: bytes.toString('hex') };
}

/** Returns the text of `decode`, without the cost of distinguishing JSON from other text. */
export function decodedText(bytes: Buffer, origin: Origin): string {
  return decodeInternal(bytes, origin) ?? plainText(bytes) ?? decode(bytes, origin).text;
}
