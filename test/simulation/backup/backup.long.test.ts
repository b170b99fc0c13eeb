/** Fixed seeds of the backups' simulation. `npm run simulate -- backup --runs 500` runs more. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { PartitionScan } from '../../../src/addons/backup/restore/partition-scan.ts';
import { outside } from '../../support/sim/outside.ts';
import { expectSeedsToPass, SEEDS_TIMEOUT_MS } from '../expect-seeds.ts';
import { runBackupSeed } from './scenario.ts';

it('keeps every reported backup, and restores each record once', { timeout: SEEDS_TIMEOUT_MS }, () =>
  expectSeedsToPass(['1', '2', '15', '16'], runBackupSeed),
);

it('detects offsets that are not translated', () => {
  const spy = vi.spyOn(PartitionScan.prototype, 'translate').mockImplementation((offset) => offset);
  onTestFinished(() => spy.mockRestore());
  return outside(() => expect(runBackupSeed('1').failure).toMatch(/the target has .* instead of/));
});
