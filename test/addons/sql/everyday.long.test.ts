/** The questions of SQL tutorials get their usual answers from records with the usual flaws. */
import { expect, it } from 'vitest';
import { operandOf, relationTest } from '../../../src/admin/records/values/compare.ts';
import { UTC } from '../../../src/base/time-zone.ts';
import { query } from './support.ts';

const ORDERS = [
  '"id":1,"buyer":7,"name":"ann lee","total":10.1,"net":8,"tax":2.1,"code":200,"day":"2026-03-01","us":"03/01/2026","@timestamp":"2026-03-01T10:00:00Z","done":"2026-03-01T11:30:00Z","tags":["a","b"],"attrs":{"via":"web"}',
  '"id":2,"buyer":"7","name":"Bob 42","total":"20.50","net":20.2,"tax":0.3,"code":"200","day":"2026-03-04","@timestamp":"2026-03-02T12:00:00+02:00","done":"2026-03-03T11:30:00Z","tags":["b"],"attrs":{"via":"app"}',
  '"id":3,"buyer":8,"name":"cy","total":"","net":0.1,"tax":0.2,"code":404,"day":"2026-04-10","@timestamp":1772532000000',
  '"id":4,"buyer":8,"total":0.4,"net":0.1,"tax":0.2,"code":"n/a","day":"2026-04-11"',
].map((fields) => ({ value: `{${fields}}` }));

const WITH_WORD = ORDERS.map(({ value }) => ({ value: value.replace('"total":""', '"total":"n/a"') }));

const ask = (sql: string, records = ORDERS) => query(sql, records, { timeZone: 'UTC', isNewestFirst: true });

