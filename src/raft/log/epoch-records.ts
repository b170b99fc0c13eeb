/** The control records that a leader writes at the start of its epoch, and when a static quorum becomes dynamic. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { ReportedVoter } from '../voters/membership.ts';
import { SUPPORTED_KRAFT_VERSION, sameEndpoints, type Voter, type VoterEndpoint } from '../voters/voters.ts';
import { type ControlContent, kraftVersionRecord, kraftVotersRecord, leaderChangeRecord } from './control-records.ts';

export interface EpochStart {
  readonly leaderId: number;
  /** The voters that granted their vote to this leader. */
  readonly granting: readonly number[];
  readonly voters: readonly Voter[];
  readonly kraftVersion: number;
  readonly localEndpoints: readonly VoterEndpoint[];
  /** Whether the log is empty, in which case only the snapshot written by `format` lists the voters. */
  readonly isFirst: boolean;
}

/**
 * Returns the first batch of an epoch, which identifies the leader. In a newly formatted log, it also lists the voters.
 */
export function epochRecords(start: EpochStart) {
  const { leaderId, granting, voters, kraftVersion, isFirst } = start;
  const voterIds = voters.map(({ id }) => id);
  const records = [leaderChangeRecord(leaderId, voterIds, granting)];
  const control: ControlContent = {};
  if (kraftVersion < 1) return { records, control };
  const current = withLocalEndpoints(start);
  if (isFirst) {
    control.kraftVersion = kraftVersion;
    records.push(kraftVersionRecord(kraftVersion));
  }
  if (isFirst || current !== voters) {
    control.voters = current;
    records.push(kraftVotersRecord(current));
  }
  return { records, control };
}

/**
 * This node's listeners may have changed since the voters were written. With other voters, a wrong address would cost the
 * quorum a member, so `VoterUpdates` stores it only after a check.
 */
function withLocalEndpoints({ leaderId, voters, localEndpoints: endpoints }: EpochStart): readonly Voter[] {
  const self = voters.find(({ id }) => id === leaderId);
  if (self === undefined || voters.length > 1 || endpoints.length === 0 || sameEndpoints(self.endpoints, endpoints))
    return voters;
  return voters.map((voter) => (voter === self ? { ...voter, endpoints } : voter));
}

/** Combines a static quorum's voter with the endpoints and versions that it reported to the current leader. */
export function dynamicVoter(voter: Voter, reported: ReportedVoter | null): Voter {
  if (reported === null) {
    const message = `Cannot set kraft.version to 1 before voter ${voter.id} has reported its directory id; try again in a few seconds`;
    throw new KafkaError(ErrorCode.INVALID_UPDATE_VERSION, message);
  }
  const endpoints = reported.endpoints.length > 0 ? reported.endpoints : voter.endpoints;
  return { ...voter, directoryId: reported.directoryId, endpoints, kraftVersion: SUPPORTED_KRAFT_VERSION };
}
