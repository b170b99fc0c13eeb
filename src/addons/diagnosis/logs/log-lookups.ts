/** Finds out how old the records of logs are, and whether compaction has left records that it should have removed. */

import { BRIEF_WAITS } from '../../../admin/completeness/offset-lookup.ts';
import { chunksOf } from '../../../base/lists.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { ChunkReader } from '../../../client/consumer/fetch/fetched-partition.ts';
import { toKafkaError } from '../../../client/error-text.ts';
import { listOffsets, OffsetSpec, partitionKey, type TopicPartition } from '../../../client/offsets.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { fetchChunk } from '../record-lookups.ts';

/** Each query may read from a disk, so larger requests would delay the clients of a broker. */
const QUERIES_PER_ROUND = 500;
const PROBE = { maxBytes: 256 << 10, readCommitted: false };
/** Another fetch follows only if a segment has ended or the records are large. */
const PROBE_LIMITS = { fetches: 4, keys: 100 };

/** `at` is a time, or the record with the largest timestamp. */
export interface RecordQuery extends TopicPartition {
  readonly at: number | 'newest';
}

export interface FoundRecord {
  readonly offset: number;
  readonly timestamp: number;
  /** At the time of the lookup, so that a record in the cache does not seem to outlive its retention. */
  readonly ageMs: number;
}

async function findSome(
  cluster: ClusterClient,
  queries: readonly RecordQuery[],
): Promise<(FoundRecord | null | Error)[]> {
  const nowMs = cluster.runtime.clock.nowMs();
  const results = await listOffsets(
    cluster,
    queries.map(({ topic, partition, at }) => ({
      topic,
      partition,
      timestamp: typeof at === 'number' ? at : OffsetSpec.maxTimestamp,
    })),
    {
      failFast: true,
      retryUntil: cluster.deadline(BRIEF_WAITS.failoverMs),
    },
  );
  return queries.map(({ topic, partition }) => {
    const { errorCode = -1, offset = -1, timestamp = -1 } = results.get(partitionKey(topic, partition)) ?? {};
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return null;
    if (errorCode !== ErrorCode.NONE) return toKafkaError(errorCode);
    return offset < 0 || timestamp < 0 ? null : { offset, timestamp, ageMs: nowMs - timestamp };
  });
}

/** A partition may occur only once. Null means that there is no such record. */
export async function findRecords(
  cluster: ClusterClient,
  queries: readonly RecordQuery[],
): Promise<(FoundRecord | null | Error)[]> {
  const found = [];
  for (const some of chunksOf(queries, QUERIES_PER_ROUND)) found.push(...(await findSome(cluster, some)));
  return found;
}

export interface DuplicateProbe extends TopicPartition {
  readonly start: number;
  readonly end: number;
  /** How far before the end of the log to read. Null reads its start. */
  readonly depthBytes: number | null;
}

/** The end of a log is not compacted, so it shows how many bytes an offset takes. */
async function offsetToProbe(cluster: ClusterClient, probe: DuplicateProbe): Promise<number> {
  const { start, end, depthBytes } = probe;
  if (depthBytes === null) return start;
  const tail = await fetchChunk(cluster, { ...probe, offset: Math.max(start, end - PROBE_LIMITS.keys) }, PROBE);
  if (tail.records.length === 0) return start;
  const offsets = tail.nextOffset - Number(tail.records.readBigInt64BE(0));
  return Math.max(start, end - Math.ceil((depthBytes * offsets) / tail.records.length));
}

/** Returns the first record of a sample whose key an earlier record of the sample has too, or null. */
export async function findDuplicate(cluster: ClusterClient, probe: DuplicateProbe): Promise<FoundRecord | null> {
  const keys = new Set<string>();
  const first = await offsetToProbe(cluster, probe);
  // A small cleaned segment is directly followed by the records that are not due yet.
  const end = probe.depthBytes === null ? probe.end : first + Math.max(2, (probe.end - first) / 8);
  let offset = first;
  for (let fetches = 0; fetches < PROBE_LIMITS.fetches && keys.size < PROBE_LIMITS.keys && offset < end; fetches++) {
    const chunk = await fetchChunk(cluster, { ...probe, offset }, PROBE);
    const reader = new ChunkReader(chunk, false);
    for (let record = reader.next(); record !== undefined && record.offset < end; record = reader.next()) {
      const key = record.key?.toString('latin1');
      if (key === undefined) continue;
      const { timestamp } = record;
      if (keys.has(key)) return { offset: record.offset, timestamp, ageMs: cluster.runtime.clock.nowMs() - timestamp };
      keys.add(key);
    }
    offset = chunk.nextOffset;
  }
  return null;
}
