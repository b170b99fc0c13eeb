/** Every operation that compares values has the same idea of which are equal. */
import { expect, it } from 'vitest';
import { fc } from '../../support/fast-check.ts';
import { query } from './support.ts';

const recordsOf = (values: readonly string[]) => values.map((json) => ({ value: `{"v":${json}}` }));

/** Each counts the pairs of different records whose values are equal. */
const PAIR_COUNTS = [
  'select count(*) filter (where a.v = b.v) from t a, t b where a.offset < b.offset',
  'select count(*) from t a join t b on a.v = b.v and a.offset < b.offset',
  'select count(*) from t a join t b using (v) where a.offset < b.offset',
  'select count(*) from (select v, offset from t) a join (select v, offset from t) b on a.v = b.v and a.offset < b.offset',
  'select sum(n * (n - 1) / 2) from (select count(*) as n from t group by v)',
  'select sum(n - 1) / 2 from (select count(*) over (partition by v) as n from t)',
];
/** Each counts the different values. */
const VALUE_COUNTS = [
  'select count(distinct v) from t',
  'select count(*) from (select distinct v from t)',
  'select count(*) from (select v from t union select v from t)',
  'select count(*) from (select v from t group by 1)',
  'select count(*) from t a where a.v not in (select b.v from t b where b.offset < a.offset)',
];

const countsOf = (statements: readonly string[], values: readonly string[]) =>
  query(`select ${statements.map((sql) => `(${sql})`)}`, recordsOf(values), { timeZone: 'UTC' }).rows.flat();

it('agrees about equal values in =, joins, groups, partitions, distinct, union and in', async () => {
  /** The spellings of each value. No number has two in strings, which differ unless they are beside that number. */
  const values = [
    ['200', '"200"', '200.0', '2e2'],
    ['9.5', '"9.50"'],
    ...['7', '"007"', '"01234"', '"12E3"', '"1.10"', '"1.1"'].map((json) => [json]),
    ['1234', '"1234"'],
    ['12000', '"12000"'],
    ['1', 'true', '"true"'],
    ['12345678901234567.90', '12345678901234567.9'],
    ['9007199254740993', '"9007199254740993"'],
    ['9007199254740992'],
    ['"2026-03-01T12:00:00Z"', '"2026-03-01T13:00+01:00"', '"2026-03-01 12:00:00.000"', '1772366400000'],
    ['"2026-03-02"', '"2026-03-02T00:00:00Z"'],
    ['"9.5s"', '"9.500s"'],
    ...['""', '"a"', '"A"', '"n/a"', '[1]', '{"a":1}'].map((json) => [json]),
  ];
  const spelled = fc.constantFrom(...values.flatMap((spellings, id) => spellings.map((json) => ({ id, json }))));
  const property = fc.property(fc.array(spelled, { minLength: 2, maxLength: 12 }), (chosen) => {
    const jsons = chosen.map(({ json }) => json);
    const counts = countsOf([...PAIR_COUNTS, ...VALUE_COUNTS], jsons);
    if (countsOf(['select count(v) from t'], jsons)[0] !== jsons.length) {
      // Among numbers or times, empty text is null in every operation.
      const withNulls = jsons.map((json) => (json === '""' ? 'null' : json));
      expect(withNulls).toContain('null');
      expect(counts).toEqual(countsOf([...PAIR_COUNTS, ...VALUE_COUNTS], withNulls));
      return;
    }
    const sizes = [...Map.groupBy(chosen, ({ id }) => id).values()].map(({ length }) => length);
    const pairs = sizes.reduce((sum, size) => sum + (size * (size - 1)) / 2, 0);
    expect(counts).toEqual([...PAIR_COUNTS.map(() => pairs), ...VALUE_COUNTS.map(() => sizes.length)]);
  });
  await fc.assert(property, { numRuns: 30 });
});

it.each([
  ['"1.10"', '"1.1"', '2'],
  ['"01234"', '"1234"', '90210'],
  ['"12E3"', '"12000"', '5'],
])('tells %s from %s, as versions and postal codes need', (...values) => {
  expect(countsOf(PAIR_COUNTS, values)).toEqual(PAIR_COUNTS.map(() => 0));
  expect(countsOf(VALUE_COUNTS, values)).toEqual(VALUE_COUNTS.map(() => 3));
  expect(query('select v from t group by v', recordsOf(values)).rows.flat()).toContain(JSON.parse(values[0]));
});

it('shows a group in the same spelling, whichever record comes first', () => {
  const records = recordsOf(['"200"', '"200"', '200']);
  for (const all of [records, records.toReversed()])
    expect(query('select v, count(*) from t group by v', all).rows).toEqual([[200, 3]]);
});

it('takes a long id for a time only beside a date', () => {
  expect(query('select distinct v from t', recordsOf(['1772366400', '"5s"'])).rows.flat()).toEqual([1772366400, '5s']);
});
