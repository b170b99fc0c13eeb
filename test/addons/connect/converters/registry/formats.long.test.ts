/** The expected schemas are those that Confluent's converters 8.3.1 register, unless a test names a difference. */
import { describe, expect, it } from 'vitest';
import { avroReader } from '../../../../../src/addons/connect/converters/registry/avro-reader.ts';
import { avroWriter } from '../../../../../src/addons/connect/converters/registry/avro-writer.ts';
import { jsonSchemaReader } from '../../../../../src/addons/connect/converters/registry/json-schema-reader.ts';
import { protobufReader } from '../../../../../src/addons/connect/converters/registry/protobuf-reader.ts';
import { protobufWriter } from '../../../../../src/addons/connect/converters/registry/protobuf-writer.ts';
import { DataError } from '../../../../../src/addons/connect/data/data-error.ts';
import { structOf } from '../../../../../src/addons/connect/data/fields.ts';
import type { TypedValue } from '../../../../../src/addons/connect/data/record.ts';
import type { Schema } from '../../../../../src/addons/connect/data/schema.ts';
import { decimalSchema, OPTIONAL, REQUIRED } from '../../../../../src/addons/connect/data/schema-builders.ts';
import { checkValue } from '../../../../../src/addons/connect/data/validation.ts';
import { Decimal, Struct } from '../../../../../src/addons/connect/data/value.ts';
import { literalText } from '../../../../../src/addons/connect/data/value-text.ts';
import type { Properties } from '../../../../../src/addons/connect/plugin/plugin.ts';
import { Seeded } from '../../../../../src/base/seeded.ts';
import { parseSchema, type SchemaSource } from '../../../../../src/schemas/schema.ts';
import { SchemaRegistry } from '../../../../../src/schemas/serdes.ts';
import { encodeFrame } from '../../../../../src/schemas/wire-format.ts';
import { startMemoryRegistry } from '../../../../support/memory-registry.ts';
import { comparable } from '../../support/change-events.ts';
import { createConverter, structWith } from '../../support/data-plugins.ts';
import { randomStruct, randomValue } from '../../support/generated-data.ts';

const ROW = structWith(
  {
    id: REQUIRED.int16,
    price: decimalSchema(2, true),
    note: { ...OPTIONAL.string, defaultValue: 'x' },
    at: REQUIRED.timestamp,
  },
  { name: 'db.t.Value', optional: true },
);
const ENVELOPE = structWith({ before: ROW, after: ROW }, { name: 'db.t.Envelope', version: 2 });
const ROW_TEXT = '{"before":null,"after":{"id":-1,"price":12.34,"note":"x","at":2001-09-09T01:46:40.001Z}}';
const EVENT = {
  schema: ENVELOPE,
  value: structOf(ENVELOPE, { after: structOf(ROW, { id: -1, price: new Decimal(1234n, 2), at: new Date(1e12 + 1) }) }),
};
const textOf = ({ schema, value }: TypedValue): string => literalText(schema, value);

/** Returns the registered schema, and the value as the converter reads it back. */
async function roundTrip(name: string, typed: TypedValue, config: Properties = {}) {
  const { url, client } = await startMemoryRegistry();
  const converter = await createConverter(name, { 'schema.registry.url': url, ...config });
  const read = await converter.decode('t', await converter.encode('t', typed));
  return { read, text: (await client.version('t-value')).schema };
}

/** Reads a record that another serializer has written. */
async function readForeign(
  name: string,
  schema: SchemaSource,
  value: unknown,
  config: Properties = {},
): Promise<TypedValue> {
  const { url } = await startMemoryRegistry();
  const { serialize } = await new SchemaRegistry(url).serializer({ topic: 't', schema });
  return (await createConverter(name, { 'schema.registry.url': url, ...config })).decode('t', serialize(value));
}

function generated(seed: number): TypedValue & { schema: Schema } {
  const random = new Seeded(`registry ${seed}`);
  const schema = {
    ...randomStruct(random, { depth: 2, names: ['id', 'a', 'b', '__proto__', 'name'] }),
    optional: false,
  };
  return { schema, value: randomValue(random, schema) };
}

