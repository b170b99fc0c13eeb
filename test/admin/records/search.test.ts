import { describe, expect, it } from 'vitest';
import { grepPattern, ignoringCase } from '../../../src/admin/records/search.ts';

describe('--grep', () => {
  it('accepts a plain regex, or flags after slashes', () => {
    expect(grepPattern('Err').test('err')).toBe(false);
    expect(grepPattern('/Err/i').test('err')).toBe(true);
    expect(grepPattern('值.').test('值2')).toBe(true);
    expect(() => grepPattern('(')).toThrow(/not a regular expression/);
  });

  it('accepts fragments of JSON literally', () => {
    expect(grepPattern('{"id":5').test('[{"id":57}]')).toBe(true);
    expect(grepPattern('a\\-b\\"').test('a-b"')).toBe(true);
    expect(() => grepPattern('\\p{Nothing}')).toThrow(/not a regular expression: Invalid property name/);
  });

  it.each([
    ['^\\p{Lu}$', 'é'],
    ['^\\u{e9}$', 'É'],
    ['^[😀]$', '😀'],
    ['kelvin', 'KELVIN'],
  ])('matches %s case-insensitively against %s', (pattern, text) => {
    expect(ignoringCase(grepPattern(pattern)).test(text)).toBe(true);
  });
});
