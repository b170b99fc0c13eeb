/** Recognizes a topic without an id, as before Kafka 2.8, by a record that was read from it. */

import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { ConsumerRecord } from '../../client/consumer/record.ts';
import { OffsetSpec, requireOffsets, type TopicPartition } from '../../client/offsets.ts';
import { RecordCursor } from '../../protocol/batch/record.ts';
import { zlibModule } from '../../runtime/modules/builtin-modules.ts';
import { readCommitted } from '../state-topic/read.ts';

export interface Anchor {
  readonly offset: number;
  readonly checksum: number;
}

function checksumOf({ timestamp, key, value }: Pick<ConsumerRecord, 'timestamp' | 'key' | 'value'>): number {
  const { crc32 } = zlibModule();
  return crc32(`${timestamp} ${crc32(key ?? '')} ${crc32(value ?? '')}`);
}

/** Identifies the first record of the committed batch at `at`. Compaction can leave a batch without records. */
export function anchorAt(records: Buffer, at: number): Anchor | undefined {
  const record = RecordCursor.open(records, at);
  return record.next() ? { offset: record.offset, checksum: checksumOf(record) } : undefined;
}

/** `removed` means that retention or compaction explains the record's absence, and `replaced` that neither does. */
export async function findAnchor(
  cluster: ClusterClient,
  { topic, partition, offset, checksum }: TopicPartition & Anchor,
  cleanupPolicy: string | undefined,
): Promise<'found' | 'removed' | 'replaced'> {
  const bound = async (timestamp: number) =>
    [...(await requireOffsets(cluster, [{ topic, partition, timestamp }])).values()][0]?.offset ?? 0;
  if ((await bound(OffsetSpec.latest)) <= offset) return 'replaced';
  const settings = { starts: new Map([[partition, offset]]), partitionMaxBytes: 1 };
  for await (const records of readCommitted(cluster, topic, new Map([[partition, offset + 1]]), settings))
    return records.some((record) => checksumOf(record) === checksum) ? 'found' : 'replaced';
  return cleanupPolicy === 'delete' && (await bound(OffsetSpec.earliest)) <= offset ? 'replaced' : 'removed';
}
