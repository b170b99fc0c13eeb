/** Judges from a quorum's description which controllers are following the leader. */
import type { QuorumDescription } from '../client/admin/cluster.ts';

/** A controller that has not fetched for this long is not considered to be following the leader. */
const MAX_FETCH_AGE_MS = 5_000;

/** Returns the time after which a fetch counts as recent. It uses the leader's clock if known, because clocks may differ. */
export function recentSince({ leaderId, voters }: QuorumDescription, nowMs: number): number {
  const leaderMs = Number(voters.find(({ replicaId }) => replicaId === leaderId)?.lastFetchTimestamp ?? -1);
  return (leaderMs > 0 ? leaderMs : nowMs) - MAX_FETCH_AGE_MS;
}

export function caughtUpVoters(quorum: QuorumDescription | undefined, nowMs: number): Set<number> {
  if (quorum === undefined || quorum.leaderId < 0) return new Set();
  const since = recentSince(quorum, nowMs);
  const caughtUp = quorum.voters.filter(
    ({ replicaId, lastCaughtUpTimestamp }) => replicaId === quorum.leaderId || Number(lastCaughtUpTimestamp) > since,
  );
  return new Set(caughtUp.map(({ replicaId }) => replicaId));
}
