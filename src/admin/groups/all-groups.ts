/** Lists groups of every type: classic, consumer, Kafka Connect, share and streams groups. */

import { type ListedGroup, listGroups } from '../../client/admin/groups.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { type ListingOptions, listFromCoordinators } from '../completeness/coordinator-listing.ts';
import type { Listing } from '../completeness/gap.ts';
import { gapError } from '../completeness/gap-summary.ts';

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

export async function listAllGroups(
  cluster: ClusterClient,
  filter: AnyGroupFilter = {},
  options: ListingOptions = {},
): Promise<Listing<ListedGroup>> {
  const { type, protocol, ofConsumers = false } = filter;
  const isSelected = (group: ListedGroup) => {
    const isConsumerGroup = group.type === 'Consumer' || group.protocolType === 'consumer' || group.protocolType === '';
    const hasType = type === undefined || group.type === type;
    return hasType && (protocol === undefined || group.protocolType === protocol) && (!ofConsumers || isConsumerGroup);
  };
  return listFromCoordinators(cluster, 'groups', options, async (silence) =>
    (await listGroups(cluster, {}, silence)).filter(isSelected),
  );
}

/**
 * Lists groups for a change to the groups `ids`, by default to all. Fails if one of them may be missing, so that a group
 * with an offline coordinator is not mistaken for one that does not exist.
 */
export async function requireGroups(
  cluster: ClusterClient,
  filter: AnyGroupFilter,
  ids?: readonly string[],
  options: ListingOptions = {},
): Promise<ListedGroup[]> {
  const { found, gaps } = await listAllGroups(cluster, filter, options);
  const [gap] = gaps;
  const listed = new Set(found.map(({ id }) => id));
  if (gap !== undefined && !ids?.every((id) => listed.has(id))) throw gapError(gap);
  return found;
}
