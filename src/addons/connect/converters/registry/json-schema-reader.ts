/**
 * Maps a JSON Schema to Connect as Confluent's JsonSchemaData does, and reads its values. As there, the keywords that only
 * validate are ignored, and so are the properties of a record that its schema does not declare.
 */
import { isUtf8 } from 'node:buffer';
import { excerpt } from '../../../../base/excerpt.ts';
import { percentDecoded } from '../../../../base/http-url.ts';
import { type Json, JsonNumber, type JsonObject, parseSchemaJson, printJson } from '../../../../schemas/json.ts';
import { DataError } from '../../data/data-error.ts';
import { schemaScale } from '../../data/decimal.ts';
import { fieldSchema } from '../../data/fields.ts';
import type { Field, Schema, StructSchema } from '../../data/schema.ts';
import { OPTIONAL, REQUIRED, structSchema } from '../../data/schema-builders.ts';
import { Decimal, Struct, type Value } from '../../data/value.ts';
import { getBoolean } from '../../plugin/config.ts';
import type { Properties } from '../../plugin/plugin.ts';
import { compileReader, objectMap, parseJson, type Reader, Reading, unexpectedJson } from '../json/value-reader.ts';
import { mappingBudget, numberOf, recursiveType, textOf, withParameters } from './mapping.ts';
import { type FormatReader, PREFIX_BYTES, type WrittenSchema } from './registry-converter.ts';

const ONE_OF = 'io.confluent.connect.json.OneOf';
const ENUM = 'io.confluent.connect.json.Enum';
const NUMERIC_TYPES = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'bytes'] as const;

const membersOf = (json: Json | undefined): JsonObject => (json instanceof Map ? json : new Map());
const isNullType = (json: Json): boolean => membersOf(json).get('type') === 'null';

class SchemaMapper {
  readonly #references: ReadonlyMap<string, string>;
  readonly #hasOptionalProperties: boolean;
  readonly #budget = mappingBudget();
  readonly #documents = new Map<string, Json>();
  readonly #open = new Set<Json | undefined>();

  constructor({ source }: WrittenSchema, config: Properties) {
    this.#references = new Map(source.references?.map(({ name, schema }) => [name, schema]));
    this.#hasOptionalProperties = getBoolean(config, 'use.optional.for.nonrequired');
  }

