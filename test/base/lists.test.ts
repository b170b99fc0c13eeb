import { expect, it } from 'vitest';
import { chunksOf, sameList } from '../../src/base/lists.ts';

it('splits a list into parts, of which only the last is shorter', () => {
  expect(chunksOf([1, 2, 3, 4, 5], 2)).toEqual([[1, 2], [3, 4], [5]]);
  expect(chunksOf([1, 2], 2)).toEqual([[1, 2]]);
  expect(chunksOf([], 2)).toEqual([]);
});

it('compares lists by their items and order', () => {
  expect([sameList([1, 2], [1, 2]), sameList([1, 2], [2, 1]), sameList([1], [1, 2])]).toEqual([true, false, false]);
});