it.each([
  ['AVRO', avroWriter, avroReader, { 'connect.meta.data': 'true' }],
  ['PROTOBUF', protobufWriter, protobufReader, { 'optional.for.nullables': 'true' }],
  ['PROTOBUF', protobufWriter, protobufReader, { 'wrapper.for.nullables': 'true' }],
] as const)(
  "writes %s that the registry's codec accepts, and reads it back",
  async (type, writerOf, readerOf, options) => {
    const config = { ...options, 'ignore.default.for.nullables': 'true' };
    let compared = 0;
    for (let seed = 0; seed < 100; seed++) {
      const { schema, value } = generated(seed);
      let written: { text: string; payload: Buffer };
      try {
        const { text, write } = writerOf(schema, config);
        written = { text, payload: Buffer.from(write(value)) };
      } catch (error) {
        expect(String(error), `seed ${seed}`).toMatch(/cannot (?:have|hold)/);
        continue;
      }
      const source = { type, schema: written.text };
      const parsed = await parseSchema(source);
      if (type === 'AVRO') expect(parsed.codec().fits?.(written.payload), `seed ${seed}`).toBe(true);
      const record = Buffer.concat([encodeFrame(1, parsed.codec().messageIndexes), written.payload]);
      const read = readerOf({ source, parsed, version: undefined }, config)(record);
      checkValue(read.schema as Schema, read.value);
      expect(comparable(read.value, type !== 'AVRO'), `seed ${seed}`).toEqual(comparable(value, type !== 'AVRO'));
      compared++;
    }
    expect(compared).toBeGreaterThan(60);
  },
);

