/** Seeded schemas and values of every Connect type, with each type's limits among them. */
import { schemaScale } from '../../../../src/addons/connect/data/decimal.ts';
import { kindOf } from '../../../../src/addons/connect/data/logical-types.ts';
import type { Schema, StructSchema } from '../../../../src/addons/connect/data/schema.ts';
import { decimalSchema, REQUIRED, structSchema } from '../../../../src/addons/connect/data/schema-builders.ts';
import { Decimal, Struct, type Value } from '../../../../src/addons/connect/data/value.ts';
import type { Seeded } from '../../../../src/base/seeded.ts';
import { DAY_MS } from '../../../../src/base/time-zone.ts';

export const FIELD_NAMES: readonly string[] = [
  'id',
  'a',
  'b',
  'name',
  'at',
  'total',
  'Aa',
  'BB',
  '__proto__',
  'x.y',
  'é"',
];
const CHARACTERS = [...'ab Z09"\\/\n\t\b\f\r\0\x1f\x7f\x80é\u2028€\uffff😀{[:,'];
const NUMERIC_TEXTS = [
  '0',
  '-7',
  '+12',
  '128',
  '70000',
  '1.5',
  ' 2 ',
  '1e3',
  '.5',
  '3f',
  'NaN',
  'TRUE',
  '9223372036854775807',
];
/** Java 17 prints some large floats with more digits than later releases, so the extremes are a fixed list. */
const FLOATS = [
  0,
  -0,
  1,
  -1.5,
  0.1,
  0.001,
  0.0009,
  1e7,
  9_999_999,
  1e10,
  3.4028235e38,
  1e-10,
  Number.NaN,
  Infinity,
  -Infinity,
];

export function some<T>(random: Seeded, max: number, make: (index: number) => T): T[] {
  return Array.from({ length: random.int(max + 1) }, (_, index) => make(index));
}

function text(random: Seeded): string {
  return random.chance(0.4) ? random.pick(NUMERIC_TEXTS) : some(random, 6, () => random.pick(CHARACTERS)).join('');
}

function integer(random: Seeded, bits: number): bigint {
  const limit = 1n << BigInt(bits - 1);
  const wide = BigInt.asIntN(1 + random.int(bits), BigInt(`0x${Buffer.from(random.bytes(16)).toString('hex')}`));
  return random.pick([0n, -1n, limit - 1n, -limit, wide, wide, wide]);
}

function float(random: Seeded): number {
  return random.chance(0.4) ? random.pick(FLOATS) : (random.float() - 0.5) * 10 ** (random.int(12) - 5);
}

/** Mostly recent, but also before 1970 and in the Julian calendar. */
export function epochMs(random: Seeded): number {
  return Math.floor(random.pick([random.between(0, 2e12), random.between(-1e12, 4e12), random.between(-7e13, 3e14)]));
}

export function randomValue(random: Seeded, schema: Schema): Value {
  if (schema.optional && random.chance(0.25)) return null;
  if (schema.type === 'struct')
    return new Struct(
      schema,
      schema.fields.map((field) => randomValue(random, field.schema)),
    );
  if (schema.type === 'array') return some(random, 3, () => randomValue(random, schema.items));
  if (schema.type === 'map')
    return new Map(some(random, 4, () => [randomValue(random, schema.keys), randomValue(random, schema.values)]));
  const kind = kindOf(schema);
  if (kind === 'int64') return integer(random, 64);
  if (kind.startsWith('int')) return Number(integer(random, Number(kind.slice(3))));
  if (kind.startsWith('float')) return kind === 'float32' ? Math.fround(float(random)) : float(random);
  if (kind === 'decimal') return new Decimal(integer(random, random.pick([8, 17, 100])), schemaScale(schema));
  if (kind === 'date') return new Date(Math.floor(epochMs(random) / DAY_MS) * DAY_MS);
  if (kind === 'time' || kind === 'timestamp') return new Date(kind === 'time' ? random.int(DAY_MS) : epochMs(random));
  if (kind === 'bytes') return Buffer.from(random.bytes(random.int(6)));
  return kind === 'boolean' ? random.chance(0.5) : text(random);
}

export interface Shape {
  readonly depth: number;
  readonly names?: readonly string[];
}

function annotated<S extends Schema>(random: Seeded, plain: S): S {
  const schema = {
    ...plain,
    ...(plain.name === undefined && random.chance(0.3) && { name: `com.example.N${random.next()}`, version: 2 }),
    ...(random.chance(0.15) && { doc: text(random) }),
    ...(random.chance(0.15) && { parameters: { ...plain.parameters, z: text(random), a: 'b' } }),
  };
  const hasDefault = !['struct', 'map', 'array'].includes(schema.type) && random.chance(0.25);
  const defaultValue = hasDefault ? randomValue(random, schema) : undefined;
  return { ...schema, optional: random.chance(0.5), defaultValue };
}

export function randomStruct(random: Seeded, { depth, names = FIELD_NAMES }: Shape): StructSchema {
  const fields = names
    .filter(() => random.chance(0.5))
    .map((name) => ({ name, schema: randomSchema(random, { depth: depth - 1, names }) }));
  return annotated(random, structSchema(fields));
}

export function randomSchema(random: Seeded, shape: Shape): Schema {
  const inner = (): Schema => randomSchema(random, { ...shape, depth: shape.depth - 1 });
  const choice = shape.depth > 0 ? random.int(8) : 8;
  if (choice < 2) return randomStruct(random, shape);
  if (choice === 2) return annotated(random, { type: 'array', optional: false, items: inner() });
  if (choice === 3) {
    const keys = random.pick([REQUIRED.string, REQUIRED.string, REQUIRED.int32, REQUIRED.int64, REQUIRED.boolean]);
    return annotated(random, { type: 'map', optional: false, keys, values: inner() });
  }
  return annotated(
    random,
    random.pick([...Object.values(REQUIRED), REQUIRED.string, decimalSchema(random.pick([0, 2, 9, -2]))]),
  );
}

export function schemalessMap(random: Seeded, depth: number): Map<Value, Value> {
  return new Map(
    FIELD_NAMES.filter(() => random.chance(0.5)).map((name) => [name, schemalessValue(random, depth - 1)]),
  );
}

export function schemalessValue(random: Seeded, depth: number): Value {
  const choice = depth > 0 ? random.int(6) : 6;
  if (choice < 2) return schemalessMap(random, depth);
  if (choice === 2) return some(random, 3, () => schemalessValue(random, depth - 1));
  return random.pick([null, true, integer(random, 64), float(random), text(random), text(random)]);
}
