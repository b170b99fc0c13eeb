/** Runs a few seeds with tiered storage, and checks that they reach what they are meant to test. */
import { expect, test } from 'vitest';
import { simulate } from '../scenario.ts';

const MIN_SEEDS = 4;
/** Not every seed restores a replica, so the test continues until it has seen each kind of event. */
const MAX_SEEDS = 60;

test('old records are read, searched and restored while the store fails', { timeout: 600_000 }, async () => {
  const unseen = new Set(['uploads', 'remoteReads', 'restores', 'timeSearches', 'lostResponses', 'lateRequests']);
  for (let seed = 1; seed <= (unseen.size > 0 ? MAX_SEEDS : MIN_SEEDS); seed++) {
    const { failure, counts } = await simulate(String(seed), { shape: 'oneController', tiered: 'only' });
    expect(failure).toBeNull();
    for (const [name, count] of Object.entries(counts)) if (count > 0) unseen.delete(name);
  }
  expect([...unseen]).toEqual([]);
});

test('transactions and share groups keep their guarantees on tiered topics', { timeout: 600_000 }, async () => {
  const options = { shape: 'one', tiered: true, transactions: true, groups: ['share'] } as const;
  let remoteReads = 0;
  for (let seed = 1; seed <= MAX_SEEDS && remoteReads === 0; seed++) {
    const { failure, counts } = await simulate(String(seed), options);
    expect(failure, `seed ${seed}`).toBeNull();
    remoteReads += counts['sharedRemoteReads'] ?? 0;
  }
  expect(remoteReads).toBeGreaterThan(0);
});

test('a seed determines its run', async () => {
  const run = () => simulate('1', { shape: 'one', tiered: 'only' });
  expect(await run()).toEqual(await run());
});
