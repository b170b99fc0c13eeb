/** The Cast transform. Numbers are narrowed as in Java: an integer wraps around, and a float saturates first. */

import { excerpt } from '../../../base/excerpt.ts';
import { javaFloatText } from '../../../base/java/double.ts';
import { inMapOrder } from '../../../base/java/order.ts';
import { javaDouble, javaInteger } from '../../../base/java/parse-number.ts';
import { DataError } from '../data/data-error.ts';
import { decimalText, truncatedDecimal } from '../data/decimal.ts';
import { toPrimitive } from '../data/logical-types.ts';
import type { Schema, StructSchema } from '../data/schema.ts';
import { perSchema, schemaBasics, structSchema } from '../data/schema-builders.ts';
import { checkValue, describeValue } from '../data/validation.ts';
import { Decimal, Struct, type Value } from '../data/value.ts';
import { literalText } from '../data/value-text.ts';
import { getBoolean, getList } from '../plugin/config.ts';
import { KeyError } from '../plugin/key-error.ts';
import type { Properties, TransformPlugin } from '../plugin/plugin.ts';
import {
  filledStruct,
  keyAndValue,
  mapWith,
  type Operation,
  REPLACE_NULL,
  requireMap,
  requireStruct,
  valuesOf,
} from './operands.ts';

const TARGETS = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string'] as const;
type Target = (typeof TARGETS)[number];

function saturated(value: number, bits: number): bigint {
  if (Number.isNaN(value)) return 0n;
  const limit = 2 ** (bits - 1);
  return value >= limit ? BigInt(limit) - 1n : BigInt(Math.trunc(Math.max(value, -limit)));
}

function unfit(value: Value, target: Target): DataError {
  return new DataError(
    `cannot cast ${typeof value === 'string' ? `'${excerpt(value)}'` : describeValue(value)} to ${target}`,
  );
}

function toInteger(value: Value, bits: number, target: Target): bigint {
  if (typeof value === 'bigint' || typeof value === 'boolean') return BigInt.asIntN(bits, BigInt(value));
  if (typeof value === 'number') return BigInt.asIntN(bits, saturated(value, Math.max(bits, 32)));
  if (value instanceof Decimal) return BigInt.asIntN(bits, truncatedDecimal(value));
  const integer = typeof value === 'string' ? javaInteger(value, bits) : undefined;
  if (integer !== undefined) return integer;
  throw unfit(value, target);
}

function toFloat(value: Value, target: Target): number {
  if (typeof value === 'number' || typeof value === 'bigint' || typeof value === 'boolean') return Number(value);
  if (value instanceof Decimal) return Number(decimalText(value));
  const number = typeof value === 'string' ? javaDouble(value.trim()) : undefined;
  if (number !== undefined) return number;
  throw unfit(value, target);
}

function cast(schema: Schema | null, original: Value, target: Target): Value {
  if (original === null) return null;
  const isContainer = Array.isArray(original) || original instanceof Map || original instanceof Struct;
  const isLogical = original instanceof Date || original instanceof Decimal;
  if (isContainer || (isLogical && schema === null)) throw unfit(original, target);
  if (target === 'string') return literalText(schema, original);
  const value = schema !== null && original instanceof Date ? toPrimitive(schema, original) : original;
  if (target === 'boolean')
    return typeof value === 'string' ? /^true$/i.test(value) : toInteger(value, 64, target) !== 0n;
  if (target === 'float64') return toFloat(value, target);
  // Without a schema, the type follows from the value: an integer is a bigint, and any number is printed as a float64.
  if (target === 'float32') {
    const float = Math.fround(toFloat(value, target));
    return schema === null ? Number(javaFloatText(float)) : float;
  }
  const integer = toInteger(value, Number(target.slice('int'.length)), target);
  return schema === null || target === 'int64' ? integer : Number(integer);
}

function castSchema(schema: Schema, type: Target): Schema {
  return {
    type,
    optional: schema.optional,
    defaultValue: cast(schema, schema.defaultValue ?? null, type) ?? undefined,
  };
}

function parseTarget(name: string): Target {
  const target = TARGETS.find((type) => type === name.trim().toLowerCase());
  if (target === undefined)
    throw new KeyError('spec', `invalid type '${excerpt(name)}' in spec; use one of ${TARGETS.join(', ')}`);
  return target;
}

function castWhole(target: Target): Operation {
  const schemaOf = perSchema((original: Schema) => {
    // As in Java, the name of a logical type is kept, although the new values are not of that type.
    const schema = { ...castSchema(original, target), ...schemaBasics(original) };
    if (schema.defaultValue !== undefined) checkValue(schema, schema.defaultValue);
    return schema;
  });
  return (operand) => {
    const { schema, value } = operand;
    return value === null ? operand : { schema: schema && schemaOf(schema), value: cast(schema, value, target) };
  };
}

function castField(name: string, schema: Schema | null, value: Value, target: Target): Value {
  try {
    return cast(schema, value, target);
  } catch (error) {
    throw DataError.inField(error, name);
  }
}

function castFields(targets: ReadonlyMap<string, Target>, replacesNull: boolean): Operation {
  const schemaOf = perSchema((schema: StructSchema) => {
    if ((schema.defaultValue ?? null) !== null)
      throw new DataError('Cast cannot change a struct that has a default value');
    const fields = schema.fields.map((field) => {
      const target = targets.get(field.name);
      return target === undefined ? field : { name: field.name, schema: castSchema(field.schema, target) };
    });
    return structSchema(fields, { ...schemaBasics(schema), optional: schema.optional });
  });
  return (operand) => {
    if (operand.value === null) return operand;
    if (operand.schema === null) {
      const map = requireMap(operand.value, 'Cast');
      const entries = [...targets].map(
        ([name, target]) => [name, castField(name, null, map.get(name) ?? null, target)] as const,
      );
      return { schema: null, value: mapWith(map, entries) };
    }
    const struct = requireStruct(operand.value, 'Cast');
    const values = valuesOf(struct, replacesNull);
    struct.schema.fields.forEach(({ name, schema }, index) => {
      const target = targets.get(name);
      if (target !== undefined) values[index] = castField(name, schema, values[index] as Value, target);
    });
    const schema = schemaOf(struct.schema);
    return { schema, value: filledStruct(schema, values) };
  };
}

function create(config: Properties): Operation {
  const specs = getList(config, 'spec').map((spec) => spec.split(':'));
  if (specs.length === 1 && specs[0]?.length === 1) return castWhole(parseTarget(specs[0][0] as string));
  if (specs.length === 0 || specs.some((parts) => parts.length !== 2)) {
    throw new KeyError(
      'spec',
      `invalid spec '${excerpt(config.spec ?? '')}'; give one type, or a list such as id:int64,price:string`,
    );
  }
  const targets = new Map(specs.map(([name = '', type = '']) => [name.trim(), parseTarget(type)]));
  return castFields(inMapOrder(targets), getBoolean(config, REPLACE_NULL.name));
}

export const plugins: readonly TransformPlugin[] = keyAndValue(
  'Cast',
  [
    { name: 'spec', type: 'list', documentation: 'A list of field:type, or one type for the whole value.' },
    REPLACE_NULL,
  ],
  create,
);
