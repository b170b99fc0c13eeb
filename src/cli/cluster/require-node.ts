/** Rejects a node id that the cluster does not list. A request for such a node would wait until its timeout. */
import { EXIT } from '../../base/kts-error.ts';
import { describeCluster } from '../../client/admin/cluster.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { CommandError } from '../command-error.ts';

export async function requireNode(cluster: ClusterClient, id: number, ofControllers = false): Promise<void> {
  const ids = (await describeCluster(cluster, { ofControllers })).nodes.map((node) => node.id);
  if (ids.includes(id)) return;
  const kind = ofControllers ? 'controller' : 'broker';
  throw new CommandError(`there is no ${kind} ${id}`, {
    stage: 'run',
    exitCode: EXIT.notFound,
    hint: `the available ${kind} ids are ${ids.sort((a, b) => a - b).join(', ')}`,
  });
}
