/** Bounded concurrency with results in input order. */
import { expect, it } from 'vitest';
import { mapConcurrently } from '../../src/base/map-concurrently.ts';

it('processes several items at once and preserves their order', async () => {
  let inFlight = 0;
  let most = 0;
  const items = Array.from({ length: 100 }, (_, i) => i);
  const results = await mapConcurrently(items, async (item) => {
    most = Math.max(most, ++inFlight);
    for (let turn = item % 7; turn >= 0; turn--) await Promise.resolve();
    inFlight--;
    return 2 * item;
  });
  expect(results).toEqual(items.map((item) => 2 * item));
  expect(most).toBeGreaterThan(1);
  expect(most).toBeLessThan(items.length);
});

it('rejects with the error of an item, and starts no further item', async () => {
  const started: number[] = [];
  const slow = Promise.withResolvers<void>();
  const work = async (item: number) => {
    started.push(item);
    if (item === 3) throw new Error('no third');
    if (item === 1) await slow.promise;
  };
  await expect(mapConcurrently([1, 2, 3, 4], work, 2)).rejects.toThrow('no third');
  slow.resolve();
  await new Promise(setImmediate);
  expect(started).toEqual([1, 2, 3]);
});
