/** SQL uses the shared comparison wherever a field can appear, and otherwise stays SQLite's. */

import { describe, expect, it } from 'vitest';
import { openSqlite } from '../../../src/runtime/files/sqlite.ts';
import { fc } from '../../support/fast-check.ts';
import { query, rowsOf } from './support.ts';

const withValues = (...values: string[]) => values.map((json, i) => ({ key: `k${i}`, value: `{"v":${json}}` }));
const cells = (sql: string, records: Parameters<typeof query>[1]) =>
  query(sql.replaceAll('$v', "JSON(msg, 'v')"), records).rows.flat();

describe('prices that are strings', () => {
  const prices = withValues('"9.50"', '"250.00"', '30.25', '"100"');

  it.each([
    ['select key from t where $v > 100', ['k1']],
    ['select key from t where(($v))>100', ['k1']],
    ['select key from t where $v > 50 * 2', ['k1']],
    ['select key from t where $v > (select avg($v) from t)', ['k1', 'k3']],
    ['select key from t where $v not between 10 and 50 * 2', ['k0', 'k1']],
    ['select key from t where $v in (9.5, 50 * 2, null)', ['k0', 'k3']],
    ['select key from t where coalesce($v, 0) > 100', ['k1']],
    ["select key from t where msg ->> 'v' > 100", ['k1']],
    ['select t.key from t, json_each(msg) e where e.value > 100', ['k1']],
    ['select $v p from t where p > 100', ['250.00']],
    ['with c(p) as (select $v from t) select p from c where p > 100', ['250.00']],
    ['select key from t group by key having max($v) > 100', ['k1']],
    ['select count(*) filter (where $v > 100), sum($v > 100) / 2, max(iif($v > 100, 1, 0)) from t', [1, 0.5, 1]],
    ["select case $v when 9.5 then 'a' when 100 then 'b' else 'c' end from t", ['a', 'c', 'c', 'b']],
    ["select a.key from t a join t b on JSON(a.msg, 'v') > JSON(b.msg, 'v') and b.key = 'k3'", ['k1']],
    ['select key from t order by $v', ['k0', 'k2', 'k3', 'k1']],
    ['select $v as key from t order by key desc limit 2', ['250.00', '100']],
    ['select distinct $v from t order by 1 limit 2', ['9.50', 30.25]],
    ['select * from (select $v as p from t) order by 1 desc limit 1 offset 1', ['100']],
    ['select $v p from t union select 40 order by p desc limit 3', ['250.00', 100, 40]],
    ['select p from (select $v p from t union select 40 order by p desc limit 2)', ['250.00', 100]],
    ['with c(q) as (select $v from t union select 40 order by 1 limit 2) select q from c', ['9.50', 30.25]],
    [
      'select (select $v from t u where u.key = t.key union select 50 order by 1 limit 1) from t',
      ['9.50', 50, 30.25, 50],
    ],
    ['select rank() over (order by $v) from t order by offset', [1, 4, 2, 3]],
    [
      'select rank() over (order by $v) + 0 * count(*) over (order by offset range 1 preceding) from t order by offset',
      [1, 4, 2, 3],
    ],
    ['select "max($v)" from (select max($v) from t)', ['250.00']],
    ["select key from t where $v = '30.25' collate nocase", ['k2']],
    ['select min($v), max($v), max(min($v), 50), sum($v) from t where offset < 3', ['9.50', '250.00', 50, 289.75]],
    ['select arg_max(key, $v), max($v) from t', ['k1', '250.00']],
    ['select key from t order by cast($v as text)', ['k3', 'k1', 'k2', 'k0']],
  ])('%s', (sql, expected) => {
    expect(cells(sql, prices)).toEqual(expected);
  });

  it('are found in a long list', () => {
    const list = Array.from({ length: 1200 }, (_, i) => i);
    expect(cells(`select key from t where $v in (${list}, null)`, prices)).toEqual(['k1', 'k3']);
    expect(cells(`select key from t where $v in (${list.map((n) => `${n}+0`)})`, prices)).toEqual(['k1', 'k3']);
  });

  it('keep the names of result columns', () => {
    const columns = ["min(JSON(msg,'v')) = 1", "max(JSON(msg,'v'))"];
    expect(query(`select ${columns.join()} from t`, prices).columns).toEqual(columns);
  });
});