  /** `document` is the schema in which `$ref` pointers are resolved. */
  map(json: Json | undefined, document: Json, optional = false): Schema {
    return this.#budget.nested(() => {
      const keywords = membersOf(json);
      const reference = textOf(keywords.get('$ref'));
      if (reference !== undefined) return this.#referenced(reference, document, optional);
      const choices = choicesOf(keywords);
      const present = choices?.filter((choice) => !isNullType(choice));
      if (choices === undefined || present === undefined)
        return annotated(keywords, this.#shape(keywords, document), optional);
      const isNullable = optional || present.length < choices.length;
      if (present.length === 1) return this.map(present[0], document, isNullable);
      // A default would take the place of the null in an alternative that a value does not use.
      const fields = present.map((choice, i) => ({
        name: `${ONE_OF}.field.${i}`,
        schema: { ...this.map(choice, document, true), defaultValue: undefined },
      }));
      return structSchema(fields, { name: ONE_OF, optional: isNullable });
    });
  }

  #referenced(reference: string, current: Json, optional: boolean): Schema {
    const [name = '', pointer = ''] = reference.split('#');
    const text = this.#references.get(name);
    if (text !== undefined && !this.#documents.has(name)) this.#documents.set(name, parseSchemaJson(text));
    const document = name === '' ? current : this.#documents.get(name);
    let target = /^(?:\/|$)/.test(pointer) ? document : undefined;
    for (const step of pointer.split('/').slice(1)) {
      const key = percentDecoded(step).replaceAll('~1', '/').replaceAll('~0', '~');
      target = Array.isArray(target) ? target[Number(key)] : membersOf(target).get(key);
    }
    if (target === undefined) throw new DataError(`kts cannot resolve the $ref '${excerpt(reference)}' in Connect`);
    if (this.#open.has(target)) throw recursiveType(reference);
    this.#open.add(target);
    const schema = this.map(target, document as Json, optional);
    this.#open.delete(target);
    return schema;
  }

  #shape(keywords: JsonObject, document: Json): Schema {
    if (keywords.has('allOf')) throw new DataError('kts does not support allOf with several schemas in Connect');
    const type = keywords.get('type') ?? (keywords.has('properties') ? 'object' : undefined);
    const connectType = keywords.get('connect.type');
    const symbols = keywords.has('const') ? [keywords.get('const') as Json] : keywords.get('enum');
    if (Array.isArray(symbols) && (type === undefined || type === 'string')) {
      const names = symbols.map((symbol) => (symbol === null ? '<NULL>' : (textOf(symbol) ?? printJson(symbol))));
      const plain = (type === undefined && symbols.includes(null) ? OPTIONAL : REQUIRED).string;
      return withParameters(plain, [[ENUM, ''], ...names.map((name) => [`${ENUM}.${name}`, name] as const)]);
    }
    if (type === 'boolean') return REQUIRED.boolean;
    if (type === 'string') return connectType === 'bytes' ? REQUIRED.bytes : REQUIRED.string;
    if (type === 'integer' || type === 'number') {
      return REQUIRED[NUMERIC_TYPES.find((name) => name === connectType) ?? (type === 'integer' ? 'int64' : 'float64')];
    }
    const inner = (json: Json | undefined): Schema => this.map(json, document);
    if (type === 'object' && connectType !== 'map') return this.#struct(keywords, document);
    if (type === 'object') {
      return {
        type: 'map',
        optional: false,
        keys: REQUIRED.string,
        values: inner(keywords.get('additionalProperties')),
      };
    }
    if (type !== 'array')
      throw new DataError("Connect needs a 'type' other than null for every value and every array's items");
    if (connectType !== 'map') return { type, optional: false, items: inner(keywords.get('items')) };
    const entry = membersOf(membersOf(keywords.get('items')).get('properties'));
    return { type: 'map', optional: false, keys: inner(entry.get('key')), values: inner(entry.get('value')) };
  }

  #struct(keywords: JsonObject, document: Json): Schema {
    const required = [keywords.get('required')].flat();
    const properties = [...membersOf(keywords.get('properties'))].map(([name, json], position) => ({
      name,
      json,
      index: numberOf(membersOf(json).get('connect.index')) ?? position,
    }));
    const fields = properties
      .sort((a, b) => a.index - b.index)
      .map(({ name, json }): Field => {
        try {
          return { name, schema: this.map(json, document, this.#hasOptionalProperties && !required.includes(name)) };
        } catch (error) {
          throw DataError.inField(error, name);
        }
      });
    return structSchema(fields);
  }
}

/** Returns the alternatives of a schema that has some. */
function choicesOf(keywords: JsonObject): Json[] | undefined {
  const type = keywords.get('type');
  if (Array.isArray(type)) {
    // As in Confluent's converter, the default does not take the place of a null that the list allows.
    const shared = [...keywords].filter(([name]) => name !== 'default' || !type.includes('null'));
    return type.map((each) => new Map([...shared, ['type', each]]));
  }
  const allOf = keywords.get('allOf');
  const choices =
    keywords.get('oneOf') ?? keywords.get('anyOf') ?? (Array.isArray(allOf) && allOf.length === 1 ? allOf : undefined);
  // Beside properties, alternatives only validate.
  return Array.isArray(choices) && !keywords.has('properties') ? choices : undefined;
}

/** Restores the trailing zeros that a numeric default has lost, because the other formats need a decimal's exact scale. */
function withSchemaScale(schema: Schema, value: Value): Value {
  if (schema.type === 'array' && Array.isArray(value)) return value.map((item) => withSchemaScale(schema.items, item));
  if (schema.type === 'map' && value instanceof Map) {
    return new Map([...value].map(([key, item]) => [key, withSchemaScale(schema.values, item)]));
  }
  if (!(value instanceof Decimal)) return value;
  const scale = Math.max(schemaScale(schema), value.scale);
  return new Decimal(value.unscaled * 10n ** BigInt(scale - value.scale), scale);
}

function annotated(keywords: JsonObject, plain: Schema, optional: boolean): Schema {
  const parameters = [...membersOf(keywords.get('connect.parameters'))];
  const schema: Schema = {
    ...withParameters(
      plain,
      parameters.map(([key, value]) => [key, textOf(value) ?? printJson(value)]),
    ),
    optional: optional || plain.optional,
    name: textOf(keywords.get('title')),
    version: numberOf(keywords.get('connect.version')),
    doc: textOf(keywords.get('description')),
  };
  const json = keywords.get('default') ?? null;
  if (json === null || schema.type === 'struct') return schema;
  try {
    return { ...schema, defaultValue: withSchemaScale(schema, valueReader(schema, new Reading(true))(json)) };
  } catch (error) {
    // JSON Schema does not require a default to fit its type.
    if (error instanceof DataError) return schema;
    throw error;
  }
}

