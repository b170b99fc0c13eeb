/**
 * Lists that are collected from all coordinators: groups and transactions. A fenced broker is missing from the metadata,
 * so nothing fails when it is not asked. Only a partition of the coordinators' topic without a leader reveals the gap.
 */

import { allInOrder } from '../../base/map-concurrently.ts';
import type { Silence } from '../../client/admin/all-brokers.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { Coordinators } from '../../client/cluster/coordinator.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { hasErrorCode, KafkaError } from '../../protocol/kafka-error.ts';
import { causeOfError, type Gap, type Listing } from './gap.ts';
import { DEFAULT_WAITS, type Waits } from './offset-lookup.ts';

const COORDINATOR_TOPICS = { groups: '__consumer_offsets', transactions: '__transaction_state' } as const;

const TOO_MANY = { reason: 'too-many' } as const;

const isTooMany = (error: unknown): boolean => hasErrorCode(error, ErrorCode.POLICY_VIOLATION);

export interface ListingOptions {
  readonly waits?: Waits | undefined;
  /** The caller has just fetched the metadata of all topics. */
  readonly hasMetadata?: boolean | undefined;
  /** Fails if a broker does not respond, and reports no gaps, as Kafka's tools do. */
  readonly isStrict?: boolean | undefined;
}

/** Runs `list`, which asks all brokers. Without the permission to describe the coordinators' topic, gaps can be missed. */
export async function listFromCoordinators<Item>(
  cluster: ClusterClient,
  what: keyof typeof COORDINATOR_TOPICS,
  { waits = DEFAULT_WAITS, hasMetadata = false, isStrict = false }: ListingOptions,
  list: (silence: Silence) => Promise<Item[]>,
): Promise<Listing<Item>> {
  if (isStrict) return { found: await list({}), gaps: [] };
  const gaps: Gap[] = [];
  const topic = COORDINATOR_TOPICS[what];
  const brokerIds = () => String(cluster.metadata.brokers.map(({ id }) => id).sort());
  const [found, brokersBefore] = await allInOrder([
    list({
      retryUntil: cluster.deadline(Math.min(waits.failoverMs, cluster.settings.apiTimeoutMs / 2)),
      leaveOut: (broker, error) => gaps.push({ what, broker, ...(isTooMany(error) ? TOO_MANY : causeOfError(error)) }),
    }).catch((cause: unknown) => {
      if (!isTooMany(cause)) throw cause;
      const message = `a broker has too many ${what} to list; kts cluster memory shows the commonest and how to delete them`;
      throw new KafkaError(ErrorCode.POLICY_VIOLATION, message, { cause });
    }),
    hasMetadata ? undefined : cluster.refresh([topic]).then(brokerIds),
  ]);
  // The leaders may have changed while the list waited for a broker.
  if (!hasMetadata && (gaps.length > 0 || brokerIds() !== brokersBefore)) await cluster.refresh([topic]);
  for (const { partition, leader } of cluster.metadata.topic(topic)?.partitions ?? []) {
    if (leader < 0) gaps.push({ what, reason: 'no-leader', topic, partition });
  }
  return { found, gaps };
}

/** Returns why a group that is missing from a listing may still exist, or undefined if it does not exist. */
export async function explainUnlistedGroup(
  cluster: ClusterClient,
  group: string,
  listingGaps: readonly Gap[],
): Promise<Gap | undefined> {
  const topic = COORDINATOR_TOPICS.groups;
  try {
    // FindCoordinator would create the topic in a cluster that never had a group.
    await cluster.refresh([topic]);
    if (cluster.metadata.topic(topic)?.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return undefined;
    const broker = await new Coordinators(cluster).nodeOf(group, cluster.deadline(), 'findCoordinator', { once: true });
    const gap = listingGaps.find((listingGap) => listingGap.what === 'groups' && listingGap.broker === broker);
    return gap && { ...gap, what: 'lag', group };
  } catch (error) {
    return { what: 'lag', group, ...causeOfError(error) };
  }
}
