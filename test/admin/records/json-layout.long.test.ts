import { deepStrictEqual, strictEqual } from 'node:assert';
import { isUtf8 } from 'node:buffer';
import { expect, it, vi } from 'vitest';
import { type FieldPath, fieldPath, JsonIndex } from '../../../src/admin/records/json-index.ts';
import { JsonLayout } from '../../../src/admin/records/json-layout.ts';
import { Seeded } from '../../../src/base/seeded.ts';
import { generatedBytes, generatedJson } from './generated-json.ts';

const STEPS = ['a', 'a', 'a', 'b', 'b', 'é', '\ud800', 'a\\', '__proto__', 'length', 0, null];
const PATHS = [['status'], ['customer', 'city'], ['customer'], ['missing']].map(fieldPath);
const ORDER = '{"":-1.5e3,"status":"paid","customer":{"city":"São \\"杭\\"😀"},"*/`);throw 1;//":[{"n":null},[],{}]}';
/** Stands for the earlier records of a batch. */
const BEFORE = Buffer.alloc(256, '[');

function resultOf(index: JsonIndex, bytes: Buffer, paths: readonly FieldPath[], after = ''): unknown[][] | undefined {
  const batch = Buffer.concat([BEFORE, bytes, Buffer.from(after)]);
  if (!index.read(batch, BEFORE.length, BEFORE.length + bytes.length)) return undefined;
  return paths.map((path) => {
    const values: unknown[] = [];
    index.some(path, (value) => values.push(value) < 0);
    deepStrictEqual(index.first(path), values[0]);
    return values;
  });
}

function repeat(index: JsonIndex, text: string, paths: readonly FieldPath[], count: number): JsonIndex {
  const bytes = Buffer.concat([BEFORE, Buffer.from(text)]);
  for (let i = 0; i < count; i++) {
    if (index.read(bytes, BEFORE.length, bytes.length)) for (const path of paths) index.some(path, () => true);
  }
  return index;
}

function usesLayout(index: JsonIndex, text: string, paths: readonly FieldPath[] = PATHS): boolean {
  using spanOf = vi.spyOn(JsonLayout.prototype, 'spanOf');
  repeat(index, text, paths, 1);
  return spanOf.mock.results.filter(({ value }) => value !== undefined).length === paths.length;
}

/** Compares an index that has learned the sample with a new one. Returns whether it has kept its layout. */
function compare(sample: string, paths: readonly FieldPath[], documents: Iterable<Buffer>): boolean {
  const index = repeat(new JsonIndex(), sample, paths, 300);
  const random = new Seeded(sample);
  for (const bytes of documents) {
    const actual = resultOf(index, bytes, paths, random.pick(['', '}', '"}', '1]', ',"a":1}']));
    deepStrictEqual(actual, resultOf(new JsonIndex(), bytes, paths), `${bytes} after ${sample}`);
    repeat(index, sample, paths, 2);
  }
  return usesLayout(index, sample, paths);
}

function* mutationsOf(text: string, noise: Iterable<number>): Generator<Buffer> {
  const bytes = Buffer.from(text);
  for (let at = 0; at <= bytes.length; at++) {
    const [head, tail] = [bytes.subarray(0, at), bytes.subarray(at)];
    yield* [head, Buffer.concat([head, tail.subarray(1)])];
    for (const byte of noise) {
      for (const rest of [tail, tail.subarray(1)]) yield Buffer.concat([head, Buffer.of(byte), rest]);
    }
  }
}

it.each([ORDER, JSON.stringify(JSON.parse(ORDER), null, 1)])(
  'agrees with the general scan on mutations (%#)',
  (text) => {
    const noise = Buffer.from('{}[]",:\\ !#0e\x00\x1f\x7f\x80\xa2\xdc\xff', 'latin1');
    expect(compare(text, PATHS, mutationsOf(text, noise))).toBe(true);
  },
);

it.each(['-10.25', '0', '1234567890.1234', '900719925474099', '"é"', '""', 'false', 'null'])(
  'reads mutations of %s as the general scan does, in a wanted field and in another one',
  (value) => {
    const text = `{"status":${value},"other":[${value}]}`;
    expect(compare(text, PATHS, mutationsOf(text, Buffer.from('-+./039eE",}\\')))).toBe(true);
  },
);

it('agrees with the general scan on generated documents', () => {
  const random = new Seeded('layouts');
  let layouts = 0;
  for (let round = 0; round < 200; round++) {
    const sample = `{"a":${generatedJson(random, 1)},"b":${generatedJson(random, 1)}}`;
    const paths = [1, random.int(4)].map((length) => fieldPath(Array.from({ length }, () => random.pick(STEPS))));
    const documents = Array.from({ length: 50 }, () => generatedBytes(random));
    if (compare(sample, paths, documents)) layouts++;
  }
  expect(layouts).toBeGreaterThan(20);
});

it.each([
  ['equal keys', '{"customer":{"city":1},"status":1,"customer":{},"status":2}', true],
  ['unknown keys and other types', '{"new":{"status":1},"customer":null,"":[1]}', true],
  ['an escape in a wanted key', '{"st\\u0061tus":1}', false],
  ['deep nesting', `{"customer":{"city":${'['.repeat(127)}${']'.repeat(127)}}}`, false],
  ['many values', `{"":[${'0,'.repeat(9_000)}0],"status":[${'0,'.repeat(9_000)}0]}`, false],
])('reads a document with %s', (_, text, isFast) => {
  compare(ORDER, PATHS, [Buffer.from(text)]);
  expect(usesLayout(repeat(new JsonIndex(), ORDER, PATHS, 300), text)).toBe(isFast);
});

it('gives up a layout that keeps missing, and learns the new paths later', () => {
  const index = repeat(new JsonIndex(), ORDER, PATHS, 300);
  const paths = [fieldPath([''])];
  expect(resultOf(index, Buffer.from(ORDER), paths)).toEqual([[-1500]]);
  expect(usesLayout(repeat(index, ORDER, paths, 300), ORDER)).toBe(false);
  expect(usesLayout(repeat(index, ORDER, paths, 3_000), ORDER, paths)).toBe(true);
});

it('accepts exactly the valid UTF-8', () => {
  const index = new JsonIndex();
  for (let lead = 0x80; lead <= 0xff; lead++) {
    for (const second of [0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0]) {
      for (const rest of ['', 'a', '\x80', '\xc0', '\xbf\x80']) {
        const bytes = Buffer.from(`["${String.fromCharCode(lead, second)}${rest}"]`, 'latin1');
        strictEqual(index.read(bytes, 0, bytes.length), isUtf8(bytes), bytes.toString('hex'));
      }
    }
  }
});
