/** Decimals, statistics and schema changes in Parquet. Other readers open the files in test/e2e/conformance. */
import { parquetMetadata, parquetReadObjects } from 'hyparquet';
import { expect, it } from 'vitest';
import { decimalSchema, OPTIONAL, REQUIRED } from '../../../../../../src/addons/connect/data/schema-builders.ts';
import { Decimal, Struct } from '../../../../../../src/addons/connect/data/value.ts';
import { structWith } from '../../../support/data-plugins.ts';
import { logical } from '../../jdbc/support/records.ts';
import { format, sinkRecord, written } from '../support/harness.ts';

async function filesOf(rows: readonly Struct[]) {
  const records = rows.map((row, offset) => sinkRecord(offset, row));
  const { objects, reported } = await written({ ...format('Parquet'), 'flush.size': '100' }, records);
  return { files: [...objects.values()].map((bytes) => new Uint8Array(bytes).buffer), reported };
}

const decimalOf = (precision: number, scale = 0) => ({
  ...decimalSchema(scale),
  parameters: { scale: `${scale}`, 'connect.decimal.precision': `${precision}` },
});

it('stores each decimal in the type that Spark expects, and rejects one that does not fit', async () => {
  const schema = structWith({ a: decimalOf(9), b: decimalOf(18), c: decimalOf(38), d: decimalOf(39) });
  const rowOf = (digits: bigint) => new Struct(schema, Array(4).fill(new Decimal(digits, 0)));
  const { files, reported } = await filesOf([rowOf(-999_999_999n), rowOf(1_000_000_000n)]);
  const types = parquetMetadata(files[0]!).schema.slice(1);
  expect(types.map(({ type }) => type)).toEqual(['INT32', 'INT64', 'FIXED_LEN_BYTE_ARRAY', 'BYTE_ARRAY']);
  expect(await parquetReadObjects({ file: files[0]! })).toEqual([
    { a: -999_999_999, b: -999_999_999, c: -999_999_999, d: '-999999999' },
  ]);
  expect(reported).toHaveLength(1);
});

it("rejects a time that Parquet's types would change", async () => {
  const schema = structWith({ time: logical('int64', 'time.MicroTime'), at: logical('string', 'time.ZonedTimestamp') });
  const rows = [
    [-1n, null],
    [null, '2020-01-01T00:00:00.0000001Z'],
    [null, 'soon'],
    [0n, '2020-01-01T00:00Z'],
  ];
  const { files, reported } = await filesOf(rows.map((values) => new Struct(schema, values)));
  expect([parquetMetadata(files[0]!).num_rows, reported.length]).toEqual([1n, 3]);
});

it('stores a time that Cast has turned into a string', async () => {
  const { files } = await filesOf([new Struct(structWith({ time: logical('string', 'time.MicroTime') }), ['-1'])]);
  expect(await parquetReadObjects({ file: files[0]! })).toEqual([{ time: '-1' }]);
});

it('records the bounds and nulls of each column, but no bounds beside NaN', async () => {
  const schema = structWith({
    id: OPTIONAL.int64,
    text: REQUIRED.string,
    wide: decimalOf(30),
    ratio: REQUIRED.float64,
  });
  const rows = [
    [1n, 'z', new Decimal(2n, 0), 1],
    [-(2n ** 40n), 'é', new Decimal(-3n, 0), Number.NaN],
    [null, 'ab', new Decimal(0n, 0), 2],
    [2n ** 31n, 'a', new Decimal(1n, 0), 3],
  ];
  const { files } = await filesOf(rows.map((values) => new Struct(schema, values)));
  expect(parquetMetadata(files[0]!).row_groups[0]?.columns.map(({ meta_data }) => meta_data?.statistics)).toMatchObject(
    [
      { null_count: 1n, min_value: -(2n ** 40n), max_value: 2n ** 31n },
      { null_count: 0n, min_value: 'a', max_value: 'é' },
      { min_value: -3, max_value: 2 },
      { min_value: undefined, max_value: undefined },
    ],
  );
});

it.each([9, 18, 38])('records the bounds of a DECIMAL(%i,2) at its scale', async (precision) => {
  const schema = structWith({ price: decimalOf(precision, 2) });
  const { files } = await filesOf([1250n, 175n].map((cents) => new Struct(schema, [new Decimal(cents, 2)])));
  expect(parquetMetadata(files[0]!).row_groups[0]?.columns[0]?.meta_data?.statistics).toMatchObject({
    min_value: 1.75,
    max_value: 12.5,
  });
});

it('puts the records of an earlier schema into the file of a later one, but never drops a field', async () => {
  const earlier = structWith({ id: REQUIRED.int32 });
  const later = structWith({ id: REQUIRED.int64, note: OPTIONAL.string });
  const rows = [0, 1, 2, 3].map((id) => (id % 2 ? new Struct(later, [BigInt(id), 'n']) : new Struct(earlier, [id])));
  const { files } = await filesOf(rows);
  expect(await Promise.all(files.map((file) => parquetReadObjects({ file })))).toEqual([
    [{ id: 0 }],
    [
      { id: 1n, note: 'n' },
      { id: 2n, note: null },
      { id: 3n, note: 'n' },
    ],
  ]);
});

it('gives times in microseconds the converted type that older readers need', async () => {
  const schema = structWith({
    time: logical('int64', 'time.MicroTime'),
    local: logical('int64', 'time.MicroTimestamp'),
    zoned: logical('string', 'time.ZonedTimestamp'),
    nanos: logical('int64', 'time.NanoTimestamp'),
  });
  const { files } = await filesOf([new Struct(schema, [1n, 1n, '2020-01-01T00:00Z', 1n])]);
  const [, ...columns] = parquetMetadata(files[0]!).schema;
  expect(columns.map((column) => column.converted_type)).toEqual([
    'TIME_MICROS',
    'TIMESTAMP_MICROS',
    'TIMESTAMP_MICROS',
    undefined,
  ]);
});
