/** Finds the nodes that follow a dynamic quorum without a vote. That is normal for a broker, but not for a controller. */
import type { NonVoter } from '../../base/non-voter.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import type { QuorumDescription } from '../../client/admin/cluster.ts';

/** A running node fetches several times per second, but the leader lists a stopped one for minutes. */
const SILENCE_MS = 5_000;

export const ROLES_KEY = 'process.roles';

/** Returns the running observers. One that has an `oldDirectoryId` is a controller with a new disk. */
export function runningObservers({ leaderId, voters, observers }: QuorumDescription): NonVoter[] {
  const leader = voters.find(({ replicaId }) => replicaId === leaderId);
  // In a static quorum, every controller is a voter.
  if (leader === undefined || leader.replicaDirectoryId === ZERO_UUID) return [];
  const found = new Map<number, NonVoter>();
  for (const { replicaId: node, lastFetchTimestamp } of observers) {
    const voter = voters.find(({ replicaId }) => replicaId === node);
    // The leader reports its own clock as its fetch time.
    const isRunning = leader.lastFetchTimestamp - lastFetchTimestamp < SILENCE_MS;
    if (isRunning && lastFetchTimestamp > (voter?.lastFetchTimestamp ?? -1))
      found.set(node, { node, oldDirectoryId: voter?.replicaDirectoryId ?? null });
  }
  return [...found.values()];
}

export function hasControllerRole(configs: ReadonlyMap<string, string | null> | undefined): boolean {
  return configs?.get(ROLES_KEY)?.includes('controller') === true;
}
