/** The cases of the small rules in src/base: Java's numbers, shell words, service URLs and hosts. */
import { expect, it } from 'vitest';
import { hostOf } from '../../src/base/address-text.ts';
import { serviceUrl } from '../../src/base/http-url.ts';
import { javaDouble, javaInteger } from '../../src/base/java/parse-number.ts';
import { shellQuoted } from '../../src/base/shell-words.ts';

it.each([
  ['+007', 7n, 7],
  ['-2147483648', -2147483648n, -2147483648],
  ['2147483648', undefined, 2147483648],
  ['1.e3f', undefined, 1000],
  ['-Infinity', undefined, -Infinity],
  ['NaN', undefined, Number.NaN],
  ['NaNf', undefined, undefined],
  ['0x10', undefined, undefined],
  ['', undefined, undefined],
])("parses '%s' as Java's int and double", (text, integer, double) => {
  expect([javaInteger(text), javaDouble(text)]).toEqual([integer, double]);
});

it.each([
  ['a=b,c', 'a=b,c'],
  ['=ls', "'=ls'"],
  ["it's $x", "'it'\\''s $x'"],
  ['', "''"],
])('quotes %j for a shell', (word, quoted) => {
  expect(shellQuoted(word)).toBe(quoted);
});

it.each([
  ['host:8081/a//', { base: 'http://host:8081/a', authorization: `Basic ${btoa('other:user')}` }],
  ['https://me:a@b%2F5%@host', { base: 'https://host', authorization: `Basic ${btoa('me:a@b/5%')}` }],
  ['http://me:1/b@host', undefined],
  ['http://me:1#b@host', undefined],
  ['ftp://host', undefined],
])('reads the service URL %s', (text, expected) => {
  expect(serviceUrl(text, 'other:user')).toEqual(expected);
});

it('finds the host of an address', () => {
  expect(['a', 'a:1', '[::1]', '[::1]:1'].map(hostOf)).toEqual(['a', 'a', '::1', '::1']);
});
