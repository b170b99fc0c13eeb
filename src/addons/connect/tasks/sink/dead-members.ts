/**
 * Removes a task's previous consumer from its group. A consumer that stopped during a broker outage, or whose worker was
 * killed, could not leave, and the next rebalance would wait for its session to expire.
 */
import { describeGroup, removeMembers } from '../../../../client/admin/groups.ts';
import type { ClusterClient } from '../../../../client/cluster/cluster-client.ts';
import { Coordinators } from '../../../../client/cluster/coordinator.ts';

/** Call it before the task's own consumer joins. The client id must be unique to the task. */
export async function removeDeadMembers(cluster: ClusterClient, group: string): Promise<void> {
  const coordinators = new Coordinators(cluster);
  const { type, members } = await describeGroup(cluster, coordinators, group);
  // The consumer protocol cannot remove a dynamic member, and a static member replaces its predecessor itself.
  const dead = members.filter(
    ({ clientId, instanceId }) => clientId === cluster.settings.clientId && instanceId === null,
  );
  if (type !== 'Classic' || dead.length === 0) return;
  const memberIds = dead.map(({ memberId }) => memberId);
  await removeMembers(cluster, coordinators, group, { memberIds, reason: 'its task has restarted' });
}
