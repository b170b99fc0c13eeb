/** Reads the values of fields, and formats those whose text is the same for every database. */
import { Buffer } from 'node:buffer';
import { javaFloatText } from '../../../../../base/java/double.ts';
import { decimalFromBytes, decimalPlainText } from '../../../data/decimal.ts';
import { fieldIndex } from '../../../data/fields.ts';
import type { Schema } from '../../../data/schema.ts';
import { Decimal, Struct, type Value } from '../../../data/value.ts';
import { mismatch } from '../mismatch.ts';
import { numberParameter, UNLIMITED_BITS } from './field-schemas.ts';
import type { Formatter } from './sink-dialect.ts';

const MAX_BITS = 83_886_080;

export function integer(value: Value): bigint {
  if (typeof value === 'bigint') return value;
  return typeof value === 'number' && Number.isFinite(value) ? BigInt(Math.round(value)) : mismatch('a number');
}

export function epochMs(value: Value): number {
  return value instanceof Date && !Number.isNaN(value.getTime()) ? value.getTime() : mismatch('a valid date');
}

export function bytes(value: Value): Buffer {
  return value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length) : mismatch('bytes');
}

/** Returns null if the value is no struct or lacks the field. */
export function structField(value: Value, name: string): Value {
  return value instanceof Struct ? (value.values[fieldIndex(value.schema, name)] ?? null) : null;
}

export function entries(value: Value): [Value, Value][] {
  return value instanceof Map ? [...value] : mismatch('a map');
}

/** Bytes are in hexadecimal, after `\x`. */
export function primitiveText(value: Value): string {
  if (typeof value !== 'object') return Object.is(value, -0) ? '-0' : String(value);
  if (value instanceof Decimal) return decimalPlainText(value);
  return value instanceof Uint8Array ? `\\x${bytes(value).toString('hex')}` : mismatch('of a primitive type');
}

/** Leaves out the digits that a float32 gains as a double, such as those of 0.10000000149011612 for 0.1. */
export function float32Text(value: Value): string {
  return primitiveText(typeof value === 'number' ? Number(javaFloatText(Math.fround(value))) : value);
}

export function variableDecimalText(value: Value): string {
  return decimalPlainText(
    decimalFromBytes(bytes(structField(value, 'value')), Number(integer(structField(value, 'scale')))),
  );
}

/** `scalarText` formats and checks the items. */
export function jsonFormatter(scalarText: Formatter): Formatter {
  const jsonText = (value: Value): string => {
    if (value === null) return 'null';
    if (Array.isArray(value)) return `[${value.map(jsonText).join(',')}]`;
    if (value instanceof Map) {
      const members = entries(value).map(([key, item]) => `${jsonText(scalarText(key))}:${jsonText(item)}`);
      return `{${members.join(',')}}`;
    }
    const isText = typeof value === 'string' || value instanceof Uint8Array;
    return isText ? JSON.stringify(scalarText(value)) : scalarText(value);
  };
  return jsonText;
}

/** Debezium's bits are little-endian, and have no leading zeros. */
export function bitsFormatter(schema: Schema): Formatter {
  const length = numberParameter(schema, 'length') ?? UNLIMITED_BITS;
  return (value) => {
    const digits = Array.from(bytes(value), (byte) => byte.toString(2).padStart(8, '0'));
    const significant = digits.reverse().join('').replace(/^0+/, '');
    return significant.padStart(length > MAX_BITS ? 0 : length, '0');
  };
}