it.each([
  ['id from t where total <> net + tax order by 1', [4]],
  ['net * 3, net - tax, tax / net, 0.1 + 0.2 from t where id = 3', [0.3, -0.1, 2, 0.3]],
  ['avg(net), sum(net * tax) from t where id > 2', [0.1, 0.04]],
  ['avg(total) from t where id = 2', [20.5]],
  ['9223372036854775807 + id from t where id = 1', ['9223372036854775808']],
  ['id from t where code != 200 order by 1', [3, 4]],
  ['id from t order by total desc', [2, 1, 4, 3]],
  ['id from t order by total nulls first limit 1', [3]],
  ["round(net) || '-' || round(buyer, -1) from t where id = 2", ['20-10']],
  ['buyer, id from t where id > 1 order by all desc', [8, 4, 8, 3, '7', 2]],
  ['format(total * 1000, 1), format(total, 0) from t where id = 2', ['20,500.0', '21']],
  ["id from t where @timestamp >= '2026-03-02' order by @timestamp desc", [3, 2]],
  [
    "done - @timestamp, extract(hour from done - @timestamp), day - date '2026-01-01', day + 30 from t where id = 2",
    ['91800s', 1, 62, '2026-04-03'],
  ],
  ['avg(done - @timestamp), epoch(max(done - @timestamp)) from t', ['48600s', 91_800]],
  ["done + id * interval '1 hour' from t where done - @timestamp > interval '2 hours'", ['2026-03-03T13:30:00Z']],
  ["datediff(day, '2026-01-01'), dayname(day), last_day(day) from t where id = 1", [59, 'Sunday', '2026-03-31']],
  ["strptime(us, '%m/%d/%Y')::date, to_date(us, 'MM/DD/YYYY') from t where id = 1", ['2026-03-01', '2026-03-01']],
  [
    "to_char(done, 'Mon YYYY HH24:MI'), date_format(done, '%M %i'), strftime(done, '%A %M') from t where id = 1",
    ['Mar 2026 11:30', 'March 30', 'Sunday 30'],
  ],
  ["id from t where name ~ '\\d$' or name ~* '^CY' or name not regexp 'o|y' order by 1", [1, 2, 3]],
  [
    "regexp_replace(name, '(\\w+) (\\w+)', '\\2 \\1'), regexp_replace(name, '\\D', '', 'g'), regexp_extract(name, 'x'), substring(name from '(\\w+) ') from t where id = 2",
    ['42 Bob', '42', '', 'Bob'],
  ],
  [
    "left(name, 2), right(name, 2), position('l' in name), initcap(name), lpad(id::text, 3, '0'), trim(leading 'a' from name), substring(name from 2 for 2) from t where id = 1",
    ['an', 'ee', 5, 'Ann Lee', '001', 'nn lee', 'nn'],
  ],
  ['greatest(net, null), least(id, 2), try_cast(total as int) from t where id = 3', [0.1, 2, null]],
  [`attrs['via'] from t where tags @> array['b'] and attrs @> '{"via":"web"}' and 'a' = any(tags)`, ['web']],
  ['id from t where buyer = any (select buyer from t where id = 2) order by 1', [1, 2]],
  ['id from t where (buyer, id + 1) in (select buyer, id from t where id = 2)', [1]],
  ['buyer, n from t left join (select buyer, count(*) n from t group by all) c using (buyer) where id = 1', [7, 2]],
  [
    "sum(net) over (order by day range between interval '3 days' preceding and current row) from t order by id",
    [8, 28.2, 0.1, 0.2],
  ],
  ['* from generate_series(1, 5, 2)', [1, 3, 5]],
  [
    "count(t.id) from generate_series(date '2026-03-01', date '2026-03-04', interval '1 day') d left join t on t.day = d group by d order by d",
    [1, 0, 0, 1],
  ],
  ["word from t, unnest(string_to_array(name, ' ')) as u(word) where id = 1", ['ann', 'lee']],
  ['id, rank() over (order by net desc) as r from t qualify r <= 2 order by r desc limit 1', [1, 2]],
  ['distinct on (buyer) id from t order by buyer, day desc', [2, 4]],
  [
    'percentile_cont(0.5) within group (order by id), percentile_disc(0.9) within group (order by id), mode() within group (order by net) from t',
    [2.5, 4, 0.1],
  ],
  [
    "group_concat(distinct buyer order by buyer separator '; '), string_agg(name, ', ' order by id desc) from t",
    ['7; 8', 'cy, Bob 42, ann lee'],
  ],
  [`id from t where json_contains(tags, '"a"')`, [1]],
  ['hour(timediff(done, @timestamp)), minute(timediff(done, @timestamp)) from t where id = 2', [25, 30]],
  [
    "extract(year from age(day, '2000-03-02')), dayofyear(day), array_to_string(tags, '+') from t where id = 1",
    [25, 60, 'a+b'],
  ],
  ['tag, count(*) as n from (select unnest(tags) as tag from t) group by all order by n desc', ['b', 2, 'a', 1]],
  ['id, unnest(tags) from t where id < 3 order by 1, 2', [1, 'a', 1, 'b', 2, 'b']],
  ['unnest(tags) as tag, count(*) from t group by tag order by tag', ['a', 1, 'b', 2]],
  ['id from t where net > all (select net from t where buyer = 8) order by 1', [1, 2]],
  ['buyer from t group by buyer having sum(net) >= all (select sum(net) from t group by buyer)', [7]],
  ['id from t a where net < any (select net from t b where b.buyer = a.buyer)', [1]],
  [
    '1 > all (select 1 where 0), 1 > any (select 1 where 0), 3 > all (values (1), (null)), 0 > all (values (1), (null)), 0 > any (values (1), (null))',
    [1, 0, null, 0, null],
  ],
  [
    "done at time zone 'Asia/Tokyo', day at time zone 'Asia/Tokyo', day at time zone 'UTC' at time zone 'Asia/Tokyo', date_trunc('month', done::timestamptz at time zone 'Etc/UTC')::date from t where id = 1",
    ['2026-03-01T20:30:00', '2026-02-28T15:00:00Z', '2026-03-01T09:00:00', '2026-03-01'],
  ],
  ['id from t order by id offset 1 rows fetch first 2 rows only', [2, 3]],
  ['count(total), count(distinct total), count(name), sum(total is null), sum(total notnull) from t', [3, 3, 3, 1, 3]],
  ['count(total), count(net) from t', [3, 4]],
  ['id, coalesce(total, 0) from (select id, total from t) where total is null', [3, 0]],
  ['sum(net - coalesce(total, 0)) from t', [-2.6]],
  ["id from t where total = ''", [3]],
  ['id from t where total <> 0.4 order by 1', [1, 2]],
  ['total from t group by total order by 1', [0.4, 10.1, '20.50', null]],
  ['count(*) from t a join t b using (total)', [3]],
  ['id from t where buyer <> all (select buyer from t where id = 2) and id <> all (array[3])', [4]],
  ["a, b from (values (1, 'x')) as v (a, b)", [1, 'x']],
  ['u.n from (select buyer, sum(net) from t group by 1) u (who, n) where who = 8', [0.2]],
  ['max(id) from t union all (select id from t order by id limit 1)', [4, 1]],
  [
    "(day + interval (id + 1) day)::date, (day - interval id month)::date, (day + id * interval '1 year')::date from t where id = 2",
    ['2026-03-07', '2026-01-04', '2028-03-04'],
  ],
  [
    "extract(decade from day), extract(century from day), extract(isoyear from date '2027-01-01') from t where id = 1",
    [202, 21, 2026],
  ],
  [
    '2 * id ^ 3, trunc(tax * 1.1, 2), trunc(-1.15, 1), width_bucket(net, 0, 30, 3) from t where id = 2',
    [16, 0.33, -1.1, 3],
  ],
  [
    "translate(name, 'nae', 'N4'), contains(name, 'n l'), contains(tags, 'b'), contains(tags, ','), left(md5(name), 4) from t where id = 1",
    ['4NN l', 1, 1, 0, 'edeb'],
  ],
  [
    "round(corr(id, buyer), 4), round(covar_pop(id, buyer), 4), listagg(id, '+' order by id) from t",
    [0.8944, 0.5, '1+2+3+4'],
  ],
])('select %s', (rest, cells) => {
  const { rows, skipped } = ask(`select ${rest}`);
  expect([rows.flat(), skipped]).toEqual([cells, undefined]);
});

