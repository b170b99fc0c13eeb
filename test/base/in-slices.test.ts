/** Bounded concurrency with results in input order. */
import { expect, it } from 'vitest';
import { inSlices } from '../../src/base/in-slices.ts';

it('processes several items at once and preserves their order', async () => {
  let inFlight = 0;
  let most = 0;
  const items = Array.from({ length: 100 }, (_, i) => i);
  const results = await inSlices(items, async (item) => {
    most = Math.max(most, ++inFlight);
    for (let turn = item % 7; turn >= 0; turn--) await Promise.resolve();
    inFlight--;
    return 2 * item;
  });
  expect(results).toEqual(items.map((item) => 2 * item));
  expect(most).toBeGreaterThan(1);
  expect(most).toBeLessThan(items.length);
});

it('rejects with the error of an item', async () => {
  const work = async (item: number) => {
    if (item === 3) throw new Error('no third');
  };
  await expect(inSlices([1, 2, 3, 4], work)).rejects.toThrow('no third');
});
