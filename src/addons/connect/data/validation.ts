/** Checks values against schemas. An error names the kind of a value and never its content, which may be private. */
import { isDeepStrictEqual } from 'node:util';
import { DataError } from './data-error.ts';
import { kindOf } from './logical-types.ts';
import type { Field, Schema } from './schema.ts';
import { Decimal, Struct, type Value } from './value.ts';

const isInteger = (bits: number) => (value: Value) =>
  Number.isInteger(value) && (value as number) >= -(2 ** (bits - 1)) && (value as number) < 2 ** (bits - 1);
const isNumber = (value: Value): boolean => typeof value === 'number';
const isDate = (value: Value): boolean => value instanceof Date && !Number.isNaN(value.getTime());

/** Whether a value is of a type. The values inside arrays, maps and structs are not checked. */
export const IS_KIND: Readonly<Record<ReturnType<typeof kindOf>, (value: Value) => boolean>> = {
  int8: isInteger(8),
  int16: isInteger(16),
  int32: isInteger(32),
  int64: (value) => typeof value === 'bigint' && BigInt.asIntN(64, value) === value,
  float32: isNumber,
  float64: isNumber,
  boolean: (value) => typeof value === 'boolean',
  string: (value) => typeof value === 'string',
  bytes: (value) => value instanceof Uint8Array,
  array: Array.isArray,
  map: (value) => value instanceof Map,
  struct: (value) => value instanceof Struct,
  decimal: (value) => value instanceof Decimal,
  date: isDate,
  time: isDate,
  timestamp: isDate,
};

/** Describes a value for an error message, as in "found a string". */
export function describeValue(value: Value): string {
  if (value === null || value === undefined) return String(value);
  if (typeof value !== 'object') return `a ${typeof value}`;
  if (value instanceof Uint8Array) return 'bytes';
  if (Array.isArray(value)) return 'an array';
  const known = [Map, Struct, Decimal, Date].findIndex((type) => value instanceof type);
  return ['a map', 'a struct', 'a decimal', 'a date'][known] ?? 'a plain object (use a Map or a Struct)';
}

export function mismatch(schema: Schema, value: Value): DataError {
  if (value === null) return new DataError(`a required ${kindOf(schema)} is null`);
  if (value instanceof Struct && schema.type === 'struct') return new DataError('the struct has a different schema');
  return new DataError(`expected a value of type ${kindOf(schema)}, found ${describeValue(value)} that does not fit`);
}

/** Throws unless a value fits a schema. A required field may be null if it has a default. */
export function checkValue(schema: Schema, value: Value): void {
  if (value === null) {
    if (schema.optional) return;
    throw mismatch(schema, value);
  }
  if (!IS_KIND[kindOf(schema)](value)) throw mismatch(schema, value);
  if (schema.type === 'array') for (const item of value as Value[]) checkValue(schema.items, item);
  else if (schema.type === 'map') {
    for (const [key, item] of value as Map<Value, Value>) {
      checkValue(schema.keys, key);
      checkValue(schema.values, item);
    }
  } else if (schema.type === 'struct') {
    const struct = value as Struct;
    if (!schemasEqual(schema, struct.schema)) throw mismatch(schema, value);
    schema.fields.forEach((field, index) => {
      const item = struct.values[index] ?? null;
      if (item !== null || (field.schema.defaultValue ?? null) === null) checkField(field, item);
    });
  }
}

export function checkField({ name, schema }: Field, value: Value): void {
  try {
    checkValue(schema, value);
  } catch (error) {
    throw DataError.inField(error, name);
  }
}

/** Compares two schemas by content. */
export function schemasEqual(a: Schema, b: Schema): boolean {
  if (a === b) return true;
  if (a.optional !== b.optional || a.name !== b.name || a.version !== b.version || a.doc !== b.doc) return false;
  if (!isDeepStrictEqual({ ...a.parameters }, { ...b.parameters })) return false;
  if (!valuesEqual(a.defaultValue ?? null, b.defaultValue ?? null)) return false;
  if (a.type === 'array' && b.type === 'array') return schemasEqual(a.items, b.items);
  if (a.type === 'map' && b.type === 'map') return schemasEqual(a.keys, b.keys) && schemasEqual(a.values, b.values);
  if (a.type !== 'struct' || b.type !== 'struct') return a.type === b.type;
  return (
    a.fields.length === b.fields.length &&
    a.fields.every(({ name, schema }, i) => name === b.fields[i]?.name && schemasEqual(schema, b.fields[i].schema))
  );
}

/** Compares two values by content. Structs are compared without their schemas. */
export function valuesEqual(a: Value, b: Value): boolean {
  if (a instanceof Struct && b instanceof Struct) return valuesEqual(a.values, b.values);
  if (a instanceof Uint8Array && b instanceof Uint8Array) return Buffer.compare(a, b) === 0;
  if (!Array.isArray(a) || !Array.isArray(b)) return isDeepStrictEqual(a, b);
  return a.length === b.length && a.every((item, i) => valuesEqual(item, b[i]));
}
