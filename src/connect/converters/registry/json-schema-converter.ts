/** Confluent's JsonSchemaConverter, with the mapping from a Connect schema to JSON Schema. */
import { kindOf } from '../../data/logical-types.ts';
import type { Schema } from '../../data/schema.ts';
import { getBoolean } from '../../plugin/config.ts';
import type { ConverterPlugin, Properties } from '../../plugin/plugin.ts';
import { compilePrinter, jsonString, type PrintSettings } from '../json/value-printer.ts';
import { jsonSchemaReader } from './json-schema-reader.ts';
import { rejectMarkedType } from './mapping.ts';
import { type FormatWriter, registryConverter } from './registry-converter.ts';
import { fixedKey, flagKey } from './registry-keys.ts';

/** The members of a JSON object, as JSON text. An undefined member is left out. */
type Members = Readonly<Record<string, string | undefined>>;

function objectJson(members: Iterable<readonly [string, string | undefined]>): string {
  return `{${[...members].flatMap(([name, json]) => (json === undefined ? [] : `${jsonString(name)}:${json}`)).join(',')}}`;
}

function jsonSchemaWriter(root: Schema, config: Properties): FormatWriter {
  const settings: PrintSettings = {
    hasNumericDecimals: config['decimal.format'] === 'NUMERIC',
    replacesNullWithDefault: !getBoolean(config, 'ignore.default.for.nullables'),
    hasEntryObjects: true,
  };
  const propertiesOf = (schemas: readonly (readonly [string, Schema])[]): string =>
    objectJson(schemas.map(([name, schema], index) => [name, typeJson(schema, String(index))]));

  function shapeOf(schema: Schema): Members {
    const { type } = schema;
    const connectType = `"${type}"`;
    if (type === 'array') return { type: connectType, items: typeJson(schema.items) };
    if (type === 'struct') {
      const additionalProperties = getBoolean(config, 'object.additional.properties') ? undefined : 'false';
      return {
        type: '"object"',
        properties: propertiesOf(schema.fields.map(({ name, schema }) => [name, schema])),
        additionalProperties,
      };
    }
    if (type === 'map') {
      const { keys, values } = schema;
      if (keys.type === 'string' && !keys.optional) {
        return { type: '"object"', 'connect.type': connectType, additionalProperties: typeJson(values) };
      }
      const items = `{"type":"object","properties":${propertiesOf([
        ['key', keys],
        ['value', values],
      ])}}`;
      return { type: '"array"', 'connect.type': connectType, items };
    }
    if (type === 'string' || type === 'boolean') return { type: connectType };
    const isNumber = type.startsWith('float') || (kindOf(schema) === 'decimal' && settings.hasNumericDecimals);
    return { type: isNumber ? '"number"' : type === 'bytes' ? '"string"' : '"integer"', 'connect.type': connectType };
  }

  function typeJson(schema: Schema, index?: string): string {
    rejectMarkedType(schema);
    if (schema.optional) {
      const oneOf = `[{"type":"null"},${typeJson({ ...schema, optional: false })}]`;
      return objectJson(Object.entries({ 'connect.index': index, oneOf }));
    }
    const { name, doc, version, defaultValue = null } = schema;
    const parameters = Object.entries(schema.parameters ?? {}).map(([key, value]) => [key, jsonString(value)] as const);
    const { type, ...shape } = shapeOf(schema);
    const members: Members = {
      type,
      title: name === undefined ? undefined : jsonString(name),
      description: doc === undefined ? undefined : jsonString(doc),
      default: defaultValue === null ? undefined : compilePrinter(schema, settings)(defaultValue),
      'connect.index': index,
      'connect.version': version?.toString(),
      'connect.parameters': parameters.length === 0 ? undefined : objectJson(parameters),
      ...shape,
    };
    return objectJson(Object.entries(members));
  }

  const print = compilePrinter(root, settings);
  return {
    text: typeJson(root),
    name: root.name,
    writesNull: root.optional,
    write: (value) => Buffer.from(print(value)),
  };
}

export const jsonSchemaConverter: ConverterPlugin = registryConverter({
  className: 'io.confluent.connect.json.JsonSchemaConverter',
  type: 'JSON',
  config: [
    {
      name: 'decimal.format',
      type: 'string',
      defaultValue: 'BASE64',
      documentation: 'How decimals are written. Both forms can be read.',
      choices: ['BASE64', 'NUMERIC'],
    },
    flagKey('object.additional.properties', true, "Whether a struct's schema allows further properties."),
    flagKey(
      'use.optional.for.nonrequired',
      false,
      'Whether a property that is not required becomes an optional field.',
    ),
    fixedKey('flatten.singleton.unions', 'true'),
    fixedKey('preserve.additional.properties', 'false'),
    fixedKey('json.fail.invalid.schema', 'false'),
  ],
  writer: jsonSchemaWriter,
  reader: jsonSchemaReader,
});
