/** The rules of docs/guides/records/queries.md, and that filters and SQL select the same records by them. */

import { describe, expect, it, vi } from 'vitest';
import { compileFilter } from '../../../../src/admin/records/filter/filter.ts';
import { buildBatch } from '../../../../src/protocol/batch/batch-builder.ts';
import { NOW_MS, query, type TestRecord } from '../../../addons/sql/support.ts';
import { fc } from '../../../support/fast-check.ts';

const bytesOf = (text: string | null | undefined) => (text == null ? null : Buffer.from(text));

/** Each record is a batch of its own, so that the check of batches applies to it. */
function filtered(text: string, records: readonly TestRecord[]): number[] {
  const filter = compileFilter(text, NOW_MS);
  const mayMatch = filter.batchCheck(['t']);
  return records.flatMap(({ key, value, timestamp = NOW_MS }, offset) => {
    const record = { offset, timestamp, isLogAppendTime: false, headers: [], key: bytesOf(key), value: bytesOf(value) };
    return (mayMatch?.(buildBatch([record]), 0) ?? true) && filter.matches(record, 0, 't') ? [offset] : [];
  });
}

/** Without a sample, no comparison is rejected because of the types of a field. */
function selected(condition: string, records: readonly TestRecord[], from = 't'): unknown[] {
  return query(`select offset from ${from} where ${condition} order by 1`, records, { sample: [] }).rows.flat();
}

/** Returns the local time of an instant, without its zone. */
function localText(instant: string): string {
  const date = new Date(instant);
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 16).replace('T', ' ');
}