describe('AvroConverter', () => {
  it("maps Connect's types and annotations", async () => {
    const { read, text } = await roundTrip('Avro', EVENT);
    const logical = (name: string) => ({
      'connect.version': 1,
      'connect.name': `org.apache.kafka.connect.data.${name}`,
    });
    const decimal = {
      type: 'bytes',
      scale: 2,
      precision: 64,
      ...logical('Decimal'),
      'connect.parameters': { scale: '2' },
      logicalType: 'decimal',
    };
    const fields = [
      { name: 'id', type: { type: 'int', 'connect.type': 'int16' } },
      { name: 'price', type: ['null', decimal], default: null },
      { name: 'note', type: [{ type: 'string', 'connect.default': 'x' }, 'null'], default: 'x' },
      { name: 'at', type: { type: 'long', ...logical('Timestamp'), logicalType: 'timestamp-millis' } },
    ];
    expect(JSON.parse(text)).toEqual({
      ...{ type: 'record', name: 'Envelope', namespace: 'db.t', 'connect.version': 2, 'connect.name': 'db.t.Envelope' },
      fields: [
        {
          name: 'before',
          type: ['null', { type: 'record', name: 'Value', fields, 'connect.name': 'db.t.Value' }],
          default: null,
        },
        { name: 'after', type: ['null', 'Value'], default: null },
      ],
    });
    expect(read.schema).toEqual(ENVELOPE);
    expect(textOf(read)).toBe(ROW_TEXT);
  });

  it('scrubs an invalid name only on request', async () => {
    const schema = structWith({ '1 é': REQUIRED.boolean });
    const typed = { schema, value: new Struct(schema, [true]) };
    await expect(roundTrip('Avro', typed)).rejects.toThrow('set scrub.invalid.names=true');
    expect(textOf((await roundTrip('Avro', typed, { 'scrub.invalid.names': 'true' })).read)).toBe('{"x1__C3_A9":true}');
  });

  it('reads unions, enums, fixed types and references', async () => {
    const references = [{ name: 'Color', schema: '{"type":"enum","name":"Color","symbols":["RED","BLUE"]}' }];
    const fields = [
      { name: 'u', type: ['null', 'string', 'Color'] },
      { name: 'f', type: { type: 'fixed', name: 'F', size: 2, logicalType: 'decimal', precision: 4, scale: 1 } },
      { name: 'm', type: { type: 'map', values: 'long' }, default: {} },
    ];
    const schema = { type: 'AVRO', schema: JSON.stringify({ type: 'record', name: 'R', fields }), references } as const;
    const read = await readForeign('Avro', schema, { u: { Color: 'BLUE' }, f: '-1.5', m: { k: 2n ** 62n } });
    expect(textOf(read)).toBe('{"u":{"string":null,"Color":"BLUE"},"f":-1.5,"m":{"k":4611686018427387904}}');
  });

  it('gives each use of a record the parameters of its field', async () => {
    const column = (name: string) => ({ 'connect.parameters': { '__debezium.source.column.name': name } });
    const record = { type: 'record', name: 'N', fields: [{ name: 'scale', type: 'int' }], ...column('a') };
    const fields = [
      { name: 'a', type: record },
      { name: 'b', type: ['null', 'N'], ...column('b') },
    ];
    const schema = { type: 'AVRO', schema: JSON.stringify({ type: 'record', name: 'R', fields }) } as const;
    const read = await readForeign('Avro', schema, { a: { scale: 1 }, b: { scale: 2 } });
    expect(read.schema).toMatchObject({
      fields: ['a', 'b'].map((name) => ({ schema: { parameters: column(name)['connect.parameters'] } })),
    });
    checkValue(read.schema as Schema, read.value);
  });

  it('writes two uses of a record that differ in their parameters, and keeps the parameters of each', async () => {
    const use = (column: string, scale: Schema = REQUIRED.int32) =>
      structWith({ scale }, { name: 'N', optional: true, parameters: { column } });
    const plain = structWith({ scale: REQUIRED.int32 }, { name: 'N', optional: true });
    const schema = structWith({ a: use('a'), b: use('b'), c: use('a'), d: plain }, { name: 'R', version: 1 });
    const { read, text } = await roundTrip('Avro', { schema, value: structOf(schema, {}) });
    expect(read.schema).toEqual(schema);
    expect(JSON.parse(text).fields.slice(1)).toEqual([
      // Confluent 8.3.1 omits this property, and so gives b the parameters of a.
      { name: 'b', type: ['null', 'N'], default: null, 'connect.parameters': { column: 'b' } },
      { name: 'c', type: ['null', 'N'], default: null },
      { name: 'd', type: ['null', 'N'], default: null, 'connect.parameters': {} },
    ]);
    const conflict = structWith({ a: use('a'), b: use('b', REQUIRED.string) });
    expect(() => avroWriter(conflict, {})).toThrow("two different records named 'N'");
  });

  it('declares an empty map and a required NaN as defaults', () => {
    const schema = structWith({
      map: { type: 'map', optional: false, keys: REQUIRED.int32, values: REQUIRED.int32, defaultValue: new Map() },
      required: { ...REQUIRED.float64, defaultValue: Number.NaN },
      optional: { ...OPTIONAL.float64, defaultValue: Number.NaN },
    });
    const { fields } = JSON.parse(avroWriter(schema, {}).text);
    expect(fields.map((field: { default?: unknown }) => field.default)).toEqual([[], 'NaN', undefined]);
  });

  it('rejects a recursive schema, and a record that expands without bound', async () => {
    const node = '{"type":"record","name":"Node","fields":[{"name":"next","type":["null","Node"]}]}';
    await expect(readForeign('Avro', { type: 'AVRO', schema: node }, { next: null })).rejects.toThrow(
      "'Node' contains itself",
    );
    const source = {
      type: 'AVRO',
      schema: '{"type":"array","items":{"type":"record","name":"E","fields":[]}}',
    } as const;
    const read = avroReader({ source, parsed: await parseSchema(source), version: 1 }, {});
    expect(() => read(Buffer.from('0000000001feffffff0f', 'hex'))).toThrow('expands to more than');
  });
});

