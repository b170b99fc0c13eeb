/** A query is right, or has an error that shows the right form. */
import { expect, it } from 'vitest';
import type { KtsError } from '../../../src/base/kts-error.ts';
import { NOW_MS, query } from './support.ts';

const SALES = [
  { id: 1, product: 'Probe', price: 42.79, gift: true, booked: '25/11/2025', amount: '¥9.90', month: '2025-11' },
  { id: 2, product: 'protein bar', price: null, gift: false, booked: '03/02/2026', amount: '¥120', month: '2026-02' },
  { id: 3, product: 'PROMO box', price: 8.1, gift: true, booked: '14/02/2026', amount: '¥45', month: '2026-02' },
].map((sale, i) => ({
  key: `k${i}`,
  value: JSON.stringify({
    ...sale,
    at: `2026-03-0${i + 1}T09:00:00Z`,
    sent: 'Mon, 4 Jan 2027 10:00:00 GMT',
    size: [7, 'n/a', 9][i],
    customer: { name: `c${i}` },
    Date: 'own',
  }),
}));
function thrownBy(run: () => unknown): KtsError {
  try {
    run();
  } catch (error) {
    return error as KtsError;
  }
  throw new Error('nothing was thrown');
}

const cells = (sql: string) => query(sql, SALES).rows.flat();

it.each([
  ['select gift, product, count(*) from t group by gift', 'product'],
  ['select product, max(price) from t', 'product'],
  ["select JSON(msg, 'id'), count(*) from t", "JSON(msg, 'id')"],
  ['select * from t group by key', '*'],
  ['select gift from t group by gift order by id', 'id'],
  ['select customer from t group by customer.name', 'customer'],
  ['select a.id from t a join t b on a.gift = b.gift group by b.id', 'a.id'],
  ['select b.key from t a join t b on a.gift = b.gift group by a.key', 'b.key'],
  ['select (select max(id) from t u where u.id = t.id) from t group by gift', 't.id'],
  ['select rank() over w from t group by gift window w as (order by id)', 'id'],
  ['select 1 from t where id in (select id from t group by gift)', 'id'],
])('rejects the ungrouped column of: %s', (sql, column) => {
  expect(() => cells(sql)).toThrow(`: ${column} is neither grouped nor aggregated`);
});

it.each([
  ['size > 8', [3]],
  ["JSON(msg, 'size') between 1 and 8", [1]],
  ['size > id * 4', [1]],
  ['size + 1 > 9', [3]],
  ['size::int = 7', [1]],
  ['round(size, 1) = 7', [1]],
  ['size', [1, 3]],
  ['year(iif(id = 2, size, at)) = 2026', [1, 3]],
])(
  'skips and names the odd record in %s, also outside the sample, unless it is tried or excluded',
  (condition, ids) => {
    const rows = ids.map((id) => [id]);
    for (const sample of [SALES, SALES.slice(0, 1)]) {
      const select = (where: string) => query(`select id from t where ${where}`, SALES, { sample });
      expect(select(condition)).toMatchObject({ rows, skipped: { count: 1, first: { topic: 't', offset: 1 } } });
      for (const where of [`try(${condition})`, `id != 2 and ${condition}`])
        expect([select(where).rows, select(where).skipped]).toEqual([rows, undefined]);
    }
  },
);

it.each(['10 / (id - 2) > 0', '10 % (id - 2) = 1'])('fails in %s, unless it is tried', (condition) => {
  expect(() => cells(`select id from t where ${condition}`)).toThrow('nullif');
  expect(cells(`select count(*) from t where try(${condition}) is null`)).toEqual([1]);
});

it.each([
  ['select date from t', 'date'],
  ['select t.date from t', 'date'],
  ['select * from t order by date', 'date'],
  ['select value.date from t order by date', 'date'],
  ['select count(distinct date) from (select * from t)', 'date'],
  ['select 1 from t a join t b using (date)', 'date'],
  ["select id from t where timestamp > '1h'", 'timestamp'],
  ['select avg(value) from t', 'value'],
])('shows both forms of the ambiguous name in: %s', (sql, name) => {
  const records = [{ value: '{"id":1,"date":"2026-01-01","timestamp":5,"value":2}' }];
  const hint = `write value.${name} for the field, or record.${name} for the built-in column`;
  expect(() => query(sql, records)).toThrow(expect.objectContaining({ exitCode: 2, hint }));
});

it('tells a field from a built-in column by its prefix', () => {
  const value = '{"timestamp":5,"value":2,"key":"own","msg":"text"}';
  const sql = `select value.timestamp, record.timestamp as ms, avg(value.value) as value, record.value as whole, t.record.key,
    value.key, JSON(msg, 'msg') as text from t where record.key = 'k' group by 1, 2, 4, 5, 6, 7 having value > 1`;
  expect(query(sql, [{ key: 'k', value, timestamp: 7 }])).toMatchObject({
    columns: ['timestamp', 'ms', 'value', 'whole', 'key', 'value.key', 'text'],
    rows: [[5, 7, 2, value, 'k', 'own', 'text']],
  });
});

it("accepts the filter's names for the value and the timestamp", () => {
  const records = [NOW_MS, NOW_MS - 7_200_000].map((timestamp, i) => ({ value: `{"n":${i}}`, timestamp }));
  const sql = "select value, timestamp from t where timestamp > '1h' and value like '{%' and value.n = 0";
  expect(query(sql, records)).toMatchObject({ columns: ['value', 'timestamp'], rows: [['{"n":0}', NOW_MS]] });
  expect(() => query('select timestamp from t a, t b', records)).toThrow('ambiguous');
});

