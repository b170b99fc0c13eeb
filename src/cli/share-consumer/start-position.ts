/** Sets the position at which a share group starts reading. This is a group config, not a client property. */
import { alterConfigs, ResourceType } from '../../client/admin/configs.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';

const SET = 0;

export async function setStartPosition(
  cluster: ClusterClient,
  groupId: string,
  value: 'earliest' | 'latest',
): Promise<void> {
  const resource = { type: ResourceType.group, name: groupId };
  await alterConfigs(cluster, [{ resource, name: 'share.auto.offset.reset', operation: SET, value }]);
}
