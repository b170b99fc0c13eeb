import { expect, it } from 'vitest';
import { QuoteWatch } from '../../../src/addons/sql/quote-watch.ts';
import { parseStatement } from '../../../src/addons/sql/statement.ts';
import { planLayout } from '../../../src/addons/sql/table-layout.ts';
import { Seeded } from '../../../src/base/seeded.ts';
import { query } from './support.ts';

const RECORDS: Record<string, Record<string, string | null>> = {
  users: { key: '"a"', msg: '{"id":"a"}' },
  'User-Names': { key: '"a"', msg: '"Ann"' },
  orders: { key: 'a', msg: '{"id":"a"}' },
  logs: { key: null, msg: '"GET" 200' },
  csv: { key: null, msg: '"GET","200"' },
};

/** `key` replaces the key of the topic `t`. */
function mismatches(sql: string, key = '"a"'): string {
  const records: typeof RECORDS = { ...RECORDS, t: { key, msg: '{}' } };
  const statement = parseStatement(sql);
  const layout = planLayout(statement);
  const watch = new QuoteWatch(statement, layout);
  const topics = [...new Set(statement.tables)];
  for (const topic of topics) {
    const columns = layout.columns.map((column) => records[topic]?.[column] ?? null);
    const row = [...columns, ...layout.fields.map(() => 'a'), ...(layout.isMerged ? [1] : [])];
    watch.observe(topic, { cells: [...row.map(() => null), ...row], bytes: 0 });
  }
  return topics.flatMap((topic) => watch.mismatchesOf(topic).map((column) => `${topic}.${column}`)).join();
}

it.each([
  "select 1 from users u join orders o on u.key = JSON(o.msg, 'id')",
  'select 1 from users as u left join orders o on o.key is +u.key',
  'select 1 from users, orders where lower(users.key) = (orders.key) collate nocase',
  'select 1 from users join orders using (key)',
  "select 1 from (select key from orders union all select 'user:' || key from users) where key = 'user:a'",
  "select 1 from users where key in (select column1 from (values ('a')))",
  "select 1 from users join ((select 'a' key) join (select 1)) using ('KEY')",
  "select 1 from users window where window.key like 'a%'",
  'select length("max(key)") from (select max(key) from users)',
  'select length("key:1") from (select * from orders, users)',
  'select 1 from (select distinct(key) from users) join orders using (key)',
  'select 1 from (select key k from users) natural join (select key k from orders)',
  'select 1 from (select key from users) natural join (select key from orders)',
  "select 1 from orders where JSON(msg, 'id') in (select key from users)",
  'select 1 from users where key not in (select key from orders)',
  "select 1 from orders where 'a' in (select key from users)",
  'select key from orders except select key from users',
  "select count(*) from users where key <> JSON(msg, 'id')",
  "with u as (select key as id from users) select 1 from u join orders on id = msg ->> 'id'",
  "select 1 from (select key id from users) join (select JSON(msg, 'id') id from orders) using (id)",
  "select 1 from (select * from users) u join orders o on u.key = JSON(o.msg, 'id')",
  `select 1 from users u join User-Names n on u.key = trim(n.key, '"')`,
  `select 1 from users u join orders o on cast(u.key as integer) = JSON(o.msg, 'id')`,
  `select 1 from users u join orders o on replace(u.key, '-', '') = o.key`,
  `select 1 from users u join orders o on substr(u.key, 1, 2) = o.key`,
  `select 1 from users u join orders o on 'x' || u.key = 'x' || o.key`,
  `select 1 from users u join orders o on u.key like o.key`,
  `select 1 from users u join orders o on (u.offset, u.key) = (o.offset, o.key)`,
  `select 1 from users where key like 'a%'`,
  `select 1 from users where lower(key) = 'a'`,
  `select 1 from users u where exists (select 1 from orders where key = u.key)`,
  `with c(id) as (select key from users) select 1 from c join orders on c.id = key`,
  "select JSON(o.msg, 'id') id from orders o join users u on u.key = id",
  "select key k from users where k like 'a%'",
  'with c as not materialized (select key from users) select 1 from c join orders using (key)',
  "select 1 from users where key like 'a' || '%'",
  "select 1 from users where key like '_1%'",
  "select 1 from users where key glob '[a-c]*'",
  "select 1 from users where key like printf('%s%%', 'a')",
  "select 1 from users u join orders o on u.key like concat('%', o.key)",
  'select key from orders union select key from users',
  'select key from (select key from orders union all select key from users) group by key having count(*) > 1',
  "select 1 from users where key = 'a' || char(10) || 'b'",
  "select 1 from users where key = concat('a', JSON(msg, 'id'))",
  "select 1 from users u join orders o on u.key = JSON(o.msg, 'id') || '-' || o.offset",
  'with a as (select key from users union all select key from orders) select 1 from a x, a y where x.key = y.key',
  "select 1 from users u join orders o on JSON(u.msg, 'id') || u.key = JSON(o.msg, 'id') || o.key",
  "select 'a' from orders except select key from users",
  "select 1 from (select * from orders union all select * from users) where key like 'a%'",
  "select 1 from users u join orders o on o.key like '%' || u.key || '%'",
  'with recursive c(k) as (select key from users union select k from c) select length(k) from c',
  "with w as (select JSON(msg, 'id') k from orders) select 1 from users where key in (select * from w)",
  'select * from users except select * from orders',
  "select 1 from users where coalesce(key, '') <> ''",
  "select 1 from users where coalesce(key, '0') > '0'",
  "select 1 from users where unquote(key || 'x') = 'ax'",
  `select 1 from users where lower(key) = 'say "hi"'`,
  `select 1 from users where key like '%"hi"'`,
])('reports the quoted key in: %s', (sql) => {
  expect(mismatches(sql)).toBe('users.key');
});

