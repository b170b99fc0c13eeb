/** Finds out how much of its input the application of a chaos run has declared done. */
import { listGroups } from '../../client/admin/groups.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { viewGroup } from '../assertions/group-view.ts';
import { commitsOf, findLag } from '../assertions/groups.ts';
import type { Cluster } from '../cluster.ts';

/** By partition. */
export type Offsets = ReadonlyMap<number, number>;

/**
 * Returns the lowest commits of the groups that read the input. `isCaughtUp` is undefined if none has committed. A consumer
 * that assigns its partitions itself is no member, so a group also counts if it has committed beyond `starts`.
 */
export async function inputCommits(
  cluster: Cluster,
  client: ClusterClient,
  input: string,
  starts: Offsets,
): Promise<{ commits: Offsets; isCaughtUp: boolean | undefined }> {
  const commits = new Map<number, number>();
  let isCaughtUp: boolean | undefined;
  for (const { id } of await listGroups(client)) {
    const view = await viewGroup(client, id);
    if (view === null) continue;
    const own = [...(await commitsOf(client, id, view)).values()].filter(({ topic }) => topic === input);
    const hasAdvanced = own.some(
      ({ partition, offset }) => Number.isFinite(offset) && offset > (starts.get(partition) ?? 0),
    );
    if (own.length === 0 || (view.members.length === 0 && !hasAdvanced)) continue;
    for (const { partition, offset } of own) commits.set(partition, Math.min(offset, commits.get(partition) ?? offset));
    isCaughtUp = isCaughtUp !== false && (await findLag(cluster, client, id, [input])) === null;
  }
  return { commits, isCaughtUp };
}
