/**
 * The form in which kts and DataOracle.java exchange Connect data. It shares no code with JsonConverter. A scalar is
 * text with its kind in front, and a float is given by its bits.
 */
import type { ConnectRecord, TypedValue } from '../../../../src/addons/connect/data/record.ts';
import type { Schema } from '../../../../src/addons/connect/data/schema.ts';
import { Decimal, Struct, type Value } from '../../../../src/addons/connect/data/value.ts';
import { entrySchema, itemSchema, keySchema } from '../../../../src/addons/connect/data/value-text.ts';

function floatBits(value: number): string {
  return Number.isNaN(value)
    ? '7ff8000000000000'
    : (new BigUint64Array(Float64Array.of(value).buffer)[0] as bigint).toString(16);
}

function wireValue(schema: Schema | null, value: Value): unknown {
  if (value === null || typeof value === 'boolean') return value;
  if (typeof value === 'string') return `string:${value}`;
  if (typeof value === 'bigint') return `int:${value}`;
  if (typeof value === 'number') return schema?.type.startsWith('int') ? `int:${value}` : `float:${floatBits(value)}`;
  if (value instanceof Uint8Array) return `bytes:${Buffer.from(value).toString('base64')}`;
  if (value instanceof Date) return `date:${value.getTime()}`;
  if (value instanceof Decimal) return `decimal:${value.unscaled}/${value.scale}`;
  if (value instanceof Struct) {
    return { struct: value.schema.fields.map((field, i) => wireValue(field.schema, value.values[i] as Value)) };
  }
  if (Array.isArray(value)) return { array: value.map((item) => wireValue(itemSchema(schema), item)) };
  const entries = [...(value as Map<Value, Value>)];
  return {
    map: entries.map(([key, item]) => [wireValue(keySchema(schema), key), wireValue(entrySchema(schema), item)]),
  };
}

function wireSchema(schema: Schema): unknown {
  const { type, optional, name, version, doc, parameters, defaultValue = null } = schema;
  return {
    ...{ type, optional, name, version, doc, parameters: parameters && Object.entries(parameters) },
    default: wireValue(schema, defaultValue) ?? undefined,
    ...(type === 'array' && { items: wireSchema(schema.items) }),
    ...(type === 'map' && { keys: wireSchema(schema.keys), values: wireSchema(schema.values) }),
    ...(type === 'struct' && { fields: schema.fields.map((field) => [field.name, wireSchema(field.schema)]) }),
  };
}

export function wireTyped({ schema, value }: TypedValue): unknown {
  return { schema: schema && wireSchema(schema), value: wireValue(schema, value) };
}

export function wireRecord(record: ConnectRecord | null): unknown {
  if (record === null) return null;
  return {
    topic: record.topic,
    partition: record.partition ?? -1,
    timestampMs: record.timestampMs,
    key: wireTyped({ schema: record.keySchema, value: record.key }),
    value: wireTyped({ schema: record.valueSchema, value: record.value }),
    headers: record.headers.map((header) => [header.key, wireTyped(header)]),
  };
}

/** Returns text to compare. Maps are sorted unless their keys are strings and `keepsOrder` is set. */
export function comparableText(wire: unknown, keepsOrder: boolean): string {
  return JSON.stringify(wire, (key, value) => {
    if (key === 'map' && !(keepsOrder && value.every(([name]: unknown[]) => String(name).startsWith('string:')))) {
      // Keys that are equal in content are one key in Java.
      const byKey = new Map((value as unknown[][]).map((pair) => [comparableText(pair[0], false), pair]));
      return [...byKey.keys()].sort().map((name) => byKey.get(name));
    }
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([a], [b]) => a.localeCompare(b)));
  });
}
