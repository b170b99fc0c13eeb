/** Finds out whether a cluster is too small to ever have a coordinator, in which case waiting for one is pointless. */
import { brokerConfigValues } from '../../client/admin/configs.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { COORDINATOR_KINDS, type CoordinatorKind, CoordinatorNotFoundError } from '../../client/cluster/coordinator.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';

/** Returns undefined if the internal topic exists or can be created, or if the client may not read the broker's config. */
export async function tooFewBrokersError(
  cluster: ClusterClient,
  kind: CoordinatorKind,
): Promise<CoordinatorNotFoundError | undefined> {
  const { topic, replicationKey } = COORDINATOR_KINDS[kind];
  const { brokers, topics } = await cluster.refresh([topic]);
  const node = brokers[0]?.nodeId;
  if (node === undefined || topics[0]?.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return undefined;
  const values = await brokerConfigValues(cluster, node, [replicationKey]);
  const replicas = values instanceof Map ? Number(values.get(replicationKey) ?? 0) : 0;
  if (replicas <= brokers.length) return undefined;
  const error = new CoordinatorNotFoundError(
    ErrorCode.COORDINATOR_NOT_AVAILABLE,
    `the cluster has no ${kind} coordinator, because ${topic} needs ${replicas} brokers and the cluster has ${brokers.length}`,
  );
  const minIsr = kind === 'transaction' && brokers.length === 1 ? ' and transaction.state.log.min.isr=1' : '';
  const settings = `${replicationKey}=${brokers.length}${minIsr}`;
  error.remedy = `start more brokers, or set ${settings} in server.properties and restart`;
  return error;
}
