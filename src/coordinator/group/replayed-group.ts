/** Replay helpers shared by consumer, share and streams groups. */
import type { Group } from './group.ts';
import type { GroupTable } from './group-table.ts';

/**
 * Returns the group that a record belongs to, creating it if necessary. A tombstone for an unknown group is left over
 * from compaction and creates nothing. A group of another type is replaced, because its tombstones may be missing.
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
  groups.put(groupId, group, offset);
  return group;
}

/** Null is a tombstone. */
export function putRecord<Value>(map: Map<string, Value>, key: string, value: Value | null): void {
  if (value === null) map.delete(key);
  else map.set(key, value);
}
