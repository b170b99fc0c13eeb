/** The name of a column never changes the result of a query. */
import { expect, it } from 'vitest';
import { Seeded } from '../../../../src/base/seeded.ts';
import { NOW_MS, query } from './support.ts';

const RECORDS = ['"a"', 'a', '"\\"a\\""', '10', '9', null].map((key, i) => ({
  key,
  value: JSON.stringify({ n: ['10', 9, true, 'a', null, 1][i] }),
  timestamp: NOW_MS - i * 240_000,
}));
const rows = (sql: string) => query(sql, RECORDS).rows.flat();

it.each([
  "select offset from (select offset, unquote(key) as key from t where key = 'a')",
  "select offset from (select offset, JSON(msg, 'n') as timespan from t where timespan > '5m')",
  "with a as (select * from b), b as (select * from t), c as (select 1 key) select offset from a where key = 'a'",
  "with a(p, o, k, m, s, d, h) as not materialized (select * from t) select o from a where k = 'a'",
  "with a as (select * from t) select offset from a, (with a as (select 1 key) select 1 from a) where key = 'a'",
  "select offset from (select u.* from (select 1 key) t, t u) where key = 'a'",
  "select offset from (select 1 key) x, t where t.key = 'a'",
  "select offset from (select 1 key) right join t using (key) where key = 'a'",
  "select offset from ((select 1 n) join t on n is not distinct from 1) j, (select 1 key) where j.key = 'a'",
  "select offset from t where (select k = 'a' from (select 1 key), (select key k))",
  "select offset from t where (select key = 'a' as key)",
  "select offset from (select offset, key k from t where k = 'a'), (select 1 k)",
  "select offset from (select offset, (key) from t) where key = 'a'",
  "select offset from json_each('[1]') j, (select offset, key value from t) u where u.value = 'a' and j.value = 1",
  "with r(o, k) as (select offset, key from t union select * from r) select o from r where k = 'a'",
  "with c as (select k = 'a' v) select offset from (select offset, key k from t) where (select v from c)",
  "select offset from (select offset, key k from t) window, (select 1 k) where window.k = 'a'",
  "select offset from (select * from (select offset, key from t) union all select 9, 'total') where key = 'a'",
  "with c(o, k) as (select * from ((select key, offset o from t) join (select offset o from t) using (o)) j) select o from c where k = 'a'",
  "select offset from (select a.*, offset from (select 1 key) a right join t using (key)) where key = 'a'",
  "with c(n, k, o) as (select * from (select 1 n) join (select 1 n, key n, offset from t) using (n)) select o from c where k = 'a'",
  "select offset from (select b.*, offset from (select 1 key) join (select 1 key) b using (key) natural right join t) where key = 'a'",
])('finds the column in %s', (sql) => {
  expect(rows(sql)).toEqual([0, 1]);
});

it('gives the same result whether generated queries reuse names or not', () => {
  const random = new Seeded('names');
  const value = () => random.pick(['key', 'unquote(key)', "JSON(msg, 'n')", 'timespan', 'offset', 'lower(key)']);
  const test = () => random.pick(["= 'a'", '> 9', '= true', "!= '4m'", "in (9, 'a')", 'is not null']);
  const table = (name: string) =>
    `(select offset o, ${value()} ${name} from ${random.pick(['t', '(select * from t)'])} where ${value()} ${test()})`;
  let found = 0;
  for (let round = 0; round < 60; round++) {
    const sql = random.pick([
      `select a.$1, b.$2 from ${table('$1')} a left join ${table('$2')} b using (o) where a.$1 ${test()} order by 2, o`,
      `with a as ${table('$1')}, b as ${table('$2')} select * from a where $1 ${test()} union select * from b order by 2, 1`,
      `select max($1) $2 from ${table('$1')} where o not in (select o from ${table('$2')} where $2 ${test()})`,
    ]);
    const expected = rows(sql.replaceAll('$', 'c'));
    const reusing = sql.replace(/\$\d/g, random.pick(['key', 'msg', 'timespan', 'date', 'c']));
    expect(rows(reusing), reusing).toEqual(expected);
    found += Number(expected.length > 1);
  }
  expect(found).toBeGreaterThan(15);
});

it('follows a long chain of queries, and rejects one that multiplies its columns beyond the limit', () => {
  const chain = Array.from({ length: 150 }, (_, i) => `q${i + 1} as (select * from q${i})`);
  const sql = (items: string) =>
    `with q0 as (select ${items} from t), ${chain} select offset from q150 where key = 'a'`;
  expect(rows(sql('*'))).toEqual([0, 1]);
  const wide = `with q0 as (select ${Array(280).fill('*')} from t), ${chain} select 1`;
  expect(() => rows(wide)).toThrow('too many columns in its subqueries');
});
