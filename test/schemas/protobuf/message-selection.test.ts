import { expect, it } from 'vitest';
import { AmbiguousMessageError } from '../../../src/schemas/errors.ts';
import { parseSchema } from '../../../src/schemas/schema.ts';

const MAP = 'map<string, int32> counts = 1;';
const GROUP = 'optional group Extra = 100 { optional int32 n = 1; }';
const NESTED = 'message A { optional int32 a = 1; } message B { optional string b = 1; }';
const NUMBER = Buffer.of(8, 7);
const TEXT = Buffer.of(10, 1, 0x61);
const EMPTY = Buffer.alloc(0);

async function selector(schema: string, isRegistered = false) {
  const parsed = await parseSchema({ type: 'PROTOBUF', schema, isRegistered });
  return (indexes: number[], payload: Buffer) => parsed.codec(indexes, payload).name;
}

it.each([
  ['a map', `message M { ${MAP} ${NESTED} }`],
  ['a group', `message M { ${GROUP} ${NESTED} }`],
  ['the group of an extension', `message M { extensions 100; extend M { ${GROUP} } ${NESTED} }`],
])('finds the messages after %s, whether the writer has counted it or not', async (_, schema) => {
  for (const select of [await selector(schema), await selector(schema, true)]) {
    expect([select([0, 1], NUMBER), select([0, 2], TEXT)]).toEqual(['M.A', 'M.B']);
    expect([select([0, 0], NUMBER), select([0, 1], TEXT)]).toEqual(['M.A', 'M.B']);
  }
});

it('counts the group of a top-level extension', async () => {
  const select = await selector(`message M { extensions 100; } extend M { ${GROUP} } ${NESTED}`);
  expect([select([2], NUMBER), select([3], TEXT), select([2], TEXT)]).toEqual(['A', 'B', 'B']);
});

it('needs no payload to decide if the map follows the messages', async () => {
  expect((await selector(`message M { ${NESTED} ${MAP} }`))([0, 1], EMPTY)).toBe('M.B');
});

it('does not guess if the payload fits both messages, or neither', async () => {
  const select = await selector(`message M { ${MAP} ${NESTED} }`);
  expect(() => select([0, 1], EMPTY)).toThrow(AmbiguousMessageError);
  expect(() => select([0, 1], Buffer.of(16, 1))).toThrow(AmbiguousMessageError);
});

it('follows the registered text, except where a group has lost its position', async () => {
  expect((await selector(`message M { ${MAP} ${NESTED} }`, true))([0, 1], EMPTY)).toBe('M.B');
  const select = await selector(`message M { ${GROUP} ${NESTED} }`, true);
  expect(() => select([0, 1], EMPTY)).toThrow(AmbiguousMessageError);
});

it.each([[[0, 3]], [[0, -1]], [[1]]])('rejects the indexes %j', async (indexes) => {
  const select = await selector(`message M { ${MAP} ${NESTED} }`, true);
  expect(() => select(indexes, EMPTY)).toThrow('no message at the indexes');
});
