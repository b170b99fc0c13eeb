/**
 * Decides whether a voter grants its vote or, in a pre-vote, whether it would. It votes for one candidate per epoch,
 * and only for one whose log contains everything that may be committed. This rules out two leaders in one epoch and the
 * loss of committed metadata.
 */
import { ZERO_UUID } from '../../base/uuid.ts';
import type { VoteRequest } from '../messages.ts';
import type { RoleState } from '../role-state.ts';
import type { ElectionState } from './quorum-state.ts';

export interface VoterState {
  readonly log: { endOffset(): number; lastEpoch(): number };
  readonly mayVoteFor?: ((request: VoteRequest) => boolean) | undefined;
  readonly state: RoleState;
  readonly election: ElectionState;
}

export type LogEnd = Pick<VoteRequest, 'lastEpoch' | 'endOffset'>;

export function isUpToDate(candidate: LogEnd, { lastEpoch, endOffset }: LogEnd): boolean {
  return candidate.lastEpoch > lastEpoch || (candidate.lastEpoch === lastEpoch && candidate.endOffset >= endOffset);
}

export function grantsVote(request: VoteRequest, { log, state, election, mayVoteFor }: VoterState): boolean {
  const isEligible =
    mayVoteFor?.(request) !== false && isUpToDate(request, { lastEpoch: log.lastEpoch(), endOffset: log.endOffset() });
  if (request.preVote) {
    // An election must not disrupt a live leader.
    const hasLiveLeader = state.role === 'leader' || (state.role === 'follower' && state.hasFetched);
    return isEligible && !hasLiveLeader;
  }
  const { leaderId, votedId, votedDirectoryId } = election;
  if (votedId < 0) return leaderId < 0 && isEligible;
  const { id, directoryId } = request.candidate;
  return votedId === id && (votedDirectoryId === ZERO_UUID || votedDirectoryId === directoryId);
}