describe('booleans', () => {
  const flags = withValues('true', 'false', 'null');

  it.each([
    ['$v', [0]],
    ['not $v', [1]],
    ['$v is true', [0]],
    ['$v is not false', [0, 2]],
    ["$v != 'true'", [1]],
    ['coalesce($v, false) = false', [1, 2]],
    ["json_extract(msg, '$.v') = true", [0]],
    ['case when $v then 1 end', [0]],
  ])('where %s', (condition, offsets) => {
    expect(cells(`select offset from t where ${condition}`, flags)).toEqual(offsets);
  });
});

describe('long numbers', () => {
  it('keep their digits in results', () => {
    const values = withValues('12345678901234567.89', '9007199254740993', '129.90', '[0.10000000000000000001]');
    const expected = ['12345678901234567.89', '9007199254740993', 129.9, '[0.10000000000000000001]'];
    expect(cells('select $v from t', values)).toEqual(expected);
    expect(cells("select JSONS(msg, 'a') from t", [{ value: '[{"a":1e400},{"a":2}]' }])).toEqual(['[1e400,2]']);
  });

  it.each([
    [['0.1', '0.2'], 0.3, 'real'],
    [['19.989999999999998', '0.10000000000000001'], 20.09, 'real'],
    [['12345678901234567.89', '0.01'], '12345678901234567.90', 'text'],
    [['9223372036854775807', '1'], '9223372036854775808', 'text'],
    [['1', '"2"', 'null'], 3, 'integer'],
    [['1.5', '"1.5"'], 3, 'real'],
    [['-0.25', '0.05'], -0.2, 'real'],
    [['0.12345678901234568', '1000'], 1000.1234567890124, 'real'],
    [['1e999999999', '1'], Number.POSITIVE_INFINITY, 'real'],
    [['null'], null, 'null'],
  ])('are added exactly: %j', (values, sum, type) => {
    expect(cells('select sum($v), typeof(sum($v)) from t', withValues(...values))).toEqual([sum, type]);
  });

  it('keep their digits after a byte order mark', () => {
    const records = [{ value: '\ufeff{"a":[9007199254740993]}' }];
    for (const path of ["'a'", "lower('A')"]) {
      expect(cells(`select JSON(msg, ${path}) from t`, records)).toEqual(['[9007199254740993]']);
    }
  });

  it('are added in the frame of a window', () => {
    const sql = 'select sum($v) over (order by offset rows 1 preceding) from t';
    expect(cells(sql, withValues('0.1', '0.2', '1', '2'))).toEqual([0.1, 0.3, 1.2, 3]);
  });

  it('are ordered by value', async () => {
    const unscaled = fc.bigInt({ min: -(10n ** 30n), max: 10n ** 30n });
    const near = fc.tuple(unscaled, fc.uniqueArray(fc.bigInt({ min: -1000n, max: 1000n }), { minLength: 1 }));
    const property = fc.property(near, fc.uniqueArray(unscaled), ([base, steps], others) => {
      const numbers = [...new Set([...steps.map((step) => base + step), ...others])];
      const values = withValues(...numbers.map((n, i) => (i % 2 === 0 ? `${n}e-12` : `"${n}.00e-12"`)));
      const expected = [...numbers.keys()].sort((a, b) => Number((numbers[a] as bigint) - (numbers[b] as bigint)));
      expect(cells('select offset from t order by $v', values)).toEqual(expected);
    });
    await fc.assert(property, { numRuns: 50 });
  });
});

it('orders times by their instant', () => {
  const times = withValues('"2026-03-01T12:00:00.5Z"', '"2026-03-01T13:00+02:00"', '"2026-03-01T12:00:00Z"', '"soon"');
  expect(cells('select offset from t order by $v', times)).toEqual([1, 2, 0, 3]);
  expect(cells('select min($v), max($v) from t', times)).toEqual(['2026-03-01T13:00+02:00', '2026-03-01T12:00:00.5Z']);
});