it.each([
  'select upper(product) as name, count(*) n from t group by name having n > 0 order by n',
  "select t.customer.name, sum(price) from t group by JSON(t.msg, 'customer.name')",
  'select any_value(product), max(price) from t',
  'select customer.name from t group by customer',
  'select id from t group by msg',
  'select (select count(*) from t u where u.gift = t.gift and u.id > 1) from t group by gift',
  'select t.key, t.id, timestamp, x from t, (select 1 x) u group by key, id, timespan, u.x',
  'select (select count(*) + x from t) from (select 1 x) u',
  'select a.id, count(*) from t a join t b on a.gift = b.gift group by a.id',
  'select (select count(*) + t.id from t u) from t',
  'select max(amount::text), try(max(amount)) from t',
  'select customer.name, count(*) from t group by 1 order by name',
  'select gift, count(*) from t group by gift order by gift',
  'select cast(at as date), count(*) from t group by at::date',
  'select * from (select gift, month from t) group by gift, month',
  'select count(*), s.* from (select gift, month from t) s group by 2, 3',
  'select id, sum(price) over () from t',
  'select id, (select count(*) from t u where u.id < t.id) from t',
  "select id from t where month >= '2026-01-01' and at > '2026-03-02' and sent > '2026-01-01' and product > 'M'",
])('accepts: %s', (sql) => expect(cells(sql)).not.toEqual([]));

it.each([
  ["select id from t where booked >= '2026-01-01'", "holds text such as '25/11/2025', not times"],
  ["select id from t where booked > now() - interval '1 day'", 'not times'],
  ["select key from t where JSON(msg, 'amount') > 10", "holds text such as '¥9.90', not numbers"],
  ['select 1 from (select amount as a from t) where 10 < a', 'not numbers'],
  ["select sum(JSON(msg, 'amount')) from t", 'holds text'],
  ["select JSON(msg, 'at') * 2 from t", 'holds times'],
  ['select b + a from (select min(at) a, max(at) b from t)', 'cannot compute'],
  ['select max(record.date) / 2 from t', 'arithmetic'],
  ['select sum(sent) from t', 'holds text'],
  ["select cast(JSON(msg, 'booked') as int) from t", 'holds text'],
  ["select id from t where booked = '2026-02-03'", 'not times'],
  ['select booked as day from t order by day', 'cannot be ordered by value'],
  ['select mod(7, 0)', 'division by zero'],
  ['select key + 1 from t', "'k0' is not a number"],
  ['select (select id from t)', 'several rows'],
  ['select 1e30::bigint', 'too large'],
])('rejects: %s', (sql, message) => expect(() => cells(sql)).toThrow(message));

it.each([
  ['select count(*) / 2, count(id) / 2 from t', [1.5, 1.5]],
  ['select 7 / 2, max(offset) / 4 from t', [3.5, 0.5]],
  ['select 7 / 2, max(offset) / 4, max(id) from t', [3.5, 0.5, 3]],
  ['select key from t order by key limit 1 offset (select floor(count(*) / 2) from t)', ['k1']],
  ["select id from t where product like 'Pro%'", [1]],
  ['select id from t order by price asc', [3, 1, 2]],
  ['select id from t order by price * 2 desc', [1, 3, 2]],
  ['select price::int, cast(-price as bigint), price % 2, -price % 2.5 from t where id = 1', [43, -43, 0.79, -0.29]],
  ["select round(2.675, 2), 'true'::boolean, id * 2 || ' pcs', 'n' || id + 1 from t limit 1", [2.68, 1, '2 pcs', 'n2']],
  ['select id from t where gift = (id > 1)', [3]],
  ['with année as (select key from t), a$b as (select * from année) select count(*) from a$b', [3]],
  ["select id from t where 'Probe' in (product, 5)", [1]],
  ['select id from t where gift = 1 and gift = true and gift != 0', [1, 3]],
  ["select key from t where JSON(msg, 'gift') in (0)", ['k1']],
  ['select id from (select id, gift as g from t) where g = 1', [1, 3]],
  ['select id from t where product ilike upper(product) and customer.name not ilike product', [1, 2, 3]],
])('%s', (sql, expected) => expect(cells(sql)).toEqual(expected));

it('checks a long chain of conditions in HAVING', () => {
  const conditions = Array.from({ length: 800 }, (_, i) => `id = ${i + 3}`).join(' or ');
  expect(cells(`select id from t group by id having ${conditions}`)).toEqual([3]);
});

it('lists the fields for value.*', () => {
  const { columns, rows } = query('select key, value.* from t where id = 1', SALES);
  expect(Object.fromEntries(columns.map((name, i) => [name, rows[0]?.[i]]))).toMatchObject({
    key: 'k0',
    price: 42.79,
    'customer.name': 'c0',
    'value.Date': 'own',
  });
  expect(cells('select max(price) from (select value.* from t)')).toEqual([42.79]);
});

it.each([
  [['£9.50', '£1,200.00', '-£900.00'], 1200],
  [['9,50 €', '1.200,00 €'], 1200],
  [['28/01/2026', '03/02/2026'], expect.stringMatching(/^2026-02-03/)],
  [['01.28.2026', '02.03.2026'], expect.stringMatching(/^2026-02-03/)],
])('gives advice that finds the maximum of %j', (texts, expected) => {
  const records = texts.map((v) => ({ value: JSON.stringify({ v }) }));
  const { hint } = thrownBy(() => query('select max(v) from t', records));
  const advice = /^use (.*?);/.exec(hint ?? '')?.[1];
  expect(query(`select max(${advice?.replace('COLUMN', 'v')}) from t`, records).rows).toEqual([[expected]]);
});
