/** Fixed seeds of Connect's simulation. `node test/simulation/connect/run.ts 1 500` runs more. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { OffsetTable } from '../../../src/connect/tasks/offsets/offset-table.ts';
import { outside } from '../../support/sim/outside.ts';
import { runConnectSeed } from './scenario.ts';

it.each(['1', '2'])('delivers every record through a source and a sink with seed %s', (seed) =>
  outside(() => {
    const { failure, starts, records } = runConnectSeed(seed);
    expect(failure).toBeNull();
    expect(Math.min(starts, records)).toBeGreaterThan(1);
  }),
);

it('detects a source that forgets its offsets', () => {
  const spy = vi.spyOn(OffsetTable.prototype, 'offsets').mockReturnValue([]);
  onTestFinished(() => spy.mockRestore());
  return outside(() => expect(runConnectSeed('2').failure).toMatch(/has other numbers/));
});
