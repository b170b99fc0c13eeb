import { expect, it } from 'vitest';
import { deserializerOf } from '../../../src/admin/records/deserializers.ts';

it.each([
  [0.1, '0.1', '0.1'],
  [3, '3.0', '3.0'],
  [-0, '-0.0', '-0.0'],
  [1e7, '1.0E7', '1.0E7'],
  [0.0001, '1.0E-4', '1.0E-4'],
  [16_777_216, '1.6777216E7', '1.6777216E7'],
  [1 / 3, '0.33333334', '0.3333333333333333'],
  [Number.NaN, 'NaN', 'NaN'],
  [-1 / 0, '-Infinity', '-Infinity'],
])('prints %d as Java does, as a float and as a double', (value, float, double) => {
  const bytes = Buffer.alloc(12);
  bytes.writeFloatBE(value);
  bytes.writeDoubleBE(value, 4);
  expect(deserializerOf('FloatDeserializer')?.(bytes.subarray(0, 4))).toBe(float);
  expect(deserializerOf('DoubleDeserializer')?.(bytes.subarray(4))).toBe(double);
});

it.each([
  ['BytesDeserializer', 'a\\n\té', 'a\\x5Cn\\x09\\xC3\\xA9'],
  ['UUIDDeserializer', '1B4E28BA-2FA1-11D2-883F-0016D3CCA427', '1b4e28ba-2fa1-11d2-883f-0016d3cca427'],
  ['UUIDDeserializer', '1-2-3-4-5', '00000001-0002-0003-0004-000000000005'],
  ['BooleanDeserializer', '\u0001', 'true'],
])('%s prints %j as Java does', (name, text, printed) => {
  expect(deserializerOf(name)?.(Buffer.from(text))).toBe(printed);
});

it.each([
  ['UUIDDeserializer', 'order 7', 'Error parsing data into UUID'],
  ['BooleanDeserializer', 'x', 'Unexpected byte received by BooleanDeserializer: 120'],
  ['DoubleDeserializer', 'x', 'Size of data received by Deserializer is not 8'],
])('%s rejects %s', (name, text, kafkaMessage) => {
  expect(() => deserializerOf(name)?.(Buffer.from(text))).toThrow(expect.objectContaining({ kafkaMessage }));
});
