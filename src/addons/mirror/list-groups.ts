/** Lists a cluster's groups with their states, which brokers before Kafka 2.6 report only in a further request. */
import { listFromCoordinators } from '../../admin/completeness/coordinator-listing.ts';
import { type ListedGroup, listGroups } from '../../client/admin/groups.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { mayHaveMembers } from '../../protocol/group-state.ts';

export function listGroupStates(cluster: ClusterClient): ReturnType<typeof listFromCoordinators<ListedGroup>> {
  return listFromCoordinators(cluster, 'groups', {}, (silence) => listGroups(cluster, { states: [] }, silence));
}

export const hasMembers = ({ state }: ListedGroup): boolean => state !== '' && mayHaveMembers({ state });
