/** Kafka's converters for a single string, byte array, boolean or big-endian number. */
import { javaUtf8Text } from '../../../base/java/utf8.ts';
import { DataError } from '../data/data-error.ts';
import type { TypedValue } from '../data/record.ts';
import type { PrimitiveType } from '../data/schema.ts';
import { OPTIONAL } from '../data/schema-builders.ts';
import { describeValue, IS_KIND } from '../data/validation.ts';
import type { Value } from '../data/value.ts';
import { valueText } from '../data/value-text.ts';
import type { Converter, ConverterPlugin } from '../plugin/plugin.ts';

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Encodes as Java does, which writes `?` for half of a surrogate pair. */
export function utf8Bytes(text: string): Buffer {
  return Buffer.from(text.isWellFormed() ? text : text.replace(/\p{Surrogate}/gu, '?'));
}

export function utf8Text(bytes: Uint8Array): string {
  return javaUtf8Text(bufferOf(bytes));
}

interface Charset {
  readonly names: RegExp;
  encode(text: string): Buffer;
  decode(bytes: Uint8Array): string;
}

const CHARSETS: readonly Charset[] = [
  { names: /^utf-?8$/i, encode: utf8Bytes, decode: utf8Text },
  {
    names: /^(?:iso[-_]?8859[-_]1|latin1)$/i,
    encode: (text) => Buffer.from(text.replace(/[^\0-\xff]/gu, '?'), 'latin1'),
    decode: (bytes) => bufferOf(bytes).toString('latin1'),
  },
  {
    names: /^(?:us-)?ascii$/i,
    encode: (text) => Buffer.from(text.replace(/\P{ASCII}/gu, '?'), 'latin1'),
    decode: (bytes) =>
      bufferOf(bytes)
        .toString('latin1')
        .replace(/\P{ASCII}/gu, '\ufffd'),
  },
];

const charsetOf = (name: string): Charset | undefined => CHARSETS.find(({ names }) => names.test(name));

export const stringConverter: ConverterPlugin = {
  type: 'converter',
  className: 'org.apache.kafka.connect.storage.StringConverter',
  config: [
    {
      name: 'converter.encoding',
      type: 'string',
      defaultValue: 'UTF-8',
      documentation: 'The character set: UTF-8, ISO-8859-1 or US-ASCII.',
      check: (name) => (charsetOf(name) === undefined ? 'kts supports UTF-8, ISO-8859-1 and US-ASCII' : undefined),
    },
  ],
  create(config) {
    const charset = charsetOf(config['converter.encoding'] ?? 'UTF-8') as Charset;
    return {
      encode: (_topic, { schema, value }) => (value === null ? null : charset.encode(valueText(schema, value))),
      decode: (_topic, bytes) => ({ schema: OPTIONAL.string, value: bytes === null ? null : charset.decode(bytes) }),
    };
  },
};

function plugin(name: string, converter: Converter): ConverterPlugin {
  return {
    type: 'converter',
    className: `org.apache.kafka.connect.converters.${name}`,
    config: [],
    create: () => converter,
  };
}

function wrongType(name: string, type: PrimitiveType, { schema, value }: TypedValue): DataError {
  const found = schema === null || schema.type === type ? describeValue(value) : schema.type;
  return new DataError(`${name} needs a value of type ${type}, found ${found}`);
}

export const byteArrayConverter: ConverterPlugin = plugin('ByteArrayConverter', {
  encode(_topic, typed) {
    const { schema, value } = typed;
    if ((schema === null || schema.type === 'bytes') && (value === null || value instanceof Uint8Array)) return value;
    throw wrongType('ByteArrayConverter', 'bytes', typed);
  },
  decode: (_topic, value) => ({ schema: OPTIONAL.bytes, value }),
});

interface FixedSize {
  readonly type: PrimitiveType;
  readonly size: number;
  write(bytes: Buffer, value: never): unknown;
  read(bytes: Buffer): Value;
}

function fixedSizeConverter(name: string, { type, size, write, read }: FixedSize): ConverterPlugin {
  return plugin(name, {
    encode(_topic, typed) {
      const { schema } = typed;
      const isOtherType = schema !== null && schema.type !== type;
      if (typed.value === null && !(isOtherType && type === 'boolean')) return null;
      // Without a schema, integers of every size are bigints.
      const isSmallInteger = schema === null && (type === 'int16' || type === 'int32');
      const value = isSmallInteger && typeof typed.value === 'bigint' ? Number(typed.value) : typed.value;
      if (isOtherType || !IS_KIND[type](value)) throw wrongType(name, type, typed);
      const bytes = Buffer.allocUnsafe(size);
      write(bytes, value as never);
      return bytes;
    },
    decode(_topic, bytes) {
      if (bytes !== null && bytes.length !== size) {
        throw new DataError(`${name} needs a record of size ${size}, found ${bytes.length}`);
      }
      return { schema: OPTIONAL[type], value: bytes === null ? null : read(bufferOf(bytes)) };
    },
  });
}

export const booleanConverter: ConverterPlugin = fixedSizeConverter('BooleanConverter', {
  type: 'boolean',
  size: 1,
  write: (bytes, value) => bytes.writeUInt8(Number(value)),
  read(bytes) {
    if (bytes.readUInt8() > 1) throw new DataError(`BooleanConverter needs the byte 0 or 1, found ${bytes[0]}`);
    return bytes[0] === 1;
  },
});

export const shortConverter: ConverterPlugin = fixedSizeConverter('ShortConverter', {
  type: 'int16',
  size: 2,
  write: (bytes, value) => bytes.writeInt16BE(value),
  read: (bytes) => bytes.readInt16BE(),
});

export const integerConverter: ConverterPlugin = fixedSizeConverter('IntegerConverter', {
  type: 'int32',
  size: 4,
  write: (bytes, value) => bytes.writeInt32BE(value),
  read: (bytes) => bytes.readInt32BE(),
});

export const longConverter: ConverterPlugin = fixedSizeConverter('LongConverter', {
  type: 'int64',
  size: 8,
  write: (bytes, value) => bytes.writeBigInt64BE(value),
  read: (bytes) => bytes.readBigInt64BE(),
});

export const floatConverter: ConverterPlugin = fixedSizeConverter('FloatConverter', {
  type: 'float32',
  size: 4,
  write: (bytes, value) => bytes.writeFloatBE(value),
  read: (bytes) => bytes.readFloatBE(),
});

export const doubleConverter: ConverterPlugin = fixedSizeConverter('DoubleConverter', {
  type: 'float64',
  size: 8,
  write: (bytes, value) => bytes.writeDoubleBE(value),
  read: (bytes) => bytes.readDoubleBE(),
});
