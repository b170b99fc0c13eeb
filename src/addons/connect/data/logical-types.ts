/** Converts the values of Connect's logical types to and from the primitive values that represent them. */
import { DAY_MS, MAX_DATE_MS } from '../../../base/time-zone.ts';
import { DataError } from './data-error.ts';
import { decimalFromBytes, decimalToBytes, schemaScale } from './decimal.ts';
import { LogicalType, type Schema } from './schema.ts';
import type { Decimal, Value } from './value.ts';

export type LogicalKind = keyof typeof LogicalType;

const KINDS = new Map<string | undefined, LogicalKind>(
  Object.entries(LogicalType).map(([kind, name]) => [name, kind as LogicalKind]),
);

/** Returns a schema's logical type, or else its type. */
export function kindOf(schema: Schema): LogicalKind | Schema['type'] {
  return KINDS.get(schema.name) ?? schema.type;
}

/** Returns the Date at an epoch time, and throws if a Date cannot hold that time. */
export function dateAt(ms: number | bigint): Date {
  if (!(Math.abs(Number(ms)) <= MAX_DATE_MS)) {
    throw new DataError(`the time ${ms} ms is more than 100 million days from 1970`);
  }
  return new Date(Number(ms));
}

function timeOfDay(ms: number): number {
  if (ms < 0 || ms > DAY_MS) throw new DataError(`a Time must be between 0 and ${DAY_MS} ms, not ${ms}`);
  return ms;
}

/** Returns the bytes of a Decimal, the days of a Date, or the milliseconds of a Time or Timestamp. Other values are unchanged. */
export function toPrimitive(schema: Schema, value: Value): Value {
  switch (KINDS.get(schema.name)) {
    case 'decimal': {
      const { scale } = value as Decimal;
      if (scale === schemaScale(schema)) return decimalToBytes(value as Decimal);
      throw new DataError(`the decimal has scale ${scale}, but its schema has scale ${schemaScale(schema)}`);
    }
    case 'date': {
      const days = (value as Date).getTime() / DAY_MS;
      if (!Number.isInteger(days)) throw new DataError('a Date must be at midnight UTC');
      return days;
    }
    case 'time':
      return timeOfDay((value as Date).getTime());
    case 'timestamp':
      return BigInt((value as Date).getTime());
    default:
      return value;
  }
}

/** The inverse of `toPrimitive`. */
export function fromPrimitive(schema: Schema, value: Value): Value {
  switch (KINDS.get(schema.name)) {
    case 'decimal':
      return decimalFromBytes(value as Uint8Array, schemaScale(schema));
    case 'date':
      return dateAt(Number(value) * DAY_MS);
    case 'time':
      return new Date(timeOfDay(Number(value)));
    case 'timestamp':
      return dateAt(value as bigint);
    default:
      return value;
  }
}
