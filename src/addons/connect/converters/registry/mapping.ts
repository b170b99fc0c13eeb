/** What the mappings between Connect's schemas and the registry's formats share. */
import { excerpt } from '../../../../base/excerpt.ts';
import { type Json, JsonNumber } from '../../../../schemas/json.ts';
import { Budget } from '../../../../schemas/limits.ts';
import { DataError } from '../../data/data-error.ts';
import { kindOf } from '../../data/logical-types.ts';
import type { Schema, StructSchema } from '../../data/schema.ts';
import { IS_KIND, mismatch, schemasEqual } from '../../data/validation.ts';
import type { Struct, Value } from '../../data/value.ts';

/** A type that is used twice is mapped twice, so a short schema could otherwise expand exponentially. */
const MAX_MAPPED_TYPES = 100_000;

export function mappingBudget(): Budget {
  return new Budget((reason) => new DataError(`mapping the schema ${reason}`), MAX_MAPPED_TYPES);
}

export function recursiveType(name: string): DataError {
  return new DataError(`'${excerpt(name)}' contains itself, and kts does not support recursive types in Connect`);
}

/** Returns one part of a name, or throws if it is invalid. With `scrubs`, it is made valid as Confluent does. */
export function validName(name: string, scrubs: boolean, invalidStart: RegExp): string {
  if (!scrubs) {
    if (/^[A-Za-z_]\w*$/.test(name)) return name;
    throw new DataError(`the name '${excerpt(name)}' is not valid in this format; set scrub.invalid.names=true`);
  }
  // This is Java's URLEncoder, except that the characters that it keeps or shortens become underscores at once.
  const encoded = name.replace(/[^\w.*\- ]/gu, (character) =>
    Buffer.from(character).toString('hex').toUpperCase().replace(/../g, '%$&'),
  );
  return `${invalidStart.test(encoded) ? 'x' : ''}${encoded.replace(/\W/g, '_')}`;
}

export function withParameters<S extends Schema>(schema: S, parameters: Iterable<readonly [string, string]>): S {
  const added = Object.fromEntries(parameters);
  return Object.keys(added).length === 0 ? schema : { ...schema, parameters: { ...schema.parameters, ...added } };
}

/** Confluent's converters mark the enums and unions that they read, so that they can write them back. kts only reads them. */
export function rejectMarkedType({ name = '', parameters = {} }: Schema): void {
  const marker = /^io\.confluent\.connect\.\w+\.(?:Enum|Union|OneOf)\b|^connect\.fixed\.size$/;
  if ([name, ...Object.keys(parameters)].some((text) => marker.test(text))) {
    throw new DataError('kts cannot write the enums, unions and fixed types of a schema that a converter has read');
  }
}

/** Returns a function that checks a value's type, and puts the default in the place of a null if `replacesNull` is set. */
export function valueChecker(schema: Schema, replacesNull: boolean): (value: Value | undefined) => Value {
  const fits = IS_KIND[kindOf(schema)];
  const fallback = replacesNull ? (schema.defaultValue ?? null) : null;
  let lastEqual = schema;
  return (value = null) => {
    if (value === null) {
      if (fallback === null && !schema.optional) throw mismatch(schema, null);
      return fallback;
    }
    if (!fits(value)) throw mismatch(schema, value);
    if (schema.type === 'struct' && (value as Struct).schema !== lastEqual) {
      if (!schemasEqual(schema, (value as Struct).schema)) throw mismatch(schema, value);
      lastEqual = (value as Struct).schema;
    }
    return value;
  };
}

/** Returns a function that passes each field's value to its writer. */
export function fieldsWriter<Out>(
  schema: StructSchema,
  writers: readonly ((out: Out, value: Value) => void)[],
): (out: Out, struct: Value) => void {
  return (out, struct) => {
    const { values } = struct as Struct;
    let index = 0;
    try {
      for (; index < writers.length; index++) writers[index]?.(out, values[index] as Value);
    } catch (error) {
      throw DataError.inField(error, schema.fields[index]?.name as string);
    }
  };
}

export const numberOf = (json: Json | undefined): number | undefined =>
  json instanceof JsonNumber ? json.value : undefined;
export const textOf = (json: Json | undefined): string | undefined => (typeof json === 'string' ? json : undefined);
