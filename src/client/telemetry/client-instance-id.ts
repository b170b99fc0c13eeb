/** The equivalent of Java's `clientInstanceId()`. */
import type { Uuid } from '../../base/uuid.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';

/** A client, or one of its producers, consumers or admin clients. */
export type OfClient = { readonly cluster: ClusterClient } | { readonly admin: { readonly cluster: ClusterClient } };

/**
 * Returns the id under which the brokers know this client's metrics. Producers and consumers of one client share the
 * id. Rejects if the brokers do not collect metrics.
 */
export function clientInstanceId(client: OfClient, { timeoutMs }: { readonly timeoutMs?: number } = {}): Promise<Uuid> {
  const { cluster } = 'admin' in client ? client.admin : client;
  return cluster.telemetry.clientInstanceId(timeoutMs);
}
