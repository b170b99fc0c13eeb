/** Maps an Avro schema to Connect as Confluent's AvroData does, and reads its values. */
import { AvroParser } from '../../../../schemas/avro/parser.ts';
import {
  type AvroType,
  branchName,
  type CollectionType,
  type EnumType,
  isNamed,
  type RecordType,
  type UnionType,
} from '../../../../schemas/avro/types.ts';
import { type Json, printJson } from '../../../../schemas/json.ts';
import { PayloadReader } from '../../../../schemas/payload-reader.ts';
import { DataError } from '../../data/data-error.ts';
import { fromPrimitive, kindOf } from '../../data/logical-types.ts';
import type { Field, Schema } from '../../data/schema.ts';
import { decimalSchema, REQUIRED, structSchema } from '../../data/schema-builders.ts';
import { IS_KIND } from '../../data/validation.ts';
import { Struct, type Value } from '../../data/value.ts';
import { getBoolean } from '../../plugin/config.ts';
import type { Properties } from '../../plugin/plugin.ts';
import { compileReader, objectMap } from '../json/value-reader.ts';
import { AVRO_NAMESPACE, DEFAULT_PRECISION } from './avro-writer.ts';
import { mappingBudget, numberOf, recursiveType, textOf, withParameters } from './mapping.ts';
import { type FormatReader, PREFIX_BYTES, type WrittenSchema } from './registry-converter.ts';

type Read = (reader: PayloadReader) => Value;

interface Mapped {
  readonly schema: Schema;
  readonly read: Read;
}

/** What a type maps to before its annotations. `reader` receives the final schema, which a Struct refers to. */
interface Shape {
  readonly schema: Schema;
  readonly reader: (schema: Schema) => Read;
}

interface Usage {
  readonly optional?: boolean;
  readonly fieldDefault?: Json | undefined;
  /** A record is declared once, so each further field of its type has its own `connect.parameters`. */
  readonly fieldParameters?: Json | undefined;
  readonly version?: number | undefined;
}

/** The estimated memory of a value, which bounds the values that take no bytes in a record. */
const VALUE_COST = 16;
const UNION = `${AVRO_NAMESPACE}.Union`;

const readSize = (reader: PayloadReader): number => Number(reader.zigzag());

function readBlocks<T>(reader: PayloadReader, read: (reader: PayloadReader) => T): T[] {
  const items: T[] = [];
  for (let count = readSize(reader); count !== 0; count = readSize(reader)) {
    // A negative count is followed by the block's size in bytes.
    if (count < 0) readSize(reader);
    reader.charge(Math.abs(count) * VALUE_COST);
    for (let i = Math.abs(count); i > 0; i--) items.push(read(reader));
  }
  return items;
}

function readChoice<T>(reader: PayloadReader, choices: readonly T[]): T {
  const index = readSize(reader);
  const choice = choices[index];
  if (choice === undefined)
    throw new DataError(`a union or enum has no index ${index}; the record may have another schema`);
  return choice;
}

function primitiveSchema(type: AvroType): Schema {
  const logical = textOf(type.properties.get('logicalType'))?.toLowerCase();
  if (type.kind === 'int') {
    const connectType = type.properties.get('connect.type');
    if (logical === 'date' || logical === 'time-millis') return logical === 'date' ? REQUIRED.date : REQUIRED.time;
    return connectType === 'int8' || connectType === 'int16' ? REQUIRED[connectType] : REQUIRED.int32;
  }
  if (type.kind === 'long') return logical === 'timestamp-millis' ? REQUIRED.timestamp : REQUIRED.int64;
  if (type.kind === 'float' || type.kind === 'double')
    return type.kind === 'float' ? REQUIRED.float32 : REQUIRED.float64;
  if (type.kind === 'boolean' || type.kind === 'string') return REQUIRED[type.kind];
  if (type.kind === 'null') throw new DataError('Connect has no type for a null outside a union');
  const parameters: [string, string][] = [];
  const precision = numberOf(type.properties.get('precision')) ?? DEFAULT_PRECISION;
  if (logical === 'decimal' && precision !== DEFAULT_PRECISION)
    parameters.push(['connect.decimal.precision', String(precision)]);
  if (type.kind === 'fixed') parameters.push(['connect.fixed.size', String(type.size)]);
  return withParameters(
    logical === 'decimal' ? decimalSchema(numberOf(type.properties.get('scale')) ?? 0) : REQUIRED.bytes,
    parameters,
  );
}

function primitiveReader(type: AvroType, schema: Schema): Read {
  if (type.kind === 'string') return (reader) => reader.text(readSize(reader), 'utf8');
  if (type.kind === 'boolean') return (reader) => reader.bytes[reader.skip(1)] === 1;
  if (type.kind === 'float' || type.kind === 'double')
    return type.kind === 'float' ? (reader) => reader.float() : (reader) => reader.double();
  if (type.kind === 'long') return (reader) => BigInt(reader.zigzag());
  if (type.kind !== 'int') return (reader) => reader.copy(type.kind === 'fixed' ? type.size : readSize(reader));
  const fits = IS_KIND[schema.type];
  return (reader) => {
    const value = readSize(reader);
    if (!fits(value)) throw new DataError(`the number is outside the range of an ${schema.type}`);
    return value;
  };
}

