/**
 * Maps a Connect schema to proto3 as Confluent's ProtobufData does, and writes its values. Unlike Confluent, kts gives
 * a map's keys and values the label `optional` too, so that their nulls are preserved.
 */

import { calendarDate } from '../../../../base/java/calendar.ts';
import { inMapOrder } from '../../../../base/java/order.ts';
import { DAY_MS } from '../../../../base/time-zone.ts';
import { WIRE } from '../../../../base/wire-reader.ts';
import { PayloadWriter } from '../../../../schemas/payload-writer.ts';
import { builtInImport } from '../../../../schemas/protobuf/built-in-imports.ts';
import { printProto } from '../../../../schemas/protobuf/printer.ts';
import { isScalar } from '../../../../schemas/protobuf/syntax.ts';
import { DataError } from '../../data/data-error.ts';
import { decimalToBytes } from '../../data/decimal.ts';
import { kindOf, type LogicalKind, toPrimitive } from '../../data/logical-types.ts';
import type { Field, Schema } from '../../data/schema.ts';
import { structSchema } from '../../data/schema-builders.ts';
import { schemasEqual } from '../../data/validation.ts';
import { type Decimal, Struct, type Value } from '../../data/value.ts';
import { getBoolean } from '../../plugin/config.ts';
import type { Properties } from '../../plugin/plugin.ts';
import { fieldsWriter, rejectMarkedType, validName, valueChecker } from './mapping.ts';
import type { FormatWriter } from './registry-converter.ts';

type Write = (out: PayloadWriter, value: Value) => void;

interface ProtoType {
  readonly name: string;
  readonly wireType: number;
  /** Writes a value without its tag. */
  readonly write: (out: PayloadWriter, value: never) => void;
  readonly isMessage?: boolean;
}

/** The nested messages of one message. */
type Scope = Map<string, { readonly schema: Schema; readonly text: string; readonly type: ProtoType }>;

const WRAPPERS_FILE = 'google/protobuf/wrappers.proto';

function writeBytes(out: PayloadWriter, bytes: Uint8Array): void {
  out.varint(bytes.length);
  out.raw(bytes);
}

function writeInteger(out: PayloadWriter, value: number | bigint): void {
  out.varint(value < 0 ? BigInt.asUintN(64, BigInt(value)) : value);
}

const INT32 = { name: 'int32', wrapper: 'Int32Value', wireType: WIRE.varint, write: writeInteger };
const BYTES = { name: 'bytes', wrapper: 'BytesValue', wireType: WIRE.delimited, write: writeBytes };
const SCALARS: Readonly<Record<string, ProtoType & { readonly wrapper: string }>> = {
  ...{ int8: INT32, int16: INT32, int32: INT32, bytes: BYTES },
  int64: { ...INT32, name: 'int64', wrapper: 'Int64Value' },
  boolean: { ...INT32, name: 'bool', wrapper: 'BoolValue', write: (out, value: boolean) => out.varint(Number(value)) },
  float32: {
    name: 'float',
    wrapper: 'FloatValue',
    wireType: WIRE.fixed32,
    write: (out, value: number) => out.float(value),
  },
  float64: {
    name: 'double',
    wrapper: 'DoubleValue',
    wireType: WIRE.fixed64,
    write: (out, value: number) => out.double(value),
  },
  string: {
    ...BYTES,
    name: 'string',
    wrapper: 'StringValue',
    write: (out, value: string) => writeBytes(out, Buffer.from(value)),
  },
};

function isZero(value: Value): boolean {
  return (
    Object.is(value, 0) ||
    value === 0n ||
    value === false ||
    value === '' ||
    (value instanceof Uint8Array && value.length === 0)
  );
}

/** Proto3 omits a zero unless the field has presence. */
function writeField(out: PayloadWriter, number: number, type: ProtoType, value: Value, hasPresence = false): void {
  if (!hasPresence && isZero(value)) return;
  out.varint(number * 8 + type.wireType);
  type.write(out, value as never);
}

function payloadOf(write: Write, value: Value): Buffer {
  const out = new PayloadWriter();
  write(out, value);
  return out.finish();
}

function messageType(name: string, body: Write): ProtoType {
  return {
    name,
    wireType: WIRE.delimited,
    isMessage: true,
    write: (out, value) => writeBytes(out, payloadOf(body, value)),
  };
}

interface KnownMessage {
  readonly name: string;
  readonly file: string;
  /** The values of the fields 1, 2 and so on. */
  parts(value: never, schema: Schema): (number | Uint8Array)[];
}

