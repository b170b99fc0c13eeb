/** Replay helpers shared by consumer, share and streams groups. */
import { assert } from '../../base/assert.ts';
import { ClassicGroup } from './classic/classic-group.ts';
import type { Group } from './group.ts';
import type { GroupTable } from './group-table.ts';

/**
 * Returns the group that a record belongs to, creating it if necessary. A tombstone for an unknown group is left over
 * from compaction and creates nothing.
 */
export function replayedGroup<Kind extends Group>(
  groups: GroupTable,
  offset: number,
  { groupId, value }: { readonly groupId: string; readonly value: object | null },
  Kind: new (groupId: string) => Kind,
): Kind | undefined {
  const existing = groups.get(groupId);
  if (existing instanceof Kind) return existing;
  if (value === null) return undefined;
  const group = new Kind(groupId);
  // Offsets that precede the group's own records have already created an empty classic group.
  const isFree = existing === undefined || (existing instanceof ClassicGroup && existing.memberCount === 0);
  assert(isFree, `records of the ${group.type} group ${groupId} follow those of a ${existing?.type} group`);
  groups.put(groupId, group, offset);
  return group;
}

/** Null is a tombstone. */
export function putRecord<Value>(map: Map<string, Value>, key: string, value: Value | null): void {
  if (value === null) map.delete(key);
  else map.set(key, value);
}
