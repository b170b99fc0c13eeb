import { deepStrictEqual, strictEqual } from 'node:assert';
import { encode } from '@msgpack/msgpack';
import { expect, it, onTestFinished, vi } from 'vitest';
import { cellReader } from '../../../src/addons/sql/field-cell.ts';
import { decode, decodedText } from '../../../src/admin/records/decode.ts';
import { fieldPath, JsonIndex } from '../../../src/admin/records/json-index.ts';
import { JsonDocument, valuesAt } from '../../../src/admin/records/json-path.ts';
import { RecordFields } from '../../../src/admin/records/record-fields.ts';
import { Seeded } from '../../../src/base/seeded.ts';
import { generatedBytes } from './generated-json.ts';

const ORIGIN = { topic: 't', part: 'value', key: null } as const;
const STEPS = ['a', 'a', 'b', 'a.b', 'é', '\ud800', 'a\\', '__proto__', 'length', '0', '01', 0, 1, null, null];

function fieldsOf(value: Buffer | null): RecordFields {
  const fields = new RecordFields('value');
  fields.read({ offset: 0, timestamp: 0, isLogAppendTime: false, headers: [], key: null, value }, 't');
  return fields;
}

it('finds the same values as a parsed document', () => {
  const random = new Seeded('fields');
  let found = 0;
  for (let round = 0; round < 5_000; round++) {
    const bytes = generatedBytes(random);
    const document = new JsonDocument(decodedText(bytes, ORIGIN));
    for (const length of [0, 1, 1, 1, 2, 2, 2, 3, 3]) {
      const steps = Array.from({ length }, () => random.pick(STEPS));
      const expected = document.select((root) => valuesAt(root, steps));
      const fields = fieldsOf(bytes);
      const actual = [fields.first(fieldPath(steps)), fields.all(fieldPath(steps))];
      deepStrictEqual(actual, [expected[0], expected], `${JSON.stringify(steps)} of ${bytes}`);
      if (length > 0) found += expected.length;
    }
  }
  expect(found).toBeGreaterThan(2_000);
});

it('indexes exactly the valid documents without escaped keys, whatever bytes follow them', () => {
  const random = new Seeded('validity');
  for (let round = 0; round < 20_000; round++) {
    const bytes = generatedBytes(random);
    const batch = Buffer.concat([Buffer.from('['), bytes, Buffer.from(random.pick(['', '}', ']', '"}', '1]', ' ']))]);
    const isValid = decode(bytes, ORIGIN).format === 'json';
    const strings = String(bytes).match(/"(?:[^"\\]|\\.)*"\s*:?/g) ?? [];
    const hasEscapedKey = strings.some((text) => text.endsWith(':') && text.includes('\\'));
    strictEqual(new JsonIndex().read(batch, 1, 1 + bytes.length), isValid && !hasEscapedKey, String(bytes));
  }
});

it.each([
  ['the last of two equal keys', '{"a":{"b":1},"a":{"c":2}}', undefined],
  ['no key of a sibling', '{"a":2,"c":{"b":1}}', undefined],
  ['no key of a deeper level', '{"a":{"c":{"b":1}}}', undefined],
  ['a nested key rather than one with a dot', '{"a.b":1,"a":{"b":2}}', 2],
  ['a deeply nested document', `{"c":${'['.repeat(50_000)}${']'.repeat(50_000)},"a":{"b":1}}`, 1],
  ['a document with many values', `{"c":[${'0,'.repeat(50_000)}0],"a":{"b":1}}`, 1],
  ['MessagePack', encode({ a: { b: 1 } }), 1],
  ['nothing in a tombstone', null, undefined],
])('reads %s', (_, value, expected) => {
  expect(fieldsOf(value === null ? null : Buffer.from(value)).first(fieldPath(['a', 'b']))).toBe(expected);
});

it('keeps two records apart that are read at the same time', () => {
  const [one, other] = [fieldsOf(Buffer.from('{"a":"\\n"}')), fieldsOf(Buffer.from('{"b":1,"a":2}'))];
  expect([one, other, one].map((fields) => fields.first(fieldPath(['a'])))).toEqual(['\n', 2, '\n']);
});

it.each([
  ['an object', '{"a":{"b":[1,2,3]}}', { b: [1, 2, 3] }],
  ['a field beside escaped keys', '{"\\u676d":1,"\\u5dde":2,"a":3}', 3],
])('does not parse again for every lookup of %s', (_, text, expected) => {
  const parse = vi.spyOn(JSON, 'parse');
  onTestFinished(() => parse.mockRestore());
  const fields = fieldsOf(Buffer.from(text));
  for (let round = 0; round < 100; round++) deepStrictEqual(fields.first(fieldPath(['a'])), expected);
  expect(parse.mock.calls.length).toBeLessThan(10);
});

it('does not scan again for every lookup when two records take turns', () => {
  const read = vi.spyOn(JsonIndex.prototype, 'read');
  onTestFinished(() => read.mockRestore());
  const both = [1, 2].map((a) => fieldsOf(Buffer.from(JSON.stringify({ a, b: 'x'.repeat(500) }))));
  for (let round = 0; round < 100; round++) expect(both.map((one) => one.first(fieldPath(['a'])))).toEqual([1, 2]);
  expect(read.mock.calls.length).toBeLessThan(10);
});

it('returns the right text after a time limit has interrupted another reader', () => {
  const text = '{"a":"interrupted"}';
  const interrupted = Buffer.from(text);
  interrupted.toString = () => {
    throw new Error('time limit');
  };
  expect(() => fieldsOf(interrupted).first(fieldPath(['a']))).toThrow('time limit');
  expect(fieldsOf(Buffer.from(text)).first(fieldPath(['a']))).toBe('interrupted');
});

it.each([Buffer.from('{"a":"\\u0000"}'), Buffer.from(encode({ a: '\0' }))])(
  'packs a string with a NUL for SQLite, even after another record was read (%#)',
  (value) => {
    const both = [fieldsOf(value), fieldsOf(Buffer.from('{"a":"plain"}'))];
    expect(both.map(cellReader('a'))).toEqual([['["\\u0000"]'], 'plain']);
  },
);