describe('the comparison of a field', () => {
  /** The JSON of the field, and the comparisons that hold, that do not, and that cannot be decided. */
  const RULES: readonly (readonly [json: string, holding: string[], failing: string[], rejected?: string[]])[] = [
    ['"9.50"', ['< 100', '= 9.5', "= '9.50'", "> '100'", 'in (1, 9.5)'], ['> 100', "= '9.5'"]],
    ['"01234"', ['= 01234', "= '01234'", '> 1233'], ['= 1234', "= '1234'", 'in (1, 1234)']],
    ['"12E3"', ["= '12E3'"], ['= 12000']],
    [
      '7',
      ['= 7', "= '7'", '= 7.0', "= '7.0'", "< '10'", '> .5', "in (1, '7')"],
      ["= 'a'", '= true', "= '2026-03-01'"],
      ["< 'a'", "> 'a'", "> '1h'"],
    ],
    ['1', ['= 1', '= true'], ['= false']],
    [
      '"abc"',
      ["> 'ab'", "= 'abc'", "in (1, 'abc')"],
      ["= 'ABC'", '= 0', '= false', 'in (1, 2)'],
      ['> 100', "> '2026-03-01'"],
    ],
    ['""', ["= ''"], ['= 0'], ['< 1']],
    ['-0.0', ['= 0'], ['< 0']],
    ['9007199254740993', ['> 9007199254740992', '= 9007199254740993.0'], ['= 9007199254740992']],
    ['"18446744073709551615"', ['= 18446744073709551615'], ['= 18446744073709551614', '> 1e20']],
    ['12345678901234567.89', ['= 12345678901234567.890', '> 12345678901234567.88'], ['= 12345678901234568']],
    ['-0.10000000000000000001', ['< -0.1', '> -0.10000000000000000002'], ['= -0.1']],
    ['19.989999999999998', ['= 19.99', '= 19.989999999999998'], ['< 19.99']],
    ['19.989999999999999', ['< 19.99'], ['= 19.99']],
    ['1e400', ['> 1e399', '= 10e399'], ['= 1e401']],
    ['1e-400', ['> 0'], ['= 0']],
    ['true', ['= true', "= 'true'", 'in (false, true)', '= 1'], ['= false', "= 'a'"], ["> 'a'"]],
    ['"false"', ['= false', "= 'false'", '= 0'], ['= true']],
    ['null', [], ["= 'null'", '= 0', '< 1', "= ''", '= false']],
    ['[1, {"a": 1.00000000000000000001}]', [`= '[1,{"a":1.00000000000000000001}]'`], ["= 'a'", '= 1'], ["> ''"]],
    [
      '"2026-03-01T12:00:00.000Z"',
      [
        "= '2026-03-01T12:00:00Z'",
        "> '2026-03-01T13:00:00+02:00'",
        "= '2026-03-01 20:00:00 UTC+8'",
        `= '${localText('2026-03-01T12:00Z')}'`,
        ">= '2026-02-28'",
        "> '2026-02'",
        '= 1772366400000',
        "> '1h'",
        "in ('a', '2026-03-01T13:00+01:00')",
      ],
      ["< '2026-03-01T12:00:00Z'", "= '2026-02-28'", "> '10m'"],
      ['> 100'],
    ],
    ['"2026-03-01T12:00:00.000000001Z"', ["> '2026-03-01T12:00:00Z'"], ["= '2026-03-01T12:00:00Z'"]],
    ['"2026-03-01T00:30:00+08:00"', [`= '${localText('2026-02-28T16:30Z')}'`, "< '2026-03-01T00:00Z'"], []],
    ['"2026-03-01T12:00:00.000"', ["= '2026-03-01 12:00'", "= '2026-03-01T12:00+08:00'"], ["> '2026-03-01 13:00'"]],
    ['"2026-03-01"', ["= '2026/3/1'", "= '2026-03-01T00:00:00Z'", "< '2026-03-01 00:01'"], ["= '2026-03-02'"]],
    ['"09:30:00.000"', ["= '09:30'", "< '10:00'", "> '9:00'"], ["> '09:30:00'"]],
    ['"9.500s"', ["< '10s'", "= '9.5s'"], ["> '10s'"]],
    ['"-0.500s"', ["< '0s'", "> '-1s'", "< '-0.499999999s'"], ["= '0.5s'"]],
    ['1772366400000', ["= '2026-03-01T12:00Z'", "> '1h'"], ["> '2026-03-01T12:00Z'"]],
    [String.raw`"\u676d\u5DDE"`, ["= '杭州'"], ["= '杭'"]],
    [String.raw`"\ud83d\ude00"`, ["= '😀'", "> '，'"], []],
  ];

  it.for(RULES)('follows the rules for %s, in filters and in SQL', ([json, holding, failing, rejected = []]) => {
    const records = [{ value: `{"v": ${json}}` }, { value: '{}' }];
    for (const comparison of [...holding, ...failing]) {
      const expected = holding.includes(comparison) ? [0] : [];
      expect(filtered(`value.v ${comparison}`, records), `filter ${comparison}`).toEqual(expected);
      expect(selected(`value.v ${comparison}`, records), `SQL ${comparison}`).toEqual(expected);
    }
    for (const comparison of rejected) {
      const condition = `value.v ${comparison}`;
      expect(() => filtered(condition, records), comparison).toThrow('cannot compare');
      expect(query(`select 1 from t where ${condition}`, records, { sample: [] }).skipped?.count, comparison).toBe(1);
      for (const select of [filtered, selected])
        expect(select(`try(${condition}) or not try(${condition})`, records)).toEqual([]);
    }
  });

  it('reads a time without a zone in the zone of the query, for fields as for the timestamp', () => {
    const value = Buffer.from('{"at":"2026-03-01T12:00:00Z"}');
    const record = { offset: 0, timestamp: 1772366400000, isLogAppendTime: false, headers: [], key: null, value };
    const filter = compileFilter(
      'value.at = "2026-03-01 20:00" timestamp = "2026-03-01 20:00"',
      NOW_MS,
      () => 8 * 3_600_000,
    );
    expect(filter.matches(record, 0, 't')).toBe(true);
  });

  it('scans the text of a document once, however many numbers it has', () => {
    const value = JSON.stringify({ a: Array.from({ length: 1000 }, (_, i) => i % 2) });
    using test = vi.spyOn(RegExp.prototype, 'test');
    expect(filtered('value.a[*] = -1', [{ value }])).toEqual([]);
    expect(test.mock.calls.filter(([text]) => text === value).length).toBeLessThan(10);
  });

  it('accepts a pasted time and a keyword in capitals without quotes', () => {
    const records = ['{"ok":true}', '{"ok":"TRUE"}', '{"ok":false}'].map((value) => ({ value }));
    expect(filtered('timestamp = 2026-03-01 20:30:00+08:00 value.ok = TRUE', records)).toEqual([0, 1]);
    expect(filtered('timestamp = 2026-03-01 20:30 UTC+8 and "false"', records)).toEqual([2]);
  });

  it('rejects an ambiguous date as a bound', () => {
    const records = [{ value: '{"v":"01/12/2026"}' }];
    expect(() => filtered("value.v > '01/12/2026'", records)).toThrow('ambiguous');
    expect(() => selected("date > '01/12/2026'", records)).toThrow('ambiguous');
    expect(filtered("value.v = '01/12/2026'", records)).toEqual([0]);
  });

  it.each([filtered, selected])('treats null and missing fields as unknown (%#)', (select) => {
    const records = ['{"v":1}', '{"v":2}', '{"v":null}', '{}'].map((value) => ({ value }));
    expect(select('value.v != 1', records)).toEqual([1]);
    expect(select('value.v is not 1', records)).toEqual([1, 2, 3]);
    expect(select('value.v is null', records)).toEqual([2, 3]);
  });

  it.each([filtered, selected])('ignores the quotes that a schema gives a string key (%#)', (select) => {
    const records = ['"a"', 'a', '"42"', 'b'].map((key) => ({ key, value: null }));
    expect([select("key = 'a'", records), select(`key like '"%'`, records)]).toEqual([[0, 1], []]);
    expect(select('try(key > 9)', records)).toEqual([2]);
  });

  it('finds a JSON string wherever it finds the same plain text', async () => {
    const text = fc.string({ unit: fc.constantFrom(...'gz/杭"\\\n'), maxLength: 4 });
    await fc.assert(
      fc.property(text, text, (start, end) => {
        const plain = `${start}k${end}z`;
        const json = JSON.stringify(plain);
        const records = [plain, json, json.replace('k', '\\u006b'), '"x"'].map((key) => ({ key, value: key }));
        const literal = (wanted: string) => `"${wanted.replace(/["\\]/g, '\\$&')}"`;
        for (const test of [
          `= ${literal(plain)}`,
          `startswith ${literal(`${start}k`)}`,
          `endswith ${literal(`${end}z`)}`,
          '~ z$',
        ])
          expect(filtered(`key ${test} and value ${test}`, records), test).toEqual([0, 1, 2]);
        expect(selected(`key = '${plain}' and msg in ('y', '${plain}')`, records)).toEqual([0, 1, 2]);
      }),
    );
  });

  it('does not parse quoted text that is not a JSON string', () => {
    const records = ['"a","b"', '"a\\x","b"', '"",""', '"a\\x"', '"a\\"', '"a\\u12"', '"a\t\\n"'].map((key) => ({
      key,
      value: null,
    }));
    using parse = vi.spyOn(JSON, 'parse');
    expect(filtered('key startswith a or key > a', records)).toEqual([]);
    expect(parse).not.toHaveBeenCalled();
  });
});

