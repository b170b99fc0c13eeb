/** What Confluent's normalization does to the defaults and properties of an Avro schema. */
import { javaFloatText } from '../../base/java/double.ts';
import { type Json, JsonNumber, type JsonObject } from '../json.ts';
import { decimalType, isUuid, temporalType } from './logical-types.ts';
import type { AvroType } from './types.ts';

/** Sorts the keys of all objects. */
export function sortedJson<T extends Json>(json: T): T {
  if (Array.isArray(json)) return json.map(sortedJson) as T;
  if (!(json instanceof Map)) return json;
  return new Map([...json.keys()].sort().map((key) => [key, sortedJson(json.get(key) as Json)])) as T;
}

/** The properties that Avro for Java writes for a valid logical type. */
function logicalKeys(type: AvroType): string[] {
  const decimal = decimalType(type);
  if (decimal !== undefined) {
    const fits = type.kind !== 'fixed' || decimal.precision <= Math.floor(Math.log10(2) * (8 * type.size - 1));
    return fits ? ['logicalType', 'precision', ...(decimal.scale === 0 ? [] : ['scale'])] : [];
  }
  const name = type.properties.get('logicalType');
  const isDuration = name === 'duration' && type.kind === 'fixed' && type.size === 12;
  const isBigDecimal = name === 'big-decimal' && type.kind === 'bytes';
  return isDuration || isBigDecimal || isUuid(type) || temporalType(type) ? ['logicalType'] : [];
}

/** The properties of a logical type come first, and the others follow in order. */
export function normalizedProperties(type: AvroType): JsonObject {
  const leading = logicalKeys(type).map((key) => [key, type.properties.get(key) as Json] as const);
  return new Map([...leading, ...sortedJson(type.properties)]);
}

const firstBranch = (type: AvroType | undefined) => (type?.kind === 'union' ? type.branches[0] : type);

/** Writes each number as a value of its type, so that the default 0 of a double becomes 0.0. */
export function normalizedDefault(declared: AvroType | undefined, value: Json): Json {
  const type = firstBranch(declared);
  const items = type !== undefined && 'items' in type ? type.items : undefined;
  if (Array.isArray(value)) return value.map((item) => normalizedDefault(items, item));
  if (value instanceof Map) {
    const typeOf = (key: string) => (type?.kind === 'record' ? type.fields.get(key)?.type : items);
    return new Map(
      [...value.keys()].sort().map((key) => [key, normalizedDefault(typeOf(key), value.get(key) as Json)]),
    );
  }
  if (!(value instanceof JsonNumber)) return value;
  const float = Math.fround(value.value);
  // A default beyond the range of a float stays a number, because "Infinity" is no valid default within a union.
  if (type?.kind === 'float' && Number.isFinite(float)) return new JsonNumber(javaFloatText(float));
  return type?.kind === 'double' && /^-?\d+$/.test(value.text) ? new JsonNumber(`${value.text}.0`) : value;
}

/**
 * Whether Confluent's normalization loses the default, as it does with a number or string that does not fit the first
 * branch of a union. kts stores such a default, but must find the schemas that Confluent has stored without it.
 */
export function isLostDefault(type: AvroType, value: Json | undefined): boolean {
  const kind = firstBranch(type)?.kind ?? '';
  if (typeof value === 'string') return !['string', 'enum', 'bytes', 'fixed'].includes(kind);
  if (!(value instanceof JsonNumber)) return false;
  return !['float', 'double', ...(value.isIntegral ? ['int', 'long'] : [])].includes(kind);
}
