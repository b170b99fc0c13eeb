/** Sets where a share group begins to read, which is a setting of the group and not of its members. */
import { alterConfigs, ResourceType } from '../../client/admin/configs.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';

const SET = 0;

export async function beginGroup(cluster: ClusterClient, groupId: string, value: 'earliest' | 'latest'): Promise<void> {
  const resource = { type: ResourceType.group, name: groupId };
  await alterConfigs(cluster, [{ resource, name: 'share.auto.offset.reset', operation: SET, value }]);
}
