/** Avro's schema resolution, by example and against avsc's resolvers. */
import assert from 'node:assert';
import avsc from 'avsc';
import { expect, it } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { parse } from '../../../src/schemas/avro/avro-schema.ts';
import { avroCodec } from '../../../src/schemas/avro/codec.ts';
import { compileDecoder } from '../../../src/schemas/avro/compiled-decoder.ts';
import { AvroParser } from '../../../src/schemas/avro/parser.ts';
import { SchemaDataError } from '../../../src/schemas/errors.ts';
import { PayloadReader } from '../../../src/schemas/payload-reader.ts';
import { USES_BEFORE_COMPILING } from '../../../src/schemas/program.ts';
import type { Codec } from '../../../src/schemas/schema.ts';
import { avroPair } from '../support/avro-pairs.ts';
import { forGenerated, mutations } from '../support/checks.ts';

const schemaOf = (json: unknown) => parse(JSON.stringify(json), new Map(), true);
const codecOf = (writer: unknown, reader: unknown) => schemaOf(reader).asReaderOf?.(schemaOf(writer)).codec() as Codec;

/** Decodes with the general code, and checks that the compiled decoder agrees. */
function decoderOf(writer: unknown, reader: unknown): (payload: Buffer) => unknown {
  const typeOf = (json: unknown) => new AvroParser(false).parse(JSON.stringify(json));
  const [from, to] = [typeOf(writer), typeOf(reader)];
  const compiled = compileDecoder(to, from);
  return (payload) => {
    const input = new PayloadReader(from.kind === 'bytes' ? Buffer.from([2 * payload.length, ...payload]) : payload);
    let value: unknown;
    try {
      value = avroCodec(to, from).decode(payload);
    } catch (error) {
      assert.throws(() => compiled?.(input), SchemaDataError);
      throw error;
    }
    assert.deepStrictEqual([compiled?.(input), input.position], [value, input.end]);
    return value;
  };
}

const read = (writer: unknown, reader: unknown, value: unknown) =>
  decoderOf(writer, reader)(schemaOf(writer).codec().encode(value));

const field = (name: string, type: unknown, more = {}) => ({ name, type, ...more });
const record = (...fields: unknown[]) => ({ type: 'record', name: 'R', fields });
const inner = (...fields: unknown[]) => ({ ...record(...fields), name: 'Inner' });
const array = (items: unknown) => ({ type: 'array', items });
const map = (values: unknown) => ({ type: 'map', values });
const letters = (symbols: string, fallback?: string) => ({
  type: 'enum',
  name: 'E',
  symbols: [...symbols],
  default: fallback,
});
const fixed = (size: number) => ({ type: 'fixed', name: 'F', size });
const decimal = (precision: number, scale: number) => ({ type: 'bytes', logicalType: 'decimal', precision, scale });
const time = (logicalType: string, type = 'long') => ({ type, logicalType });
const [A, B, NEXT] = [field('a', 'int'), field('b', 'string'), field('next', ['null', 'R'])];

// biome-ignore format: one case per line
it.each<[string, unknown, unknown, unknown, unknown]>([
  ['a long as a float', 'long', 'float', 2 ** 24 + 1, 2 ** 24],
  ['a float as a double', 'float', 'double', 0.1, Math.fround(0.1)],
  ['top-level bytes as a string', 'bytes', 'string', Buffer.from('é'), 'é'],
  ['a top-level string as bytes', 'string', 'bytes', 'é', Buffer.from('é')],
  ['the same type before a promotion', 'long', ['double', 'long'], 2n ** 60n + 1n, 2n ** 60n + 1n],
  ['an array as a union', array('int'), ['null', array(['null', 'long'])], [1, 2], [1, 2]],
  ['the readable branch of a union', ['null', 'int'], 'long', 1, 1],
  ['symbols by name, or the default', array(letters('ABC')), array(letters('CXA', 'X')), [...'ABC'], [...'AXC']],
  ['a renamed branch', ['int', inner(A)], [{ ...record(A), aliases: ['Inner'] }, 'int'], { a: 1 }, { R: { a: 1 } }],
  ['an aliased branch before a namesake', inner(A), [{ ...inner(), namespace: 'x' }, { ...record(A), aliases: ['Inner'] }], { a: 1 }, { R: { a: 1 } }],
  ['a record of another namespace', { ...record(A), namespace: 'x' }, record(A), { a: 1 }, { a: 1 }],
  ['a field twice', record(A), record(field('c', 'double', { aliases: ['a'] }), A), { a: 1 }, { a: 1, c: 1 }],
  ['a name before an alias', record(B, A), record({ ...A, aliases: ['b'] }), { a: 1, b: '' }, { a: 1 }],
  ['reordered recursive fields', record(NEXT, B, A), record(A, NEXT), { a: 1, b: 'x', next: { a: 2, b: 'y' } }, { a: 1, next: { a: 2, next: null } }],
  ['a long as a timestamp', 'long', time('timestamp-millis'), 5, new Date(5)],
  ['a timestamp as a long', time('timestamp-millis'), 'long', 5, 5],
  ['a finer timestamp', time('timestamp-millis'), time('timestamp-micros'), -1, '1969-12-31T23:59:59.999000Z'],
  ['a finer time', time('time-millis', 'int'), time('time-micros'), 5, '00:00:00.005000'],
  ['a decimal with a larger scale', decimal(4, 2), decimal(9, 3), '-12.30', '-12.300'],
])('reads %s', (_, writer, reader, value, expected) => {
  expect(read(writer, reader, value)).toEqual(expected);
});

