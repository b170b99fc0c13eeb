/**
 * An admin connection, either to brokers or to the active controller. Controllers only serve config and ACL requests;
 * like Kafka's client, this client rejects the others without sending them.
 */
import { type ClusterDescription, describeCluster } from '../client/admin/cluster.ts';
import type { ClusterClient } from '../client/cluster/cluster-client.ts';
import { toKafkaError } from '../client/error-text.ts';
import { ErrorCode } from '../protocol/error-codes.ts';

const NOT_SUPPORTED_BY_CONTROLLERS =
  'This Admin API is not yet supported when communicating directly with the controller quorum.';

/** The connection that the admin functions use. Pass `client.admin`, which is connected to brokers. */
export interface AdminClient {
  readonly cluster: ClusterClient;
  readonly ofControllers?: boolean;
}

/** Returns the brokers, or the controllers if the client is connected to controllers. */
export function clusterNodes({ cluster, ofControllers = false }: AdminClient): Promise<ClusterDescription> {
  return describeCluster(cluster, { ofControllers });
}

/** Throws the error of Kafka's client if a broker-only request would be sent to controllers. */
export function requireBrokers({ ofControllers }: AdminClient): void {
  if (ofControllers) throw toKafkaError(ErrorCode.UNSUPPORTED_ENDPOINT_TYPE, NOT_SUPPORTED_BY_CONTROLLERS);
}
