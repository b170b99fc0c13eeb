/**
 * Reads Connect values from JSON. Where Java's JsonConverter substitutes a value for one of the wrong type or range (0
 * for a string, 44 for an int8 of 300), kts rejects the record.
 */
import { inMapOrder } from '../../../../base/java/order.ts';
import { SchemaDataError } from '../../../../schemas/errors.ts';
import { type Json, JsonNumber, parseRecordJson } from '../../../../schemas/json.ts';
import { DataError } from '../../data/data-error.ts';
import { parseDecimal, truncatedDecimal } from '../../data/decimal.ts';
import { fromPrimitive, kindOf } from '../../data/logical-types.ts';
import type { MapSchema, Schema, StructSchema } from '../../data/schema.ts';
import { IS_KIND, mismatch } from '../../data/validation.ts';
import { Struct, type Value } from '../../data/value.ts';

export type Reader = (json: Json) => Value;

const STRING_OR_LEADING_ZEROS = /("[^"\\]*(?:\\.[^"\\]*)*"?)|(?<![\d.])0+(?=\d)/gs;
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;
const NOT_FINITE = new Set<Json>(['NaN', 'Infinity', '-Infinity']);
/** An absent field takes memory but no text, so an array of `{}` with a wide schema could otherwise take gigabytes. */
const MAX_ABSENT_FIELDS = 2_000_000;

/** Parses JSON in which, as Java's converter allows, numbers may have leading zeros. */
export function parseJson(text: string): Json {
  try {
    return parseRecordJson(text);
  } catch (error) {
    if (!(error instanceof SchemaDataError)) throw error;
    try {
      return parseRecordJson(text.replace(STRING_OR_LEADING_ZEROS, '$1'));
    } catch {
      throw new DataError(error.message);
    }
  }
}

export function unexpectedJson(expected: string, json: Json): DataError {
  const found =
    json instanceof JsonNumber ? 'number' : Array.isArray(json) ? 'array' : json === null ? 'null' : typeof json;
  return new DataError(`expected ${expected}, found a JSON ${found}`);
}

function integer(json: Json, type: string): bigint {
  if (!(json instanceof JsonNumber)) throw unexpectedJson(`an ${type}`, json);
  if (json.isIntegral) return BigInt(json.text);
  const decimal = parseDecimal(json.text);
  const whole = truncatedDecimal(decimal);
  if (decimal.scale <= 0 || whole * 10n ** BigInt(decimal.scale) === decimal.unscaled) return whole;
  throw new DataError(`expected an ${type}, found a number with a fraction`);
}

export function readInt64(json: Json): bigint {
  const value = integer(json, 'int64');
  if (BigInt.asIntN(64, value) !== value) throw new DataError('the number is outside the range of an int64');
  return value;
}

function smallInteger(type: 'int8' | 'int16' | 'int32'): Reader {
  const fits = IS_KIND[type];
  return (json) => {
    const value = json instanceof JsonNumber && json.isIntegral ? json.value + 0 : Number(integer(json, type));
    if (!fits(value)) throw new DataError(`the number is outside the range of an ${type}`);
    return value;
  };
}

function float(json: Json): number {
  // Adding 0 turns -0 into 0, as Java's detour through BigDecimal does.
  if (json instanceof JsonNumber) return json.value + 0;
  if (NOT_FINITE.has(json)) return Number(json);
  throw unexpectedJson('a number', json);
}

function bytes(json: Json): Uint8Array {
  if (typeof json !== 'string') throw unexpectedJson('a base64 string', json);
  const text = json.replace(/[ \t\r\n]+/g, '');
  if (text.length % 4 !== 0 || !BASE64.test(text)) throw new DataError('the string is not valid base64');
  return Buffer.from(text, 'base64');
}

/** The state that the readers of one schema share. */
export class Reading {
  readonly replacesNull: boolean;
  #absentFields = 0;

  constructor(replacesNull: boolean) {
    this.replacesNull = replacesNull;
  }

  countAbsentField(): void {
    if (++this.#absentFields > MAX_ABSENT_FIELDS) {
      throw new DataError(`the record omits more than ${MAX_ABSENT_FIELDS} fields that its schema declares`);
    }
  }

  /** Returns a reader of whole records. */
  ofRecords(read: Reader): Reader {
    return (json) => {
      this.#absentFields = 0;
      return read(json);
    };
  }
}

export function compileReader(schema: Schema, replacesNullWithDefault: boolean): Reader {
  const reading = new Reading(replacesNullWithDefault);
  return reading.ofRecords(nullableReader(schema, reading));
}

function nullableReader(schema: Schema, reading: Reading): Reader {
  const read = typedReader(schema, reading);
  const fallback = reading.replacesNull || !schema.optional ? (schema.defaultValue ?? null) : null;
  return (json) => {
    if (json !== null) return read(json);
    if (fallback === null && !schema.optional) throw mismatch(schema, null);
    return fallback;
  };
}

function typedReader(schema: Schema, reading: Reading): Reader {
  const kind = kindOf(schema);
  switch (kind) {
    case 'string':
    case 'boolean':
      return (json) => {
        if (typeof json !== kind) throw unexpectedJson(`a ${kind}`, json);
        return json as string | boolean;
      };
    case 'int8':
    case 'int16':
    case 'int32':
      return smallInteger(kind);
    case 'int64':
      return readInt64;
    case 'float32':
      return (json) => Math.fround(float(json));
    case 'float64':
      return float;
    case 'bytes':
      return bytes;
    case 'decimal':
      return (json) => (json instanceof JsonNumber ? parseDecimal(json.text) : fromPrimitive(schema, bytes(json)));
    case 'date':
    case 'time':
    case 'timestamp':
      return (json) => {
        if (!(json instanceof JsonNumber && json.isIntegral)) throw unexpectedJson(`an integer for a ${kind}`, json);
        return fromPrimitive(schema, json.value);
      };
  }
  if (schema.type === 'map') return mapReader(schema, reading);
  if (schema.type !== 'array') return structReader(schema as StructSchema, reading);
  const item = nullableReader(schema.items, reading);
  return (json) => {
    if (!Array.isArray(json)) throw unexpectedJson('an array', json);
    return json.map(item);
  };
}

/** The entries get the order of Java's HashMap, which shows when a sink prints the map. */
export function objectMap(object: ReadonlyMap<string, Json>, read: Reader): Map<string, Value> {
  const map: Map<string, Json | Value> = inMapOrder(object);
  for (const [key, json] of map) map.set(key, read(json as Json));
  return map as Map<string, Value>;
}

function mapReader(schema: MapSchema, reading: Reading): Reader {
  const key = nullableReader(schema.keys, reading);
  const item = nullableReader(schema.values, reading);
  const entry = (pair: Json): [Value, Value] => {
    if (!Array.isArray(pair) || pair.length !== 2) throw unexpectedJson('a pair of a key and a value', pair);
    return [key(pair[0] as Json), item(pair[1] as Json)];
  };
  return (json) => {
    if (schema.keys.type === 'string') {
      if (json instanceof Map) return objectMap(json, item);
      throw unexpectedJson('an object', json);
    }
    if (Array.isArray(json)) return new Map(json.map(entry));
    throw unexpectedJson('an array of key and value pairs', json);
  };
}

function structReader(schema: StructSchema, reading: Reading): Reader {
  const fields = schema.fields.map(({ name, schema }) => ({
    name,
    read: nullableReader(schema, reading),
    fallback: schema.defaultValue,
  }));
  return (json) => {
    if (!(json instanceof Map)) throw unexpectedJson('an object', json);
    const values: Value[] = [];
    for (const { name, read, fallback } of fields) {
      try {
        const member = json.get(name);
        if (member === undefined) reading.countAbsentField();
        values.push(member === undefined ? (fallback ?? read(null)) : read(member));
      } catch (error) {
        throw DataError.inField(error, name);
      }
    }
    return new Struct(schema, values);
  };
}

export function readSchemaless(json: Json): Value {
  if (json instanceof JsonNumber) return json.isIntegral ? readInt64(json) : float(json);
  if (Array.isArray(json)) return json.map(readSchemaless);
  return json instanceof Map ? objectMap(json, readSchemaless) : json;
}