describe('ProtobufConverter', () => {
  it("maps Connect's types and annotations", async () => {
    const { read, text } = await roundTrip('Protobuf', EVENT);
    const meta = (entry: string) => `[(confluent.field_meta) = { params: [ { ${entry} } ] }]`;
    expect(text.trim().replace(/\s+/g, ' ')).toBe(
      [
        'syntax = "proto3"; package db.t; import "confluent/type/decimal.proto"; import "google/protobuf/timestamp.proto";',
        'message Envelope { Value before = 1; Value after = 2;',
        `message Value { int32 id = 1 ${meta('key: "connect.type", value: "int16"')};`,
        `confluent.type.Decimal price = 2 ${meta('value: "2", key: "scale"')};`,
        'string note = 3; google.protobuf.Timestamp at = 4; } }',
      ].join(' '),
    );
    expect(textOf(read)).toBe(ROW_TEXT);
  });

  it('writes a single value as a wrapper message', async () => {
    const { read, text } = await roundTrip('Protobuf', { schema: REQUIRED.string, value: 'k' });
    expect(read).toMatchObject({ schema: { type: 'string' }, value: 'k' });
    expect(text).toContain('string value = 1 [json_name = "value"];');
  });

  it("rejects a timestamp outside the years 1 to 9999, which Protobuf's libraries cannot read", () => {
    const schema = structWith({ at: REQUIRED.timestamp });
    const write = (iso: string) => () => protobufWriter(schema, {}).write(new Struct(schema, [new Date(iso)]));
    for (const iso of ['0001-01-01T00:00:00Z', '9999-12-31T23:59:59.999Z']) expect(write(iso)).not.toThrow();
    for (const iso of ['0000-12-31T23:59:59.999Z', '+010000-01-01T00:00:00Z']) expect(write(iso)).toThrow('1 to 9999');
  });

  it('rejects a struct that has the name of a scalar type', () => {
    const schema = structWith({ a: structWith({ b: REQUIRED.int32 }, { name: 'x.string' }) });
    expect(() => protobufWriter(schema, {})).toThrow("cannot have a message named 'string'");
  });

  it('follows the features of an edition', async () => {
    const schema = `edition = "2023"; option features.message_encoding = DELIMITED;
      message M { int32 a = 1; int32 b = 2 [features.field_presence = IMPLICIT]; N n = 3; } message N { bool c = 1; }`;
    const read = await readForeign('Protobuf', { type: 'PROTOBUF', schema }, { n: { c: false } });
    expect(textOf(read)).toBe('{"a":null,"b":0,"n":{"c":false}}');
  });

  it('reads oneofs, enums, maps and unset fields', async () => {
    const text = `syntax = "proto3"; enum E { A = 0; B = 1; }
      message M { int32 n = 1; optional string s = 2; E e = 3; map<string, uint64> m = 4; oneof o { bool x = 5; string y = 6; } }`;
    const schema = { type: 'PROTOBUF', schema: text } as const;
    const value = { e: 'B', m: { k: 0 }, x: false };
    expect(textOf(await readForeign('Protobuf', schema, value))).toBe(
      '{"o_0":{"x":false,"y":null},"n":0,"s":null,"e":"B","m":{"k":0}}',
    );
    const flat = await readForeign('Protobuf', schema, value, { 'flatten.unions': 'true', 'int.for.enums': 'true' });
    expect(textOf(flat)).toBe('{"x":false,"y":null,"n":0,"s":null,"e":1,"m":{"k":0}}');
    await expect(readForeign('Protobuf', schema, { m: { k: 2n ** 63n } })).rejects.toThrow(
      'outside the range of an int64',
    );
  });
});

