/**
 * Finds the records that retention or DeleteRecords removes before a read reaches them. The consumer then moves to the
 * log start offset without notice. Compaction does not look like this, because the fetch offset stays in range.
 */
import { ZERO_UUID } from '../../base/uuid.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { TopicPartition } from '../../client/offsets.ts';
import type { Gap } from '../completeness/gap.ts';
import { partitionText } from '../topics/partition-list.ts';
import type { PartitionOffset } from './range.ts';

/** Returns the gap between the offset at which a read should have continued and the one at which it did, if any. */
export function deletedRecords({ topic, partition }: TopicPartition, expected: number, actual: number): Gap[] {
  if (actual <= expected) return [];
  return [{ what: 'records', reason: 'records-deleted', topic, partition, fromOffset: expected, toOffset: actual }];
}

/** Whether the client's metadata shows that the topic with this id has been deleted and recreated. */
export function hasNewId(cluster: ClusterClient, topic: string, id: string = ZERO_UUID): boolean {
  const current = cluster.metadata.topic(topic)?.id ?? ZERO_UUID;
  return id !== ZERO_UUID && current !== ZERO_UUID && current !== id;
}

export class DeletionWatch {
  readonly #expected: Map<string, number>;
  readonly #onGaps: (gaps: readonly Gap[]) => void;

  constructor(starts: readonly PartitionOffset[], onGaps: (gaps: readonly Gap[]) => void) {
    this.#expected = new Map(starts.map((start) => [partitionText(start), start.offset]));
    this.#onGaps = onGaps;
  }

  /** The consumer moves back only if the log has become shorter. */
  hasMovedBack(partition: TopicPartition, offset: number): boolean {
    return offset < (this.#expected.get(partitionText(partition)) ?? offset);
  }

  /** Call this when the read of a partition continues at `offset`, and has advanced to `nextOffset`. */
  onRead(partition: TopicPartition, offset: number, nextOffset: number): void {
    const key = partitionText(partition);
    const gaps = deletedRecords(partition, this.#expected.get(key) ?? offset, offset);
    this.#expected.set(key, nextOffset);
    if (gaps.length > 0) this.#onGaps(gaps);
  }
}
