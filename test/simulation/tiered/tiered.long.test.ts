/** Runs a few seeds with tiered storage, and checks that they reach what they are meant to test. */
import { expect, test } from 'vitest';
import { simulate } from '../scenario.ts';

test('old records are read, searched and restored while the store fails', async () => {
  const totals = new Map<string, number>();
  for (const seed of ['1', '2', '3', '4']) {
    const { failure, counts } = await simulate(seed, { shape: 'oneController', tiered: 'only' });
    expect(failure).toBeNull();
    for (const [name, count] of Object.entries(counts)) totals.set(name, (totals.get(name) ?? 0) + count);
  }
  for (const name of ['uploads', 'remoteReads', 'restores', 'timeSearches', 'lostResponses', 'lateRequests']) {
    expect(totals.get(name), name).toBeGreaterThan(0);
  }
});

test('transactions and share groups keep their guarantees on tiered topics', async () => {
  const { failure, counts } = await simulate('1', {
    shape: 'one',
    tiered: true,
    transactions: true,
    groups: ['share'],
  });
  expect(failure).toBeNull();
  expect(counts['sharedRemoteReads']).toBeGreaterThan(0);
});

test('a seed determines its run', async () => {
  const run = () => simulate('1', { shape: 'one', tiered: 'only' });
  expect(await run()).toEqual(await run());
});
