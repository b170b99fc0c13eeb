/**
 * The connection of an administrator: to brokers, or to the active controller of a quorum. Controllers answer only
 * requests about configs and ACLs; like Kafka's client, this one refuses all others itself.
 */
import { type ClusterDescription, describeCluster } from '../client/admin/cluster.ts';
import type { ClusterClient } from '../client/cluster/cluster-client.ts';
import { toKafkaError } from '../client/error-text.ts';
import { ErrorCode } from '../protocol/error-codes.ts';

const NOT_OF_CONTROLLERS =
  'This Admin API is not yet supported when communicating directly with the controller quorum.';

/** The client's `Admin` fits, and connects to brokers. */
export interface AdminClient {
  readonly cluster: ClusterClient;
  readonly ofControllers?: boolean;
}

/** The brokers, or the nodes of the quorum when the client is connected to controllers. */
export function clusterNodes({ cluster, ofControllers = false }: AdminClient): Promise<ClusterDescription> {
  return describeCluster(cluster, { ofControllers });
}

/** Throws with the message of Kafka's client when a request for brokers would go to controllers. */
export function needsBrokers({ ofControllers }: AdminClient): void {
  if (ofControllers) throw toKafkaError(ErrorCode.UNSUPPORTED_ENDPOINT_TYPE, NOT_OF_CONTROLLERS);
}
