/** Finds out whether a broker's advertised address leads to that broker, and if not, whether the broker runs. */

import { type BrokerSnapshot, optional } from '../../../admin/cluster/snapshot.ts';
import { describeQuorum } from '../../../client/admin/cluster.ts';
import { DESCRIBE_CONFIGS, ResourceType } from '../../../client/admin/configs.ts';
import { type ClusterClient, METADATA } from '../../../client/cluster/cluster-client.ts';
import type { Validity } from '../../../config/status-keys.ts';
import { LinkError, reasonOf } from '../../../network/client/link.ts';
import { AuthenticationError } from '../../../protocol/authentication-error.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { pause } from '../../../runtime/scheduling/deadline.ts';
import { validityOf } from '../../../security/tls/expiry.ts';

const TIMEOUT_MS = 2_000;
/** An idle node fetches the metadata log twice per second. */
const FETCH_WAIT_MS = 1_200;
/** The leader derives a fetch time from two clocks for each response, so the time of the same fetch varies a little. */
const FETCH_JITTER_MS = 300;

export type AddressProbe =
  | { readonly outcome: 'reached'; readonly certificate?: Validity | undefined }
  | { readonly outcome: 'other-node' }
  /** `rejected`: TLS or SASL failed. `running`: the broker is `silent`, but follows the metadata log. */
  | { readonly outcome: 'rejected' | 'silent' | 'running'; readonly reason: string };

/** Brokers before Kafka 4.4 accept a connection that is meant for another node, so their responses are checked too. */
async function contact(cluster: ClusterClient, node: number, timeoutMs?: number): Promise<AddressProbe> {
  const { clusterId } = cluster.metadata;
  const options = { node, once: true, deadline: cluster.deadline(timeoutMs) };
  const own = { resourceType: ResourceType.broker, resourceName: String(node), configurationKeys: ['node.id'] };
  try {
    const [metadata, { results }] = await Promise.all([
      cluster.call(METADATA, { topics: [], allowAutoTopicCreation: false }, options),
      cluster.call(DESCRIBE_CONFIGS, { resources: [own] }, options),
    ]);
    const isOtherId = results.some(
      ({ errorCode, errorMessage }) => errorCode === ErrorCode.INVALID_REQUEST && errorMessage?.includes('broker id'),
    );
    if (isOtherId || (clusterId !== null && metadata.clusterId !== clusterId)) return { outcome: 'other-node' };
    const der = (await cluster.link(node, options.deadline)).peerCertificate;
    return { outcome: 'reached', certificate: der && validityOf(der) };
  } catch (error) {
    if (error instanceof AuthenticationError) return { outcome: 'rejected', reason: reasonOf(error.cause) };
    if (!(error instanceof LinkError)) throw error;
    const { isOtherNode, reason } = error.cause instanceof LinkError ? error.cause : error;
    return isOtherNode ? { outcome: 'other-node' } : { outcome: 'silent', reason };
  }
}

async function lastFetchMs(cluster: ClusterClient, id: number): Promise<number> {
  const quorum = await optional(
    describeQuorum(cluster, { purpose: 'quorum ', deadline: cluster.deadline(TIMEOUT_MS) }),
  );
  if (quorum === undefined) return Number.NaN;
  const states = [...quorum.voters, ...quorum.observers].filter(({ replicaId }) => replicaId === id);
  return Math.max(...states.map(({ lastFetchTimestamp }) => Number(lastFetchTimestamp)));
}

export async function probeAddress(cluster: ClusterClient, { id, isOnline }: BrokerSnapshot): Promise<AddressProbe> {
  if (isOnline) return contact(cluster, id);
  const beforeMs = await lastFetchMs(cluster, id);
  await pause(cluster.runtime, FETCH_WAIT_MS);
  const [probe, afterMs] = await Promise.all([contact(cluster, id, TIMEOUT_MS), lastFetchMs(cluster, id)]);
  if (probe.outcome !== 'silent' || !(afterMs - beforeMs > FETCH_JITTER_MS)) return probe;
  // A broker that starts or stops also fetches while its listeners are closed, but it is fenced.
  await cluster.refresh([]);
  return cluster.metadata.broker(id) === undefined ? probe : { ...probe, outcome: 'running' };
}