it('adds decimals that a double cannot hold', () => {
  const records = [{ value: '{"total":12345678901234567.90,"net":12345678901234567.89,"tax":0.01}' }];
  expect(ask('select total = net + tax, total - net, -net from t', records).rows).toEqual([
    [1, 0.01, '-12345678901234567.89'],
  ]);
});

it.each([
  ['select max(total), min(total), sum(total) from t', ['20.50', 0.4, 31]],
  ['select count(*) from (select total as n, msg from t) a, t b where n > 1', [8]],
  ['select sum(net - coalesce(total, 0)) from t', [-2.6]],
])('counts a skipped record once, and names it, in: %s', (sql, cells) => {
  const { rows, skipped } = ask(sql, WITH_WORD);
  expect(rows).toEqual([cells]);
  expect(skipped).toMatchObject({ count: 1, message: expect.stringContaining('1 record, first at t:0:2') });
});

it('counts every record of a merged row', () => {
  const records = ['5', '"n/a"', '7', '"n/a"'].map((n) => ({ value: `{"n":${n}}` }));
  expect(ask('select count(*) from t where n > 6', records)).toMatchObject({
    rows: [[1]],
    skipped: { count: 2, first: { topic: 't', partition: 0, offset: 1 } },
  });
});

it.each([
  'select id from t group by rollup(id)',
  'pivot t on code using count(*)',
  'select dayofweek(day) from t',
  'select age(day) from t',
  'select first(id) from t',
  "select format('{} sold', id) from t",
  'select id from t tablesample bernoulli (5)',
  "select to_char(net, '999') from t",
])('shows how to ask DuckDB: %s', (sql) =>
  expect(() => ask(sql)).toThrow(expect.objectContaining({ hint: expect.stringMatching(/kts tail .* duckdb /) })),
);

it.each(['?', ':id', '$1'])('rejects the parameter %s', (parameter) => {
  expect(() => ask(`select id from t where id = ${parameter}`)).toThrow('parameters are not supported');
});

it('keeps empty text apart from null in a field of text', () => {
  const records = ['"1984"', '""', '"Emma"'].map((title) => ({ value: `{"title":${title}}` }));
  expect(ask("select count(title), sum(title is null), min(coalesce(title, 'x')::text) from t", records).rows).toEqual([
    [3, 0, ''],
  ]);
});

it('starts with a query in parentheses', () => {
  expect(ask('(select max(id) from t) union (select min(id) from t) order by 1').rows).toEqual([[1], [4]]);
});

it('takes FROM first', () => {
  expect(ask('from t select (select 7), id where id > 2 order by id').rows.flat()).toEqual([7, 3, 7, 4]);
  expect(ask('from t select count(*);').rows).toEqual([[4]]);
  expect(ask('from t order by id limit 1').columns).toContain('msg');
});

it('adds durations that a field holds', () => {
  const records = ['5s', '2.5s'].map((took) => ({ value: JSON.stringify({ took }) }));
  expect(ask('select sum(took), avg(took) from t', records).rows).toEqual([['7.5s', '3.75s']]);
});

it('names the field that cannot be ordered', () => {
  expect(ask('select id from t where net > total', WITH_WORD).skipped?.message).toContain('cannot compare total "n/a"');
});

it('advises try() whatever the value contains', () => {
  expect(() => relationTest('>', operandOf('1', false, { nowMs: 0, zone: UTC }))('a; b')).toThrow('try(...)');
});

it('does not count the fields that only choose the values', () => {
  const records = ['{"n":1,"c":"?"}', '{"n":"?","c":"a"}', '{"n":3,"c":"?"}'].map((value) => ({ value }));
  const sql =
    "select n from t a where n > (select avg(n) from t b where b.c = a.c) or n > (select min(n) from t where c > '?')";
  expect(ask(sql, records)).toMatchObject({ rows: [[3]], skipped: { count: 1 } });
});

it('compares in nullif as = does', () => {
  const records = ['"0"', '0', '"2"'].map((n) => ({ value: `{"n":${n}}` }));
  expect(query('select 4 / nullif(n, 0), case n when 0 then 1 end, n is distinct from 0 from t', records).rows).toEqual(
    [
      [null, 1, 0],
      [null, 1, 0],
      [2, null, 1],
    ],
  );
});
