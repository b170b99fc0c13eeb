import { expect, it } from 'vitest';
import type { Finding } from '../../../../src/addons/diagnosis/finding.ts';
import { causeText } from '../../../../src/commands/cluster/diagnosis-text.ts';
import type { StrayStatus } from '../../../../src/config/status-keys.ts';
import { always, setUp } from '../support.ts';
import { STATUS } from './healthy-lookups.ts';

const ONE: StrayStatus = {
  count: 1,
  sizeBytes: 2048,
  directories: ["/it's data"],
  largest: [{ path: "/it's data/t-0.1-stray", sizeBytes: 2048 }],
};

async function withStrays(strays: StrayStatus | undefined) {
  const { causes, diagnose } = setUp({ brokerStatus: always({ ...STATUS, strays }) });
  await causes(7, {});
  return diagnose;
}

it('names a stray log with its size, and quotes the command that removes it', async () => {
  const [finding] = (await (await withStrays(ONE))()).findings;
  expect(finding).toMatchObject({
    id: 'stray-logs:1',
    severity: 'notice',
    repairs: [{ hostCommand: `rm -r '/it'\\''s data/t-0.1-stray'`, command: null, onlyIf: 'records-unneeded' }],
  });
  expect(causeText(finding as Finding)).toContainEqual(expect.stringMatching(/t-0\.1-stray \(2.* KiB\)/));
});

it('offers to remove the unlisted logs too, and gives no total while sizes are missing', async () => {
  const [finding] = (await (await withStrays({ ...ONE, count: 5000, sizeBytes: null }))()).findings;
  expect(finding?.repairs.map(({ action }) => action)).toEqual(['remove-stray-logs', 'remove-all-stray-logs']);
  expect(causeText(finding as Finding)[0]).toMatch(/keeps 5,?000 stray logs$/);
});

it('shows no paths to a viewer of some topics', async () => {
  const diagnosis = await (await withStrays(ONE))({ isRestricted: true });
  expect(diagnosis).toMatchObject({ findings: [], isComplete: true });
  expect(diagnosis.skipped).toContainEqual({ check: 'stray-logs', reason: 'denied' });
});

it('does not claim the check for brokers without the evidence', async () => {
  const { skipped } = await (await withStrays(undefined))();
  expect(skipped).toContainEqual({ check: 'stray-logs', reason: 'unsupported' });
});
