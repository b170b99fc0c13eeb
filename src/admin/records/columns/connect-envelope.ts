/**
 * Applies the schema that Connect's `JsonConverter` writes in front of each payload. Dates and times become text and
 * decimals become numbers, as they do with Avro, so that filters, SQL and tables see fields of the declared type.
 */
import { BoundedMap } from '../../../base/maps.ts';
import { tryJson } from '../../../base/try-json.ts';
import { tryOr } from '../../../base/try-or.ts';
import { CONNECT_TEMPORAL_TYPES } from '../../../schemas/connect-types.ts';
import { decimalText, MAX_DECIMAL_DIGITS } from '../../../schemas/scalars.ts';
import { JsonDocument } from '../json-path.ts';
import { LongNumber, rawJSON } from '../values/number.ts';

interface ConnectSchema {
  readonly name?: unknown;
  readonly field?: string;
  readonly fields?: readonly ConnectSchema[];
  readonly items?: ConnectSchema;
  readonly parameters?: { readonly scale?: unknown };
}

/** Returns a value that does not fit its schema unchanged. */
type Conversion = (value: unknown) => unknown;

const SCHEMA_TEXT = '{"schema":{';
const SCHEMA = Buffer.from(SCHEMA_TEXT);
const PAYLOAD = Buffer.from('},"payload":');
const MAX_CACHED_SCHEMAS = 256;

/** By the text of the schema. Null if the schema has nothing to convert. */
const conversions = new BoundedMap<string, Conversion | null>(MAX_CACHED_SCHEMAS);

function decimalConversion(scale: number): Conversion | null {
  if (!(Number.isInteger(scale) && Math.abs(scale) <= MAX_DECIMAL_DIGITS)) return null;
  return (value) => {
    if (typeof value !== 'string' || value === '') return value;
    const bytes = Buffer.from(value, 'base64');
    return tryOr(() => rawJSON(decimalText(bytes, 0, bytes.length, scale)), value);
  };
}

function structConversion(fields: readonly ConnectSchema[]): Conversion | null {
  const converted = fields.flatMap((schema) => {
    const convert = conversionOf(schema);
    return convert === null ? [] : [{ name: String(schema.field), convert }];
  });
  if (converted.length === 0) return null;
  return (value) => {
    if (typeof value !== 'object' || value === null) return value;
    const struct = value as Record<string, unknown>;
    for (const { name, convert } of converted) if (Object.hasOwn(struct, name)) struct[name] = convert(struct[name]);
    return struct;
  };
}

function conversionOf({ name, fields, items, parameters }: ConnectSchema): Conversion | null {
  const temporal = CONNECT_TEMPORAL_TYPES.get(name);
  if (temporal !== undefined) {
    return (value) => {
      const isInteger = (typeof value === 'number' || value instanceof LongNumber) && /^-?\d+$/.test(String(value));
      return (isInteger ? temporal.format(BigInt(String(value))) : undefined) ?? value;
    };
  }
  if (name === 'org.apache.kafka.connect.data.Decimal') return decimalConversion(Number(parameters?.scale));
  if (fields !== undefined) return structConversion(fields);
  const convert = items === undefined ? null : conversionOf(items);
  return convert && ((value) => (Array.isArray(value) ? value.map(convert) : value));
}

export function startsEnvelope(bytes: Buffer, start: number): boolean {
  for (let at = 0; at < SCHEMA.length; at++) if (bytes[start + at] !== SCHEMA[at]) return false;
  return true;
}

/** Returns the document with its payload converted, or undefined if it is no envelope or has nothing to convert. */
export function typedEnvelope(bytes: Buffer, start: number, end: number): Buffer | undefined {
  const schemaEnd = startsEnvelope(bytes, start) ? bytes.subarray(start, end).indexOf(PAYLOAD) + 1 : 0;
  if (schemaEnd === 0) return undefined;
  const head = bytes.toString('utf8', start, start + schemaEnd);
  let convert = conversions.get(head);
  if (convert === undefined) {
    convert = tryOr(() => conversionOf((tryJson(`${head}}`) as { schema: ConnectSchema }).schema), null);
    conversions.set(head, convert);
  }
  if (convert === null) return undefined;
  const [rest] = new JsonDocument(`{${bytes.toString('utf8', start + schemaEnd + 1, end)}`).select((root) => [root]);
  if (rest === undefined) return undefined;
  const { payload } = rest as { payload: unknown };
  return Buffer.from(`${head},${JSON.stringify({ ...rest, payload: convert(payload) }).slice(1)}`);
}

/** Like `typedEnvelope`, but returns any other text unchanged. */
export function typedText(text: string): string {
  if (!text.startsWith(SCHEMA_TEXT)) return text;
  const bytes = Buffer.from(text);
  return typedEnvelope(bytes, 0, bytes.length)?.toString() ?? text;
}
