/** Compares the compiled JSON Schema codec with the general code and with Ajv. */

import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect, it, vi } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { tryJson } from '../../../src/base/try-json.ts';
import { parseRecordJson, parseSchemaJson } from '../../../src/schemas/json.ts';
import { compileEncoder } from '../../../src/schemas/json-schema/compiled-encoder.ts';
import { compileParser } from '../../../src/schemas/json-schema/compiled-parser.ts';
import { toValue } from '../../../src/schemas/json-schema/conversion.ts';
import { parse } from '../../../src/schemas/json-schema/json-schema.ts';
import { loadSchema } from '../../../src/schemas/json-schema/loader.ts';
import { MAX_SCANNED_BYTES, Scanner } from '../../../src/schemas/json-schema/scanner.ts';
import { USES_BEFORE_COMPILING } from '../../../src/schemas/program.ts';
import type { Codec } from '../../../src/schemas/schema.ts';
import { ODD_NAMES, PLAIN_NAMES, randomSchema, randomValue } from '../support/json-schema-values.ts';

const textOf = (schema: object | string) => (typeof schema === 'string' ? schema : JSON.stringify(schema));
const load = (schema: object | string) => loadSchema(parseSchemaJson(textOf(schema)), new Map());
const cold = (schema: object | string) => parse(textOf(schema), new Map()).codec();
const SELF = { $ref: '#' };
const TREE = {
  properties: { a: SELF, ab: SELF, n: { items: { type: 'number' } } },
  items: SELF,
  additionalProperties: SELF,
};
const NUMBERS = [-0, 0.07, 0.1 + 0.2, 1e21, -1e-7, 5e-324, 2 ** 53, 123456789.012345, 999999999999999];
const UNUSUAL = [
  ...[undefined, NaN, Infinity, 2n, 2n ** 64n, Symbol('a'), () => 1, new Date(0), new Date(NaN), Buffer.from('a')],
  ...[new Map([['a', 1]]), new Set([1]), Object.create({ a: 1 }), Object.create(null), Object('ab'), new Array(1)],
  ...[{ toJSON: () => 1 }, { toJSON: () => ({ a: 1 }) }, new Float32Array(1), '\ud800', ...NUMBERS],
];

function outcome(work: () => unknown): unknown {
  try {
    return work();
  } catch (error) {
    return `failed: ${(error as Error).message}`;
  }
}

function hot(schema: object | string): Codec {
  const codec = cold(schema);
  for (let i = 0; i < USES_BEFORE_COMPILING; i++) outcome(() => codec.encode(codec.decode(Buffer.from('1'))));
  return codec;
}

it('accepts exactly the values that Ajv accepts', () => {
  const ajv = new Ajv2020({ strict: false, validateSchema: false });
  for (let seed = 0; seed < 200; seed++) {
    const random = new Seeded(`ajv ${seed}`);
    // The compiled code leaves these keywords to the validator.
    const schema = randomSchema(random, PLAIN_NAMES, /^unevaluated|^contains/);
    const [encode, validate] = [compileEncoder(load(schema)), ajv.compile(schema)];
    const values = Array.from({ length: 60 }, () => randomValue(random, PLAIN_NAMES));
    const expected = values.map((value) => (validate(value) ? JSON.stringify(value) : undefined));
    expect(
      values.map((value) => encode?.(value)),
      textOf(schema),
    ).toEqual(expected);
  }
});

it('gives the bytes and errors of the validator for unusual names and values', () => {
  for (let seed = 0; seed < 200; seed++) {
    const random = new Seeded(`unusual ${seed}`);
    const names = ['a', random.pick(ODD_NAMES), 'b'];
    const schema = randomSchema(random, names);
    const values = Array.from({ length: USES_BEFORE_COMPILING }, () => randomValue(random, names, UNUSUAL));
    const codec = cold(schema);
    const encodeAll = () => values.map((value) => outcome(() => codec.encode(value).toString()));
    expect(encodeAll(), textOf(schema)).toEqual(encodeAll());
  }
});