it('reports a quoted value', () => {
  expect(mismatches('select 1 from User-Names n join orders o on n.msg = o.key')).toBe('User-Names.msg');
});

it.each([
  "select * from users where key = 'a' or key in ('b', 1) or key is not null",
  'select 1 from users join User-Names using (key)',
  "select 1 from users u join User-Names n on u.key = n.key join orders o on o.key = JSON(u.msg, 'id')",
  `select 1 from users u join orders o on trim(u.key, '"') = o.key`,
  `select 1 from users u join orders o on u.key = '"' || o.key || '"'`,
  "select 1 from users u join orders o on u.key = o.msg -> 'id'",
  `select 1 from orders where key in (select trim(key, '"') from users)`,
  `select 1 from (select trim(key, '"') as key from users) u join orders o on u.key = o.key`,
  `with u as (select trim(key, '"') as key from users) select 1 from u join orders using (key)`,
  'select key from orders union all select key from users',
  'select 1 from logs l join orders o on l.msg = o.key',
  'select 1 from csv c join orders o on c.msg = o.key',
  'select key from users where',
  `select 1 from users a join (select key, count(*) n from orders group by key) b on unquote(a.key) = b.key`,
  `select 1 from users where (key, offset) in (select key, max(offset) from users group by key)`,
  `select 1 from (select key, lag(key) over (order by offset) p from users) where key = p`,
  `select 1 from users u join orders o on u.key = printf('"%s"', o.key)`,
  `select 1 from users u join orders o on trim(u.key, char(34)) = o.key`,
  `select 1 from users u join User-Names n on u.key = coalesce(n.key, '')`,
  `select 1 from users join User-Names using (key), orders`,
  `select 1 from users where key like '%a%' or key like '"a%' or key like '%a_b%'`,
  `with c as (select * from c) select 1 from c join users using (key)`,
  "select 1 from users where key <> '' or key > 'a' or coalesce(key, 'none') = 'none'",
  "select 1 from users u join orders o on u.key like '%' || o.key || '%' or u.key like printf('%%%s%%', o.key)",
  `select 1 from users where key glob '[^"]*' or key like lower('%A%')`,
  'select 1 from users u join User-Names n on u.key like n.key',
  'select count(*) from (select key from users union all select key from orders)',
  "select key, count(*) from users group by 1 union select 'total', count(*) from users",
  "select 1 from users where key = char(34) || 'a' || char(34)",
  "select 'total' from users union select key from users",
  'with a as (select key from users union all select key from orders) select * from a',
  'select count(distinct key), min(key), upper(key), group_concat(key), length(unquote(key)) from users order by key',
  "select case key when 'a' then 1 end, offset + 1, (key isnull), json_extract(key, '$') from users",
])('reports nothing for: %s', (sql) => {
  expect(mismatches(sql)).toBe('');
});

