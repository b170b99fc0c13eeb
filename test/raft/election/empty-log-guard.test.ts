import { expect, it } from 'vitest';
import { EmptyLogGuard } from '../../../src/raft/election/empty-log-guard.ts';
import type { VoteRequest } from '../../../src/raft/messages.ts';

function setUp() {
  const waits: (readonly number[])[] = [];
  const guard = new EmptyLogGuard((awaited) => waits.push(awaited));
  const allows = (id: number, lastEpoch: number, endOffset: number) =>
    guard.allows({ candidate: { id }, lastEpoch, endOffset } as VoteRequest, [1, 2]);
  return { waits, allows };
}

it('lets a new quorum elect and re-elect a leader without its other voters', () => {
  const { allows } = setUp();
  expect([allows(1, 0, 0), allows(1, 1, 3)]).toEqual([true, true]);
});

it('waits for every other voter, and then supports only the best log', () => {
  const { allows, waits } = setUp();
  expect([allows(1, 1, 90), allows(1, 1, 90), waits]).toEqual([false, false, [[2]]]);
  expect([allows(2, 2, 50), allows(1, 1, 90)]).toEqual([true, false]);
});

it('rejects another empty voter once it has seen a log', () => {
  const { allows } = setUp();
  expect([allows(1, 1, 90), allows(2, 0, 0), allows(1, 1, 90)]).toEqual([false, false, true]);
});
