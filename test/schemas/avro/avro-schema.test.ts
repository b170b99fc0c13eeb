/** The Avro format. The conformance suite also compares it with Apache Avro. */
import { expect, it } from 'vitest';
import { parseSchema } from '../../../src/schemas/schema.ts';
import { checkExactCodec, checkMutatedSchemas } from '../support/checks.ts';

const avro = (json: unknown) => parseSchema({ type: 'AVRO', schema: JSON.stringify(json) });
const record = (name: string, ...fields: object[]) => ({ type: 'record', name, fields });
const ORDER = record(
  'shop.Order',
  { name: 'id', type: 'long' },
  { name: 'price', type: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 } },
  { name: 'at', type: { type: 'long', logicalType: 'timestamp-micros' } },
  { name: 'tags', type: { type: 'map', values: ['null', 'string', 'double'] }, default: {} },
  { name: 'next', type: ['null', 'Order'], default: null },
);

it('keeps longs, decimals and timestamps exact', async () => {
  const codec = (await avro(ORDER)).codec();
  const json =
    '{"id":-9223372036854775808,"price":-1.50,"at":"1969-12-31T23:59:59.999999Z","tags":{"a":"é"},"next":null}';
  expect(codec.toJson(codec.fromJson(json))).toBe(json);
  expect(codec.toJson(codec.fromJson(json), 'confluent')).toContain('"price":"ÿj","at":-1,"tags":{"a":{"string":"é"}}');
  expect(() => codec.encode({ id: 1, price: 1, at: 0, next: { id: 2, price: 0.001 } })).toThrow("'next.price': 0.001");
  checkExactCodec(codec);
});

it('stores a referenced type by name', async () => {
  const references = [{ name: 'shop.Order', schema: JSON.stringify(ORDER) }];
  const schema = await parseSchema({ type: 'AVRO', schema: '\ufeff[ {"type":"null"},\r\n"shop.Order" ]', references });
  expect(schema.text()).toBe('["null","shop.Order"]');
  expect(schema.resolvedText()).toContain('"name":"Order","namespace":"shop"');
});

it('names the field that breaks compatibility', async () => {
  const before = await avro(record('R', { name: 'a', type: 'int' }));
  const after = await avro(record('R', { name: 'a', type: 'long' }, { name: 'b', type: ['null', 'int'] }));
  expect(after.incompatibilities(before)).toMatchObject([{ rule: 'READER_FIELD_MISSING_DEFAULT_VALUE', path: 'b' }]);
  expect(before.incompatibilities(after)).toMatchObject([{ rule: 'TYPE_MISMATCH', path: 'a' }]);
});

it('bounds items without bytes and endless recursion', async () => {
  const nulls = (await avro({ type: 'array', items: 'null' })).codec();
  expect(() => nulls.toJson(Buffer.from('feffffff0f00', 'hex'))).toThrow('expands to more than');
  const endless = (await avro(record('R', { name: 'r', type: 'R' }))).codec();
  expect(() => endless.decode(Buffer.alloc(0))).toThrow('nested more than 256');
});

it('handles corrupt schemas', () => checkMutatedSchemas('AVRO', Buffer.from(JSON.stringify(ORDER)), 'utf8'));
