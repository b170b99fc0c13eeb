/** Fixed seeds of the recovery simulation. `npm run simulate -- recovery --runs 100` runs more. */
import { expect, it } from 'vitest';
import { outside } from '../../support/sim/outside.ts';
import { expectFound, SEARCH_TIMEOUT_MS } from '../seed-search.ts';
import { runRecoverySeed } from './scenario.ts';

const SEEDS = 8;

it('continues the pipeline on every copy, or names the loss', { timeout: 600_000 }, async () => {
  const counts: Record<string, number> = {};
  for (let seed = 1; seed <= SEEDS; seed++) {
    await outside(() => {
      const { failure, verdicts } = runRecoverySeed(String(seed));
      expect.soft(failure, `seed ${seed}`).toBeNull();
      for (const key of Object.entries(verdicts).map((pair) => pair.join(' '))) counts[key] = (counts[key] ?? 0) + 1;
    });
  }
  console.log(Object.fromEntries(Object.entries(counts).sort()));
  // A product that reports a loss every time must not pass.
  expect(counts['latest exact']).toBeGreaterThanOrEqual(SEEDS / 2);
  expect((counts['failover exact'] ?? 0) + (counts['failover repeated'] ?? 0)).toBeGreaterThanOrEqual(SEEDS / 2);
});

it.each(['1', '2'])('restores any time exactly if the source keeps its records, with seed %s', (seed) =>
  outside(() => {
    const result = runRecoverySeed(seed, { traits: ['growth', 'eventTime'], recoveries: ['until'] });
    expect(result).toMatchObject({ failure: null, verdicts: { until: 'exact' } });
  }),
);

it('skips no work after a failover whose output is behind its state', { timeout: 120_000 }, () =>
  outside(() => {
    const result = runRecoverySeed('1', { traits: ['denials', 'blockedOutput'], recoveries: ['failover'] });
    expect(result).toMatchObject({ failure: null, verdicts: { failover: expect.stringMatching(/exact|repeated/) } });
  }),
);

it('restores transactions of the first protocol exactly if the clocks agree', { timeout: 120_000 }, () =>
  outside(() => {
    const result = runRecoverySeed('2', { traits: ['equalClocks'], recoveries: ['latest', 'until'] });
    expect(result).toMatchObject({ failure: null, verdicts: { latest: 'exact', until: 'exact' } });
  }),
);

// The skew affects only some histories, so the test continues until it has met one.
it('splits no transaction of the first protocol silently if the clocks differ', { timeout: SEARCH_TIMEOUT_MS }, () =>
  expectFound(/excused|warned/, async (seed) => {
    let until: string | null = null;
    await outside(() => {
      const result = runRecoverySeed(seed, { traits: ['skewedClocks'], recoveries: ['latest', 'until'] });
      expect(result, `seed ${seed}`).toMatchObject({ failure: null, verdicts: { latest: 'exact' } });
      until = result.verdicts.until ?? null;
    });
    return until;
  }),
);
