import { expect, it } from 'vitest';
import { planAxis } from '../../../../../src/addons/dashboard/ui/components/axis.ts';

const BYTES = [1, 1024, 1024 ** 2];
const DURATIONS = [1_000, 60_000, 3_600_000, 86_400_000];

it.each([
  [2_970, BYTES, 1024, [0, 1, 2, 3]],
  [900, BYTES, 1, [0, 500, 1000]],
  [70 * 1024 ** 2, BYTES, 1024 ** 2, [0, 20, 40, 60, 80]],
  [10_000, DURATIONS, 1_000, [0, 5, 10]],
  [253_123_000, DURATIONS, 86_400_000, [0, 1, 2, 3]],
  [400_000, DURATIONS, 60_000, [0, 2, 4, 6, 8]],
  [12_345, [1], 1, [0, 5_000, 10_000, 15_000]],
])('covers %d with whole numbers of one unit', (max, sizes, size, labels) => {
  const { unit, ticks } = planAxis(max, sizes);
  expect([sizes[unit], ticks.map((tick) => tick / size)]).toEqual([size, labels]);
});
