/** The statement itself calls no JavaScript for each row, because Node keeps the arguments of those calls in memory. */
import { DatabaseSync, StatementSync } from 'node:sqlite';
import { expect, it, vi } from 'vitest';
import { ExactSum } from '../../../../src/admin/records/sql/exact-sum.ts';
import { query, type TestRecord } from './support.ts';

const recordsOf = (count: number, valueAt: (index: number) => object): TestRecord[] =>
  Array.from({ length: count }, (_, i) => ({ key: String(i), value: JSON.stringify(valueAt(i)) }));

const ORDERS = recordsOf(1_200, (i) => ({
  id: i,
  ref: String(i >> 1),
  amount: i / 100,
  price: `${i}.50`,
  ratio: i / 7,
  isNew: i % 3 === 0,
}));

/** Returns the number of calls from SQLite to JavaScript while the result is read. */
function callsOf(sql: string): number {
  const define: (...args: unknown[]) => void = DatabaseSync.prototype.function as never;
  const { add } = ExactSum.prototype;
  using iterate = vi.spyOn(StatementSync.prototype, 'iterate');
  let calls = 0;
  const counted = <Run extends (...args: never[]) => unknown>(run: Run) =>
    new Proxy(run, {
      apply(target, self, args) {
        calls += iterate.mock.calls.length;
        return Reflect.apply(target, self, args);
      },
    });
  using _add = vi.spyOn(ExactSum.prototype, 'add').mockImplementation(counted(add));
  using _define = vi.spyOn(DatabaseSync.prototype, 'function').mockImplementation(function (
    this: unknown,
    ...args: unknown[]
  ) {
    define.call(this, args[0], args[1], counted(args[2] as () => unknown));
  });
  expect(query(sql, ORDERS).rows.length).toBeGreaterThan(0);
  return calls;
}

it.each([
  "select key, sum(JSON(msg, 'amount')) s, max(JSON(msg, 'id')) from t group by key order by s",
  "select sum(JSON(msg, 'price')), sum(JSON(msg, 'ratio')) from t",
  "select max(JSON(msg, 'price')) from t where JSON(msg, 'amount') > 1 or JSON(msg, 'isNew') or key < 5",
  "select JSON(msg, 'isNew'), sum(JSON(msg, 'id')) over (order by JSON(msg, 'price')) from t",
  "select * from t a join t b on JSON(a.msg, 'id') = JSON(b.msg, 'ref')",
  "select count(*) from t where offset in (select JSON(msg, 'id') from t where JSON(msg, 'ref') > 3)",
  "select * from (select *, rank() over (order by JSON(msg, 'price')) n from t) where n = 1",
  "with c as (select key, JSON(msg, 'amount') n from t) select sum(n) s, max(n) from c group by key order by s",
  "select sum(coalesce(JSON(a.msg, 'amount'), 0)) from t a join t b on a.key = b.key",
  "select JSON(msg, 'ratio') r from t where r > 1.5 and r < JSON(msg, 'id')",
  "select count(JSONS(msg, 'id')), max(JSON(key, 'id')) from t where json_extract(msg, '$.id') between 1 and 900",
])('makes few calls for: %s', (sql) => {
  expect(callsOf(sql)).toBeLessThan(20);
});

it('makes a call for each row in which it compares a string with another field', () => {
  expect(callsOf("select key from t where JSON(msg, 'id') > JSON(msg, 'ref')")).toBe(ORDERS.length);
});

it('reads a result column only for the returned rows', () => {
  expect(callsOf("select JSON(a.msg, 'id') id from t a join t b on a.key = b.key limit 3")).toBe(3);
});

const SAME_ID = "JSON(a.msg, 'id') = JSON(b.msg, 'ref')";

it.each([
  [`join t b on ${SAME_ID}`, ['b']],
  [`left join t b on ${SAME_ID} where b.key is null`, ['b']],
  [`join t b on ${SAME_ID} where +b.partition = 0`, ['a']],
  [`full join t b on ${SAME_ID}`, ['b']],
  [`join t b on ${SAME_ID} join t c on JSON(c.msg, 'id') = JSON(b.msg, 'id')`, ['b', 'c']],
  [`where exists (select 1 from t b where ${SAME_ID})`, ['b']],
  ["join t b on a.key = b.key and JSON(a.msg, 'isNew') = JSON(b.msg, 'isNew')", []],
])('searches the index of a field only in place of a scan: %s', (rest, tables) => {
  const { prepare } = DatabaseSync.prototype;
  let plan = '';
  using _prepare = vi.spyOn(DatabaseSync.prototype, 'prepare').mockImplementation(function (this: DatabaseSync, sql) {
    if (sql.trimStart().startsWith('select'))
      plan = JSON.stringify(prepare.call(this, `explain query plan ${sql}`).all());
    return prepare.call(this, sql);
  });
  query(`select a.offset from t a ${rest}`, ORDERS);
  expect(plan.match(/(?<=SEARCH )\w(?=[^}]*kts computed)/g) ?? []).toEqual(tables);
});

it('keeps the order of rows in a join that reads only the indexed field of a table', () => {
  const { rows } = query(
    "select b.offset from t a left join t b on JSON(a.msg, 'id') = JSON(b.msg, 'id') limit 3",
    ORDERS.toReversed(),
  );
  expect(rows).toEqual([[0], [1], [2]]);
});

it('does not use the order of an index for DISTINCT', () => {
  const sql = `select distinct * from t a left join t b on ${SAME_ID} and a.key = JSON(b.msg, 'ref')
    cross join t c on JSON(c.msg, 'amount') = JSON(a.msg, 'id') or JSON(c.msg, 'id') like '%' limit 5`;
  const records = ORDERS.slice(0, 9).reverse();
  expect(query(sql, records)).toEqual(query(sql, records, { isNaive: true }));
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
  [[7, '7', 7.5, 'a', 'true', true, null, 1e21, '1000000000000000000000', 0]],
  [['007', '7', '7.0', '-0', '0']],
  [['007', '7', 7]],
  [['2026-01-31T12:00:00Z', '2026-01-31T13:00:00+01:00', Date.parse('2026-01-31T12:00:00Z')]],
])('joins the values %j as a comparison of every pair does', (values) => {
  const records = recordsOf(20, (i) => ({ v: values[i] }));
  const sql = "select * from t a left join t b on JSON(a.msg, 'v') = JSON(b.msg, 'v') where a.offset < 12";
  expect(query(sql, records)).toEqual(query(sql, records, { isNaive: true }));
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