it.each([
  ["timespan = 'yesterday'", "timestamp >= 'yesterday' and timestamp < 'today'"],
  ["date = '2026-01-31'", "date >= '2026-01-31' and date < '2026-02-01'"],
  ["date in ('today')", "date >= 'today' and date < 'now'"],
])('rejects %s, and shows the range of that day', (condition, range) => {
  expect(() => cells(`select 1 from t where ${condition}`, [])).toThrow(range);
  expect(() => cells(`select 1 from t where ${range}`, [])).not.toThrow();
});

it('rejects a comparison of timespan with something that is not a time', () => {
  expect(() => cells("select 1 from t where timespan > 'soon'", [])).toThrow("'soon' is not a time");
});

it('finds escaped text with like and glob', () => {
  const records = [String.raw`{"city":"\u676D\u5dde X"}`, String.raw`\u676d\u5dde`, '杭州', null].map((value) => ({
    value,
  }));
  for (const condition of ["msg like '%杭州%'", "upper(t.msg) glob '*杭州*'", "msg like '%杭_%' escape '!'"]) {
    expect(cells(`select offset from t where ${condition}`, records), condition).toEqual([0, 2]);
  }
  expect(cells("select offset from t where msg not like '%杭州%'", records)).toEqual([1]);
  expect(cells(String.raw`select offset from t where msg like '%\u676d%'`, records)).toEqual([1]);
});

