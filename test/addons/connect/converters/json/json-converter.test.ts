import { describe, expect, it } from 'vitest';
import { DataError } from '../../../../../src/addons/connect/data/data-error.ts';
import { structOf } from '../../../../../src/addons/connect/data/fields.ts';
import type { TypedValue } from '../../../../../src/addons/connect/data/record.ts';
import { decimalSchema, OPTIONAL, REQUIRED } from '../../../../../src/addons/connect/data/schema-builders.ts';
import { Decimal, type Value } from '../../../../../src/addons/connect/data/value.ts';
import type { Properties } from '../../../../../src/addons/connect/plugin/plugin.ts';
import { Seeded } from '../../../../../src/base/seeded.ts';
import { createConverter, structWith } from '../../support/data-plugins.ts';
import { randomSchema, randomValue } from '../../support/generated-data.ts';

const PLAIN = { 'schemas.enable': 'false' };
const encode = async (typed: TypedValue, config: Properties = {}) =>
  String(await (await createConverter('Json', config)).encode('t', typed));
const decode = async (text: string, config: Properties = {}) =>
  (await createConverter('Json', config)).decode('t', Buffer.from(text));
const envelope = (type: string, payload: string): string => `{"schema":{"type":"${type}"},"payload":${payload}}`;

describe('JsonConverter', () => {
  const schema = structWith({
    id: REQUIRED.int64,
    price: decimalSchema(2),
    note: { ...OPTIONAL.string, defaultValue: '😀\x1f' },
  });
  const row = { schema, value: structOf(schema, { id: 2n ** 63n - 1n, price: new Decimal(1234n, 2) }) };

  it("writes Java's bytes", async () => {
    expect(await encode(row, PLAIN)).toBe('{"id":9223372036854775807,"price":"BNI=","note":"\\uD83D\\uDE00\\u001F"}');
    expect(await encode(row, { ...PLAIN, 'decimal.format': 'numeric', 'replace.null.with.default': 'false' })).toBe(
      '{"id":9223372036854775807,"price":12.34,"note":null}',
    );
    expect(await encode({ schema: REQUIRED.float64, value: 1e7 })).toBe(
      '{"schema":{"type":"double","optional":false},"payload":1.0E7}',
    );
  });

  it('writes repeated, changed and reused values of consecutive records', async () => {
    const converter = await createConverter('Json', PLAIN);
    const schema = structWith({ text: OPTIONAL.string, zero: REQUIRED.float64, bytes: REQUIRED.bytes });
    const bytes = Buffer.alloc(1);
    const long = 'x'.repeat(300);
    for (const [index, text] of ['a"\\\n', 'a"\\\n', long, long, 'a"\\\n', null, null, 'b', 'b', 'b'].entries()) {
      const zero = index % 2 === 0 ? 0 : -0;
      bytes[0] = index;
      const encoded = await converter.encode('t', { schema, value: structOf(schema, { text, zero, bytes }) });
      expect(JSON.parse(String(encoded))).toEqual({ text, zero, bytes: bytes.toString('base64') });
    }
  });

  it('gives an omitted or required field its default, even if nulls are kept', async () => {
    const converter = await createConverter('Json', { 'replace.null.with.default': 'false' });
    const fields = ['omitted', 'required', 'kept'].map((field) => ({
      field,
      type: 'int32',
      optional: field !== 'required',
      default: 7,
    }));
    const json = JSON.stringify({ schema: { type: 'struct', fields }, payload: { required: null, kept: null } });
    expect(await converter.decode('t', Buffer.from(json))).toMatchObject({ value: { values: [7, 7, null] } });
  });

  it('reads what it writes, and rejects truncated or mutated records as bad data', async () => {
    const converter = await createConverter('Json', {
      'replace.null.with.default': 'false',
      'schemas.cache.size': '5',
    });
    for (let seed = 0; seed < 80; seed++) {
      const random = new Seeded(`json ${seed}`);
      const schema = randomSchema(random, { depth: 2 });
      const bytes = Buffer.from(
        (await converter.encode('t', { schema, value: randomValue(random, schema) })) as Uint8Array,
      );
      const again = await converter.encode('t', await converter.decode('t', bytes));
      // The order of a map may differ, and a negative zero loses its sign.
      expect(String(again).replaceAll('-0.0', '0.0').length, `seed ${seed}`).toBe(
        String(bytes).replaceAll('-0.0', '0.0').length,
      );
      expect(() => converter.decode('t', bytes.subarray(0, random.int(bytes.length)))).toThrow(DataError);
      bytes[random.int(bytes.length)] = random.int(128);
      await (async () => converter.decode('t', bytes))().catch((error) =>
        expect(error, `seed ${seed}`).toBeInstanceOf(DataError),
      );
    }
  });

  it('returns one schema object for records with the same schema', async () => {
    const converter = await createConverter('Json');
    const texts = [
      envelope('int8', '1'),
      envelope('string', '"a"'),
      envelope('int8', '2'),
      ` ${envelope('int8', '3')}`,
    ];
    const read = texts.map((text) => converter.decode('t', Buffer.from(text)) as TypedValue);
    expect(read.map(({ value }) => value)).toEqual([1, 'a', 2, 3]);
    expect(new Set(read.map(({ schema }) => schema)).size).toBe(2);
    expect(() => converter.decode('t', Buffer.from(envelope('int8', '1,"x":2')))).toThrow('set schemas.enable=false');
  });

  it('takes the schema from schema.content', async () => {
    expect((await decode('7', { 'schema.content': '{"type":"int16"}' })).value).toBe(7);
    await expect(decode('7', { 'schema.content': '{"type":"short"}' })).rejects.toThrow("unknown schema type 'short'");
  });

  it.each([
    [envelope('int8', '300'), 'outside the range of an int8'],
    [envelope('int32', '"7"'), 'expected an int32, found a JSON string'],
    [envelope('int64', '1.5'), 'a number with a fraction'],
    [envelope('string', '7'), 'expected a string, found a JSON number'],
    [`${envelope('int8', '1')} x`, 'expected the end of the text'],
    ['['.repeat(100_000), 'nested more than 256 levels deep'],
  ])('rejects what Java would alter: %#', async (text, message) => {
    await expect(decode(text)).rejects.toThrow(message);
  });

  it('limits the absent fields of each record', async () => {
    const fields = Array.from({ length: 1000 }, (_, index) => ({ field: `f${index}`, type: 'int8', optional: true }));
    const content = JSON.stringify({ type: 'array', items: { type: 'struct', fields } });
    const converter = await createConverter('Json', { 'schema.content': content });
    const read = (count: number) => converter.decode('t', Buffer.from(JSON.stringify(Array(count).fill({}))));
    expect(() => read(2001)).toThrow('omits more than 2000000 fields');
    expect(read(1)).toMatchObject({ value: { length: 1 } });
  });

  it("reads NaN, and explains a plugin's plain object", async () => {
    expect((await decode(envelope('double', '"NaN"'))).value).toBeNaN();
    await expect(encode({ schema: null, value: {} as Value })).rejects.toThrow('use a Map or a Struct');
  });
});
