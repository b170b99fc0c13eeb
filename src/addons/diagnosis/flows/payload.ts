/** Reduces a key or a value to what the rules compare, so that a sample keeps no content. */
import { isUtf8 } from 'node:buffer';
import { crc32 } from 'node:zlib';
import { tryOr } from '../../../base/try-or.ts';
import type { Format } from '../evidence.ts';

const MAX_PARSED_BYTES = 16 << 10;
const MAX_FIELDS = 64;
const ATTEMPTS = /^(?:x-|_)?(?:attempts?|retry|retries|redelivery)(?:.?count)?$/i;
const NOTHING = /^(?:|""|null|"null"|None|<nil>)$/;
/** The default conversions to a string in JavaScript, Java, .NET and Python. */
const UNSERIALIZED =
  /^(?:undefined|\[object \w+\]|(?:\[B|(?:\w+\.)+[A-Z][\w$]*)@[\da-f]{5,8}|System\.Byte\[\]|<[\w.]+ object at 0x\w+>)$/;

export interface Payload {
  readonly hash: number;
  readonly format: Format | 'nothing' | 'unserialized';
  readonly schemaId?: number;
  /** A quoted string contains JSON. */
  readonly isEncodedTwice?: boolean;
  readonly attempts?: number;
  /** A hash of the name and type of each top-level field of a JSON object. */
  readonly fields?: readonly number[];
}

const isControl = (byte: number) => byte < 0x09 || (byte > 0x0d && byte < 0x1b);

/** Returns the number in a header or a field that counts retries, or 0. */
export function attemptsIn(entries: readonly (readonly [string, unknown])[]): number {
  const value = entries.findLast(([name]) => ATTEMPTS.test(name))?.[1];
  const text = typeof value !== 'object' || Buffer.isBuffer(value) ? String(value) : '';
  return /^\d{1,7}$/.test(text) ? Number(text) : 0;
}

function shapeOf(bytes: Buffer): Omit<Payload, 'hash'> {
  if (bytes.length > 5 && bytes.readUInt16BE(0) === 0) {
    const schemaId = bytes.readInt32BE(1);
    // A 64-bit integer starts with zeros too.
    return { format: 'schema', ...(bytes.length !== 8 && schemaId > 0 && { schemaId }) };
  }
  if (bytes.subarray(0, 64).some(isControl) || !isUtf8(bytes)) return { format: 'binary' };
  const text = bytes.toString('utf8', 0, MAX_PARSED_BYTES);
  if (NOTHING.test(text)) return { format: 'nothing' };
  if (UNSERIALIZED.test(text)) return { format: 'unserialized' };
  if (text.startsWith('"') && bytes.at(-1) === bytes[0])
    return { format: 'quoted', isEncodedTwice: text.startsWith('"{\\"') };
  if (!/^\s*[[{]/.test(text)) return { format: 'text' };
  if (bytes.length > MAX_PARSED_BYTES) return { format: 'json' };
  const parsed: object | undefined = tryOr(() => JSON.parse(text), undefined);
  if (parsed === undefined) return { format: 'text' };
  if (Array.isArray(parsed)) return { format: 'json' };
  const entries = Object.entries(parsed).slice(0, MAX_FIELDS);
  return {
    format: 'json',
    attempts: attemptsIn(entries),
    fields: entries.map(([name, value]) => crc32(`${typeof value} ${name}`)),
  };
}

export function payloadOf(bytes: Buffer | null): Payload | null {
  return bytes && { hash: crc32(bytes), ...shapeOf(bytes) };
}
