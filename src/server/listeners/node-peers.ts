/** Recognizes the connections of other nodes, which may share a listener with clients. */
import type { ServerConnection } from '../../network/server/server-connection.ts';
import { ApiKey } from '../../protocol/apis.ts';
import { CLUSTER_NAME, Operation, ResourceType } from '../../security/authorizer/acl.ts';
import { type Authorization, UNLOGGED } from '../../security/authorizer/authorization.ts';

/** The client ids that the nodes of kts and of Apache Kafka use, each of which contains the node's id. */
const NODE_CLIENT_ID =
  /^(?:(\d+)|broker-(\d+)-(?:fetcher-\d+|txn-marker-sender)|(?:(?:raft|AddPartitionsManager|Persister)-client|metrics)-(\d+))$/;

export type Peer = Pick<ServerConnection, 'clientId' | 'principal' | 'clientAddress'>;

/** Returns the id of the node that a connection claims to come from, if its user may act as a node. Otherwise returns null. */
export function peerNodeId({ clientId, principal, clientAddress }: Peer, authorization: Authorization): number | null {
  const id = NODE_CLIENT_ID.exec(clientId ?? '')
    ?.slice(1)
    .find(Boolean);
  if (id === undefined) return null;
  const context = { apiKey: ApiKey.Fetch, principal, clientAddress };
  const isAllowed = authorization.authorize(
    context,
    Operation.CLUSTER_ACTION,
    ResourceType.CLUSTER,
    CLUSTER_NAME,
    UNLOGGED,
  );
  return isAllowed ? Number(id) : null;
}
