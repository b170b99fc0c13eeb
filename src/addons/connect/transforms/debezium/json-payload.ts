/** Expands the JSON text of an outbox payload into a struct, whose schema is inferred from the text. */
import { SchemaDataError } from '../../../../schemas/errors.ts';
import { type Json, JsonNumber, parseRecordJson } from '../../../../schemas/json.ts';
import { Budget } from '../../../../schemas/limits.ts';
import { DataError } from '../../data/data-error.ts';
import type { TypedValue } from '../../data/record.ts';
import type { Schema } from '../../data/schema.ts';
import { OPTIONAL, structSchema } from '../../data/schema-builders.ts';
import { schemasEqual } from '../../data/validation.ts';
import { Struct, type Value } from '../../data/value.ts';

export interface ExpansionSettings {
  /** Whether a null becomes a field of optional bytes, instead of being left out. */
  readonly keepsNulls: boolean;
  /** Whether an empty array becomes an array of optional strings, instead of being left out. */
  readonly keepsEmptyArrays: boolean;
}

/** The payload has no Connect schema, and stays text. */
export class NotExpandableError extends Error {}

/** Each element of an array has the fields of all others, so the work can be quadratic in the payload's size. */
interface Expansion extends ExpansionSettings {
  readonly budget: Budget;
}

const MAX_CACHED_CHARACTERS = 1024 * 1024;
/** A struct's name repeats the keys of all enclosing objects. */
const NAME_CHARACTERS_PER_STEP = 16;

function numberSchema({ text, isIntegral }: JsonNumber): Schema {
  const bits = isIntegral
    ? ([32, 64] as const).find((size) => BigInt.asIntN(size, BigInt(text)) === BigInt(text))
    : undefined;
  return bits === undefined ? OPTIONAL.float64 : OPTIONAL[`int${bits}`];
}

function jsonType(json: Json): unknown {
  return json instanceof JsonNumber ? numberSchema(json) : Array.isArray(json) ? 'array' : typeof json;
}

/** Combines the schemas of an array's elements. Debezium's field order varies from run to run here; kts uses the text's. */
function merged(left: Schema, right: Schema, isElement: boolean, budget: Budget): Schema {
  if (schemasEqual(left, right)) return left;
  if (left.type === 'array' && right.type === 'array')
    return { ...left, items: merged(left.items, right.items, true, budget) };
  if (left.type !== 'struct' || right.type !== 'struct') return left.type === 'bytes' ? right : left;
  budget.spend(left.fields.length);
  const fields = new Map(left.fields.map(({ name, schema }) => [name, schema]));
  for (const { name, schema } of right.fields)
    fields.set(name, merged(fields.get(name) ?? schema, schema, false, budget));
  return structSchema(
    [...fields].map(([name, schema]) => ({ name, schema })),
    { name: left.name, optional: !isElement },
  );
}

function infer(name: string | undefined, json: Json, expansion: Expansion): Schema | undefined {
  if (json === null) return expansion.keepsNulls ? OPTIONAL.bytes : undefined;
  if (typeof json !== 'object') return typeof json === 'string' ? OPTIONAL.string : OPTIONAL.boolean;
  if (json instanceof JsonNumber) return numberSchema(json);
  if (json instanceof Map) {
    expansion.budget.spend((name?.length ?? 0) / NAME_CHARACTERS_PER_STEP);
    const fields = [...json].flatMap(([key, member]) => {
      const schema = infer(name ? `${name}.${key}` : key, member, expansion);
      if (schema !== undefined && key === '') throw new NotExpandableError('it has an empty key');
      return schema === undefined ? [] : { name: key, schema };
    });
    return structSchema(fields, { name, optional: true });
  }
  if (json.length === 0)
    return expansion.keepsEmptyArrays ? { type: 'array', optional: true, items: OPTIONAL.string } : undefined;
  const present = json.filter((item) => item !== null);
  if (new Set(present.map(jsonType)).size > 1) throw new NotExpandableError('an array has elements of different types');
  const items =
    present[0] instanceof Map
      ? present
          .map((item) => infer(name, item, expansion) as Schema)
          .reduce((left, right) => merged(left, right, true, expansion.budget))
      : infer(undefined, present[0] ?? null, expansion);
  if (items === undefined) throw new NotExpandableError("an array's elements have no type");
  return { type: 'array', optional: true, items };
}

function read(schema: Schema, json: Json, budget: Budget): Value {
  if (json === null && schema.optional) return null;
  if (json instanceof Map && schema.type === 'struct') {
    budget.spend(schema.fields.length);
    return new Struct(
      schema,
      schema.fields.map((field) => read(field.schema, json.get(field.name) ?? null, budget)),
    );
  }
  if (Array.isArray(json) && schema.type === 'array') return json.map((item) => read(schema.items, item, budget));
  if (json instanceof JsonNumber) {
    const type = numberSchema(json).type;
    const isExact = type !== 'float64' || !json.isIntegral;
    if (type === schema.type && isExact)
      return type === 'int64' ? BigInt(json.text) : type === 'int32' ? json.value + 0 : json.value;
  } else if (typeof json === schema.type) return json as string | boolean;
  throw new DataError(`the outbox payload has a value that does not fit the inferred type ${schema.type}`);
}

/** Returns a function that expands payloads. Payloads of one shape share a schema, so that converters can cache by it. */
export function payloadExpander(name: string, settings: ExpansionSettings): (text: string) => TypedValue {
  const schemas = new Map<string, Schema>();
  let cachedCharacters = 0;
  return (text) => {
    if (!text.startsWith('{')) throw new NotExpandableError('it is not a JSON object');
    let json: Json;
    try {
      json = parseRecordJson(text);
    } catch (error) {
      throw error instanceof SchemaDataError ? new NotExpandableError(error.message) : error;
    }
    const budget = new Budget((reason) => new DataError(`expanding the outbox payload ${reason}`));
    const shape = JSON.stringify(infer(name, json, { ...settings, budget }));
    let schema = schemas.get(shape);
    if (schema === undefined) {
      cachedCharacters += shape.length;
      if (cachedCharacters > MAX_CACHED_CHARACTERS) {
        schemas.clear();
        cachedCharacters = shape.length;
      }
      // The inferred names are slices of the payload, which the cache must not keep alive.
      schema = JSON.parse(shape) as Schema;
      schemas.set(shape, schema);
    }
    return { schema, value: read(schema, json, budget) };
  };
}
