import { expect, it } from 'vitest';
import { QuorumRejections } from '../../../src/server/quorum/quorum-rejections.ts';
import { ManualTime } from '../../support/manual-time.ts';

const at = (port: number) => ({ host: 'controller', port });

/** A positive number is the port of a controller that rejects the node, and a negative number ends that rejection. */
async function outcomeOf(events: readonly number[], findsLeader = false): Promise<string | undefined> {
  const time = new ManualTime();
  let hasLeader = false;
  const rejections = new QuorumRejections([1, 2, 3].map(at), time, () => hasLeader);
  for (const port of events) rejections.record(at(Math.abs(port)), port > 0 ? 'says no' : undefined);
  hasLeader = findsLeader;
  time.advance(60_000);
  return (await Promise.race([rejections.whenRejected, undefined]))?.message;
}

it('reports the rejection by a majority', async () => {
  expect(await outcomeOf([2, 3])).toBe('The controller at controller:2 says no');
});

it.each([
  ['a minority', [1, 1], false],
  ['addresses that are not configured', [1, 4, 5], false],
  ['a controller that has stopped since', [1, 2, -1], false],
  ['outdated addresses, if another one leads to the quorum', [1, 2], true],
])('ignores the rejection by %s', async (_, events, findsLeader) => {
  expect(await outcomeOf(events, findsLeader)).toBeUndefined();
});
