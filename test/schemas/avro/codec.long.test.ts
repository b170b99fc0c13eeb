/** The compiled Avro codecs must behave exactly like the general code, and agree with avsc. */
import assert from 'node:assert';
import avsc from 'avsc';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { avroCodec } from '../../../src/schemas/avro/codec.ts';
import { compileEncoder } from '../../../src/schemas/avro/compiled-encoder.ts';
import { AvroParser } from '../../../src/schemas/avro/parser.ts';
import { SchemaDataError } from '../../../src/schemas/errors.ts';
import { parseRecordJson } from '../../../src/schemas/json.ts';
import { USES_BEFORE_COMPILING } from '../../../src/schemas/program.ts';
import type { Codec } from '../../../src/schemas/schema.ts';
import { avroRecord } from '../../support/schema-registry.ts';
import { avroPair } from '../support/avro-pairs.ts';
import { forGenerated, mutations } from '../support/checks.ts';

const PREFIX = Buffer.from([0, 0, 0, 0, 9]);
const INTEGERS = [6, 13, 27, 31, 48, 52, 53].flatMap((bits) =>
  [-1, 0, 1].flatMap((n) => [2 ** bits + n, n - 2 ** bits]),
);
const ODD_VALUES = [
  ...[
    undefined,
    null,
    true,
    -0,
    1.5,
    1e39,
    Number.NaN,
    2 ** 31,
    2 ** 53,
    7n,
    'A',
    '12',
    '0x01',
    '\ud800',
    '2024-05-17',
  ],
  ...[[], [1], {}, { int: 1 }, { null: null }, { map: {} }, { string: 'a', b: undefined }, new Map([['long', 1]])],
  ...[new Date(5), new Date(Number.NaN), Buffer.from('a'), Object.create({ f0: 1 }), Object.create(null), () => 1],
];

function outcome(work: () => unknown): unknown {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof SchemaDataError)) throw error;
    return error.message;
  }
}

function setUp(schema: string) {
  const root = new AvroParser(false).parse(schema);
  const cold = () => avroCodec(root, root);
  const hot = cold();
  const sample = (seed: number) => hot.sample(new Seeded(String(seed)), 1_715_938_200_000);
  const json = sample(0);
  for (let i = 0; i < USES_BEFORE_COMPILING; i++) hot.encode(hot.decode(hot.fromJson(json)));
  const same = (use: (codec: Codec) => unknown) =>
    assert.deepStrictEqual(
      outcome(() => use(hot)),
      outcome(() => use(cold())),
    );
  return { root, hot, cold, sample, same };
}

/** Replaces a random part of a value, and reverses the order of the properties on the way. */
function disturbed(value: unknown, random: Seeded): unknown {
  const isContainer = Array.isArray(value) || value?.constructor === Object;
  if (!isContainer || random.int(6) === 0) return ODD_VALUES[random.int(ODD_VALUES.length)];
  const entries = Object.entries(value as object);
  const at = random.int(entries.length + 1);
  entries[at] = [entries[at]?.[0] ?? 'extra', disturbed(entries[at]?.[1], random)];
  return Array.isArray(value) ? entries.map(([, item]) => item) : Object.fromEntries(entries.reverse());
}

it('gives the results and errors of the general code for generated schemas', () =>
  forGenerated(avroPair, async (schema) => {
    const { root, hot, cold, sample, same } = setUp(schema);
    const [fromValue, fromJson] = [compileEncoder(root, 'values'), compileEncoder(root, 'json')];
    const random = new Seeded(schema);
    for (let seed = 0; seed < 5; seed++) {
      const payload = cold().fromJson(sample(seed));
      const value = cold().decode(payload);
      // An encoder that always gave up would pass the other checks.
      if (root.kind !== 'bytes') {
        assert.deepStrictEqual(fromValue?.(value, PREFIX), cold().encodeAfter?.(PREFIX, value));
        assert.deepStrictEqual(fromJson?.(parseRecordJson(sample(seed))), payload);
      }
      for (const bytes of [payload, ...mutations(payload, 8)]) {
        const framed = outcome(() => hot.decodeFrom?.(Buffer.concat([PREFIX, bytes]), PREFIX.length));
        assert.deepStrictEqual(
          framed,
          outcome(() => cold().decode(bytes)),
        );
        const odd = disturbed(value, random);
        same((codec) => codec.encode(odd));
        same((codec) => codec.fromJson(JSON.stringify(odd, (_, each) => (typeof each === 'bigint' ? 1 : each)) ?? '1'));
      }
    }
  }));

