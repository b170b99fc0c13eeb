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
  readonly state: RoleState;
  readonly election: ElectionState;
}

export function grantsVote(request: VoteRequest, { log, state, election }: VoterState): boolean {
  const lastEpoch = log.lastEpoch();
  const isUpToDate =
    request.lastEpoch > lastEpoch || (request.lastEpoch === lastEpoch && request.endOffset >= log.endOffset());
  if (request.preVote) {
    // An election must not disrupt a live leader.
    const hasLiveLeader = state.role === 'leader' || (state.role === 'follower' && state.hasFetched);
    return isUpToDate && !hasLiveLeader;
  }
  const { leaderId, votedId, votedDirectoryId } = election;
  if (votedId < 0) return leaderId < 0 && isUpToDate;
  const { id, directoryId } = request.candidate;
  return votedId === id && (votedDirectoryId === ZERO_UUID || votedDirectoryId === directoryId);
}