it('keeps the digits and the order of JSON text', () => {
  for (const text of ['{"a":1}', '{"a":1.0}', '{"b":1,"2":1}', '9007199254740993']) {
    expect(hot(TREE).fromJson(text).toString()).toBe(text);
  }
  expect(() => hot({ maximum: 1 }).fromJson('1.00000000000000000001')).toThrow('at most 1');
});

it.each([
  ['{"multipleOf":0.01}', 0.07, 0.1 + 0.2],
  ['{"multipleOf":3}', 3e30, 1e30],
  ['{"minimum":0.10000000000000000001}', 0.11, 0.1],
  ['{"exclusiveMaximum":1.00000000000000000001}', 1, 1.1],
  ['{"enum":[9007199254740993,1.0]}', 1, 2 ** 53],
])('compares numbers exactly: %s', (schema, valid, invalid) => {
  const encode = compileEncoder(load(schema));
  expect([encode?.(valid), encode?.(invalid)]).toEqual([String(valid), undefined]);
});

it.each([40, 6000])('validates an object with %i properties', (length) => {
  const codec = hot({ properties: Object.fromEntries(Array.from({ length }, (_, i) => [`p${i}`, { const: i }])) });
  expect(codec.decode(codec.encode({ p39: 39, p1: 1 }))).toEqual({ p39: 39, p1: 1 });
  expect(() => codec.encode({ p39: 38 })).toThrow("field 'p39': expected 39");
});

it('writes the value that it validated, also if a getter changes it or encodes a record', () => {
  const codec = hot({ allOf: [{ required: ['a'] }, { properties: { a: { const: 1 } } }] });
  let reads = 0;
  const get = () => codec.decode(codec.encode(++reads));
  expect(codec.encode(Object.defineProperty({}, 'a', { get, enumerable: true })).toString()).toBe('{"a":1}');
});

it('writes wrapped scalars as JSON.stringify does', () => {
  const { rawJSON } = JSON as unknown as { rawJSON(text: string): object };
  for (const codec of [cold({ minimum: 2 }), hot({ minimum: 2 })]) {
    for (const value of [Object(5), Object('ab'), Object(false), rawJSON('2.50'), rawJSON('9007199254740993')]) {
      expect(codec.encode({ value }).toString()).toBe(JSON.stringify({ value }));
    }
    expect(() => codec.encode(rawJSON('1'))).toThrow('at least 2');
  }
});

it('does not slice strings from a large record, which would keep it in memory', () => {
  using sliced = vi.spyOn(Scanner.prototype, 'string');
  const codec = hot(TREE);
  for (const a of ['short', 'long'.repeat(10_000)]) expect(codec.decode(codec.encode({ a }))).toEqual({ a });
  expect(sliced.mock.results.map(({ value }) => value.length)).toEqual([5]);
});

it('never overwrites a record that it returned', () => {
  const codec = hot({});
  const texts = [...Array.from({ length: 100 }, (_, i) => i * i), 400_000].map((length) => '杭'.repeat(length));
  const records = texts.map((text) => codec.encodeAfter?.(Buffer.from('id'), text));
  expect(records.map(String)).toEqual(texts.map((text) => `id"${text}"`));
});

const treeParser = compileParser(load(TREE));

function compiled(text: string): unknown {
  const bytes = Buffer.from(`id${text}`);
  const scanner = new Scanner(bytes, 2, text);
  const value = treeParser?.(scanner, 0);
  return scanner.at === bytes.length ? value : undefined;
}

it('rounds decimals as Number does, also halfway between two doubles', () => {
  const random = new Seeded('decimals');
  const digits = (length: number) => Array.from({ length }, () => random.int(10)).join('');
  const texts = Array.from({ length: 5000 }, () => {
    const places = 1 + random.int(6);
    const halfway = (2n ** 53n + 2n * BigInt(digits(15)) + 1n) * 5n ** BigInt(places);
    return [
      `-${BigInt(digits(random.int(12)))}.${digits(1 + random.int(24))}`,
      `${digits(1)}.${digits(1 + random.int(20))}${random.pick(['e', 'E+', 'e-', 'e-0'])}${random.int(30)}`,
      ...[-1n, 0n, 1n].map((step) => `${halfway + step}e-${places}`),
    ];
  }).flat();
  expect(texts.filter((text) => !Object.is(compiled(text), Number(text)))).toEqual([]);
});

