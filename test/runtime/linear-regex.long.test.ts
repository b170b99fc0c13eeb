import { describe, expect, it } from 'vitest';
import { Seeded } from '../../src/base/seeded.ts';
import { compileFieldSearch, compileLinearRegex, compileLinearSearch } from '../../src/runtime/linear-regex.ts';

describe('compileLinearRegex', () => {
  it.each([
    ['a|b', 'b', true],
    ['a|b', 'ab', false],
    ['tx-\\d{20}', `tx-${'7'.repeat(20)}`, true],
    ['(?i)orders-.*', 'ORDERS-1', true],
    ['(?<app>caf\\u00e9)/[{(]', 'café/{', true],
    ['(a+)+b', 'a'.repeat(10_000), false],
  ])('matches %s against the whole string', (pattern, text, expected) => {
    expect(compileLinearRegex(pattern)(text)).toBe(expected);
  });

  it.each(['(', 'a)|(b', '(?=a)a', '(a)\\1'])('rejects %s', (pattern) => {
    expect(() => compileLinearRegex(pattern)).toThrow();
  });

  it('rejects a pattern whose repetitions expand too far', () => {
    expect(() => compileLinearRegex(`(${'a'.repeat(200)}){1,1000}`)).toThrow('too large');
  });
});

it('finds in fields exactly what RE2 finds', () => {
  const random = new Seeded('fields');
  const atoms =
    String.raw`a b v 1 . \d \w \s \. [ab] [^a] [a-] [\w-.] (a|b1) (^a|b$) (a*) (?i:A) \b (?m:$) é \pL`.split(' ');
  const counts = ['', '', '', '?', '*', '+', '*?', '{2}', '{02}', '{0,2}', '{1,}'];
  const characters = [...'aaaabb11A.- \n\r\vé🎉', '\ud800'];
  const some = (max: number, make: () => string) => Array.from({ length: random.int(max + 1) }, make).join('');
  for (let i = 0; i < 1500; i++) {
    const body = some(3, () => random.pick(atoms) + random.pick(counts));
    const pattern = random.pick(['', '^']) + body + random.pick(['', '$', '$', '|b$']);
    const texts = Array.from({ length: 30 }, () => some(4, () => random.pick(characters)));
    expect(texts.filter(compileFieldSearch(pattern)), pattern).toEqual(texts.filter(compileLinearSearch(pattern)));
  }
  const texts = Array.from({ length: 100 }, () => some(60, () => random.pick(['a', 'b'])));
  expect(texts.filter(compileFieldSearch('a.{12}$'))).toEqual(texts.filter((text) => text.at(-13) === 'a'));
});

it.each([
  ['two repeats can share the text', '^[^b]*[^b]*[^b]{12}b', '杭'.repeat(48)],
  ['the table is full', '^(?:a{130}|(.?){200}[bc])$', 'b'],
])('searches a field in a few microseconds when %s', (_, pattern, text) => {
  const search = compileFieldSearch(pattern);
  search('a'.repeat(200));
  const before = process.cpuUsage();
  for (let i = 0; i < 100_000; i++) search(text);
  expect(process.cpuUsage(before).user / 100_000).toBeLessThan(10);
});

it.each(['^(a+)+$', `^${'a*'.repeat(30)}$`, `^${'a?'.repeat(45)}a{45}$`])(
  'does not backtrack in a field: %s',
  (pattern) => {
    expect(compileFieldSearch(pattern)(`${'a'.repeat(46)}!`)).toBe(false);
  },
);