describe('JsonSchemaConverter', () => {
  it("maps Connect's types and annotations", async () => {
    const { read, text } = await roundTrip('JsonSchema', EVENT);
    expect(JSON.parse(text).properties.after).toMatchObject({
      'connect.index': 1,
      oneOf: [
        { type: 'null' },
        { title: 'db.t.Value', properties: { id: { type: 'integer', 'connect.type': 'int16', 'connect.index': 0 } } },
      ],
    });
    expect(read.schema).toEqual(ENVELOPE);
    expect(textOf(read)).toBe(ROW_TEXT);
  });

  it("registers Confluent's text, so that a registry finds the version of a Java worker", async () => {
    const schema = structWith(
      {
        price: { ...decimalSchema(2), defaultValue: new Decimal(150n, 2) },
        flag: { ...REQUIRED.boolean, doc: 'd', parameters: { z: '1', a: '2' } },
        empty: structWith({}),
        count: { ...OPTIONAL.float64, defaultValue: 1 },
      },
      { name: 'R' },
    );
    const value = structOf(schema, { flag: true, empty: new Struct(structWith({}), []) });
    const config = { 'decimal.format': 'NUMERIC', 'object.additional.properties': 'false' };
    expect((await roundTrip('JsonSchema', { schema, value }, config)).text).toBe(
      [
        '{"type":"object","additionalProperties":false,"title":"R","properties":{"flag":{"description":"d",',
        '"connect.index":1,"connect.parameters":{"a":"2","z":"1"},"type":"boolean"},"price":{"type":"number",',
        '"title":"org.apache.kafka.connect.data.Decimal","default":1.5,"connect.index":0,"connect.version":1,',
        '"connect.type":"bytes","connect.parameters":{"scale":"2"}},"count":{"connect.index":3,',
        '"oneOf":[{"type":"null"},{"type":"number","default":1,"connect.type":"float64"}]},"empty":{"type":"object",',
        '"additionalProperties":false,"connect.index":2}}}',
      ].join(''),
    );
  });

  it('reads back generated values with their schemas', async () => {
    const { url } = await startMemoryRegistry();
    const converter = await createConverter('JsonSchema', { 'schema.registry.url': url });
    for (let seed = 0; seed < 15; seed++) {
      const bytes = await converter.encode(`t${seed}`, generated(seed));
      const again = await converter.encode(`u${seed}`, await converter.decode(`t${seed}`, bytes));
      const [before, after] = [bytes, again].map((each) =>
        JSON.parse(String(each?.subarray(5)).replace(/-0\.0\b/g, '0.0')),
      );
      expect(after, `seed ${seed}`).toEqual(before);
    }
  });

  it('reads an enum with null, and ignores defaults that do not fit or belong to an alternative', async () => {
    const properties = {
      a: { enum: ['x', null] },
      b: { type: 'integer', default: '' },
      c: { type: ['integer', 'string'], default: 'x' },
    };
    const schema = { type: 'JSON', schema: JSON.stringify({ type: 'object', properties }) } as const;
    const text = textOf(await readForeign('JsonSchema', schema, { a: null, b: 1, c: 2 }));
    expect(text.replaceAll('io.confluent.connect.json.OneOf.', '')).toBe(
      '{"a":null,"b":1,"c":{"field.0":2,"field.1":null}}',
    );
  });

  it('reads a null of a type list as null, also if the property has a default', async () => {
    const properties = { a: { type: ['string', 'null'], default: 'x' } };
    const schema = { type: 'JSON', schema: JSON.stringify({ type: 'object', properties }) } as const;
    expect(textOf(await readForeign('JsonSchema', schema, { a: null }))).toBe('{"a":null}');
  });

  it('limits the absent properties of a record', async () => {
    const properties = Object.fromEntries(Array.from({ length: 1000 }, (_, i) => [`f${i}`, { type: 'string' }]));
    const source = { type: 'JSON', schema: JSON.stringify({ type: 'array', items: { properties } }) } as const;
    const read = jsonSchemaReader({ source, parsed: await parseSchema(source), version: 1 }, {});
    const record = Buffer.concat([encodeFrame(1, undefined), Buffer.from(JSON.stringify(Array(2001).fill({})))]);
    expect(() => read(record)).toThrow('omits more than 2000000 fields');
  });

  it('reads type lists, references, alternatives and absent properties', async () => {
    const properties = {
      a: { type: ['string', 'null'] },
      b: { $ref: '#/definitions/count' },
      c: { oneOf: [{ type: 'integer' }, { type: 'object', properties: { d: { enum: ['x'] } } }] },
    };
    const schema = {
      type: 'JSON',
      schema: JSON.stringify({ type: 'object', properties, definitions: { count: { type: 'integer' } } }),
    } as const;
    const text = textOf(await readForeign('JsonSchema', schema, { a: null, c: { d: 'x' }, extra: 1 }));
    expect(text.replaceAll('io.confluent.connect.json.OneOf.', '')).toBe(
      '{"a":null,"b":null,"c":{"field.0":null,"field.1":{"d":"x"}}}',
    );
    const loop = { type: 'JSON', schema: '{"type":"array","items":{"$ref":"#"}}' } as const;
    await expect(readForeign('JsonSchema', loop, [])).rejects.toThrow(DataError);
  });
});
