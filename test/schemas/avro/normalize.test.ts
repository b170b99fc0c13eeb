/** The expected texts are those of Confluent's registry 8.3. */
import { expect, it } from 'vitest';
import { parseSchema } from '../../../src/schemas/schema.ts';

const parse = (schema: string) => parseSchema({ type: 'AVRO', schema });
const withField = (type: string, value?: string) =>
  `{"type":"record","name":"R","fields":[{"name":"f","type":${type}${value ? `,"default":${value}` : ''}}]}`;

it.each([
  ['"double"', '0', '0.0'],
  ['"float"', '16777217', '1.6777216E7'],
  ['"long"', '9007199254740993', '9007199254740993'],
  ['["double","null"]', '1', '1.0'],
  ['["int","double"]', '1', '1'],
  ['{"type":"array","items":"double"}', '[1,2]', '[1.0,2.0]'],
  ['{"type":"map","values":"float"}', '{"b":1,"a":0.1}', '{"a":0.1,"b":1.0}'],
  ['{"type":"record","name":"I","fields":[{"name":"z","type":"double"}]}', '{"z":1}', '{"z":1.0}'],
])('writes a default of type %s as that type', async (type, given, normalized) => {
  const schema = await parse(withField(type, given));
  expect([schema.text(), schema.normalizedText()]).toEqual([withField(type, given), withField(type, normalized)]);
});

it.each([
  [
    '{"type":"bytes","a":1,"scale":0,"precision":4,"logicalType":"decimal"}',
    '{"type":"bytes","logicalType":"decimal","precision":4,"a":1,"scale":0}',
  ],
  ['{"type":"string","logicalType":"date","a":1}', '{"type":"string","a":1,"logicalType":"date"}'],
  [
    '{"type":"error","name":"R","doc":"","fields":[],"aliases":["n.a","Z"]}',
    '{"type":"record","name":"R","fields":[],"aliases":["Z","n.a"]}',
  ],
])('normalizes %s', async (given, normalized) => {
  expect((await parse(given)).normalizedText()).toBe(normalized);
});

it('keeps a default that Confluent loses, but ignores it in a lookup', async () => {
  const [given, stored] = [
    await parse(withField('["null","string"]', '"x"')),
    await parse(withField('["null","string"]')),
  ];
  expect(given.normalizedText()).toContain('"default":"x"');
  for (const isNormalized of [true, false]) {
    const form = { isNormalized, isResolved: false, isLossy: true };
    expect(given.lookupText(form) === stored.lookupText(form)).toBe(isNormalized);
  }
});
