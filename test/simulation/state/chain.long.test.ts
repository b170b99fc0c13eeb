/** Fixed seeds of the chain of workers. `npm run simulate -- chain --runs 500` runs more. */
import { describe, expect, it } from 'vitest';
import { outside } from '../../support/sim/outside.ts';
import { expectSeedsToPass, SEEDS_TIMEOUT_MS } from '../expect-seeds.ts';
import { runChainSeed } from './chain.ts';

const SEEDS = ['1', '2', '3'];

describe.each([
  ['live', 'totals'],
  ['live', 'retry topics'],
  ['history', 'totals'],
  ['history', 'retry topics'],
] as const)('with %s records and %s', (source, first) => {
  it("the final windows equal the model's", { timeout: SEEDS_TIMEOUT_MS }, () =>
    expectSeedsToPass(SEEDS, (seed) => runChainSeed(seed, { source, first })),
  );

  it('the comparison fails if progress is not passed on', () =>
    outside(() => {
      const differs = (seed: string) =>
        runChainSeed(seed, { source, first, passesProgress: false }).failure?.includes('differ from the model');
      expect(SEEDS.some(differs)).toBe(true);
    }));
});
