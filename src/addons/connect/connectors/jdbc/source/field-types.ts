/** The schemas that Confluent's source gives to JDBC's types, each with a parser of the database's text. */
import { Buffer } from 'node:buffer';
import { DAY_MS, instantOf, type TimeZone, UTC } from '../../../../../base/time-zone.ts';
import { parseDecimal } from '../../../data/decimal.ts';
import type { PrimitiveSchema } from '../../../data/schema.ts';
import { decimalSchema, REQUIRED } from '../../../data/schema-builders.ts';
import { Decimal, type Value } from '../../../data/value.ts';
import { mismatch } from '../mismatch.ts';
import { MS_NS } from '../time-text.ts';
import type { SourceSettings } from './source-settings.ts';

export interface FieldType {
  readonly schema: PrimitiveSchema;
  /** Throws a DataError if the schema cannot hold the value. */
  readonly parse: (text: string) => Value;
  /** What the column can be in an offset. */
  readonly role?: 'id' | 'time';
}

/** `nanos` is the whole fraction of the second, as in Java's Timestamp. */
export interface Instant {
  readonly ms: number;
  readonly nanos: number;
}

const TIMESTAMP = /^(\d{4}-\d\d-\d\d)(?: (\d\d:\d\d:\d\d)(?:\.(\d+))?([+-]\d\d)?(:\d\d)?)?$/;

/** `zone` applies to a text without an offset. */
export function parseInstant(text: string, zone: TimeZone): Instant {
  const [, date, time = '00:00:00', fraction = '', hours, minutes = ':00'] = TIMESTAMP.exec(text) ?? [];
  const parsedMs = date === undefined ? Number.NaN : Date.parse(`${date}T${time}${hours ? hours + minutes : 'Z'}`);
  if (Number.isNaN(parsedMs)) mismatch("within the range of Connect's dates and times");
  const nanos = Number(fraction.padEnd(9, '0'));
  return { ms: (hours ? parsedMs : instantOf(parsedMs, zone)) + Math.floor(nanos / 1e6), nanos };
}

export function epochNs({ ms, nanos }: Instant): bigint {
  return BigInt(ms) * MS_NS + BigInt(nanos % 1e6);
}

function int64(value: bigint): bigint {
  return BigInt.asIntN(64, value) === value ? value : mismatch('within the range of int64');
}

function finite(text: string): string {
  return /\d/.test(text) ? text : mismatch('a finite number');
}

export const STRING: FieldType = { schema: REQUIRED.string, parse: (text) => text };
export const FLOAT32: FieldType = { schema: REQUIRED.float32, parse: (text) => Math.fround(Number(text)) };
export const FLOAT64: FieldType = { schema: REQUIRED.float64, parse: Number };
export const DATE: FieldType = { schema: REQUIRED.date, parse: (text) => new Date(parseInstant(text, UTC).ms) };

export function bytesType(encoding: BufferEncoding, prefixLength = 0): FieldType {
  return { schema: REQUIRED.bytes, parse: (text) => Buffer.from(text.slice(prefixLength), encoding) };
}

export function integerType(bits: 8 | 16 | 32 | 64): FieldType {
  const parse = (text: string): Value => (bits === 64 ? int64(BigInt(finite(text))) : Number(finite(text)));
  return { schema: REQUIRED[`int${bits}`], parse, role: 'id' };
}

export function decimalType(precision: number, scale: number, { isAiven }: SourceSettings): FieldType {
  const schema = decimalSchema(scale);
  const parameters = { ...schema.parameters, 'connect.decimal.precision': String(precision) };
  const parse = (text: string): Decimal => {
    const given = parseDecimal(finite(text));
    const factor = 10n ** BigInt(Math.abs(scale - given.scale));
    if (given.scale <= scale) return new Decimal(given.unscaled * factor, scale);
    return given.unscaled % factor === 0n
      ? new Decimal(given.unscaled / factor, scale)
      : mismatch(`within the scale of ${scale}`);
  };
  return { schema: isAiven ? schema : { ...schema, parameters }, parse, ...(scale === 0 && { role: 'id' }) };
}

export function timeType({ timeZone }: SourceSettings): FieldType {
  const parse = (text: string): Date => {
    const { ms } = parseInstant(`1970-01-01 ${text}`, timeZone);
    return new Date(text.startsWith('24:00:00') && ms === DAY_MS ? ms : (ms + DAY_MS) % DAY_MS);
  };
  return { schema: REQUIRED.time, parse };
}

export function timestampType({ granularity, timeZone }: SourceSettings): FieldType {
  const type = (schema: PrimitiveSchema, convert: (instant: Instant) => Value): FieldType => ({
    schema,
    parse: (text) => convert(parseInstant(text, timeZone)),
    role: 'time',
  });
  if (granularity === 'connect_logical') return type(REQUIRED.timestamp, ({ ms }) => new Date(ms));
  const [digits, unitNs] = granularity.startsWith('micros') ? [6, 1000n] : [9, 1n];
  if (granularity.endsWith('long')) return type(REQUIRED.int64, (instant) => int64(epochNs(instant) / unitNs));
  if (!granularity.includes('iso')) return type(REQUIRED.string, (instant) => String(epochNs(instant) / unitNs));
  return type(
    REQUIRED.string,
    ({ ms, nanos }) =>
      new Date(ms + timeZone(ms)).toISOString().slice(0, -4) + String(nanos).padStart(9, '0').slice(0, digits),
  );
}