it('resolves each name once, so that nested queries do not take exponential time', () => {
  const levels = Array.from({ length: 60 }, (_, i) => `c${i + 1} as (select x from c${i}, c${i})`);
  expect(mismatches(`with c0 as (select null x), ${levels} select 1 from c60, users where x = key`)).toBe('');
});

it.each([
  ['select 1 from t join users using (key)', '"a"\n', '"a\\n"'],
  ['select 1 from t join users using (key)', '"\\u00e9"', '"é"'],
  [`select 1 from t where trim(key, '"') = 'a'`, '"a\\n"', '"a"'],
  [`select 1 from t, orders o where t.key = '"' || o.key || '"'`, '"a\\n"', '"a"'],
  [`select 1 from t where key like '"a%'`, ' "a"', '"a"\n'],
  ["select 1 from t where lower(key) not like '%n%'", '"a\\n"', '"a\\t"'],
  ["select key ->> 'id' from t", ' "{\\"id\\":1}"', ' "a"'],
  ['select key ->> 0 from t', '"[1, 2]"', '"[1] a"'],
  ['select 1 from t a join t b using (key)', '"\\u00e9"', '"é"'],
  ["select key ->> 'id' from t", '"{\\u0022id\\u0022:1}"', '"{id}"'],
])('reports %s for the key %j, but not for %j', (sql, reported, silent) => {
  expect([mismatches(sql, reported), mismatches(sql, silent)]).toEqual(['t.key', '']);
});

it('reports any escape if a pattern or a string is too long to try', () => {
  const check = (pattern: number, key: number) =>
    mismatches(`select min(key) from t where key like '%${'a'.repeat(pattern)}%'`, `"${'b'.repeat(key)}\\t"\n`);
  expect([check(1, 1), check(200, 1), check(1, 50_000)]).toEqual(['', 't.key', 't.key']);
});

it('keeps the rules of a column that is replaced by its content', () => {
  const sql = "select offset from (select offset, unquote(msg) as msg from t) where msg like '%杭%'";
  expect(query(sql, [{ value: '{"city":"\\u676d"}' }]).rows).toHaveLength(1);
  const values = ['a', '"a"'].map((content) => ({ value: JSON.stringify(content) }));
  expect(query("select msg from (select unquote(msg) as msg from t) where msg = 'a'", values).rows).toEqual([['a']]);
  expect(mismatches("select 1 from (select unquote(key) as key from t where key = 'a')")).toBe('');
});

it('reports a query that is too long to analyze, unless it unquotes every use of the column', () => {
  const list = `in (${Array.from({ length: 1_000 }, (_, i) => i)})`;
  for (const start of [
    'select unquote(key) from users where lower("Key")',
    "select 1 from users where unquote(key || 'x')",
    'select 1 from users natural join orders where unquote(key)',
    'select * from users except select * from orders where unquote(key)',
  ])
    expect(mismatches(`${start} ${list}`), start).toBe('users.key');
  expect(mismatches(`select *, unquote(key) as key from users u where lower(unquote(u.key)) ${list}`)).toBe('');
});

it('reports a comparison that follows more columns or pairs than are analyzed', () => {
  const wide = `select ${Array(70).fill('null')}, key from`;
  expect(mismatches(`${wide} users except ${wide} orders`)).toBe('users.key');
  const topics = Array.from({ length: 7 }, (_, i) => `select key || msg k from t${i}`).join(' union all ');
  const pairs = `k in (${Array(300).fill('k')})`;
  expect(mismatches(`select 1 from (${topics}), users where ${pairs} and length(key)`)).toBe('users.key');
});

