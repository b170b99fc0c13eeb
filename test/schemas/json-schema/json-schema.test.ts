/** The JSON Schema format. */
import { expect, it } from 'vitest';
import { parseSchema } from '../../../src/schemas/schema.ts';
import { checkExactCodec, checkMutatedSchemas } from '../support/checks.ts';

const parse = (json: unknown) => parseSchema({ type: 'JSON', schema: JSON.stringify(json) });
const ORDER = {
  type: 'object',
  properties: {
    sku: { type: 'string', pattern: '^[A-Z]{3}-\\d{4}$' },
    price: { type: 'number', multipleOf: 0.01, maximum: 50 },
    parts: { type: 'array', items: { oneOf: [{ type: 'null' }, { $ref: '#' }] } },
  },
  required: ['sku'],
};

it('validates records and names the field at fault', async () => {
  const codec = (await parse(ORDER)).codec();
  expect(() => codec.encode({ sku: 'ABC-1234', parts: [{ price: 0.07 }] })).toThrow("field 'parts[0].sku': missing");
  checkExactCodec(codec);
});

it('explains why an optional property cannot be added to an open object', async () => {
  const before = await parse(ORDER);
  const after = await parse({ ...ORDER, properties: { ...ORDER.properties, note: { type: 'string' } } });
  expect(after.incompatibilities(before)[0]?.message).toMatch(/^property 'note' was added.*LENIENT/);
  expect(after.incompatibilities(before, { lenient: true })).toEqual([]);
  expect(before.incompatibilities(after)).toEqual([]);
});

it('bounds exponential references and patterns, and fetches nothing', async () => {
  const level = (i: number) => ({ allOf: [{ $ref: `#/levels/${i + 1}` }, { $ref: `#/levels/${i + 1}` }] });
  const schema = await parse({ $ref: '#/levels/0', levels: [...Array.from({ length: 60 }, (_, i) => level(i)), {}] });
  expect(schema.incompatibilities(schema)).toEqual([]);
  expect(() => schema.codec().sample({ int: () => 0 }, 0)).toThrow('takes more than 1000000 steps');
  const slow = (await parse({ pattern: '^(a+)+$' })).codec();
  expect(() => slow.encode(`${'a'.repeat(100)}!`)).toThrow('does not match');
  await expect(parse({ $ref: 'https://example.invalid/a.json' })).rejects.toThrow('add a reference');
});

it('handles corrupt schemas', () => checkMutatedSchemas('JSON', Buffer.from(JSON.stringify(ORDER)), 'utf8'));