it('chooses the same branch as the general code for every pair of types', () => {
  const types = [
    ...['null', 'boolean', 'int', 'float', 'double', 'string'].map((name) => `"${name}"`),
    '{"type":"long","logicalType":"timestamp-millis"}',
    '{"type":"bytes","logicalType":"decimal","precision":4,"scale":1}',
    '{"type":"enum","name":"E","symbols":["A"]}',
    '{"type":"map","values":["null","int"]}',
    avroRecord('R', 'int:int=2', 'f0:int=3'),
  ];
  for (const [i, first] of types.entries()) {
    for (const second of types.slice(0, i)) {
      const { same } = setUp(`[${first},${second}]`);
      for (const value of ODD_VALUES) same((codec) => codec.encode(value));
    }
  }
});

it('keeps integers exact at the size boundaries', () => {
  const { hot, cold } = setUp('"long"');
  for (const value of INTEGERS) {
    expect(hot.encode(value)).toEqual(cold().encode(value));
    expect(hot.decode(hot.encode(value))).toBe(Number.isSafeInteger(value) ? value : BigInt(value));
  }
});

it('agrees with avsc on strings at the size boundaries', () => {
  const { hot } = setUp('"string"');
  for (const length of [0, 1, 12, 16, 17, 22, 24, 25, 32, 63, 64, 4096, 8191, 8192]) {
    for (const text of ['a', 'é', '配', '🎉', '\ud800'].map((unit) => unit.repeat(length))) {
      const payload = avsc.Type.forSchema('string').toBuffer(text.toWellFormed());
      assert.deepStrictEqual(hot.encode(text), payload);
      expect(hot.decode(payload)).toBe(text.toWellFormed());
    }
  }
});

it('treats any field name as text, and reads only own properties', () => {
  const names = ['__proto__', 'constructor', 'toString', '"}; throw 1; //', '\u2028', '1'];
  const { hot } = setUp(avroRecord('R', ...names.map((name) => `${name}:int=0`)));
  const value = Object.fromEntries(names.map((name, i) => [name, i + 1]));
  assert.deepStrictEqual(hot.decode(hot.encode(value)), value);
  expect(hot.encode({})).toEqual(Buffer.alloc(names.length));
});

it.each([avroRecord('R', 'a:int=0'), '["null",{"type":"map","values":"int"}]'])(
  'does not write a Promise as an empty %s',
  (schema) => {
    expect(() => setUp(schema).hot.encode(Promise.resolve({ a: 1 }))).toThrow('found a Promise; await it');
  },
);

it('returns independent buffers, also to a getter that encodes', () => {
  const { hot } = setUp(avroRecord('R', 'a:bytes'));
  const first = hot.encode({
    get a() {
      return hot.encode({ a: '0x07' });
    },
  });
  hot.encode({ a: '0xffffff' });
  expect([...first]).toEqual([4, 2, 7]);
});

it('writes small, large and invalid defaults like the general code', () => {
  const fields = [
    { name: 'small', type: ['bytes', 'string'], default: '0x' },
    { name: 'large', type: { type: 'array', items: 'int' }, default: Array(100).fill(1) },
    { name: 'invalid', type: 'int', default: 'x' },
  ];
  const { root, cold, same } = setUp(JSON.stringify({ type: 'record', name: 'R', fields }));
  const encode = compileEncoder(root, 'values');
  for (const invalid of [1, 2]) expect(encode?.({ invalid })).toEqual(cold().encode({ invalid }));
  same((codec) => codec.encode({}));
});

it('keeps the limits on nesting and expansion', () => {
  const { hot, same } = setUp('{"type":"record","name":"R","fields":[{"name":"next","type":["null","R"]}]}');
  const list = (depth: number): unknown => (depth === 0 ? null : { next: list(depth - 1) });
  same((codec) => codec.encode(list(256)));
  expect(() => hot.encode(list(257))).toThrow('nested more than 256 levels');
  expect(() => hot.decode(Buffer.alloc(300, 2))).toThrow('nested more than 256 levels');
  expect(() => setUp('{"type":"array","items":"null"}').hot.decode(Buffer.from('feffffff0f00', 'hex'))).toThrow(
    'expands',
  );
});

it('works if code generation is disallowed', () => {
  const construct = vi.fn(() => {
    throw new EvalError('disallowed');
  });
  vi.stubGlobal('Function', new Proxy(Function, { construct }));
  onTestFinished(() => void vi.unstubAllGlobals());
  const { hot } = setUp(avroRecord('R', 'a:int'));
  expect(hot.decode(hot.encode({ a: 1 }))).toEqual({ a: 1 });
  expect(construct).toHaveBeenCalledTimes(2);
});