const LOGICAL_MESSAGES: Readonly<Record<LogicalKind, KnownMessage>> = {
  decimal: {
    name: 'confluent.type.Decimal',
    file: 'confluent/type/decimal.proto',
    parts: (value: Decimal) => [decimalToBytes(value), String(value.unscaled).replace('-', '').length, value.scale],
  },
  date: {
    name: 'google.type.Date',
    file: 'google/type/date.proto',
    parts(value: Date, schema) {
      const { year, month, day } = calendarDate(toPrimitive(schema, value) as number);
      if (year < 1) throw new DataError('google.type.Date cannot hold a date before the year 1');
      return [year, month, day];
    },
  },
  time: {
    name: 'google.type.TimeOfDay',
    file: 'google/type/timeofday.proto',
    parts(value: Date, schema) {
      const hours = toPrimitive(schema, value) === DAY_MS ? 24 : value.getUTCHours();
      return [hours, value.getUTCMinutes(), value.getUTCSeconds(), value.getUTCMilliseconds() * 1e6];
    },
  },
  timestamp: {
    name: 'google.protobuf.Timestamp',
    file: 'google/protobuf/timestamp.proto',
    parts(value: Date) {
      const year = value.getUTCFullYear();
      if (year < 1 || year > 9999)
        throw new DataError('google.protobuf.Timestamp cannot hold a year outside 1 to 9999');
      return [Math.floor(value.getTime() / 1000), value.getUTCMilliseconds() * 1e6];
    },
  },
};

function fieldOptions(schema: Schema): string {
  const { scale, 'connect.decimal.precision': precision } =
    kindOf(schema) === 'decimal' ? (schema.parameters ?? {}) : {};
  const connectType = schema.type === 'int8' || schema.type === 'int16' ? schema.type : undefined;
  const params = Object.entries({ precision, scale, 'connect.type': connectType }).filter(
    ([, value]) => value !== undefined,
  );
  const items = [...inMapOrder(new Map(params))].map(([key, value]) => {
    const members = [`key: "${key}"`, `value: ${JSON.stringify(value)}`];
    // Confluent prints a decimal's values before their keys, and to a registry another order is another schema.
    return `{ ${(key === 'connect.type' ? members : members.reverse()).join(', ')} }`;
  });
  return items.length === 0 ? '' : ` [(confluent.field_meta) = { params: [${items.join(', ')}] }]`;
}

class FileBuilder {
  readonly imports = new Set<string>();
  readonly #config: Properties;
  #unnamedCount = 0;

  constructor(config: Properties) {
    this.#config = config;
  }

