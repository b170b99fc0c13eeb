/** Fixed seeds of Connect's simulation. `npm run simulate -- connect --runs 500` runs more. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { OffsetTable } from '../../../src/addons/connect/tasks/offsets/offset-table.ts';
import { outside } from '../../support/sim/outside.ts';
import { runConnectSeed } from './scenario.ts';

const MAX_SEEDS = 10;

// Any change to the engine changes the faults of a seed, so seeds run until two of them have restarted a worker.
it('delivers every record through a source and a sink while workers restart', () =>
  outside(() => {
    let seedsWithRestarts = 0;
    for (let seed = 1; seed <= MAX_SEEDS && seedsWithRestarts < 2; seed++) {
      const { failure, starts, records } = runConnectSeed(String(seed));
      expect(failure, `seed ${seed}`).toBeNull();
      if (starts > 1 && records > 1) seedsWithRestarts++;
    }
    expect(seedsWithRestarts).toBe(2);
  }));

it('detects a source that forgets its offsets', () => {
  const spy = vi.spyOn(OffsetTable.prototype, 'offsets').mockReturnValue([]);
  onTestFinished(() => spy.mockRestore());
  return outside(() => expect(runConnectSeed('2').failure).toMatch(/has other numbers/));
});
