/** Fixed seeds of the mirror's simulation. `npm run simulate -- mirror --runs 500` runs more. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { MirroredPartition } from '../../../src/addons/mirror/state/mirrored-partition.ts';
import { outside } from '../../support/sim/outside.ts';
import { expectSeedsToPass, SEEDS_TIMEOUT_MS } from '../expect-seeds.ts';
import { runMirrorSeed } from './scenario.ts';

const SEEDS = ['1', '2', '3', '4', '5', '6'];

it('copies every record once, and moves every group exactly', { timeout: SEEDS_TIMEOUT_MS }, () =>
  expectSeedsToPass(SEEDS, runMirrorSeed),
);

it('detects offsets that are not translated', () => {
  const spy = vi.spyOn(MirroredPartition.prototype, 'translate').mockImplementation((offset) => offset);
  onTestFinished(() => spy.mockRestore());
  return outside(() => expect(runMirrorSeed('1').failure).toMatch(/continues .* instead of/));
});