  name(part: string): string {
    return validName(part, getBoolean(this.#config, 'scrub.invalid.names'), /^[\d_]/);
  }

  localName({ name }: Schema): string {
    return name ? this.name(name.slice(name.lastIndexOf('.') + 1)) : `ConnectDefault${++this.#unnamedCount}`;
  }

  message(name: string, fields: readonly Field[]): { text: string; body: Write } {
    const scope: Scope = new Map();
    const mapped = fields.map((field, index) => this.#field(scope, this.name(field.name), index + 1, field.schema));
    const lines = [...mapped, ...scope.values()].map(({ text }) => text);
    return {
      text: `message ${name} {\n${lines.join('\n')}\n}`,
      body: fieldsWriter(
        structSchema(fields),
        mapped.map(({ write }) => write),
      ),
    };
  }

  #field(scope: Scope, name: string, number: number, schema: Schema): { text: string; write: Write } {
    const item = schema.type === 'array' ? schema.items : schema;
    if (item.type === 'array' || (item.type === 'map' && item !== schema)) {
      throw new DataError('Protobuf cannot have an array or a map in an array', [name]);
    }
    const type = this.#type(scope, item, name);
    const isRepeated = schema.type === 'array' || schema.type === 'map';
    const isOptional = !isRepeated && schema.optional && getBoolean(this.#config, 'optional.for.nullables');
    const text = `${isRepeated ? 'repeated ' : isOptional ? 'optional ' : ''}${type.name} ${name} = ${number}${fieldOptions(item)};`;
    const check = valueChecker(schema, !getBoolean(this.#config, 'ignore.default.for.nullables'));
    const present: Write = isRepeated
      ? repeatedWriter(schema, number, type)
      : (out, value) => writeField(out, number, type, value, isOptional || type.isMessage);
    return {
      text,
      write(out, given) {
        const value = check(given);
        if (value !== null) present(out, value);
      },
    };
  }

  #type(scope: Scope, schema: Schema, fieldName: string): ProtoType {
    rejectMarkedType(schema);
    if (schema.type === 'struct' || schema.type === 'map') {
      const local = this.localName(schema);
      if (schema.type === 'struct')
        return this.#nested(scope, local === fieldName ? `${local}Message` : local, schema.fields);
      const camel = local.toLowerCase().replace(/(?:^|_)+(.?)/g, (_, letter: string) => letter.toUpperCase());
      const entry = [
        { name: 'key', schema: schema.keys },
        { name: 'value', schema: schema.values },
      ];
      return this.#nested(scope, `${local.includes('_') ? camel : local}Entry`, entry);
    }
    const known = LOGICAL_MESSAGES[kindOf(schema) as LogicalKind] as KnownMessage | undefined;
    if (known !== undefined) {
      this.imports.add(known.file);
      return messageType(known.name, (out, value) => {
        for (const [index, part] of known.parts(value as never, schema).entries()) {
          writeField(out, index + 1, typeof part === 'number' ? INT32 : BYTES, part);
        }
      });
    }
    const scalar = SCALARS[schema.type] as (typeof SCALARS)[string];
    if (!(schema.optional && getBoolean(this.#config, 'wrapper.for.nullables'))) return scalar;
    this.imports.add(WRAPPERS_FILE);
    return messageType(`google.protobuf.${scalar.wrapper}`, (out, value) => writeField(out, 1, scalar, value));
  }

  #nested(scope: Scope, name: string, fields: readonly Field[]): ProtoType {
    // A field of this type would be read as the scalar.
    if (isScalar(name)) throw new DataError(`Protobuf cannot have a message named '${name}'; rename its struct`);
    const schema = structSchema(fields);
    const known = scope.get(name);
    if (known !== undefined && schemasEqual(known.schema, schema)) return known.type;
    if (known !== undefined)
      throw new DataError(`a Protobuf message cannot have two different messages named '${name}'`);
    const { text, body } = this.message(name, fields);
    const type = messageType(name, body);
    scope.set(name, { schema, text, type });
    return type;
  }
}

function repeatedWriter(schema: Schema, number: number, type: ProtoType): Write {
  if (schema.type !== 'array') {
    const entrySchema = structSchema([]);
    return (out, map) => {
      for (const entry of map as Map<Value, Value>) writeField(out, number, type, new Struct(entrySchema, entry), true);
    };
  }
  const check = valueChecker(schema.items, false);
  const isPacked = type.wireType !== WIRE.delimited;
  const writeItems: Write = (out, items) => {
    for (const item of items as Value[]) {
      if (check(item) === null) throw new DataError('Protobuf cannot have a null in an array');
      if (isPacked) type.write(out, item as never);
      else writeField(out, number, type, item, true);
    }
  };
  return isPacked ? (out, items) => writeField(out, number, BYTES, payloadOf(writeItems, items)) : writeItems;
}

/** A single value is one of Protobuf's wrapper messages. */
function wrapperWriter(schema: Schema): Pick<FormatWriter, 'text' | 'name' | 'messageIndexes'> & { body: Write } {
  const scalar = SCALARS[kindOf(schema)];
  if (scalar === undefined)
    throw new DataError(`Protobuf cannot have a ${kindOf(schema)} outside a struct; use HoistField`);
  const file = builtInImport(WRAPPERS_FILE);
  return {
    // Confluent prints the file from its compiled descriptor, which has the JSON names.
    text: printProto(file).replaceAll('value = 1;', 'value = 1 [json_name = "value"];'),
    name: `google.protobuf.${scalar.wrapper}`,
    messageIndexes: [file.messages.findIndex(({ name }) => name === scalar.wrapper)],
    body: (out, value) => writeField(out, 1, scalar, value),
  };
}

export function protobufWriter(schema: Schema, config: Properties): FormatWriter {
  const check = valueChecker(schema, false);
  if (schema.type !== 'struct') {
    const { body, ...wrapper } = wrapperWriter(schema);
    return { ...wrapper, write: (value) => payloadOf(body, check(value)) };
  }
  const builder = new FileBuilder(config);
  const packageParts = (schema.name?.split('.').slice(0, -1) ?? []).map((part) => builder.name(part));
  const name = builder.localName(schema);
  const { text, body } = builder.message(name, schema.fields);
  const packageLine = packageParts.length === 0 ? [] : [`package ${packageParts.join('.')};`];
  return {
    text: ['syntax = "proto3";', ...packageLine, ...[...builder.imports].map((file) => `import "${file}";`), text].join(
      '\n',
    ),
    name: [...packageParts, name].join('.'),
    messageIndexes: [0],
    write: (value) => payloadOf(body, check(value)),
  };
}