it('reports every generated query that selects other rows if the keys have quotes, and unquote() corrects it', () => {
  const random = new Seeded('quoted queries');
  const wrappers =
    `#; #; (#); lower(#); trim(#); substr(#, 2); length(#); instr(#, 'a'); unicode(#); hex(#); abs(#); (# + 1);
    (-#); cast(# as integer); cast(# as text); (# || ''); (offset || #); coalesce(#, 'z'); coalesce(null, #); nullif(#, 'a');
    iif(1, #, 'z'); case when 1 then # end; case # when 'a' then 1 else 0 end; replace(#, 'a', 'b'); printf('%s', #);
    printf('%d', #); max(#, 'a'); (select #); (# collate nocase)`.split(/;\s+/);
  const conditions =
    `; = 'a'; = ''; = 1; > 1; < 'b'; = offset; > offset; = JSON(msg, 'id'); >= JSON(msg, 'id'); in ('a', 1);
    = true; is true; between 'a' and 'b'; in (select JSON(msg, 'id') from t); is null; like 'a%'; like '%a%'; like '%_a%';
    like '%\\%'; like '%"%'; like '___'; glob '*[^a-z]*'; glob '*a?*'; glob '*[0-9]*'; glob '*["]*';
    not like '%n%'; like '% %'; like '%b_a%'; like '%b__a%'; like '%é%'; like '%0%'; glob '*n*'`.split(/;\s+/);
  const ids = ['a', '1', '2', 'ab', ' a', '', 'A', 'a"b', 'b\na', 'true', 'é'];
  const forms = ['#', '#', '#\n', ' # ', '\ufeff#'];
  const offsetsOf = (sql: string, keys: string[]) =>
    query(
      sql,
      ids.map((id, i) => ({ key: keys[i], value: JSON.stringify({ id }) })),
    ).rows.join();
  let silent = 0;
  for (let i = 0; i < 600; i++) {
    const wrap = (text: string) => random.pick(wrappers).replace('#', text);
    const [table, column] = random.pick([
      ['t', wrap('key')],
      [`(select *, ${wrap('key')} k from t)`, 'k'],
    ]);
    const sql = `select offset from ${table} where ${wrap(column as string)} ${random.pick(conditions)}`;
    const keys = ids.map((id) => random.pick(forms).replace('#', JSON.stringify(id).replace('é', '\\u00e9')));
    if (mismatches(sql) === '') {
      const unreported = keys.map((key, at) => (mismatches(sql, key) === '' ? key : (ids[at] as string)));
      expect(offsetsOf(sql, unreported), `${sql} on ${unreported}`).toBe(offsetsOf(sql, ids));
      silent++;
    } else if (i % 4 === 0) expect(offsetsOf(sql.replace('key', 'unquote(key)'), keys), sql).toBe(offsetsOf(sql, ids));
  }
  expect(silent).toBeGreaterThan(20);
});

it('reports LIKE exactly if escapes or padding change its result', () => {
  const random = new Seeded('escaped patterns');
  const textOf = (parts: string, length: number) => Array.from({ length }, () => random.pick([...parts])).join('');
  let differences = 0;
  for (let i = 0; i < 150; i++) {
    const middle = random.pick(['', '', '%a', '_a', '__a', '%n', '.']);
    const sql = `select offset from t where key like '%${textOf('aN0 éÉ😀', 1)}${middle}%'`;
    const ids = Array.from({ length: 8 }, () => textOf('Aan\n é😀', random.int(5)));
    const keys = ids.map((id) => JSON.stringify(id).replace('é', '\\u00e9') + random.pick(['', ' ']));
    const matched = query(
      sql,
      [...ids, ...keys].map((key) => ({ key, value: null })),
    )
      .rows.flat()
      .map(Number);
    const differing = keys.filter((_, at) => matched.includes(at) !== matched.includes(at + ids.length));
    expect(
      keys.filter((key) => mismatches(sql, key) !== ''),
      sql,
    ).toEqual(differing);
    differences += differing.length;
  }
  expect(differences).toBeGreaterThan(20);
});
