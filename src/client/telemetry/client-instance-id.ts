/** Java's clientInstanceId, for whatever a program has of its client. */
import type { Uuid } from '../../base/uuid.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';

/** A client, or one of its producers, consumers and its admin. */
export type OfClient = { readonly cluster: ClusterClient } | { readonly admin: { readonly cluster: ClusterClient } };

/**
 * The id under which the brokers know the metrics of this client. Those that share its connections share the id. Rejects where
 * the brokers receive no metrics.
 */
export function clientInstanceId(client: OfClient, { timeoutMs }: { readonly timeoutMs?: number } = {}): Promise<Uuid> {
  const { cluster } = 'admin' in client ? client.admin : client;
  return cluster.telemetry.clientInstanceId(timeoutMs);
}
