/** Runs fixed seeds of a scenario in a test. */
import { expect } from 'vitest';
import { outside } from '../support/sim/outside.ts';
import type { SeedResult } from './scenarios.ts';

/** Enough for several seeds on a heavily loaded machine. */
export const SEEDS_TIMEOUT_MS = 600_000;

/**
 * Expects every seed to pass, and the sum of each count to be positive. A single seed need not reach every kind of event,
 * because any change to the engine changes its course.
 */
export async function expectSeedsToPass(seeds: readonly string[], run: (seed: string) => SeedResult): Promise<void> {
  const sums = new Map<string, number>();
  for (const seed of seeds) {
    await outside(() => {
      const result = run(seed);
      expect.soft(result.failure, `seed ${seed}`).toBeNull();
      for (const [name, count] of Object.entries(result))
        if (typeof count === 'number') sums.set(name, (sums.get(name) ?? 0) + count);
    });
  }
  expect(sums.size).toBeGreaterThan(0);
  for (const [name, sum] of sums) expect(sum, `the sum of ${name}`).toBeGreaterThan(0);
}
