/** Fixed seeds of the backups' simulation. `npm run simulate -- backup --runs 500` runs more. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { PartitionScan } from '../../../src/addons/backup/restore/partition-scan.ts';
import { outside } from '../../support/sim/outside.ts';
import { runBackupSeed } from './scenario.ts';

it.each(['1', '16'])('keeps every reported backup, and restores each record once, with seed %s', (seed) =>
  outside(() => {
    const { failure, hash: _, ...counts } = runBackupSeed(seed);
    expect(failure).toBeNull();
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(0);
  }),
);

it('detects offsets that are not translated', () => {
  const spy = vi.spyOn(PartitionScan.prototype, 'translate').mockImplementation((offset) => offset);
  onTestFinished(() => spy.mockRestore());
  return outside(() => expect(runBackupSeed('1').failure).toMatch(/the target has .* instead of/));
});
