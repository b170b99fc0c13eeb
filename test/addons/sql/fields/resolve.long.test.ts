/** Fields are columns, and mean what their `JSON()` form means. */
import { describe, expect, it } from 'vitest';
import { fc } from '../../../support/fast-check.ts';
import { parseSelect, query } from '../support.ts';

const ORDERS = [
  '{"id":9007199254740993,"status":"paid","total":20,"gift":true,"at":"2026-03-01T09:00:00Z","key":"k","customer":{"firstName":"Zoë"},"items":[{"sku":"tea","qty":1},{"sku":"mug","qty":4}],"tags":["a"],"unit price":2}',
  '{"id":2,"status":"open","total":"5.5","gift":false,"at":"2026-03-02T09:00:00Z","items":[{"sku":"tea","qty":2}],"tags":["a","b"]}',
  '{"id":3,"status":"paid","total":1.5,"gift":true,"at":"2026-03-02T10:00:00Z","items":[],"sentMs":1772445600000,"s":1772445600,"a.b":7}',
].map((value, i) => ({ key: `k${i}`, value }));
const cells = (sql: string) => query(sql, ORDERS).rows.flat();

it.each([
  ['select status, sum(total) from t group by status order by 1', ['open', 5.5, 'paid', 21.5]],
  ['select id from t where id > 9007199254740992', ['9007199254740993']],
  [
    'SELECT CUSTOMER.FIRSTNAME, customer->firstName, "customer.firstName" FROM t WHERE total = 20',
    ['Zoë', 'Zoë', 'Zoë'],
  ],
  ['select record.key, value.key, t.value.key, "unit price" from t where total = 20', ['k0', 'k', 'k', 2]],
  ['select items[1].sku, length(items) from t where total = 20', ['tea', 2]],
  ["select record.key from t where items[*].sku = 'mug'", ['k0']],
  ['select total / 8 from t where total = 20', [2.5]],
  ['select offset / 2 from t where total > 0 order by 1', [0, 0.5, 1]],
  ['select count(*) from (select substr(at, 1, 10) as date from t group by date)', [2]],
  ['select status as key, count(*) from t group by key order by 1', ['open', 1, 'paid', 2]],
  [
    "select date(s), s > '2026-01-01', date(sentMs, 'unixepoch') from t where s > now() - interval '1 day'",
    ['2026-03-02', 1, '2026-03-02'],
  ],
  ['select a.b from t where total = 1.5', [7]],
  ['select id::decimal(38, 2) from t where total = 20', ['9007199254740993']],
  ['select sum(gift), median(total) from t', [2, 5.5]],
  ['select date(sentMs) from t where sentMs is not null', ['2026-03-02']],
  ['select item.sku, sum(qty) from t, unnest(items) as item group by 1 order by 1', ['mug', 4, 'tea', 3]],
  ["select record.key, id from t cross join unnest(tags) as u (tag) where u.tag = 'b'", ['k1', 2]],
  ["select e.value.qty from t, json_each(items) e where status = 'open'", [2]],
  ['select a.id from t a join t b on a.status = b.status and b.total = 20 and a.total < 2', [3]],
  ['select id from (select *, row_number() over (order by at desc) n from t) where n = 1', [3]],
  ['select c.firstName from (select customer as c from t) where c is not null', ['Zoë']],
  ['select id from t a where exists (select 1 from t where status = a.status and total > a.total)', [3]],
])('%s', (sql, expected) => expect(cells(sql)).toEqual(expected));

describe('an alias with the name of a field', () => {
  it.each([
    ["select upper(status) as status from t where status = 'open'", ['OPEN']],
    ['select sum(total) as total from t group by status having total > 21', [21.5]],
    ['select sum(total) as total from t group by status having min(total) < 2', [21.5]],
    ['select -total as total from t order by total', [-20, -5.5, -1.5]],
    ["select offset as status from t where status = 'open'", [1]],
    ['select length(status) as status from t group by status', [4, 4]],
  ])('%s', (sql, expected) => expect(cells(sql)).toEqual(expected));
});

it('does not add text by its leading digits', () => {
  const records = ['"0.1"', '0.2', '"1,250.50"'].map((amount) => ({ value: `{"amount":${amount}}` }));
  expect(() => query('select sum(amount) from t', records)).toThrow("'1,250.50' is not a number");
  expect(query("select sum(amount) from t where amount not like '%,%'", records).rows).toEqual([[0.3]]);
});

