import { expect, it } from 'vitest';
import { NO_ELECTION } from '../../src/raft/election/quorum-state.ts';
import { Quorum } from '../../src/raft/quorum.ts';
import { DEFAULT_TIMEOUTS } from '../../src/raft/quorum-options.ts';
import { SUPPORTED_KRAFT_VERSION, type Voter } from '../../src/raft/voters/voters.ts';
import { directoryIdOf, endpointOf } from './quorum-world.ts';

function voter(id: number): Voter {
  return {
    id,
    directoryId: directoryIdOf(id),
    endpoints: [endpointOf(id)],
    kraftVersion: SUPPORTED_KRAFT_VERSION,
  };
}

/** Node 1 with the given directory. The voters are nodes 1 to 3, each with its own directory. */
function quorumOn(directoryId: string): Quorum {
  return new Quorum({
    localId: 1,
    localDirectoryId: directoryId,
    clusterId: 'c',
    voters: [voter(1), voter(2), voter(3)],
    wasVoter: () => false,
    canVote: true,
    election: NO_ELECTION,
    log: { endOffset: () => 0, lastEpoch: () => 0 },
    timeouts: DEFAULT_TIMEOUTS,
    random: { bytes: (size) => new Uint8Array(size), int: () => 0 },
    prompt: false,
    endpoints: [],
    nowMs: 0,
  });
}

it('a voter that has forgotten that it leads ends the epoch when others name it as leader', () => {
  const step = quorumOn(directoryIdOf(1)).discovered(1, 5, 10);
  expect(step.sends.map(({ to, request }) => `${to} ${request.kind} e${request.epoch}`)).toEqual([
    '2 end e5',
    '3 end e5',
  ]);
});

it('an observer does not resign on behalf of a leader with its id but another directory', () => {
  const quorum = quorumOn(directoryIdOf(9));
  expect(quorum.discovered(1, 5, 10)).toMatchObject({ election: { epoch: 5, leaderId: 1 }, sends: [] });
  expect(quorum.leaderId).toBe(-1);
  expect(quorum.tick(1_009).sends).toEqual([]);
  expect(quorum.tick(1_010)).toMatchObject({ election: { epoch: 6, leaderId: -1 }, sends: [] });
});
