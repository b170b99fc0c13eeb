/** One seed of the durability simulation. `npm run simulate -- durability` runs more. */
import { expect, it } from 'vitest';
import { simulateDurability } from './scenario.ts';

it('keeps acknowledged records and deletions through outages with damaged disks', { timeout: 120_000 }, async () => {
  const { failure, counts } = await simulateDurability('1', { episodes: ['outage'] });
  expect(failure).toBeNull();
  expect(counts['damages']).toBeGreaterThan(0);
});
