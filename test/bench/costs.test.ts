/** The comparison of counted costs with the recorded ones. */
import { expect, it } from 'vitest';
import { compareCosts, comparisonLine, isFailure, mergeCosts } from '../../bench/costs/compare.ts';

it.each([
  [1000, 1030, 'unchanged', false],
  [1000, 1031, 'risen', true],
  [1000, 970, 'unchanged', false],
  [1000, 969, 'fallen', false],
  [3, 4, 'risen', true],
  [0, 1, 'risen', true],
])('judges a change from %i to %i as %s', (recorded, measured, verdict, fails) => {
  const comparisons = compareCosts({ produce: { calls: recorded } }, { produce: { calls: measured } });
  expect(comparisons).toEqual([{ title: 'produce: calls', recorded, measured, verdict }]);
  expect(comparisons.some(isFailure)).toBe(fails);
});

it('fails for a count that is not recorded, but not for a scenario that was left out', () => {
  expect(compareCosts({}, { produce: { calls: 1 } }).map(isFailure)).toEqual([true]);
  expect(compareCosts({ produce: { calls: 1 } }, {})).toEqual([]);
});

it('merges runs count by count, and keeps a scenario that only one of them has', () => {
  const first = { produce: { calls: 1, bytes: 9 }, fetch: { calls: 5 } };
  const second = { produce: { calls: 2, bytes: 8 }, start: { calls: 7 } };
  expect(mergeCosts(first, second, Math.min)).toEqual({
    produce: { calls: 1, bytes: 8 },
    fetch: { calls: 5 },
    start: { calls: 7 },
  });
});

it('prints the name of a count with both values and the change', () => {
  const lines = compareCosts({ produce: { calls: 1000 } }, { produce: { calls: 1105 } }).map(comparisonLine);
  expect(lines).toEqual([expect.stringMatching(/^produce: calls +1,000 +1,105 +\+10\.5% {2}risen$/)]);
});