/** Reads a default value from Avro's JSON form, in which each character of a string is one byte of a bytes value. */
function readLiteral(schema: Schema, json: Json): Value {
  if (schema.type === 'bytes' && typeof json === 'string') return fromPrimitive(schema, Buffer.from(json, 'latin1'));
  if (schema.type === 'array' && Array.isArray(json)) return json.map((item) => readLiteral(schema.items, item));
  if (schema.type === 'map' && json instanceof Map) return objectMap(json, (item) => readLiteral(schema.values, item));
  if (schema.type === 'map' && Array.isArray(json) && json.every((pair) => Array.isArray(pair))) {
    return new Map(
      json.map(([key = null, item = null]) => [readLiteral(schema.keys, key), readLiteral(schema.values, item)]),
    );
  }
  if (schema.type === 'struct' && json instanceof Map) {
    if (schema.name === UNION) throw new DataError("a union's default does not name its branch");
    return new Struct(
      schema,
      schema.fields.map((field) =>
        json.has(field.name)
          ? readLiteral(field.schema, json.get(field.name) as Json)
          : (field.schema.defaultValue ?? readLiteral(field.schema, null)),
      ),
    );
  }
  return compileReader(schema, false)(json);
}

/** Returns undefined for a struct's default, and for one that does not fit. */
function defaultOf(schema: Schema, json: Json | undefined): Value | undefined {
  if (json === undefined || json === null || schema.type === 'struct') return undefined;
  try {
    return readLiteral(schema, json);
  } catch (error) {
    if (error instanceof DataError) return undefined;
    throw error;
  }
}

class TypeMapper {
  readonly #hasMetadata: boolean;
  readonly #hasFullNames: boolean;
  readonly #budget = mappingBudget();
  readonly #open = new Set<RecordType>();

  constructor(config: Properties) {
    this.#hasMetadata = getBoolean(config, 'connect.meta.data');
    this.#hasFullNames = getBoolean(config, 'enhanced.avro.schema.support');
  }

