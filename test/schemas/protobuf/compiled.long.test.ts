import { inspect } from 'node:util';
import protobuf from 'protobufjs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { parseRecordJson } from '../../../src/schemas/json.ts';
import { PayloadReader } from '../../../src/schemas/payload-reader.ts';
import { Program, USES_BEFORE_COMPILING } from '../../../src/schemas/program.ts';
import { compileDecoder } from '../../../src/schemas/protobuf/compiled/decoder.ts';
import { compileEncoder } from '../../../src/schemas/protobuf/compiled/encoder.ts';
import { decodeValue, JsonRenderer } from '../../../src/schemas/protobuf/decoder.ts';
import { Encoder } from '../../../src/schemas/protobuf/encoder.ts';
import { Linker } from '../../../src/schemas/protobuf/linker.ts';
import { type ProtobufCodec, parse } from '../../../src/schemas/protobuf/protobuf-schema.ts';
import { SCALARS } from '../../../src/schemas/protobuf/syntax.ts';
import { migratedToEdition, protobufPair } from '../support/protobuf-pairs.ts';

const SEEDS = Array.from({ length: 90 }, (_, seed) => seed);
const ODD_VALUES: readonly unknown[] = [
  ...[0, 7, 14, 28, 31, 32, 35, 49, 52, 53, 63, 64, 128].flatMap((bits) => [
    2 ** bits,
    2 ** bits - 1,
    -(2 ** bits),
    -(2 ** bits) - 1,
  ]),
  ...[
    -0,
    0.1,
    1e-60,
    -1e-60,
    Number.NaN,
    Number.POSITIVE_INFINITY,
    0n,
    2n ** 63n - 1n,
    -(2n ** 63n),
    true,
    false,
    null,
    undefined,
  ],
  ...['', '0', '12', 'B', '\ud800', '\ufeffa', 'é'.repeat(64), 'a'.repeat(128), '語'.repeat(6000), '1.5s'],
  ...['2024-02-29T23:59:59.5Z', '2023-02-29T00:00:00Z', '0001-01-01T00:00:00.000000001Z', '2024-05-17T09:30:00+02:00'],
  ...[0, -1, 1_715_938_200_123, 1e15, -1e14, Number.NaN].map((ms) => new Date(ms)),
  ...[
    Buffer.alloc(0),
    Buffer.alloc(200),
    [],
    {},
    { seconds: 1 },
    new Map([
      ['2', 1],
      ['1', 0],
    ]),
    Object.create({ one: 1 }),
  ],
];

const codecOf = (schema: string) => parse(schema, new Map(), false).codec() as ProtobufCodec;
const generated = (seed: number) =>
  seed % 3 === 0 ? migratedToEdition(protobufPair(seed)[0], seed) : protobufPair(seed)[0];
/** Unlike `toEqual`, this shows the order of keys. */
const shown = (value: unknown) =>
  inspect(value, { depth: null, maxArrayLength: null, breakLength: Number.POSITIVE_INFINITY });

/** Returns compiled functions that compare each of their results with that of the general codec. */
function checked(schema: string) {
  const { type, sample } = codecOf(schema);
  const linker = new Linker(true, false);
  linker.types.set(type.fullName, type);
  const readable = new JsonRenderer(linker, 'readable');
  const [encode, decode] = [compileEncoder(type, linker), compileDecoder(type, readable)];
  return {
    type,
    sample: (random: Seeded) => parseRecordJson(sample(random, 1_715_938_200_123)),
    encode(value: unknown) {
      const payload = encode?.(value);
      if (payload !== undefined)
        expect(payload.toString('hex'), schema).toBe(new Encoder(linker).message(type, value).toString('hex'));
      return payload as Buffer;
    },
    decode(payload: Buffer) {
      const value = decode?.(Buffer.concat([Buffer.of(255), payload]), 1);
      if (value !== undefined)
        expect(shown(value), schema).toBe(shown(decodeValue(type, new PayloadReader(payload), readable)));
      return value;
    },
  };
}

