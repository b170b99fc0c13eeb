import { expect, it } from 'vitest';
import { keepEqual } from '../../src/base/keep-equal.ts';

const sample = () => ({ name: 'a', partitions: [{ isr: [1, 2], size: Number.NaN }], gap: undefined });

it('keeps the earlier value if the contents are equal', () => {
  const before = sample();
  expect(keepEqual(before, sample())).toBe(before);
});

it.each<[string, unknown, unknown]>([
  ['no earlier value', undefined, sample()],
  ['a nested difference', sample(), { ...sample(), partitions: [{ isr: [1, 3], size: Number.NaN }] }],
  ['a longer array', [1], [1, 2]],
  ['a shorter array', [1, 2], [1]],
  ['an added key', { a: 1 }, { a: 1, b: 2 }],
  ['a removed key', { a: 1, b: 2 }, { a: 1 }],
  ['an array in place of an object', {}, []],
  ['another map', { sizes: new Map([[1, 2]]) }, { sizes: new Map([[1, 3]]) }],
])('returns the new value for %s', (_, before, now) => {
  expect(keepEqual(before, now)).toBe(now);
});
