/** The Protobuf format, as text and as descriptors. */
import { expect, it } from 'vitest';
import { decodeMessageIndexes, encodeMessageIndexes } from '../../../src/schemas/protobuf/message-indexes.ts';
import { descriptorSetSource, protoFileSource } from '../../../src/schemas/protobuf/sources.ts';
import { parseSchema } from '../../../src/schemas/schema.ts';
import { checkExactCodec, checkMutatedSchemas } from '../support/checks.ts';

const proto = (schema: string) => parseSchema({ type: 'PROTOBUF', schema });
const ORDER = `syntax = "proto3"; package shop; // A comment.
import "google/protobuf/timestamp.proto"; import "confluent/type/decimal.proto"; import "google/protobuf/any.proto";
message Order { uint64 order_id = 1; confluent.type.Decimal price = 2; google.protobuf.Timestamp at = 3;
  map<string, Line> lines = 4; oneof extra { string note = 5; google.protobuf.Any any = 6; }
  message Line { repeated sint32 counts = 1; } }`;

it('gives text and descriptor the same stored text', async () => {
  const schema = await proto('\ufeffsyntax="proto3";\r\nmessage A{/* b */int32 a=1;}');
  expect(schema.text()).toBe('syntax = "proto3";\n\nmessage A {\n  int32 a = 1;\n}\n');
  expect((await proto(schema.serialized())).text()).toBe(schema.text());
  const order = await proto(ORDER);
  expect((await proto(order.serialized())).normalizedText()).toBe(order.normalizedText());
});

it('keeps integers, decimals and timestamps exact', async () => {
  const codec = (await proto(ORDER)).codec();
  const json =
    '{"order_id":18446744073709551615,"price":1.50,"at":"2024-05-17T09:30:00.000001Z","lines":{},' +
    '"any":{"@type":"x/shop.Order.Line","counts":[-1]}}';
  expect(codec.toJson(codec.fromJson(json))).toBe(json);
  expect(codec.toJson(codec.fromJson(json), 'confluent')).toContain('"orderId":"18446744073709551615"');
  expect(() => codec.fromJson('{"lines":{"a":{"counts":[1,"x"]}}}')).toThrow("field 'lines.a.counts[1]': expected");
  checkExactCodec(codec);
});

it('selects a message by its indexes', async () => {
  const schema = await proto(ORDER);
  const bytes = encodeMessageIndexes(schema.codec('Order.Line').messageIndexes ?? []);
  expect(bytes.toString('hex')).toBe('040000');
  expect(schema.codec(decodeMessageIndexes(bytes, 0).indexes).name).toBe('shop.Order.Line');
});

it('reads imported files and descriptor sets', async () => {
  const source = protoFileSource('import "a.proto"; message M { optional shop.Order o = 1; }', () => ORDER);
  expect((await parseSchema(source)).codec().toJson(Buffer.of(10, 2, 8, 7))).toBe('{"o":{"order_id":7,"lines":{}}}');
  const file = Buffer.from((await proto('message A {}')).serialized(), 'base64');
  const set = Buffer.concat([Buffer.of(10, file.length), file]);
  expect((await parseSchema(descriptorSetSource(set, 'A'))).name).toBe('A');
});

it('names the field that breaks compatibility', async () => {
  const after = await proto(ORDER.replace('sint32', 'float').replace('uint64', 'int32'));
  expect(after.incompatibilities(await proto(ORDER))).toMatchObject([{ path: 'Order.Line.counts' }]);
});

it('handles corrupt text and descriptors', async () => {
  await checkMutatedSchemas('PROTOBUF', Buffer.from(ORDER), 'utf8');
  await checkMutatedSchemas('PROTOBUF', Buffer.from((await proto(ORDER)).serialized(), 'base64'), 'base64');
  await expect(proto('message A {'.repeat(1000))).rejects.toThrow('nested more than 32');
});

it('reads and writes extensions, including groups', async () => {
  const schema = await proto(`package p; message M { optional int32 a = 1; extensions 10 to 20; }
    extend M { optional group Extra = 10 { optional int32 n = 1; } repeated string tags = 11; optional int32 unset = 12; }`);
  const [json, payload] = ['{"a":1,"[p.extra]":{"n":2},"[p.tags]":["x"]}', Buffer.from('0801530802545a0178', 'hex')];
  expect(schema.codec().toJson(payload)).toBe(json);
  expect(schema.codec().decode(payload)).toEqual(JSON.parse(json));
  expect(schema.codec().fromJson(json)).toEqual(payload);
  expect(schema.codec().toJson(payload, 'confluent')).toBe('{"a":1}');
});
