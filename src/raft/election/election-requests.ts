/** Builds the requests that a node sends in elections. */
import type { BeginQuorumEpochRequest, EndQuorumEpochRequest, ReplicaKey, VoteRequest } from '../messages.ts';
import type { QuorumOptions } from '../quorum-options.ts';
import type { Voter } from '../voters/voters.ts';

export function voteRequest(options: QuorumOptions, epoch: number, voter: Voter, preVote: boolean): VoteRequest {
  const { clusterId, log, localId, localDirectoryId } = options;
  return {
    kind: 'vote',
    clusterId,
    voter: { id: voter.id, directoryId: voter.directoryId },
    epoch,
    candidate: { id: localId, directoryId: localDirectoryId },
    lastEpoch: log.lastEpoch(),
    endOffset: log.endOffset(),
    preVote,
  };
}

export function beginQuorumEpochRequest(
  { clusterId, localId, endpoints }: QuorumOptions,
  epoch: number,
  voter: Voter,
): BeginQuorumEpochRequest {
  const key = { id: voter.id, directoryId: voter.directoryId };
  return { kind: 'begin', clusterId, voter: key, leaderId: localId, epoch, endpoints };
}

export function endQuorumEpochRequest(
  { clusterId, localId }: QuorumOptions,
  epoch: number,
  candidates: readonly ReplicaKey[],
): EndQuorumEpochRequest {
  return { kind: 'end', clusterId, leaderId: localId, epoch, candidates };
}
