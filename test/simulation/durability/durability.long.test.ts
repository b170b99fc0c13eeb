/** Fixed seeds of the durability simulation. `npm run simulate -- durability --runs 100` runs more. */
import { expect, it } from 'vitest';
import { SEEDS_TIMEOUT_MS } from '../expect-seeds.ts';
import { simulateDurability } from './scenario.ts';

it('keeps acknowledged records and deletions through outages with damaged disks', {
  timeout: SEEDS_TIMEOUT_MS,
}, async () => {
  let damages = 0;
  for (const seed of ['1', '2', '3']) {
    const { failure, counts } = await simulateDurability(seed, { episodes: ['outage'] });
    expect(failure, `seed ${seed}`).toBeNull();
    damages += counts['damages'] ?? 0;
  }
  expect(damages).toBeGreaterThan(0);
});
