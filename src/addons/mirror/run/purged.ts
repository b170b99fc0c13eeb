/** Recognizes the records that Kafka Streams deletes from its repartition topics once it has processed them. */

import { isRepartitionTopic } from '../../../admin/topics/internal-topic.ts';
import { fetchOffsets } from '../../../client/admin/committed-offsets.ts';
import { Coordinators } from '../../../client/cluster/coordinator.ts';
import { listGroupStates } from '../list-groups.ts';
import { groupSelector, type MirrorOptions } from '../settings.ts';
import type { MirroredPartition } from '../state/mirrored-partition.ts';

/** The application's id is both its group and the prefix of its topics. `start` is the log start offset. */
export async function isPurged(options: MirrorOptions, stored: MirroredPartition, start: number): Promise<boolean> {
  const { source, selection } = options;
  if (!isRepartitionTopic(stored.topic)) return false;
  const groups = (await listGroupStates(source)).found.map(({ id }) => id).filter(groupSelector(selection));
  for (const group of groups.filter((id) => stored.topic.startsWith(`${id}-`))) {
    const offsets = await fetchOffsets(source, new Coordinators(source), group, {
      partitions: [stored],
      requireStable: true,
    });
    if ((offsets.get(stored.key)?.offset ?? -1) >= start) return true;
  }
  return false;
}
