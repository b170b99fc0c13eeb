import { expect, it } from 'vitest';
import type { ShareGroupOffset } from '../../../src/client/admin/share-groups.ts';
import { shareGroupTexts } from '../../../src/commands/share-groups/show.ts';

function describeOffsets(offsets: readonly ShareGroupOffset[]): string | undefined {
  const group = { id: 'jobs', state: 'Empty', coordinator: 1, address: '', groupEpoch: 1, assignmentEpoch: 1 };
  return shareGroupTexts({ part: 'offsets', isVerbose: true, groups: [{ ...group, members: [], offsets }] })[0]?.out;
}

it('shows no leader epoch for a partition without a start offset', () => {
  const text = describeOffsets([
    { topic: 'orders', partition: 0, offset: 5, leaderEpoch: 0, lag: 2 },
    { topic: 'orders', partition: 1, offset: undefined, leaderEpoch: 0, lag: undefined },
  ]);
  expect(text).toMatch(/^jobs +orders +0 +0 +5 +2\njobs +orders +1 +- +- +-\n/m);
});

it('prints a sentence instead of an empty table', () => {
  expect(describeOffsets([])).toBe("\nShare group 'jobs' has no offset information.\n");
});