describe('values that SQLite compares correctly', () => {
  const records = Array.from({ length: 12 }, (_, i) => ({
    key: i === 5 ? null : `k${i % 4}`,
    value: JSON.stringify({ a: i % 5 === 4 ? undefined : (i * 7) % 6, b: i / 4, s: 'xYz'[i % 3] }),
  }));
  const database = openSqlite(':memory:');
  database.exec(
    'create table t ("partition" integer, "offset" integer, timespan integer, "key" text, msg text, headers text)',
  );
  for (const row of rowsOf(records)) database.prepare('insert into t values (?, ?, ?, ?, ?, ?)').run(...row);

  /** `$a` is `JSON(msg, 'a')` for kts, and SQLite's own extraction for the reference. */
  function expectSameAsSqlite(sql: string): void {
    const reference = database.prepare(sql.replace(/\$([abs])\b/g, "(msg ->> '$1')"));
    reference.setReturnArrays(true);
    expect(query(sql.replace(/\$([abs])\b/g, "JSON(msg, '$1')"), records).rows, sql).toEqual(reference.all());
  }

  it.each([
    'select all t.offset x, "key" \'y\', [msg] as "z" from t where $a>=0x2 and $b < 2. -- and $a > 100\n and $b > .5e0 /* open',
    'select $s, count(*), sum(distinct $a), min($b) from t group by $s having sum($a) > 1_0 or 1 order by sum($b) desc nulls last',
    "select offset from t where $s = 'y' collate nocase or lower($s collate nocase) = 'X' order by $s collate nocase, 1",
    "select s from (select $s collate nocase as s from t) where s > 'X' order by s",
    "select offset from t where ($a, $s) = (1, 'Y') or ($a, $b) > (3, 1) or ($a, $s) in (values (0, 'x')) or key = x'6b31'",
    'select offset from t where $a in () or $a not in (select offset from t where offset > 2) or $a is not distinct from $b',
    'select $a isnull, $a notnull, $a not null, $a is distinct from 1, $a is $a, - - 1 < $a from t',
    'select sum($a) over w, max($b) over (partition by key order by $b rows between 1 preceding and current row) from t window w as (order by $a nulls first) order by offset',
    'select sum($a) over (w range 1 preceding), lag($a, 1, 0) over w > 1 from t window w as (order by $b) order by offset',
    'select group_concat(offset order by $b desc), count(*) filter (where $a) from t',
    'with recursive c(n) as not materialized (select 1 union all select n + 1 from c where n < 3 order by 1) select * from c',
    'with c as (select max($a) n from t union all select n + 1 from c where n < 7 order by 1) select * from c',
    'with c(n) as (select $a from t union select n + 1 from c where n < 7 order by 1 desc) select * from c',
    'with c(a, b) as (values (1, 2), (0, 3)) select * from c where a < 1',
    'select max($a) from t union all select min($a) from t order by max($a)',
    'select $a > 1, $s from t except select 0, key from t order by $a > 1 desc, $s collate nocase',
    'select *, $b as b from (select key, $a from t) join (select msg from t limit 2) order by 2 nulls first, b, 1 nulls first, 3',
    'select x.offset, y.offset from t x left join t y on x.key = y.key and x.offset < y.offset natural join (select 1) order by 1, 2',
    'select offset from t where exists (select 1 from t u where u.offset = t.offset + 1 and $a > 2) and not exists (select 1 where 0)',
    'select cast(max($b) as decimal(5, 2)) > 1, cast(max($a) as varchar(3)) > 10, "sum"($a), typeof(sum($a)), typeof(max($b)) from t',
    'select offset from t order by (select max($a) from t u where u.key = t.key) nulls first, +1, -$b limit 3, 4',
    "select key like 'k_' escape '\\', key not glob 'k[12]', msg like '%' || $s || '%', key between 'k1' and 'k2' from t",
    'select offset as end, case when $a then $b end as over from t order by over nulls first, end',
  ])('give the same result: %s', expectSameAsSqlite);

  it('give the same result for any combination of operators', async () => {
    const operators = 'or,and,=,==,!=,<>,<,<=,>,>=,is,is not,is distinct from,+,-,*,&,|,<<'.split(',');
    const { expression } = fc.letrec<{ expression: string }>((tie) => {
      const of = (count: number, text: (...parts: string[]) => string) =>
        fc.array(tie('expression'), { minLength: count, maxLength: count }).map((parts) => text(...parts));
      const binary = fc
        .tuple(tie('expression'), fc.constantFrom(...operators), tie('expression'))
        .map((parts) => parts.join(' '));
      return {
        expression: fc.oneof(
          { maxDepth: 4 },
          fc.constantFrom('$a', '$a', '$b', 'offset', '0', '1', '2', '-1', '1.5', 'null'),
          ...[binary, binary, binary, binary],
          of(1, (a) => `not ${a}`),
          of(1, (a) => `- ${a}`),
          of(1, (a) => `(${a})`),
          of(1, (a) => `${a} notnull`),
          of(3, (a, b, c) => `${a} not between (${b}) and ${c}`),
          of(3, (a, b, c) => `${a} in (${b}, ${c})`),
          of(2, (a, b) => `coalesce(${a}, max(${b}, 1))`),
          of(3, (a, b, c) => `case ${a} when ${b} then ${c} else 2 end`),
        ),
      };
    });
    const property = fc.property(expression, (text) => {
      expectSameAsSqlite(`select offset, ${text} from t order by 2 nulls last, 1`);
    });
    await fc.assert(property, { numRuns: 200 });
  });
});

it('searches the result of a subquery', () => {
  const sql = "select (select key from t) like 'a%', lower((select key from t)) glob 'b*'";
  expect(query(sql, [{ key: 'ab', value: null }]).rows).toEqual([[1, 0]]);
});

describe('a JSON string', () => {
  const records = [
    { key: '"u1"\n', value: '"Z\\u00fcrich"' },
    { key: 'u1', value: '{"user":"u1"}' },
    { key: JSON.stringify('"u1"'), value: '"GET" 200' },
  ];

  it.each([
    ['select key, msg from t', ['u1', 'Zürich', 'u1', '{"user":"u1"}', '"u1"', '"GET" 200']],
    ["select offset from t where key = 'u1'", [0, 1]],
    [`select offset from t where key = '"u1"'`, [2]],
    ["select offset from t where key like 'u%' and value like 'Zü%h'", [0]],
    ['select length(key), count(*) from t group by key order by 1', [2, 2, 4, 1]],
    ['select b.offset from t a join t b on a.user = b.key order by 1', [0, 1]],
  ])('is its content in: %s', (sql, expected) => expect(cells(sql, records)).toEqual(expected));
});
