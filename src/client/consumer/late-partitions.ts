/**
 * Recognizes new partitions in a group whose commits have no note. By default, every partition without an offset is new,
 * because a group that has started must skip nothing. With an explicit `offsetReset`, timestamps decide.
 *
 * A client that commits its starting points leaves only new partitions without an offset. Any other client has read the record
 * before each committed offset. Either way, a partition whose first record is later than those records has no history.
 */

import type { ClusterClient } from '../cluster/cluster-client.ts';
import { listOffsets, partitionKey } from '../offsets.ts';
import { type RecordPlace, timesOfRecords } from '../record-times.ts';
import type { ConsumerSettings } from './settings.ts';

const TIMEOUT_MS = 5_000;

export interface GroupReader {
  readonly cluster: ClusterClient;
  readonly settings: ConsumerSettings;
}

/** Returns the first of a topic's `count` partitions from which on all are new, or `count` if none is. */
export async function firstLatePartition(
  { cluster, settings }: GroupReader,
  topic: string,
  count: number,
  committed: readonly RecordPlace[] = [],
): Promise<number> {
  const known = committed.reduce((most, { partition }) => Math.max(most, partition + 1), 0);
  if (known === 0) return count;
  if (settings.offsetReset === undefined) {
    const partitions = committed.map(({ partition }) => partition).sort((a, b) => a - b);
    return partitions.filter((partition, index) => partition === index).length;
  }
  if (known >= count) return count;
  // The last offset may be that of a transaction marker.
  const lastRead = committed.flatMap(({ partition, offset: end }) =>
    [end - 1, end - 2].filter((offset) => offset >= 0).map((offset) => ({ topic, partition, offset, end })),
  );
  // An unreadable record that the group has passed must not stop the consumer.
  const found = await timesOfRecords(cluster, lastRead).catch(() => undefined);
  const readMs = found?.times.values().reduce<number>((latest, ms) => Math.max(latest, ms ?? -1), -1) ?? -1;
  if (readMs < 0) return count;
  const queries = Array.from({ length: count - known }, (_, index) => ({
    topic,
    partition: known + index,
    timestamp: 0,
  }));
  const firsts = await listOffsets(cluster, queries, { deadline: cluster.deadline(TIMEOUT_MS) });
  const lastWithHistory = queries.findLastIndex(({ partition }) => {
    const first = firsts.get(partitionKey(topic, partition));
    return first?.errorCode !== 0 || (first.offset >= 0 && first.timestamp <= readMs);
  });
  return known + lastWithHistory + 1;
}
