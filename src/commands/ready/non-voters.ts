/** Finds the controllers that cannot vote. Restarting the next node would then cost the quorum two votes instead of one. */
import { hasControllerRole, ROLES_KEY, runningObservers } from '../../admin/cluster/observers.ts';
import type { NonVoter } from '../../base/non-voter.ts';
import { describeCluster, describeQuorum } from '../../client/admin/cluster.ts';
import { brokerConfigValues } from '../../client/admin/configs.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { hasErrorCode } from '../../protocol/kafka-error.ts';

/** A readiness probe must not wait for a quorum that has no leader. */
const TIMEOUT_MS = 2_000;

/** Every pod may run this check, so only the broker `nodeId` is asked whether it is also a controller. */
export async function findNonVoters(cluster: ClusterClient, nodeId: number): Promise<NonVoter[]> {
  const quorum = await describeQuorum(cluster, { deadline: cluster.deadline(TIMEOUT_MS) }).catch((error: unknown) => {
    // A cluster with ZooKeeper has no quorum.
    if (!hasErrorCode(error, ErrorCode.UNSUPPORTED_VERSION)) throw error;
  });
  const found: NonVoter[] = [];
  for (const observer of quorum === undefined ? [] : runningObservers(quorum)) {
    if (observer.oldDirectoryId !== null || (await isController(cluster, observer.node, nodeId))) found.push(observer);
  }
  return found;
}

async function isController(cluster: ClusterClient, observerId: number, nodeId: number): Promise<boolean> {
  if (observerId === nodeId) {
    const configs = await brokerConfigValues(cluster, nodeId, [ROLES_KEY]);
    return configs instanceof Map && hasControllerRole(configs);
  }
  if (cluster.metadata.broker(observerId) !== undefined) return false;
  const { nodes } = await describeCluster(cluster, { includeFenced: true });
  return !nodes.some(({ id }) => id === observerId);
}
