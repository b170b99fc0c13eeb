import { describe, expect, it } from 'vitest';
import { grepPattern, ignoringCase } from '../../../src/admin/records/search.ts';

describe('--grep', () => {
  it('takes text, and flags between slashes', () => {
    expect(grepPattern('Err').test('err')).toBe(false);
    expect(grepPattern('/Err/i').test('err')).toBe(true);
    expect(grepPattern('值.').test('值2')).toBe(true);
    expect(() => grepPattern('(')).toThrow(/not a regular expression/);
  });

  it('takes pieces of JSON as they are', () => {
    expect(grepPattern('{"id":5').test('[{"id":57}]')).toBe(true);
    expect(grepPattern('a\\-b\\"').test('a-b"')).toBe(true);
    expect(() => grepPattern('\\p{Nothing}')).toThrow(/not a regular expression: Invalid property name/);
  });

  it.each([
    ['^\\p{Lu}$', 'é'],
    ['^\\u{e9}$', 'É'],
    ['^[😀]$', '😀'],
    ['kelvin', 'KELVIN'],
  ])('%s in any case means %s', (pattern, text) => {
    expect(ignoringCase(grepPattern(pattern)).test(text)).toBe(true);
  });
});
