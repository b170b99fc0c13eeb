import { expect, it } from 'vitest';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { grantsVote } from '../../../src/raft/election/vote-grant.ts';
import type { VoteRequest } from '../../../src/raft/messages.ts';
import type { RoleState } from '../../../src/raft/role-state.ts';

const CANDIDATE = { id: 2, directoryId: 'JEXY6aqzQY-32P5TStzaFg' };
const NO_VOTE = { epoch: 5, leaderId: -1, votedId: -1, votedDirectoryId: ZERO_UUID };
const UNATTACHED = { role: 'unattached', electAtMs: 0 } as RoleState;
const follower = (hasFetched: boolean) => ({ role: 'follower', fetchUntilMs: 0, hasFetched }) as RoleState;

/** The voter's log ends at offset 10 in epoch 4. */
function grants(request: Partial<VoteRequest>, state = UNATTACHED, election = NO_VOTE): boolean {
  const log = { endOffset: () => 10, lastEpoch: () => 4 };
  const place = { voter: { id: 1, directoryId: ZERO_UUID }, epoch: 5, lastEpoch: 4, endOffset: 10, preVote: false };
  return grantsVote(
    { kind: 'vote', clusterId: null, candidate: CANDIDATE, ...place, ...request },
    { log, state, election },
  );
}

it.each([
  ['the same log', {}, true],
  ['a longer log of the same epoch', { endOffset: 11 }, true],
  ['a shorter log of the same epoch', { endOffset: 9 }, false],
  ['a shorter log of a later epoch', { lastEpoch: 5, endOffset: 1 }, true],
  ['a longer log of an earlier epoch', { lastEpoch: 3, endOffset: 99 }, false],
])('a candidate with %s: %o gets the vote: %s', (_, request, expected) => {
  expect(grants(request)).toBe(expected);
  expect(grants({ ...request, preVote: true })).toBe(expected);
});

it('votes once per epoch: again for the same candidate, but not for another directory of it', () => {
  const voted = { ...NO_VOTE, votedId: 2, votedDirectoryId: CANDIDATE.directoryId };
  expect(grants({}, UNATTACHED, voted)).toBe(true);
  expect(grants({ candidate: { id: 3, directoryId: CANDIDATE.directoryId } }, UNATTACHED, voted)).toBe(false);
  expect(grants({ candidate: { id: 2, directoryId: 'AAAAAAAAAAAAAAAAAAAAAw' } }, UNATTACHED, voted)).toBe(false);
  expect(grants({}, UNATTACHED, { ...NO_VOTE, votedId: 2 })).toBe(true);
});

it('does not vote in an epoch whose leader is known', () => {
  expect(grants({}, follower(false), { ...NO_VOTE, leaderId: 3 })).toBe(false);
});

it('a pre-vote does not disrupt a reachable leader', () => {
  expect(grants({ preVote: true }, follower(true))).toBe(false);
  expect(grants({ preVote: true }, follower(false))).toBe(true);
  expect(grants({ preVote: true }, { role: 'leader' } as RoleState)).toBe(false);
});
