/** Prints and reads the `schema` half of JsonConverter's envelope. */
import { excerpt } from '../../../../base/excerpt.ts';
import { type Json, JsonNumber, type JsonObject } from '../../../../schemas/json.ts';
import { DataError } from '../../data/data-error.ts';
import type { Field, PrimitiveType, Schema } from '../../data/schema.ts';
import { structSchema } from '../../data/schema-builders.ts';
import { compilePrinter, jsonString, type PrintSettings } from './value-printer.ts';
import { compileReader } from './value-reader.ts';

const TYPE_NAMES: Partial<Record<Schema['type'], string>> = { float32: 'float', float64: 'double' };
const PRIMITIVES = new Map<Json | undefined, PrimitiveType>(
  (['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string', 'bytes'] as const).map((type) => [
    TYPE_NAMES[type] ?? type,
    type,
  ]),
);

export function schemaJson(schema: Schema, settings: PrintSettings, fieldName?: string): string {
  const members = [`"type":"${TYPE_NAMES[schema.type] ?? schema.type}"`];
  if (schema.type === 'array') members.push(`"items":${schemaJson(schema.items, settings)}`);
  else if (schema.type === 'map') {
    members.push(`"keys":${schemaJson(schema.keys, settings)}`, `"values":${schemaJson(schema.values, settings)}`);
  } else if (schema.type === 'struct') {
    members.push(
      `"fields":[${schema.fields.map((field) => schemaJson(field.schema, settings, field.name)).join(',')}]`,
    );
  }
  members.push(`"optional":${schema.optional === true}`);
  if (schema.name !== undefined) members.push(`"name":${jsonString(schema.name)}`);
  if (schema.version !== undefined) members.push(`"version":${schema.version}`);
  if (schema.doc !== undefined) members.push(`"doc":${jsonString(schema.doc)}`);
  const parameters = Object.entries(schema.parameters ?? {}).map((entry) => entry.map(jsonString).join(':'));
  if (parameters.length > 0) members.push(`"parameters":{${parameters.join(',')}}`);
  const defaultValue = schema.defaultValue ?? null;
  if (defaultValue !== null) members.push(`"default":${compilePrinter(schema, settings)(defaultValue)}`);
  if (fieldName !== undefined) members.push(`"field":${jsonString(fieldName)}`);
  return `{${members.join(',')}}`;
}

export function readSchema(json: Json | undefined, replacesNullWithDefault: boolean): Schema {
  if (!(json instanceof Map)) throw new DataError("a schema must be a JSON object with a 'type'");
  const version = json.get('version');
  const schema: Schema = {
    ...readShape(json, replacesNullWithDefault),
    optional: json.get('optional') === true,
    name: textOf(json.get('name')),
    version: version instanceof JsonNumber && version.isIntegral ? version.value : undefined,
    doc: textOf(json.get('doc')),
    parameters: readParameters(json.get('parameters')),
  };
  const defaultJson = json.get('default');
  if (defaultJson === undefined) return schema;
  if (schema.type === 'struct' && defaultJson !== null) throw new DataError("a struct's schema cannot have a default");
  return { ...schema, defaultValue: compileReader(schema, replacesNullWithDefault)(defaultJson) };
}

function textOf(json: Json | undefined): string | undefined {
  return typeof json === 'string' ? json : undefined;
}

function readShape(json: JsonObject, replacesNullWithDefault: boolean): Schema {
  const type = json.get('type');
  const inner = (member: Json | undefined): Schema => readSchema(member, replacesNullWithDefault);
  if (type === 'array') return { type, optional: false, items: inner(json.get('items')) };
  if (type === 'map')
    return { type, optional: false, keys: inner(json.get('keys')), values: inner(json.get('values')) };
  if (type === 'struct') {
    const fields = json.get('fields');
    if (!Array.isArray(fields)) throw new DataError("a struct's schema needs an array in 'fields'");
    return structSchema(
      fields.map((field): Field => {
        const name = field instanceof Map ? textOf(field.get('field')) : undefined;
        if (!name) throw new DataError("a field's schema needs a name in 'field'");
        return { name, schema: inner(field) };
      }),
    );
  }
  const primitive = PRIMITIVES.get(type);
  if (primitive !== undefined) return { type: primitive, optional: false };
  throw new DataError(typeof type === 'string' ? `unknown schema type '${excerpt(type)}'` : "a schema has no 'type'");
}

function readParameters(json: Json | undefined): Record<string, string> | undefined {
  if (!(json instanceof Map) || json.size === 0) return undefined;
  if (json.values().some((value) => typeof value !== 'string'))
    throw new DataError('schema parameters must be strings');
  return Object.fromEntries(json) as Record<string, string>;
}