function hot(schema: string): ProtobufCodec {
  const codec = codecOf(schema);
  for (let use = 0; use <= USES_BEFORE_COMPILING; use++) codec.decode(codec.encode({}));
  return codec;
}

describe('a compiled Protobuf codec', () => {
  it('agrees with the general codec on generated, truncated, mutated and concatenated records', () => {
    for (const seed of SEEDS) {
      const [{ sample, encode, decode }, random] = [checked(generated(seed)), new Seeded(`${seed}`)];
      const payload = encode(sample(random));
      expect(encode(decode(payload)), `seed ${seed}`).toHaveLength(payload.length);
      decode(Buffer.concat([payload, encode(sample(random))]));
      for (let at = 0; at < Math.min(payload.length, 60); at++) {
        decode(payload.subarray(0, at));
        decode(Buffer.from(payload).fill(random.int(256), at, at + 1));
      }
    }
  });

  it('exchanges generated records with protobufjs', () => {
    for (const seed of SEEDS) {
      const schema = generated(seed);
      const { type, sample, encode, decode } = checked(schema);
      const { root, imports = [] } = protobuf.parse(schema, { keepCase: true });
      for (const path of imports) root.addJSON(protobuf.common.get(path)?.nested ?? {});
      const rival = root.resolveAll().lookupType(type.fullName);
      const payload = encode(sample(new Seeded(`${seed}`)));
      const copy = rival.fromObject(rival.toObject(rival.decode(payload), { longs: String }));
      expect(decode(Buffer.from(rival.encode(copy).finish())), schema).toEqual(codecOf(schema).decode(payload));
    }
  });

  const wellKnown = ['Timestamp', 'Duration', 'Value', 'BytesValue', 'Any'].map((name) => `google.protobuf.${name}`);
  it.each([...Object.keys(SCALARS), 'Open', 'Closed', 'M', ...wellKnown])(
    'treats boundary values and wrong types for %s as the general codec does',
    (type) => {
      const imports = ['timestamp', 'duration', 'struct', 'wrappers', 'any'].map(
        (name) => `import "google/protobuf/${name}.proto";`,
      );
      const implicit = type in SCALARS || type === 'Open' ? '[features.field_presence = IMPLICIT]' : '';
      const { encode, decode } =
        checked(`edition = "2023"; ${imports.join('')} option features.message_encoding = DELIMITED;
      message M { ${type} one = 1 ${implicit}; repeated ${type} many = 536870911; map<string, ${type}> map = 3; oneof o { ${type} set = 16; } }
      enum Open { A = 0; B = -1; } enum Closed { option features.enum_type = CLOSED; C = 1; }`);
      const records = [...ODD_VALUES, { '@type': 'x/M' }].flatMap((x) => [
        { one: x },
        { many: [x, x] },
        { map: { x } },
        { map: x },
        { set: x },
      ]);
      const decoded = records.flatMap((record) => encode(record) ?? []).filter(decode);
      expect(decoded.length).toBeGreaterThan(10);
      expect(decode(Buffer.of(26, 0))).toBeDefined();
    },
  );

  it.each([100, 600])('handles a message with %i fields', (count) => {
    const fields = Array.from({ length: count }, (_, i) => `int32 f_${i} = ${i + 1};`);
    const { encode, decode } = checked(`edition = "2023"; message M { ${fields.join('')} }`);
    expect(decode(encode({ f_99: 1, f7: 2 }))).toEqual({ f_7: 2, f_99: 1 });
  });

  it('keeps names as data', () => {
    const { encode, decode } =
      checked(`syntax = "proto3"; message M { optional M __proto__ = 1; optional int32 constructor = 2;
      map<string, M> toString = 3 [json_name = "\\"+x+'\\u2028"]; }`);
    const value = decode(encode(JSON.parse(`{"__proto__":{"constructor":1},"\\"+x+'\u2028":{"__proto__":{}}}`)));
    expect(JSON.stringify(value)).toBe(
      '{"__proto__":{"constructor":1,"toString":{}},"toString":{"__proto__":{"toString":{}}}}',
    );
  });

  it('keeps the errors and limits of the general codec', () => {
    const codec = hot(
      `syntax = "proto3"; message M { repeated M all = 1; int32 a_b = 2; oneof o { bool x = 3; bool y = 4; } bool ${'n'.repeat(900)} = 5; }`,
    );
    const cycle = { all: [] as unknown[] };
    cycle.all.push(cycle);
    expect(() => codec.encode(cycle)).toThrow('nested more than 256 levels');
    expect(() => codec.encode({ all: [{ a_b: 'x' }] })).toThrow(/all\[0\]\.a_b.*expected an integer/);
    expect(() => codec.encode({ a_b: 1, aB: 1 })).toThrow('given twice');
    expect(() => codec.encode({ x: true, y: true })).toThrow('same oneof');
    expect(() => codec.encode({ z: 1 })).toThrow('no such field');
    expect(() => codec.decode(Buffer.alloc(40_000, '0a00', 'hex'))).toThrow('expands to more than');
  });

  it.each([
    [Promise.resolve({}), 'found a Promise'],
    [{ any: Promise.resolve({}) }, 'found a Promise'],
    [{ json: new Set([1]) }, 'found a Set'],
    [{ list: [new ArrayBuffer(1)] }, 'found an ArrayBuffer'],
    [{ list: [null] }, 'found null'],
    [{ list: [undefined] }, 'found undefined'],
    [{ map: { a: null } }, 'found null'],
  ])('rejects %o instead of writing an empty value', (value, problem) => {
    const imports = ['any', 'struct', 'wrappers'].map((name) => `import "google/protobuf/${name}.proto";`);
    const codec = hot(`syntax = "proto3"; package google.protobuf.test; ${imports.join('')}
      message M { Any any = 1; Value json = 2; repeated BytesValue list = 3; map<string, Int32Value> map = 4; }`);
    expect(() => codec.encode(value)).toThrow(problem);
  });

  it('accepts a wrapper without a value in an Any', () => {
    const codec = hot(`syntax = "proto3"; import "google/protobuf/any.proto"; import "google/protobuf/wrappers.proto";
      message M { google.protobuf.Any any = 1; }`);
    const any = { '@type': 'x/google.protobuf.Int32Value' };
    expect(codec.decode(codec.encode({ any }))).toEqual({ any: { ...any, value: 0 } });
  });

  it('stops compiling when many messages share a large type', () => {
    const link = vi.spyOn(Program.prototype, 'link');
    onTestFinished(() => link.mockRestore());
    const roots = Array.from({ length: 40 }, (_, i) => `message M${i} { Large large = 1; }`);
    const fields = Array.from({ length: 400 }, (_, i) => `int32 f${i} = ${i + 1};`);
    const schema = parse(`edition = "2023"; ${roots.join('')} message Large { ${fields.join('')} }`, new Map(), false);
    for (const i of roots.keys()) {
      for (let use = 0; use < USES_BEFORE_COMPILING; use++) schema.codec([i]).decode(Buffer.of());
      expect(schema.codec([i]).decode(Buffer.of(10, 2, 8, i))).toEqual({ large: { f0: i } });
    }
    expect(link).toHaveBeenCalledTimes(19);
  });

  it('shares no memory between records, even if a getter encodes one', () => {
    const codec = hot('syntax = "proto3"; message M { bytes data = 1; M inner = 2; }');
    const payload = codec.encode({
      data: Buffer.of(1),
      inner: {
        get data() {
          return codec.encode({ data: Buffer.of(2) });
        },
      },
    });
    codec.encode({ data: Buffer.alloc(20) });
    const value = codec.decode(payload);
    payload.fill(0);
    expect(value).toEqual({ data: Buffer.of(1), inner: { data: Buffer.of(10, 1, 2) } });
  });
});
