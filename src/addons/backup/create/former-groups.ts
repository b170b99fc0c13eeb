/**
 * Passes the last offsets of a group that has expired or was deleted on to the next backups. Groups come and go on every
 * cluster, so each chain would otherwise have the last copy of some group, and pruning would never free any space.
 */
import { groupSelector } from '../../mirror/settings.ts';
import type { Run } from '../run.ts';
import type { GroupEntry, Manifest } from '../store/manifest.ts';

/** Bounds the manifest if topics keep their records forever. Pruning keeps the chain of a group that no longer fits. */
const MAX_OFFSETS = 50_000;

export function formerGroupsOf(
  current: Pick<Manifest, 'topics' | 'groups'>,
  run: Run,
  previous?: Manifest,
): GroupEntry[] {
  if (previous === undefined) return [];
  const isSelected = groupSelector(run.selection);
  const present = new Set(current.groups.map(({ id }) => id));
  const topicIds = new Map(previous.topics.map(({ name, id }) => [name, id]));
  const topics = new Map(current.topics.map((topic) => [topic.name, topic]));
  const former: GroupEntry[] = [];
  let count = 0;
  for (const group of [...previous.groups, ...(previous.formerGroups ?? [])]) {
    if (present.has(group.id) || !isSelected(group.id) || group.offsets.length === 0) continue;
    const offsets = group.offsets.filter(([name, partition]) => {
      const topic = topics.get(name);
      return topic?.id === topicIds.get(name) && !topic?.partitions[partition]?.isTruncated;
    });
    const isInRange = offsets.some(
      ([name, partition, offset]) => offset >= (topics.get(name)?.partitions[partition]?.start ?? 0),
    );
    count += offsets.length;
    if (offsets.length > 0 && count <= MAX_OFFSETS) former.push({ ...group, offsets: isInRange ? offsets : [] });
  }
  return former;
}
