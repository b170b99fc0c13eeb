/** Lists groups of every type: classic, consumer, Kafka Connect, share and streams groups. */
import { type ListedGroup, listGroups } from '../client/admin/groups.ts';
import type { ClusterClient } from '../client/cluster/cluster-client.ts';

export const GROUP_TYPES = ['Classic', 'Consumer', 'Share', 'Streams'] as const;
export type GroupType = (typeof GROUP_TYPES)[number];

/** Fields that are undefined match any group. */
export interface AnyGroupFilter {
  readonly type?: GroupType | undefined;
  /** The protocol type of the members, such as `consumer` or `connect`. */
  readonly protocol?: string | undefined;
  /**
   * Selects only consumer groups, with either protocol. A classic group that only stores offsets has no protocol type.
   */
  readonly ofConsumers?: boolean;
}

export async function listAllGroups(cluster: ClusterClient, filter: AnyGroupFilter = {}): Promise<ListedGroup[]> {
  const { type, protocol, ofConsumers = false } = filter;
  return (await listGroups(cluster)).filter((group) => {
    const isConsumerGroup = group.type === 'Consumer' || group.protocolType === 'consumer' || group.protocolType === '';
    const hasType = type === undefined || group.type === type;
    return hasType && (protocol === undefined || group.protocolType === protocol) && (!ofConsumers || isConsumerGroup);
  });
}
