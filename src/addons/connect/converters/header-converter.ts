/**
 * Kafka's SimpleHeaderConverter. It writes a header as text, and infers a type from the text when it reads. kts infers
 * a type only if that loses nothing: Java reads `007` as 7, `12:30` as 12 and `0.123456789` as a float32, and kts keeps
 * these as strings. Text that looks like an array or a map also stays a string.
 */
import { isUtf8 } from 'node:buffer';
import { dateParser } from '../../../base/java/date-parser.ts';
import type { TypedValue } from '../data/record.ts';
import { decimalSchema, REQUIRED } from '../data/schema-builders.ts';
import { Decimal } from '../data/value.ts';
import { ISO_PATTERNS, literalText } from '../data/value-text.ts';
import type { ConverterPlugin } from '../plugin/plugin.ts';
import { utf8Bytes, utf8Text } from './primitive-converters.ts';

const WHOLE_DECIMAL = decimalSchema(0);
const TEMPORALS = [
  { shape: /^\d{4}-\d\d-\d\d$/, schema: REQUIRED.date, parse: dateParser(ISO_PATTERNS.date) },
  { shape: /^\d\d:\d\d:\d\d\.\d{3}Z$/, schema: REQUIRED.time, parse: dateParser(ISO_PATTERNS.time) },
  {
    shape: /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/,
    schema: REQUIRED.timestamp,
    parse: dateParser(ISO_PATTERNS.timestamp),
  },
];

function integerOf(value: bigint): TypedValue {
  const bits = ([8, 16, 32, 64] as const).find((size) => BigInt.asIntN(size, value) === value);
  if (bits === undefined) return { schema: WHOLE_DECIMAL, value: new Decimal(value, 0) };
  return { schema: REQUIRED[`int${bits}`], value: bits === 64 ? value : Number(value) };
}

function candidate(text: string): TypedValue | undefined {
  if (text === 'true' || text === 'false') return { schema: REQUIRED.boolean, value: text === 'true' };
  if (/^-?\d{1,1000}$/.test(text)) return integerOf(BigInt(text));
  if (/^-?\d+\.\d+(?:E-\d+)?$/.test(text)) {
    const value = Math.fround(Number(text));
    return Number.isInteger(value) ? undefined : { schema: REQUIRED.float32, value };
  }
  const temporal = TEMPORALS.find(({ shape }) => shape.test(text));
  return temporal && { schema: temporal.schema, value: new Date(temporal.parse(text)) };
}

export function inferHeaderValue(text: string): TypedValue {
  const typed = candidate(text);
  const isLossless = typed !== undefined && literalText(typed.schema, typed.value) === text;
  return isLossless ? typed : { schema: REQUIRED.string, value: text };
}

export const simpleHeaderConverter: ConverterPlugin = {
  type: 'converter',
  className: 'org.apache.kafka.connect.storage.SimpleHeaderConverter',
  config: [],
  create: () => ({
    encode: (_topic, { schema, value }) => (value === null ? null : utf8Bytes(literalText(schema, value))),
    decode(_topic, bytes) {
      if (bytes === null) return { schema: null, value: null };
      return isUtf8(bytes) ? inferHeaderValue(utf8Text(bytes)) : { schema: REQUIRED.bytes, value: bytes };
    },
  }),
};