  map(type: AvroType, usage: Usage = {}): Mapped {
    return this.#budget.nested(() => {
      const present = type.kind === 'union' ? type.branches.filter(({ kind }) => kind !== 'null') : [];
      if (type.kind === 'union' && present.length === 1) {
        const { schema, read } = this.map(present[0] as AvroType, {
          optional: type.branches.length > 1,
          fieldParameters: usage.fieldParameters,
        });
        const reads = type.branches.map(({ kind }): Read => (kind === 'null' ? () => null : read));
        return { schema, read: (reader) => readChoice(reader, reads)(reader) };
      }
      const shape = this.#shape(type);
      const schema = this.#annotated(type, shape.schema, usage);
      const read = shape.reader(schema);
      return { schema, read: kindOf(schema) === schema.type ? read : (reader) => fromPrimitive(schema, read(reader)) };
    });
  }

  #shape(type: AvroType): Shape {
    if (type.kind === 'record') return this.#record(type);
    if (type.kind === 'union') return this.#union(type);
    if (type.kind === 'enum') return this.#enum(type);
    if (type.kind === 'array' || type.kind === 'map') return this.#collection(type);
    return { schema: primitiveSchema(type), reader: (schema) => primitiveReader(type, schema) };
  }

  #annotated(
    type: AvroType,
    plain: Schema,
    { optional = false, fieldDefault, fieldParameters, version }: Usage,
  ): Schema {
    const { properties } = type;
    const name = textOf(properties.get('connect.name')) ?? plain.name ?? (isNamed(type) ? type.fullName : undefined);
    const given = this.#hasMetadata ? [properties.get('connect.parameters'), fieldParameters] : [];
    // A record is declared once, with the parameters of its first use.
    if (type.kind === 'record' && fieldParameters !== undefined) given.shift();
    const parameters = [
      ...given.flatMap((each) => (each instanceof Map ? [...each] : [])),
      ...[...properties].filter(([key]) => key.startsWith('avro')),
    ];
    const connectDefault = properties.get('connect.default');
    if (this.#hasMetadata && fieldDefault !== undefined && connectDefault === undefined) {
      parameters.push([`${AVRO_NAMESPACE}.field.default`, 'true']);
    }
    const schema: Schema = {
      ...withParameters(
        plain,
        parameters.map(([key, value]) => [key, textOf(value) ?? printJson(value)]),
      ),
      optional: optional || plain.optional,
      name: name?.startsWith(`${AVRO_NAMESPACE}.ConnectDefault`) ? undefined : name,
      version: numberOf(properties.get('connect.version')) ?? plain.version ?? version,
      doc: this.#hasMetadata ? textOf(properties.get('connect.doc')) : undefined,
    };
    const kind = kindOf(schema);
    if (kind !== schema.type && schema.type !== (kind === 'decimal' ? 'bytes' : REQUIRED[kind as 'date'].type)) {
      throw new DataError(`the type ${branchName(type)} cannot have the name ${name}`);
    }
    return { ...schema, defaultValue: defaultOf(schema, fieldDefault ?? connectDefault) };
  }

  #record(type: RecordType): Shape {
    if (this.#open.has(type)) throw recursiveType(type.fullName);
    this.#open.add(type);
    const fields = [...type.fields.values()].map((field) => ({
      ...this.map(field.type, {
        fieldDefault: field.default,
        fieldParameters: field.properties.get('connect.parameters'),
      }),
      field,
    }));
    this.#open.delete(type);
    const docs = [['record.doc', type.doc], ...fields.map(({ field }) => [`field.doc.${field.name}`, field.doc])];
    const parameters = docs.flatMap(([key, doc]): [string, string][] =>
      doc === undefined || !this.#hasMetadata ? [] : [[`${AVRO_NAMESPACE}.${key}`, doc]],
    );
    return {
      schema: withParameters(
        structSchema(fields.map(({ field, schema }) => ({ name: field.name, schema }))),
        parameters,
      ),
      reader: (schema) => (reader) => {
        reader.charge(fields.length * VALUE_COST);
        return new Struct(
          schema as Struct['schema'],
          fields.map(({ read }) => read(reader)),
        );
      },
    };
  }

  /** A union of several types is a struct with one optional field for each. */
  #union({ branches }: UnionType): Shape {
    const fields: Field[] = [];
    const choices = branches.map((branch) => {
      if (branch.kind === 'null') return null;
      const { schema, read } = this.map(branch, { optional: true });
      const name = isNamed(branch) && !this.#hasFullNames ? branch.name : branchName(branch);
      return { read, index: fields.push({ name, schema }) - 1 };
    });
    return {
      schema: structSchema(fields, { name: UNION, optional: choices.includes(null) }),
      reader: (schema) => (reader) => {
        const choice = readChoice(reader, choices);
        reader.charge(fields.length * VALUE_COST);
        return (
          choice &&
          new Struct(
            schema as Struct['schema'],
            fields.map((_, i) => (i === choice.index ? choice.read(reader) : null)),
          )
        );
      },
    };
  }

  #enum(type: EnumType): Shape {
    const symbols = [...type.symbols.keys()];
    const metadata = this.#hasMetadata
      ? [
          [`enum.doc.${type.name}`, type.doc],
          [`enum.default.${type.name}`, type.default],
        ]
      : [];
    const entries = [...metadata, ['Enum', type.fullName], ...symbols.map((symbol) => [`Enum.${symbol}`, symbol])];
    const parameters = entries.flatMap(([key, value]): [string, string][] =>
      value === undefined ? [] : [[`${AVRO_NAMESPACE}.${key}`, value]],
    );
    return {
      schema: withParameters(REQUIRED.string, parameters),
      reader: () => (reader) => readChoice(reader, symbols),
    };
  }

  #collection({ kind, items }: CollectionType): Shape {
    const isEntry =
      items.kind === 'record' &&
      (items.fullName === `${AVRO_NAMESPACE}.MapEntry` || items.properties.get('connect.internal.type') === 'MapEntry');
    const item = this.map(items);
    if (kind === 'array' && !isEntry) {
      return {
        schema: { type: 'array', optional: false, items: item.schema },
        reader: () => (reader) => readBlocks(reader, item.read),
      };
    }
    if (kind === 'map') {
      const entry = (reader: PayloadReader): [Value, Value] => [
        reader.text(readSize(reader), 'utf8'),
        item.read(reader),
      ];
      return {
        schema: { type: 'map', optional: false, keys: REQUIRED.string, values: item.schema },
        reader: () => (reader) => new Map(readBlocks(reader, entry)),
      };
    }
    const [key, value, extra] = (item.schema as Struct['schema']).fields;
    if (key?.name !== 'key' || value?.name !== 'value' || extra !== undefined) {
      throw new DataError('a MapEntry record must have the fields key and value');
    }
    return {
      schema: { type: 'map', optional: false, keys: key.schema, values: value.schema },
      reader: () => (reader) =>
        new Map(readBlocks(reader, item.read).map((entry) => (entry as Struct).values as [Value, Value])),
    };
  }
}

export function avroReader({ source, version }: WrittenSchema, config: Properties): FormatReader {
  const parser = new AvroParser(false);
  for (const text of new Set(source.references?.map(({ schema }) => schema))) parser.parse(text);
  const root = parser.parse(source.schema);
  const { schema, read } = new TypeMapper(config).map(root, { version });
  return (record) => {
    const payload = record.subarray(PREFIX_BYTES);
    if (root.kind === 'bytes') return { schema, value: fromPrimitive(schema, payload) };
    const reader = new PayloadReader(payload);
    const value = read(reader);
    if (reader.position < reader.end) {
      throw new DataError(`the value ends after ${reader.position} of ${reader.end} bytes; it may have another schema`);
    }
    return { schema: value === null ? null : schema, value };
  };
}