/** Whether a value belongs to a union's alternative that is not a struct. */
function isOfType({ type }: Schema, json: Json): boolean {
  if (json instanceof JsonNumber) return type.startsWith('float') || (type.startsWith('int') && json.isIntegral);
  if (Array.isArray(json)) return type === 'array' || type === 'map';
  return json instanceof Map ? type === 'map' : typeof json === type;
}

/** Counts the properties that a struct declares, at any depth. */
function declaredCount(schema: Schema | undefined, json: Json): number {
  if (schema === undefined || !(json instanceof Map)) return 0;
  const fields = [...json].map(([name, member]) => [fieldSchema(schema, name), member] as const);
  return fields.reduce(
    (sum, [field, member]) => (field === undefined ? sum : sum + 1 + declaredCount(field, member)),
    0,
  );
}

function structReader(schema: StructSchema, reading: Reading): Reader {
  const readers = schema.fields.map((field) => valueReader(field.schema, reading));
  if (schema.name === ONE_OF) {
    return (json) => {
      let chosen = schema.fields.findIndex((field) => isOfType(field.schema, json));
      if (chosen < 0) {
        const counts = schema.fields.map((field) => declaredCount(field.schema, json));
        chosen = counts.indexOf(counts.reduce((a, b) => Math.max(a, b), 1));
      }
      if (chosen < 0) throw unexpectedJson('one of the alternatives of oneOf', json);
      return new Struct(
        schema,
        readers.map((read, index) => {
          if (index === chosen) return read(json);
          reading.countAbsentField();
          return null;
        }),
      );
    };
  }
  return (json) => {
    if (!(json instanceof Map)) throw unexpectedJson('an object', json);
    const values = schema.fields.map(({ name, schema: field }, index): Value => {
      try {
        if (json.has(name)) return (readers[index] as Reader)(json.get(name) as Json);
        // JSON Schema lets a property be absent although its type has no null.
        reading.countAbsentField();
        return field.defaultValue ?? null;
      } catch (error) {
        throw DataError.inField(error, name);
      }
    });
    return new Struct(schema, values);
  };
}

function containerReader(schema: Schema, reading: Reading): Reader | undefined {
  if (schema.type === 'struct') return structReader(schema, reading);
  if (schema.type !== 'array' && schema.type !== 'map') return undefined;
  const item = valueReader(schema.type === 'array' ? schema.items : schema.values, reading);
  const key = schema.type === 'map' ? valueReader(schema.keys, reading) : undefined;
  return (json) => {
    if (json instanceof Map && schema.type === 'map' && schema.keys.type === 'string') return objectMap(json, item);
    if (!Array.isArray(json)) throw unexpectedJson(`a value of type ${schema.type}`, json);
    if (key === undefined) return json.map(item);
    return new Map(
      json.map(membersOf).map((entry) => [key(entry.get('key') ?? null), item(entry.get('value') ?? null)]),
    );
  };
}

/** Without `reading.replacesNull`, a default takes the place of a null only where the schema does not allow the null. */
function valueReader(schema: Schema, reading: Reading): Reader {
  const read = containerReader(schema, reading) ?? compileReader(schema, false);
  const fallback = reading.replacesNull || !schema.optional ? (schema.defaultValue ?? null) : null;
  return (json) => (json === null && (schema.optional || fallback !== null) ? fallback : read(json));
}

export function jsonSchemaReader(written: WrittenSchema, config: Properties): FormatReader {
  const document = parseSchemaJson(written.source.schema);
  const mapped = new SchemaMapper(written, config).map(document, document);
  const schema = { ...mapped, version: mapped.version ?? written.version };
  const reading = new Reading(!getBoolean(config, 'ignore.default.for.nullables'));
  const read = reading.ofRecords(valueReader(schema, reading));
  return (record) => {
    const payload = record.subarray(PREFIX_BYTES);
    if (!isUtf8(payload)) throw new DataError('the record is not JSON: it is not valid UTF-8');
    return { schema, value: read(parseJson(payload.toString())) };
  };
}
