import { expect, it } from 'vitest';
import { query, recordsOf } from './support.ts';

it('has the Geopoly functions', () => {
  const sql = `select geopoly_area(geopoly_group_bbox(msg)), count(*) filter (where geopoly_contains_point(msg, 0.5, 0.1)) from t`;
  const records = [0, 2].map((x) => ({ value: `[[${x},0],[${x + 1},0],[${x + 1},1],[${x},0]]` }));
  expect(query(sql, records).rows).toEqual([[3, 1]]);
});

it('compares an alias that is named like a column, without a topic', () => {
  expect(query("select '5' as key where key > 2", []).rows).toEqual([['5']]);
});

it.each([
  [900_000_000.0001, 101, '9180900000001.0201'],
  [9e15, 40, '14400000000000000000'],
])('adds %d exactly when a join repeats it', (n, count, sum) => {
  const records = recordsOf(count, () => ({ n }));
  expect(query("select sum(JSON(a.msg, 'n')) from t a, t b", records).rows).toEqual([[sum]]);
});

it.each([
  [['0.1', '0.2'], 0.3],
  [['"0.10"', '0.00002', '1'], 1.10002],
  [['99999999999.5', '9999999999999.25', '0.0001'], '10099999999998.7501'],
  [new Array(1_100).fill('9000000000000000'), '9900000000000000000'],
])('adds exactly, with and without merging (%#)', (amounts, sum) => {
  const records = amounts.map((amount) => ({ value: `{"n":${amount}}` }));
  for (const filter of ['', 'filter (where 1)']) {
    expect(query(`select sum(JSON(msg, 'n')) ${filter} from t`, records).rows).toEqual([[sum]]);
  }
});

it.each(['not in c', 'not in t', 'is distinct from (select * from t)'])(
  'compares a row with the columns of a *: %s',
  (test) => {
    const sql = `with c as (select * from t) select count(*) from t where JSON(msg, 'n') > 0 and (1, 2, 3, 4, 5, 6, 7) ${test}`;
    const records = recordsOf(3, (n) => ({ n }));
    expect(query(sql, records).rows).toEqual([[2]]);
  },
);
