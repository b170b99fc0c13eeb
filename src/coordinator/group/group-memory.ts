/** Estimates the memory that groups keep after their members have left. The constants are measured. */
import type { GroupContext } from './group-context.ts';
import type { CommitTopic } from './offsets/group-offsets.ts';

const GROUP_BYTES = 1800;
const OFFSET_BYTES = 180;
/** Kafka Streams and other libraries commit a few dozen characters with each offset. */
const ORDINARY_METADATA_LENGTH = 256;

/** `metadata` is undefined if there is no offset. */
export function offsetBytes(metadata: string | undefined): number {
  return metadata === undefined ? 0 : OFFSET_BYTES + metadata.length;
}

export function shardBytes({ groups, offsets }: GroupContext): number {
  return groups.size * GROUP_BYTES + offsets.estimatedBytes;
}

export interface GroupGrowth {
  readonly bytes: number;
  readonly isNew: boolean;
  /** The group exists, and no offset gets much more metadata. Such a request is never rejected. */
  readonly isOrdinary: boolean;
}

export const NO_GROWTH: GroupGrowth = { bytes: 0, isNew: false, isOrdinary: true };

/** Returns what joining or committing would add. */
export function growthOf(
  { groups, offsets }: GroupContext,
  group: string,
  commits: readonly CommitTopic[],
): GroupGrowth {
  const isNew = groups.get(group) === undefined;
  let bytes = isNew ? GROUP_BYTES : 0;
  let isOrdinary = !isNew;
  for (const { name: topic, partitions } of commits) {
    for (const { partitionIndex: partition, committedMetadata } of partitions) {
      const stored = offsets.get({ group, topic, partition }, 'committed')?.metadata;
      const metadata = committedMetadata ?? '';
      if (stored === undefined) bytes += offsetBytes(metadata);
      if (metadata.length - (stored?.length ?? 0) <= ORDINARY_METADATA_LENGTH) continue;
      if (stored !== undefined) bytes += metadata.length - stored.length;
      isOrdinary = false;
    }
  }
  return { bytes, isNew, isOrdinary };
}
