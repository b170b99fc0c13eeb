/**
 * Shares equal lists of replicas and directories between partitions. A cluster has few distinct lists, and seven
 * separate arrays would take most of a partition's memory. Sharing is best effort: equal lists may still be distinct.
 */
import { sameList } from '../base/lists.ts';
import type { Uuid } from '../base/uuid.ts';

const SLOTS = 1024;
const EMPTY: readonly never[] = [];
/** The most recent list with each hash. */
const recent: (readonly unknown[])[] = new Array(SLOTS).fill(EMPTY);

function shared<T>(list: readonly T[], hash: number): readonly T[] {
  const slot = hash & (SLOTS - 1);
  if (!sameList(recent[slot] as readonly T[], list)) recent[slot] = list.slice();
  return recent[slot] as readonly T[];
}

/** Returns a list equal to `ids`, or an empty list for null. */
export function sharedBrokerIds(ids: readonly number[] | null): readonly number[] {
  if (ids === null || ids.length === 0) return EMPTY;
  let hash = 1;
  for (let i = 0; i < ids.length; i++) hash = (Math.imul(hash, 31) + (ids[i] as number)) | 0;
  return shared(ids, hash);
}

export function sharedDirectories(ids: readonly Uuid[]): readonly Uuid[] {
  let hash = 0;
  for (const id of ids) hash = (Math.imul(hash, 31) + id.charCodeAt(0) * 64 + id.charCodeAt(20)) | 0;
  return shared(ids, hash);
}
