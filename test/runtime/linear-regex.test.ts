import { describe, expect, it } from 'vitest';
import { compileLinearRegex } from '../../src/runtime/linear-regex.ts';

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
