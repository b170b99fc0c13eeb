/** The settings of a Quorum, and the steps that it returns. */
import type { Uuid } from '../base/uuid.ts';
import type { Random } from '../runtime/runtime.ts';
import type { ElectionState } from './election/quorum-state.ts';
import type { ElectionRequest, RaftResponse, VoteRequest } from './messages.ts';
import type { Voter } from './voters/voters.ts';

export interface QuorumTimeouts {
  /** controller.quorum.election.timeout.ms; the actual timeout is random between this and twice as much. */
  readonly electionMs: number;
  /** controller.quorum.election.backoff.max.ms */
  readonly electionBackoffMaxMs: number;
  /** controller.quorum.fetch.timeout.ms: how long a follower waits for its leader. */
  readonly fetchMs: number;
  /** controller.quorum.request.timeout.ms */
  readonly requestMs: number;
  /** controller.quorum.retry.backoff.ms */
  readonly retryBackoffMs: number;
}

export const DEFAULT_TIMEOUTS: QuorumTimeouts = {
  electionMs: 1_000,
  electionBackoffMaxMs: 1_000,
  fetchMs: 2_000,
  requestMs: 2_000,
  retryBackoffMs: 20,
};

export interface QuorumOptions {
  readonly localId: number;
  readonly localDirectoryId: Uuid;
  readonly clusterId: string;
  readonly voters: readonly Voter[];
  /**
   * Whether this node was a voter before voter set changes that are not yet known to be committed. May be called at any
   * time.
   */
  readonly wasVoter: (highWatermark: number) => boolean;
  /** False for a broker-only node, which always follows, regardless of the voter set. */
  readonly canVote: boolean;
  /** The content of the quorum-state file. */
  readonly election: ElectionState;
  /** This node's log, which may be read at any time. */
  readonly log: { endOffset(): number; lastEpoch(): number };
  /** An additional condition for every vote. See EmptyLogGuard. */
  readonly mayVoteFor?: (request: VoteRequest) => boolean;
  readonly timeouts: QuorumTimeouts;
  readonly random: Random;
  /**
   * If true, voters start elections in fixed slots by rank instead of after a random delay. No election timeout then
   * has to elapse when the quorum starts or when the leader's process is known to have exited. Pre-votes keep this from
   * disrupting a live leader.
   */
  readonly prompt: boolean;
  /** This node's endpoints, which it sends in BeginQuorumEpoch. */
  readonly endpoints: Voter['endpoints'];
  /** The monotonic time at which the quorum starts. */
  readonly nowMs: number;
}

export interface QuorumSend {
  readonly to: number;
  readonly request: ElectionRequest;
}

export interface QuorumStep {
  /** The election state that must be durable before anything else happens; null when it has not changed. */
  readonly election: ElectionState | null;
  /** Messages to send, strictly after the election state is durable. */
  readonly sends: readonly QuorumSend[];
  /** The node became leader in `election.epoch` and must append the first batch of the epoch. */
  readonly becameLeader: boolean;
  /** The node was the leader until this step. */
  readonly lostLeadership: boolean;
  /** The role, the epoch or the leader has changed. */
  readonly changed: boolean;
}

/** Like the step's own messages, the response may be sent only after the step's election state is durable. */
export interface StepWithResponse {
  readonly step: QuorumStep;
  readonly response: RaftResponse;
}

export type QuorumRole =
  /** The node knows no leader. */
  | 'unattached'
  /** The node uses pre-votes to check that it would be elected, before it disrupts the others with a new epoch. */
  | 'prospective'
  | 'candidate'
  | 'leader'
  | 'follower'
  /**
   * The node was the leader of this epoch and has resigned. It notifies the voters, and votes for no other node in this
   * epoch.
   */
  | 'resigned';
