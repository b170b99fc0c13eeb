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

/** Returns what joining or committing would add. An existing group's ordinary commits count as 0, so that they are never rejected. */
export function bytesToAdd({ groups, offsets }: GroupContext, group: string, commits: readonly CommitTopic[]): number {
  const isNew = groups.get(group) === undefined;
  let bytes = isNew ? GROUP_BYTES : 0;
  for (const { name: topic, partitions } of commits) {
    for (const { partitionIndex: partition, committedMetadata } of partitions) {
      const metadata = committedMetadata ?? '';
      if (!isNew && metadata.length <= ORDINARY_METADATA_LENGTH) continue;
      const growthBytes =
        offsetBytes(metadata) - offsetBytes(offsets.get({ group, topic, partition }, 'latest')?.metadata);
      if (isNew || growthBytes > ORDINARY_METADATA_LENGTH) bytes += Math.max(0, growthBytes);
    }
  }
  return bytes;
}
