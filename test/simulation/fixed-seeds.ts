/** Runs fixed seeds for each cluster shape. `npm run simulate` runs others. */
import { describe, expect, test } from 'vitest';
import { simulate } from './scenario.ts';
import { SHAPES } from './shapes.ts';

export function checkSeeds(...seeds: readonly string[]): void {
  describe.each(SHAPES)('a cluster of shape %s', (shape) => {
    test.each(seeds)('keeps its guarantees with seed %s', { timeout: 120_000 }, async (seed) => {
      const { failure, counts } = await simulate(seed, { shape });
      expect(failure).toBeNull();
      expect(counts['acked']).toBeGreaterThan(0);
    });
  });
}