it('reads every kind of character at every alignment, and nothing of the previous record', () => {
  const random = new Seeded('strings');
  const characters = [...'a !"#[\\]\n\0\x1f\x7f\x80¢ܜ杭\uffff🎉\u{10ffff}'];
  const string = () => Array.from({ length: random.int(12) }, () => random.pick(characters)).join('');
  for (let i = 0; i < 2000; i++) {
    const value = [string(), string(), 1e300];
    const text = JSON.stringify(value);
    expect(compiled(text)).toEqual(value);
    expect(compiled(text.slice(0, random.int(text.length)).toWellFormed())).toBeUndefined();
    const raw = `"${value[0]}"`;
    expect(compiled(raw), raw).toBe(tryJson(raw));
  }
});

it.each([9007199254740993n, '杭州'])('keeps %s in a long array of numbers', (last) => {
  const text = `{"n":[${'1,'.repeat(200)}${typeof last === 'string' ? `"${last}"` : last}],"a":"b"}`;
  expect(hot(TREE).decode(Buffer.from(text))).toEqual({ n: [...Array(200).fill(1), last], a: 'b' });
});

it('reads a record that fills the scanner', () => {
  const text = 'a'.repeat(MAX_SCANNED_BYTES - 4);
  expect(['"', 'a', '\\'].map((last) => compiled(`"${text}${last}`))).toEqual([text, undefined, undefined]);
});

it('parses what the exact parser parses, also after mutations', () => {
  const random = new Seeded('parser');
  const codec = hot(TREE);
  const extras = [...NUMBERS, { n: Array.from({ length: 12 }, (_, i) => Math.sin(i)) }];
  const insertions = ['', '9007199254740993', ...'"\\,:[]{}0-+.eE \né\ufeff\ufffd'];
  for (let i = 0; i < 1500; i++) {
    const text = JSON.stringify(randomValue(random, ['a', 'ab', random.pick(ODD_NAMES)], extras));
    expect(compiled(text), text).toEqual(toValue(parseRecordJson(text)));
    for (let n = 0; n < 5; n++) {
      const at = random.int(text.length + 1);
      const bytes = Buffer.from(
        text.slice(0, at) + random.pick(insertions) + text.slice(at + random.pick([0, 1, 999])),
      );
      const expected = outcome(() => toValue(parseRecordJson(String(bytes))));
      const results = [outcome(() => codec.decode(bytes)), compiled(String(bytes)) ?? expected];
      expect(results, String(bytes)).toEqual([expected, expected]);
    }
  }
});

it('keeps the limits', () => {
  const nested = (depth: number) => '['.repeat(depth) + ']'.repeat(depth);
  for (const codecOf of [cold, hot]) {
    const decode = (text: string) => codecOf(TREE).decode(Buffer.from(text, 'latin1'));
    expect(JSON.stringify(decode(nested(256)))).toBe(nested(256));
    expect(() => decode(nested(257))).toThrow('more than 256 levels');
    expect(() => decode(`0.${'1'.repeat(1999)}`)).toThrow('more than 2000 digits');
    expect(() => decode('"\xff"')).toThrow('not UTF-8');
    expect(() => codecOf({}).encode(JSON.parse(nested(257)))).toThrow('more than 256 levels');
    expect(() => codecOf(SELF).encode(1)).toThrow('more than 256 levels');
    expect(() => codecOf({ not: { pattern: '(?=a)' } }).encode('b')).toThrow('cannot check the pattern');
  }
  const level = (i: number) => ({ allOf: [{ $ref: `#/levels/${i + 1}` }, { $ref: `#/levels/${i + 1}` }] });
  const encode = compileEncoder(load({ ...level(0), levels: [...Array.from({ length: 50 }, (_, i) => level(i)), {}] }));
  expect(encode?.(1)).toBeUndefined();
});
