/** Estimates the memory of groups that are not packed, apart from their members. The constants are measured. */
import type { StateSize } from '../coordinator.ts';
import type { GroupContext } from './group-context.ts';
import type { CommitTopic } from './offsets/group-offsets.ts';

export const GROUP_BYTES = 1800;
const OFFSET_BYTES = 180;
/** Kafka Streams and other libraries commit a few dozen characters with each offset. */
const ORDINARY_METADATA_LENGTH = 256;

/** `metadata` is undefined if there is no offset. */
export function offsetBytes(metadata: string | undefined): number {
  return metadata === undefined ? 0 : OFFSET_BYTES + metadata.length;
}

/**
 * Returns what joining or committing would add. Returns null for the ordinary use of an existing group, which never has to wait: no
 * offset gets much more metadata.
 */
export function growthOf(
  { groups, offsets }: GroupContext,
  group: string,
  commits: readonly CommitTopic[],
): StateSize | null {
  const isNew = groups.get(group) === undefined;
  let bytes = isNew ? GROUP_BYTES : 0;
  for (const { name: topic, partitions } of commits) {
    for (const { partitionIndex: partition, committedMetadata } of partitions) {
      const metadata = committedMetadata ?? '';
      if (isNew) bytes += offsetBytes(metadata);
      else if (metadata.length > ORDINARY_METADATA_LENGTH) {
        const addedLength =
          metadata.length - (offsets.get({ group, topic, partition }, 'committed')?.metadata.length ?? 0);
        if (addedLength > ORDINARY_METADATA_LENGTH) bytes += addedLength;
      }
    }
  }
  return bytes === 0 ? null : { count: Number(isNew), bytes };
}
