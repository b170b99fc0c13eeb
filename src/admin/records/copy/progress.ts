/**
 * How far a topic was copied to another one. It is kept beside the copy, as committed offsets of a group of its own in
 * the target's cluster, and committed in the same transaction as the records: neither can be there without the other.
 * When the target is deleted, its offsets go with it. The group's name has the source's id, so that a topic that was
 * deleted and created again is copied from its beginning.
 */
import { fetchOffsets } from '../../../client/admin/groups.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Coordinators } from '../../../client/cluster/coordinator.ts';
import type { OffsetToCommit } from '../../../client/consumer/record.ts';

/** Whole ranges, in less than the 4096 bytes that brokers take by default. */
const TEXT = /.{1,4000}(?:,|$)/g;

/** The beginning of the names of such groups, and of the transactional ids that write to them. */
export const COPY_PREFIX = 'kts-copy.';

export function copyGroup(source: { readonly name: string; readonly id: string }, target: string): string {
  return `${COPY_PREFIX}${source.name}.${target}.${source.id}`;
}

/** Such groups read nothing, so that they are never behind. */
export function isCopyGroup(group: string): boolean {
  return group.startsWith(COPY_PREFIX);
}

/** What was copied of a partition of the source. */
export interface CopiedRange {
  readonly first: number;
  /** The next offset to copy. */
  readonly next: number;
}

/** By partition of the source. */
export type CopiedRanges = ReadonlyMap<number, CopiedRange>;

/**
 * Offsets are kept for partitions of the target, of which there may be fewer. The text beside each offset therefore has
 * the ranges of all source partitions that share it: `0:0-120,3:5-7`.
 */
export function offsetsOf(copied: CopiedRanges, target: string, partitions: number): OffsetToCommit[] {
  const shared = Map.groupBy(copied, ([partition]) => partition % partitions);
  return [...shared].map(([partition, list]) => {
    const metadata = list.map(([from, { first, next }]) => `${from}:${first}-${next}`).join(',');
    return { topic: target, partition, offset: list[0]?.[1].next ?? 0, metadata };
  });
}

/**
 * By the group that keeps them. Where many partitions of the source share one of the target, the text beside an offset would exceed
 * `offset.metadata.max.bytes`. What has no room goes to further groups, and the text before it ends with a comma.
 */
export function progressOf(
  group: string,
  ...progress: Parameters<typeof offsetsOf>
): ReadonlyMap<string, readonly OffsetToCommit[]> {
  const byGroup = new Map<string, OffsetToCommit[]>();
  for (const offset of offsetsOf(...progress)) {
    for (const [page, metadata] of (offset.metadata?.match(TEXT) ?? []).entries()) {
      const keeper = pageGroup(group, page);
      byGroup.set(keeper, [...(byGroup.get(keeper) ?? []), { ...offset, metadata }]);
    }
  }
  return byGroup;
}

function pageGroup(group: string, page: number): string {
  return page === 0 ? group : `${group}.${page}`;
}

export function copiedOf(offsets: Iterable<{ readonly metadata: string }>): Map<number, CopiedRange> {
  const copied = new Map<number, CopiedRange>();
  for (const { metadata } of offsets) {
    for (const [, partition, first, next] of metadata.matchAll(/(\d+):(\d+)-(\d+)/g)) {
      copied.set(Number(partition), { first: Number(first), next: Number(next) });
    }
  }
  return copied;
}

export async function readCopied(target: ClusterClient, group: string): Promise<Map<number, CopiedRange>> {
  const coordinators = new Coordinators(target);
  const found: { readonly metadata: string }[] = [];
  for (let page = 0, hasMore = true; hasMore; page++) {
    const offsets = await fetchOffsets(target, coordinators, pageGroup(group, page), { requireStable: true });
    found.push(...offsets.values());
    hasMore = [...offsets.values()].some(({ metadata }) => metadata.endsWith(','));
  }
  return copiedOf(found);
}