it.each<[unknown, unknown, unknown]>([
  [['bytes', 'string'], '0x', Buffer.from('0x')],
  [['null', 'long', letters('A'), 'string'], '12', '12'],
  [[map('string'), 'string'], { string: 'a' }, { map: { string: 'a' } }],
  [[fixed(2), 'string'], 'abc', 'abc'],
  [['bytes', 'string'], '配', '配'],
  [[inner(field('e', letters('A'))), map('string')], { e: 'B' }, { map: { e: 'B' } }],
  ['double', 'NaN', Number.NaN],
  [decimal(4, 2), '1', '0.49'],
  [time('date', 'int'), 1, '1970-01-02'],
  [array(inner(A, { ...B, default: 'x' })), [{ a: 1, unknown: 2 }], [{ a: 1, b: 'x' }]],
])('fills a missing %j with the default %j', (type, fallback, expected) => {
  const schema = record(field('c', type, { default: fallback }));
  expect(read(record(), schema, {})).toEqual({ c: expected });
  expect(read(schema, schema, {}), 'when encoding').toEqual({ c: expected });
});

// biome-ignore format: one case per line
it.each<[unknown, unknown, unknown, string]>([
  [array(inner()), array(inner(A)), [{}], `'x[0].a': the record was written without this field; give it a "default"`],
  [map('long'), map('int'), { k: 1 }, "'x.k': the reader schema's int cannot read the written long"],
  [['null', 'int'], ['int'], null, "'x': the reader schema's union has no branch for the written null"],
  [letters('AB', 'A'), letters('A'), 'B', "'x': the reader schema's enum 'E' lacks 'B'"],
  [fixed(1), fixed(2), '0x01', "of 2 bytes cannot read the written fixed 'F' of 1 bytes"],
  [inner(), { ...inner(), name: 'New' }, {}, `add 'Inner' to its "aliases"`],
  [inner(A, B), inner(field('c', 'int', { aliases: ['a', 'b'] })), { a: 1, b: '' }, "'x.c': the aliases match several"],
  [inner(), inner({ ...A, default: null }), {}, "'x.a': the reader schema has an invalid default: expected an int"],
  [inner(), inner(field('c', 'Inner', { default: {} })), {}, 'nested more than 256 levels'],
  [decimal(4, 2), decimal(4, 1), '0.25', "'x': the reader schema's decimal(4, 1) cannot hold this decimal(4, 2)"],
  [time('timestamp-micros'), time('timestamp-millis'), 1, 'cannot hold this timestamp-micros exactly'],
  [time('date', 'int'), time('timestamp-millis'), 1, 'cannot hold this date'],
])('does not read %j as %j', (writer, reader, x, message) => {
  expect(() => read(record(field('x', writer)), record(field('x', reader)), { x })).toThrow(message);
});

it('reads and skips blocks that state their size', () => {
  const [writer, payload] = [record(field('list', array('int')), A), Buffer.from([3, 4, 2, 4, 2, 6, 0, 8])];
  expect(codecOf(writer, record(A, field('list', array('double')))).toJson(payload)).toBe('{"a":4,"list":[1,2,3]}');
});

it('names the field and returns fresh defaults before and after compiling', () => {
  const codec = codecOf(record(field('a', ['null', 'int'])), record(A, field('c', array('int'), { default: [] })));
  for (let i = 0; i < USES_BEFORE_COMPILING; i++) {
    expect((codec.decode(Buffer.from([2, 2])) as { c: number[] }).c.push(1)).toBe(1);
    expect(() => codec.decode(Buffer.from([0]))).toThrow("field 'a'");
  }
});

