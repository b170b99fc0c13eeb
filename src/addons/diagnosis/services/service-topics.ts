/** What the checks that read a service's topics share. */
import type { Snapshot, TopicSnapshot } from '../../../admin/cluster/snapshot.ts';
import { numberOf } from '../../../admin/completeness/gap.ts';

/** A service that has been down for this long was probably retired, and has left its topics behind. */
export const RETIRED_MS: number = 30 * 86_400_000;

/** Changes with every record of the partitions, so that a cached read is never older than the snapshot. */
export function versionOf({ id, name, partitions }: TopicSnapshot): string {
  return `${id} ${name} ${partitions.reduce((sum, { highWatermark }) => sum + (numberOf(highWatermark) ?? 0), 0)}`;
}

/** A read of an unavailable topic would delay the diagnosis of the outage until it times out. */
export function isAvailable({ partitions }: TopicSnapshot): boolean {
  return partitions.every(({ highWatermark }) => typeof highWatermark === 'number');
}

/** Whether MirrorMaker copies topics from the cluster with this alias. */
export function isMirrorSource({ topics }: Snapshot, alias: string): boolean {
  return topics.has(`${alias}.checkpoints.internal`) || topics.has(`mm2-offsets.${alias}.internal`);
}
