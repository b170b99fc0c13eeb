/**
 * Selects a consumer's read replica (KIP-392) like Kafka's RackAwareReplicaSelector: the leader if it is in the
 * consumer's rack, otherwise the most caught-up ISR member in that rack, otherwise the leader.
 */
import type { MetadataImage } from '../../metadata/image.ts';
import { endpointOf } from '../cluster-nodes.ts';
import type { Partition } from '../partition/partition.ts';
import type { RemoteReplica } from '../partition/remote-replica.ts';

const RACK_AWARE = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';

/** Whether `replica.selector.class` names the rack-aware selector. Kafka's other selector always chooses the leader. */
export function selectsByRack(selectorClass: string | null): boolean {
  return selectorClass === RACK_AWARE;
}

export interface ConsumerPlace {
  readonly rack: string;
  readonly listenerName: string;
}

/**
 * Returns the broker id of the follower that a consumer should read, or -1 for the leader. Only the leader redirects.
 */
export function preferredReplica(
  image: MetadataImage,
  place: ConsumerPlace,
  partition: Partition,
  fetchOffset: number,
): number {
  if (!partition.isLeader || image.brokers.get(partition.leader)?.rack === place.rack) return -1;
  let best: RemoteReplica | null = null;
  for (const follower of partition.followers) {
    const broker = image.brokers.get(follower.brokerId);
    if (!broker || broker.fenced || broker.rack !== place.rack || !endpointOf(broker, place.listenerName)) continue;
    if (!partition.isr.includes(follower.brokerId)) continue;
    if (follower.logEndOffset < fetchOffset || follower.logStartOffset > fetchOffset) continue;
    if (best === null || isAhead(follower, best)) best = follower;
  }
  return best?.brokerId ?? -1;
}

function isAhead(one: RemoteReplica, other: RemoteReplica): boolean {
  if (one.logEndOffset !== other.logEndOffset) return one.logEndOffset > other.logEndOffset;
  if (one.lastCaughtUpMs !== other.lastCaughtUpMs) return one.lastCaughtUpMs > other.lastCaughtUpMs;
  return one.brokerId > other.brokerId;
}