it('bounds the growth through defaults and aliases', () => {
  const padded = array(record(field('c', array('null'), { default: Array(1000).fill(null) })));
  expect(() => read(array(record()), padded, Array(1000).fill({}))).toThrow('expands');
  const doubled = codecOf(record(NEXT), record(NEXT, { ...NEXT, name: 'again', aliases: ['next'] }));
  expect(() => doubled.decode(Buffer.from([...Array(100).fill(2), 0]))).toThrow('expands');
});

it('reads a deep record with reordered fields within the limits', () => {
  const others = Array.from({ length: 40 }, (_, i) => field(`f${i}`, 'null'));
  const list = (a: number): object | null => (a === 0 ? null : { a, next: list(a - 1) });
  expect(read(record(NEXT, A, ...others), record(A, NEXT), list(250))).toEqual(list(250));
});

it('derives the limit on expansion from the written payload', () => {
  const reader = array(record(field('n'.repeat(1000), 'string', { default: 'padding' })));
  const payload = schemaOf(array(record())).codec().encode(Array(10_000).fill({}));
  expect(() => void codecOf(array(record()), reader).toJson(payload)).toThrow('expands');
});

/**
 * avsc ignores logical types, and requires the default of a union to have the first branch. Unlike Java, it prefers an
 * earlier promotion to the written type, so a union keeps only one of the types between which there are promotions.
 */
function forAvsc(schema: string): avsc.Schema {
  const json = JSON.parse(schema, (key, value) => {
    if (key === 'logicalType') return undefined;
    if (value?.fields !== undefined && schema.length % 2 === 0) value.fields.reverse();
    if (!Array.isArray(value) || ['fields', 'aliases', 'symbols'].includes(key)) return value;
    const families = value.map((each) =>
      String(each.name ?? each.type ?? each)
        .replace(/long|float|double/, 'int')
        .replace('bytes', 'string'),
    );
    return value.filter((_, i) => families.lastIndexOf(families[i] as string) === i).reverse();
  });
  return { ...record(field('root', json)), name: 'Root' } as avsc.Schema;
}

/** Returns undefined if avsc rejects the pair, as it does if any record of the writer is unreadable. */
function avscResolver(reader: avsc.Type, writer: avsc.Type): ((payload: Buffer) => Buffer) | undefined {
  try {
    const resolver = reader.createResolver(writer, { ignoreNamespaces: true });
    return (payload) => reader.toBuffer(reader.fromBuffer(payload, resolver));
  } catch {
    return undefined;
  }
}

it('agrees with avsc and with the compatibility check on generated pairs', async () => {
  let compared = 0;
  const check = (writer: avsc.Schema, reader: avsc.Schema): void => {
    const typeOf = (json: avsc.Schema) => avsc.Type.forSchema(json, { wrapUnions: true });
    const [from, to, codec, writerType] = [schemaOf(writer), schemaOf(reader), codecOf(writer, reader), typeOf(writer)];
    const expected = avscResolver(typeOf(reader), writerType);
    const decode = decoderOf(writer, reader);
    const isCompatible = to.incompatibilities(from).length === 0;
    for (let seed = 0; seed < 4; seed++) {
      const payload = from.codec().fromJson(from.codec().sample(new Seeded(String(seed)), 0));
      const json = from.codec().toJson(payload, 'confluent');
      assert.deepStrictEqual(writerType.toBuffer(writerType.fromString(json)), payload);
      if (isCompatible || codec.fits?.(payload)) decode(payload);
      else assert.throws(() => decode(payload), SchemaDataError);
      if (expected !== undefined) {
        assert.strictEqual(codec.toJson(payload, 'confluent'), to.codec().toJson(expected(payload), 'confluent'));
        if (from.text() !== to.text()) compared++;
      }
      for (const bytes of mutations(payload, 4)) {
        if (!from.codec().fits?.(bytes)) assert.throws(() => codec.decode(bytes), SchemaDataError);
      }
    }
  };
  const compare = async (first: string, second: string) => {
    check(forAvsc(first), forAvsc(second));
    check(forAvsc(second), forAvsc(first));
  };
  for (const offset of [0, 1e6, 2e6]) await forGenerated((seed) => avroPair(seed + offset), compare);
  expect(compared).toBeGreaterThan(100);
});
