/** Looks up the fields of structs by name. */
import { DataError } from './data-error.ts';
import type { Field, Schema, StructSchema } from './schema.ts';
import { perSchema } from './schema-builders.ts';
import { Struct, type Value } from './value.ts';

const indexesOf = perSchema((schema: StructSchema) => new Map(schema.fields.map(({ name }, index) => [name, index])));

/** Returns the position of a field in `fields` and in a Struct's `values`, or -1. */
export function fieldIndex(schema: StructSchema, name: string): number {
  return indexesOf(schema).get(name) ?? -1;
}

/** Returns a field's schema, or undefined if `schema` is not a struct with that field. */
export function fieldSchema(schema: Schema, name: string): Schema | undefined {
  return schema.type === 'struct' ? schema.fields[fieldIndex(schema, name)]?.schema : undefined;
}

/** Returns a field's value, and throws if the struct has no such field. */
export function fieldValue(struct: Struct, name: string, replacesNullWithDefault = false): Value {
  const index = fieldIndex(struct.schema, name);
  if (index < 0) throw new DataError(`the struct has no field '${name}'`);
  return valueAt(struct, index, replacesNullWithDefault);
}

export function valueAt(struct: Struct, index: number, replacesNullWithDefault: boolean): Value {
  const value = struct.values[index] ?? null;
  if (value !== null || !replacesNullWithDefault) return value;
  return (struct.schema.fields[index] as Field).schema.defaultValue ?? null;
}

/** Builds a struct from values by field name. Omitted fields are null. */
export function structOf(schema: StructSchema, values: Readonly<Record<string, Value>>): Struct {
  const ordered: Value[] = schema.fields.map(() => null);
  for (const [name, value] of Object.entries(values)) {
    const index = fieldIndex(schema, name);
    if (index < 0) throw new DataError(`the struct has no field '${name}'`);
    ordered[index] = value;
  }
  return new Struct(schema, ordered);
}
