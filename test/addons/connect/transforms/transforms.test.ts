/** test/e2e/conformance/connect-data.test.ts compares these transforms with Java's on generated records. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Java's placeholders
import { describe, expect, it } from 'vitest';
import { structOf } from '../../../../src/addons/connect/data/fields.ts';
import type { ConnectRecord } from '../../../../src/addons/connect/data/record.ts';
import { OPTIONAL, REQUIRED } from '../../../../src/addons/connect/data/schema-builders.ts';
import { valueText } from '../../../../src/addons/connect/data/value-text.ts';
import type { Properties } from '../../../../src/addons/connect/plugin/plugin.ts';
import { TRANSFORM_ENTRIES } from '../../../../src/addons/connect/transforms/transform-entries.ts';
import { ConfigError } from '../../../../src/config/config-error.ts';
import { createPredicate, createTransform, recordWith, structWith } from '../support/data-plugins.ts';

const ADDRESS = structWith({ zip: REQUIRED.string });
const ORDER = structWith({ id: REQUIRED.int64, to: ADDRESS, note: { ...OPTIONAL.string, defaultValue: 'none' } });
const order = recordWith(structOf(ORDER, { id: 300n, to: structOf(ADDRESS, { zip: '10115' }) }));
const KEEPS_NULL = { 'replace.null.with.default': 'false' };

async function apply(name: string, config: Properties, record = order): Promise<ConnectRecord> {
  return (await createTransform(name, config))(record) as ConnectRecord;
}

it('loads every transform and predicate under its class name', async () => {
  for (const { className, type, load } of TRANSFORM_ENTRIES) expect(await load()).toMatchObject({ className, type });
});

describe('the transforms of a value', () => {
  it.each<[string, Properties, string]>([
    ['Cast$Value', { spec: 'id:int8' }, 'Struct{id=44,to=Struct{zip=10115},note=none}'],
    ['ExtractField$Value', { field: 'to.`zip`', 'field.syntax.version': 'V2' }, '10115'],
    ['Flatten$Value', { delimiter: '_' }, 'Struct{id=300,to_zip=10115,note=none}'],
    ['HoistField$Value', { field: 'row' }, 'Struct{row=Struct{id=300,to=Struct{zip=10115}}}'],
    ['InsertField$Value', { 'topic.field': 't', ...KEEPS_NULL }, 'Struct{id=300,to=Struct{zip=10115},t=orders}'],
    ['MaskField$Value', { fields: 'id,note', replacement: '9' }, 'Struct{id=9,to=Struct{zip=10115},note=9}'],
    ['ReplaceField$Value', { exclude: 'to', renames: 'id:key', ...KEEPS_NULL }, 'Struct{key=300}'],
    ['HeaderFrom$Value', { fields: 'to', headers: 'h', operation: 'move' }, 'Struct{id=300,note=none}'],
    [
      'TimestampConverter$Value',
      { field: 'id', 'target.type': 'string', format: 'mm:ss', 'unix.precision': 'seconds', ...KEEPS_NULL },
      'Struct{id=05:00,to=Struct{zip=10115}}',
    ],
  ])('%s changes a struct, and reuses the schema that it derives', async (name, config, expected) => {
    const transform = await createTransform(name, config);
    const { valueSchema, value } = transform(order) as ConnectRecord;
    expect(valueText(valueSchema, value)).toBe(expected);
    expect(transform(order)?.valueSchema).toBe(valueSchema);
  });

  it("orders a key without a schema as Java does, and keeps a record's other properties", async () => {
    const record = {
      ...recordWith(
        new Map([
          ['b', 1n],
          ['a', 2n],
        ]),
      ),
      sourceOffset: { at: 1n },
    };
    const changed = await apply('ValueToKey', { fields: 'b,a' }, record);
    expect(valueText(null, changed.key)).toBe('{a=2, b=1}');
    expect(changed).toMatchObject({ sourceOffset: { at: 1n } });
  });

  it.each<[string, Properties, ConnectRecord, string]>([
    ['Cast$Value', { spec: 'note:int32' }, order, "field 'note': cannot cast 'none' to int32"],
    ['ExtractField$Value', { field: 'to.zip' }, order, 'set field.syntax.version=V2'],
    ['InsertField$Value', { 'offset.field': 'o' }, order, 'works only in a sink connector'],
    ['ValueToKey', { fields: 'id' }, recordWith(null), 'skip tombstones with the RecordIsTombstone predicate'],
    ['SetSchemaMetadata$Value', { 'schema.name': 'n' }, recordWith('text'), 'needs a record with a schema'],
  ])('%s explains a record that it cannot change', async (name, config, record, message) => {
    await expect(apply(name, config, record)).rejects.toThrow(message);
  });

  it.each<[string, Properties, string]>([
    ['Cast$Key', { spec: 'id:long' }, "invalid type 'long'"],
    ['InsertField$Value', { 'static.field': 'a' }, 'static.field needs static.value'],
    ['TimestampConverter$Value', { 'target.type': 'Date', format: 'yy-ww' }, 'cannot parse dates with yy'],
  ])('%s rejects an invalid config', async (name, config, message) => {
    await expect(createTransform(name, config)).rejects.toThrow(message);
  });
});

describe('routing', () => {
  it.each([
    ['(?<name>.*)s', '${name}.\\$$10', 'order.$order0'],
    ['order', 'x', 'orders'],
    ['(.*?)', 'x', 'xorders'],
  ])('rewrites with %s and %s', async (regex, replacement, topic) => {
    expect((await apply('RegexRouter', { regex, replacement })).topic).toBe(topic);
  });

  it.each([
    ['a*+', 'x'],
    ['(a)\\1', 'x'],
    ['(?:(a)|b)*', '$1'],
    ['a', '$1'],
    ['a', 'US$'],
  ])('rejects %s with %s, which it cannot apply as Java does', async (regex, replacement) => {
    await expect(createTransform('RegexRouter', { regex, replacement })).rejects.toThrow(ConfigError);
  });

  it('stops a regex that backtracks without end', async () => {
    const matches = await createPredicate('TopicNameMatches', { pattern: '(a+)+b' });
    expect(() => matches(recordWith(null, { topic: 'a'.repeat(100) }))).toThrow('takes more than 500 ms');
  });

  it("routes by the record's timestamp", async () => {
    expect((await apply('TimestampRouter', {})).topic).toBe('orders-19700101');
    await expect(apply('TimestampRouter', {}, { ...order, timestampMs: null })).rejects.toThrow(
      'needs a record with a timestamp',
    );
  });

  it('adds, tests and drops a header', async () => {
    const record = await apply('InsertHeader', { header: 'h', 'value.literal': '1.0' });
    const hasHeader = await createPredicate('HasHeaderKey', { name: 'h' });
    expect(record.headers).toMatchObject([{ key: 'h', value: '1.0' }]);
    expect([record, await apply('DropHeaders', { headers: 'h' }, record)].map(hasHeader)).toEqual([true, false]);
  });
});

it('drops the fields in the blacklist of an older ReplaceField config', async () => {
  const transform = await createTransform('ReplaceField$Value', { blacklist: 'pin' });
  expect(
    transform(
      recordWith(
        new Map([
          ['pin', '1'],
          ['id', '2'],
        ]),
      ),
    )?.value,
  ).toEqual(new Map([['id', '2']]));
});