describe('filters and SQL', () => {
  const NUMBERS = `0 -0 1 7 7.0 007 -7 9.50 9.5 100 1e2 250.00 0.1 0.10000000000000000001 9007199254740992
    9007199254740993 9223372036854775808 12345678901234567.89 12345678901234567.9 1e400 1772366400000`.split(/\s+/);
  const TEXTS = [
    ...[
      '',
      'a',
      'paid',
      'Paid',
      'true',
      'false',
      'null',
      "it's",
      'a/b',
      '<b>',
      '杭州',
      '，',
      '😀',
      '[1]',
      '10m',
      '9.5s',
    ],
    ...['2026-03-01', '2026-03-01T12:00:00Z', '2026-03-01T12:00:00.000Z', '2026-03-01T13:00+02:00', '2026-03-01 12:00'],
    ...['12:00', '12:00:00.000', 'today', 'Sun Mar 1 2026'],
  ];
  const number = fc.oneof(fc.constantFrom(...NUMBERS), fc.integer({ min: -20, max: 20 }).map(String));
  const text = fc.oneof({ arbitrary: fc.constantFrom(...TEXTS), weight: 2 }, { arbitrary: number, weight: 1 });
  const escapeAll = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  /** As JavaScript, Python and PHP write a string, and with every character escaped. */
  const jsonString = fc
    .tuple(text, fc.constantFrom(/(?!)/g, /[^\0-~]/g, /[^"]/g), fc.boolean())
    .map(([content, escaped, hasSlashes]) =>
      JSON.stringify(content)
        .replace(escaped, escapeAll)
        .replaceAll('/', hasSlashes ? '\\/' : '/'),
    );
  const scalar = fc.oneof(
    number.filter((one) => one !== '007'),
    jsonString,
    fc.constantFrom('true', 'false', 'null'),
  );
  const document = fc
    .tuple(
      fc.oneof({ arbitrary: scalar, weight: 6 }, { arbitrary: fc.constantFrom('[1]', '{}'), weight: 1 }),
      fc.array(scalar, { maxLength: 2 }),
    )
    .map(([a, list]) => `{"a": ${a}, "n": {"list": [${list.join(', ')}]}}`);
  const records = fc.array(
    fc.record({
      key: fc.option(fc.oneof(text, jsonString)),
      value: fc.oneof(
        document,
        document,
        document.map((json) => JSON.stringify(json)),
        fc.option(text),
      ),
      timestamp: fc.constantFrom(0, 1772366400000, 1772366400001, NOW_MS - 600_000, NOW_MS),
    }),
    { minLength: 20, maxLength: 20 },
  );

  const quoted = (content: string) => `'${content.replaceAll("'", "''")}'`;
  const literal = fc.oneof(number, text.map(quoted), fc.constantFrom('true', 'false'));
  const time = fc
    .constantFrom('2026-03-01T12:00:00Z', '2026-03-01 20:00:00.001 UTC+8', '2026-03-01 00:00', '10m', '1772366400000')
    .map(quoted);
  const position = fc.nat(20).chain((offset) => fc.constantFrom(String(offset), quoted(String(offset))));
  const field = fc.constantFrom('value.a', 'value.n.list', 'value.missing', 'value', 'msg', 'key', 'record.key');
  const operator = fc.constantFrom('=', '!=', '<>', '<', '<=', '>', '>=');
  const not = fc.constantFrom('', 'not');
  const pattern = fc
    .array(fc.constantFrom(...'%%%__aP.7杭😀/', 'aid', '2026', "'"), { maxLength: 4 })
    .map((parts) => quoted(parts.join('')));
  const words = (...parts: (string | fc.Arbitrary<string>)[]) =>
    fc.tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part))).map((all) => all.join(' '));
  const comparisonsOf = (subject: fc.Arbitrary<string>, value: fc.Arbitrary<string>) => [
    words(subject, operator, value),
    words(subject, not, 'between', value, 'and', value),
    words(
      subject,
      not,
      fc.array(value, { minLength: 1, maxLength: 4 }).map((list) => `in (${list.join(', ')})`),
    ),
  ];
  const comparison = fc.oneof(
    ...comparisonsOf(field, literal),
    words(field, operator, literal),
    words(field, not, fc.constantFrom('like', 'ilike'), pattern),
    words(field, 'is', not, fc.oneof(fc.constant('null'), number, text.map(quoted))),
    fc.oneof(...comparisonsOf(fc.constantFrom('timestamp', 'timespan'), time)),
    fc.oneof(...comparisonsOf(fc.constant('offset'), position)),
  );
  /** Each comparison is in `try()`. */
  const { condition } = fc.letrec<{ condition: string }>((tie) => ({
    condition: fc.oneof(
      { maxDepth: 2 },
      { arbitrary: comparison.map((written) => `try(${written})`), weight: 4 },
      { arbitrary: words(tie('condition'), fc.constantFrom('and', 'or'), tie('condition')), weight: 2 },
      { arbitrary: words('not (', tie('condition'), ')'), weight: 1 },
    ),
  }));

  /** Returns undefined if the condition meets values that it cannot compare. */
  function unlessRejected(select: () => unknown[]): unknown[] | undefined {
    try {
      return select();
    } catch (error) {
      expect((error as Error).message).toContain('cannot compare');
      return undefined;
    }
  }

  it('select the same records by the same condition, and without try() those or none', {
    timeout: 600_000,
  }, async () => {
    const counts = { selective: 0, answered: 0 };
    const property = fc.property(records, fc.array(condition, { minLength: 10, maxLength: 10 }), (all, conditions) => {
      for (const tried of conditions) {
        const expected = filtered(tried, all);
        expect(selected(tried, all), tried).toEqual(expected);
        if (expected.length > 0 && expected.length < all.length) counts.selective++;
        const plain = tried.replaceAll('try(', '(');
        for (const select of [filtered, selected]) {
          expect(select(`try(${plain})`, all), plain).toEqual(expected);
          const result = unlessRejected(() => select(plain, all));
          expect(result ?? expected, plain).toEqual(expected);
          if (result !== undefined) counts.answered++;
        }
      }
    });
    await fc.assert(property, { numRuns: 100 });
    expect(counts.selective).toBeGreaterThan(400);
    expect(counts.answered).toBeGreaterThan(800);
  });

  it('select the same records through an alias of a subquery', async () => {
    const from = '(select offset, value.a as a from t)';
    const value = fc.oneof(number, fc.constantFrom('true', 'false'));
    const property = fc.property(records, words(operator, value), (all, test) => {
      expect(selected(`try(a ${test})`, all, from)).toEqual(filtered(`try(value.a ${test})`, all));
    });
    await fc.assert(property, { numRuns: 60 });
  });
});
