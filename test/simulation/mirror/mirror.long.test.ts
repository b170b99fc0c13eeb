/** Fixed seeds of the mirror's simulation. `npm run simulate -- mirror --runs 500` runs more. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { MirroredPartition } from '../../../src/addons/mirror/state/mirrored-partition.ts';
import { outside } from '../../support/sim/outside.ts';
import { runMirrorSeed } from './scenario.ts';

const SEEDS = ['1', '2', '3', '4', '5', '6'];

it.each(SEEDS)('copies every record once, and moves every group exactly, with seed %s', (seed) =>
  outside(() => {
    const { failure, hash: _, ...counts } = runMirrorSeed(seed);
    expect(failure).toBeNull();
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(0);
  }),
);

it('detects offsets that are not translated', () => {
  const spy = vi.spyOn(MirroredPartition.prototype, 'translate').mockImplementation((offset) => offset);
  onTestFinished(() => spy.mockRestore());
  return outside(() => expect(runMirrorSeed('1').failure).toMatch(/continues .* instead of/));
});
