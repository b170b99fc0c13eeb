/** Prints values as Java's Connect does in UTC. Bytes are printed in base64, where Java may print an object's address. */

import { DATE_TO_STRING, dateFormatter } from '../../../base/java/date-format.ts';
import { javaDoubleText, javaFloatText } from '../../../base/java/double.ts';
import { DAY_MS } from '../../../base/time-zone.ts';
import { DataError } from './data-error.ts';
import { decimalText } from './decimal.ts';
import { valueAt } from './fields.ts';
import type { Schema } from './schema.ts';
import { describeValue } from './validation.ts';
import { Decimal, Struct, type Value } from './value.ts';

export const ISO_PATTERNS = {
  date: 'yyyy-MM-dd',
  time: "HH:mm:ss.SSS'Z'",
  timestamp: "yyyy-MM-dd'T'HH:mm:ss.SSS'Z'",
} as const;

const javaDateText = dateFormatter(DATE_TO_STRING);
const isoDate = dateFormatter(ISO_PATTERNS.date);
const isoTime = dateFormatter(ISO_PATTERNS.time);
const isoTimestamp = dateFormatter(ISO_PATTERNS.timestamp);

export function base64Text(bytes: Uint8Array): string {
  return (Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)).toString(
    'base64',
  );
}

export const itemSchema = (schema: Schema | null): Schema | null => (schema?.type === 'array' ? schema.items : null);
export const keySchema = (schema: Schema | null): Schema | null => (schema?.type === 'map' ? schema.keys : null);
export const entrySchema = (schema: Schema | null): Schema | null => (schema?.type === 'map' ? schema.values : null);

function numberText(schema: Schema | null, value: number): string {
  if (schema?.type === 'float32') return javaFloatText(Math.fround(value));
  return schema?.type.startsWith('int') ? String(value) : javaDoubleText(value);
}

/** Prints a value like Java's `toString`, as the file sink and StringConverter do: `Struct{a=1,b=[x, y]}`. */
export function valueText(schema: Schema | null, value: Value): string {
  if (typeof value === 'number') return numberText(schema, value);
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint8Array) return base64Text(value);
  if (value instanceof Decimal) return decimalText(value);
  if (value instanceof Date) return javaDateText(value.getTime());
  if (value instanceof Struct) {
    const fields = value.schema.fields.flatMap((field, index) => {
      const item = value.values[index] ?? null;
      return item === null ? [] : [`${field.name}=${valueText(field.schema, item)}`];
    });
    return `Struct{${fields.join(',')}}`;
  }
  if (Array.isArray(value)) return `[${value.map((item) => valueText(itemSchema(schema), item)).join(', ')}]`;
  if (!(value instanceof Map)) throw new DataError(`cannot print ${describeValue(value)}`);
  const entries = [...value].map(
    ([key, item]) => `${valueText(keySchema(schema), key)}=${valueText(entrySchema(schema), item)}`,
  );
  return `{${entries.join(', ')}}`;
}

/** Prints a value like `Values.convertToString`, as headers and the Cast transform do: `{"a":1,"b":["x","y"]}`. */
export function literalText(schema: Schema | null, value: Value): string {
  if (value instanceof Date) {
    // Java chooses the form by the value and not by its schema, so any date before 1970 is printed as a time of day.
    const ms = value.getTime();
    return (ms < DAY_MS ? isoTime : ms % DAY_MS === 0 ? isoDate : isoTimestamp)(ms);
  }
  if (Array.isArray(value)) return `[${value.map((item) => nestedText(itemSchema(schema), item)).join(',')}]`;
  if (value instanceof Struct) {
    const fields = value.schema.fields.map(
      (field, index) => `${nestedText(null, field.name)}:${nestedText(field.schema, valueAt(value, index, true))}`,
    );
    return `{${fields.join(',')}}`;
  }
  if (!(value instanceof Map)) return valueText(schema, value);
  const entries = [...value].map(
    ([key, item]) => `${nestedText(keySchema(schema), key)}:${nestedText(entrySchema(schema), item)}`,
  );
  return `{${entries.join(',')}}`;
}

function nestedText(schema: Schema | null, value: Value): string {
  const text = literalText(schema, value);
  return typeof value === 'string' || value instanceof Uint8Array ? `"${text.replace(/["\\]/g, '\\$&')}"` : text;
}
