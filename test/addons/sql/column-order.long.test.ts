/** `order by`, windows, `min` and `max` agree about the order of a column. */
import { expect, it } from 'vitest';
import { query, recordsOf } from './support.ts';

const fieldsOf = (values: readonly unknown[]) => recordsOf(values.length, (i) => ({ v: values[i] }));

it.each([
  [['1984', '300', 'Dune', 'Emma', 'Zorro']],
  [['0a12345', '1234567', '1e98577', '9999999', 'f00ba12']],
  [['5', '49', '300', '1234']],
  [[5, '49', 300]],
])('orders %j', (ascending) => {
  const ends = [ascending[0], ascending.at(-1)];
  for (const values of [ascending, ascending.toReversed()]) {
    const texts = values.map((value) => ({ key: String(value), value: String(value) }));
    for (const [column, records] of [
      ['v', fieldsOf(values)],
      ['key', texts],
      ['value', texts],
    ] as const) {
      const cells = (sql: string) => {
        const { rows, skipped } = query(sql.replaceAll('$', column), records, { isNewestFirst: true });
        expect(skipped, sql).toBeUndefined();
        return rows.flat().map(String);
      };
      const expected = ascending.map(String);
      expect(cells('select $ from t order by $')).toEqual(expected);
      expect(cells('select $ from t order by 1 desc limit 9')).toEqual(expected.toReversed());
      expect(cells('select $ from t union all select $ from t order by 1 desc limit 1')).toEqual(expected.slice(-1));
      expect(cells('select $ from t qualify rank() over (order by $ desc) = 1')).toEqual(expected.slice(-1));
      expect(cells('select min($), max($) from t')).toEqual(ends.map(String));
      expect(cells('select arg_min($, $), arg_max($, $) from t')).toEqual(ends.map(String));
    }
  }
});

it.each([[[' ', 9, 10]], [['9', '-', '10']], [['9', '10', 'n/a']], [['9', 'timeout', 10]]])(
  'skips the text among the numbers %j',
  (values) => {
    const { rows, skipped } = query('select max(v) + 0 from t', fieldsOf(values));
    expect([rows, skipped?.count]).toEqual([[[10]], 1]);
  },
);

it.each([[['', 9, 10]], [['9', '', '10']]])('takes the empty text among the numbers %j for null', (values) => {
  const { rows, skipped } = query('select max(v) + 0 from t', fieldsOf(values));
  expect([rows, skipped]).toEqual([[[10]], undefined]);
});

it('drops no row early if a later one can change the order', () => {
  const digits = Array.from({ length: 200 }, (_, i) => String(i));
  const words = digits.map((digit) => `w${digit}`);
  const top = (values: unknown[]) =>
    query('select v from t order by v desc limit 1', fieldsOf(values), { isNewestFirst: true }).rows;
  expect(top([...digits, '1a'])).toEqual([['99']]);
  expect(top([...words, 5, ...words])).toEqual([[5]]);
});

it('orders two whole values as numbers', () => {
  const records = ['5', '49'].map((value) => ({ value }));
  expect(query('select a.value from t a, t b where a.value > b.value', records).rows).toEqual([['49']]);
});

it('reports the text that greatest skips', () => {
  const records = [{ value: '{"x":"n/a","y":2}' }, { value: '{"x":"n/a"}' }, { value: '{"x":3,"y":1}' }];
  expect(query('select greatest(x, y), least(x, y) from t', records)).toMatchObject({
    rows: [
      [2, 2],
      [null, null],
      [3, 1],
    ],
    skipped: { count: 2 },
  });
});
