/** Finds and deletes the groups that have no members, for an operator who selects them by name and age. */
import type { IdleEntry, IdleFilter } from '../coordinator-shard.ts';
import type { GroupContext, GroupResult } from './group-context.ts';
import type { GroupShard } from './group-shard.ts';
import type { StoredGroup } from './packed-groups.ts';

/** Returns nothing if the group is in use. A share group's state is with other coordinators, so it is left to DeleteGroups. */
function asIdle(context: GroupContext, { group, offsets }: StoredGroup): IdleEntry[] {
  const { groupId: id } = group;
  if (group.type === 'share' || !group.endsWithItsOffsets || context.offsets.transactional.isGroupOpen(id)) return [];
  const commits = offsets()
    .values()
    .flatMap((partitions) => partitions.values());
  const commitTimestampMs = commits.reduce((latestMs, commit) => Math.max(latestMs, commit.commitTimestampMs), 0);
  return [{ id, idleSinceMs: Math.max(commitTimestampMs, group.retentionStart()?.({ commitTimestampMs }) ?? 0) }];
}

function current(context: GroupContext, groupId: string): IdleEntry[] {
  const group = context.groups.get(groupId);
  if (group === undefined) return [];
  return asIdle(context, { group, offsets: () => context.offsets.ofGroup(groupId, 'latest') });
}

/** Returns the idle groups that match, one page at a time. */
export function idleGroups(context: GroupContext, isSelected: IdleFilter): Iterable<IdleEntry[]> {
  const objects = [...context.groups.committed()].flatMap(({ groupId }) => current(context, groupId));
  const packed = context.packed.snapshot().map((page) => page.flatMap((stored) => asIdle(context, stored)));
  return Iterator.concat([objects], packed).map((page) =>
    page.filter(({ id, idleSinceMs }) => isSelected(id, idleSinceMs)),
  );
}

/** Deletes the groups that have not been used since they were found. */
export function deleteIdleGroups({ context, queries }: GroupShard, found: readonly IdleEntry[]): GroupResult<string[]> {
  const unused = found.filter(({ id, idleSinceMs }) => current(context, id)[0]?.idleSinceMs === idleSinceMs);
  const ids = unused.map(({ id }) => id);
  return { ...queries.delete(ids), response: ids };
}
