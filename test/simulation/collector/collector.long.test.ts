/** Fixed seeds of the collector's simulation. `npm run simulate -- collector --runs 500` runs more. */
import { expect, it } from 'vitest';
import { outside } from '../../support/sim/outside.ts';
import { runCollectorSeed } from './scenario.ts';

it.each(['1', '2', '3', '4', '5', '6'])('delivers each line once and in order with seed %s', (seed) =>
  outside(() => {
    const { failure, lines, rotations } = runCollectorSeed(seed);
    expect(failure).toBeNull();
    expect(Math.min(lines, rotations)).toBeGreaterThan(0);
  }),
);

it('detects the duplicates of at-least-once delivery', () =>
  outside(() => {
    const fails = (seed: string) => runCollectorSeed(seed, { delivery: 'at-least-once' }).failure?.includes('but read');
    expect(['1', '2', '3', '4', '5', '6'].some(fails)).toBe(true);
  }));
