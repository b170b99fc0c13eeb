/** Fixed seeds of the collector's simulation. `npm run simulate -- collector --runs 500` runs more. */
import { expect, it } from 'vitest';
import { outside } from '../../support/sim/outside.ts';
import { expectSeedsToPass, SEEDS_TIMEOUT_MS } from '../expect-seeds.ts';
import { runCollectorSeed } from './scenario.ts';

const SEEDS = ['1', '2', '3', '4', '5', '6'];

it('delivers each line once and in order', { timeout: SEEDS_TIMEOUT_MS }, () =>
  expectSeedsToPass(SEEDS, runCollectorSeed),
);

it('detects the duplicates of at-least-once delivery', () =>
  outside(() => {
    const fails = (seed: string) => runCollectorSeed(seed, { delivery: 'at-least-once' }).failure?.includes('but read');
    expect(SEEDS.some(fails)).toBe(true);
  }));