it.each([
  ['select sum(n) from t', 7.5],
  ['select avg(n) from t', 1.875],
  ['select median(n) from t', 2],
  ['select max(-n) from t', -0.5],
  ['select sum(n::int) from t', 8],
  ['select sum((n) * 2) from t', 15],
  ['select sum(coalesce(n, 0)) from t', 7.5],
  ['select sum(case when n is not null then n end) from t', 7.5],
  ['select sum(trim(n)) from t', 7.5],
  ['select sum(m) from (select n as m from t)', 7.5],
  ['select count(*) from t where n + 1 > 2', 2],
  ['select sum(n) from t where length(msg) > 0', 7.5],
])('rejects text wherever the sample ends, in %s', (sql, expected) => {
  const records = ['1', '3', '"3"', '0.5', 'null', '"12abc"'].map((n) => ({ value: `{"n":${n}}` }));
  for (const sample of [records, records.slice(0, 2)])
    expect(() => query(sql, records, { sample })).toThrow("'12abc' is not a number");
  expect(query(sql, records.slice(0, -1)).rows).toEqual([[expected]]);
});

it('rejects an object outside the sample, and counts a boolean as 1 or 0', () => {
  const records = ['5', 'true', 'false', '{"a":1}'].map((n) => ({ value: `{"n":${n}}` }));
  const options = { sample: records.slice(0, 1) };
  expect(() => query('select sum(n) from t', records, options)).toThrow('is not a number');
  expect(query('select sum(n) from t', records.slice(0, -1), options).rows).toEqual([[6]]);
});

it('names result columns as they were written', () => {
  const { columns } = query(
    'select status, customer.firstName, value.key, count(at::date), sum(total) as s from t group by 1, 2, 3',
    ORDERS,
  );
  expect(columns).toEqual(['status', 'firstName', 'value.key', 'count(at::date)', 's']);
});

it.each([
  ['select stauts from t', "there is no column 'stauts'", 'did you mean status?'],
  ['select firstName from t', "there is no column 'firstName'", 'customer.firstName'],
  ['select item.qtty from t, unnest(items) as item', "there is no column 'item.qtty'", 'did you mean qty?'],
  ['select 1 from t where status = "paid"', 'there is no column', 'single quotes'],
  ['select status from t a join t b', "more than one table has the column 'status'", 'TABLE.status'],
  ['select at * 2 from t', "'at' holds times", 'date_diff'],
  ['select max(at) / 2 from t', 'arithmetic', 'date_diff'],
  ['select sum(distinct status) from t', "'status' holds text", 'count()'],
  ['select sum(status) from t', "'status' holds text", 'count()'],
  ['select items[0].sku from t', 'is [1]', 'items[1]'],
  ['select sum(items[*].qty) from t', 'each element', 'unnest(items)'],
  ["select sum(JSON(msg, 'items[*].qty')) from t", 'each element', 'unnest(items)'],
  ['select upper(unnest(tags)) from t', 'must follow the topic', 'from orders, unnest(items)'],
])('rejects %s', (sql, message, hint) => {
  expect(() => cells(sql)).toThrow(
    expect.objectContaining({
      exitCode: 2,
      message: expect.stringContaining(message),
      hint: expect.stringContaining(hint),
    }),
  );
});

it.each([
  'select rowid, oid, current_date, main.t.key from t',
  'select e.value, e.type, id, root from t, json_each(msg) e',
  'with c(a) as (select key from t) select a / 2 from c order by a',
  'select msg->key, count(*) n from t group by 1 having n > 0',
])('needs no survey for %s', (sql) => expect(parseSelect(sql).references.needsSurvey).toBe(false));

it('gives the result of the JSON() form for generated records', async () => {
  const value = fc.oneof(fc.integer({ min: -3, max: 3 }), fc.constantFrom(1.5, '2', 'x', null, true));
  const records = fc.array(fc.record({ a: value, b: fc.record({ c: value }) }), { maxLength: 12 });
  const templates = fc.constantFrom(
    'select A, count(*), max(B) from t group by A order by 1',
    "select A from t where try(B > 1) or A = 'x' order by B, A",
    'select distinct B from t where A in (select B from t) order by 1',
  );
  await fc.assert(
    fc.property(records, templates, (values, template) => {
      const all = [{ a: 0, b: { c: 0 } }, ...values].map((one) => ({ value: JSON.stringify(one) }));
      const rows = (a: string, b: string) => query(template.replaceAll('A', a).replaceAll('B', b), all).rows;
      expect(rows('a', 'b.c')).toEqual(rows("JSON(msg, 'a')", "JSON(msg, 'b.c')"));
    }),
  );
});
