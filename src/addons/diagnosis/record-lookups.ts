/** The lookups of a diagnosis that read records. They need the Read permission on the topic. */
import { isUtf8 } from 'node:buffer';
import { failedTopicsOf } from '../../admin/records/dead-letters/headers.ts';
import { fetchReplicas, type ReplicaRecords } from '../../client/admin/replica-fetch.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { CorruptBatchError } from '../../client/consumer/corrupt-batch-error.ts';
import { ChunkReader, endOf, type FetchedPartition } from '../../client/consumer/fetch/fetched-partition.ts';
import { toKafkaError } from '../../client/error-text.ts';
import { partitionKey } from '../../client/offsets.ts';
import type { RecordPlace } from '../../client/record-times.ts';
import { isUnreadable } from '../../client/unreadable.ts';
import { readRetryHeaders } from '../../client/worker/spring-headers.ts';
import { wholeBatchSize } from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError, ProtocolError } from '../../protocol/kafka-error.ts';
import { CAUSES } from './causes/all.ts';

const MAX_KEY_BYTES = 200;
const FETCH_BYTES = 1 << 20;
/** The first batch is nearly always the one that is wanted. */
const FIRST_FETCH_BYTES = 16 << 10;
/** Limits the search past aborted records. */
export const MAX_FETCHES = 8;
const REMOTE_WAIT_MS = 500;
const MAX_REMOTE_WAITS = 8;

/** What follows a committed offset, up to the last stable offset. */
export interface NextRecord {
  /** The first record, which may be aborted. Null if there are only transaction markers. */
  readonly first: number | null;
  /** The first record that a read_committed consumer gets, or null. */
  readonly firstCommitted: number | null;
  /** Where the search ended. Without a committed record, such a consumer waits here. */
  readonly end: number;
  /** The size of the batch that has the record. */
  readonly batchBytes?: number;
  /** When the record is due, if it is in a retry topic. */
  readonly dueMs?: number | undefined;
  /** The batch at `first` fails its checksum or does not decode. */
  readonly isCorrupt?: boolean;
}

export interface RemoteProbe extends RecordPlace {
  readonly readCommitted?: boolean;
}

export interface TopKey {
  readonly text: string;
  readonly share: number;
}

export async function fetchChunk(
  cluster: ClusterClient,
  { topic, partition, offset }: RecordPlace,
  options: { readonly maxBytes: number; readonly readCommitted: boolean },
  waits = 0,
): Promise<FetchedPartition> {
  const key = partitionKey(topic, partition);
  const errors = new Map<string, number>();
  const node = cluster.metadata.partition(topic, partition)?.leader ?? -1;
  if (node < 0) throw toKafkaError(ErrorCode.LEADER_NOT_AVAILABLE);
  const request = { ...options, node, maxWaitMs: waits === 0 ? 0 : REMOTE_WAIT_MS, asConsumer: true, errors };
  const found = (await fetchReplicas(cluster, [{ topic, partition, offset }], request)).get(key);
  if (found === undefined) throw toKafkaError(errors.get(key) ?? ErrorCode.UNKNOWN_SERVER_ERROR);
  // A broker returns no records while it loads them from remote storage.
  const end = options.readCommitted ? (found.lastStableOffset ?? -1) : found.highWatermark;
  if (found.records.length === 0 && offset < end) {
    if (waits === MAX_REMOTE_WAITS) throw toKafkaError(ErrorCode.REQUEST_TIMED_OUT);
    return fetchChunk(cluster, { topic, partition, offset }, options, waits + 1);
  }
  return chunkOf({ topic, partition, offset }, found);
}

export function chunkOf({ topic, partition, offset }: RecordPlace, found: ReplicaRecords): FetchedPartition {
  const { highWatermark, aborted = [] } = found;
  const records = Buffer.from(found.records.buffer, found.records.byteOffset, found.records.length);
  const { offset: nextOffset, leaderEpoch } = endOf(records, offset);
  return { topic, partition, offset, nextOffset, highWatermark, records, leaderEpoch, aborted };
}

export async function nextRecord(cluster: ClusterClient, place: RecordPlace): Promise<NextRecord> {
  let first: number | null = null;
  let end = place.offset;
  for (let fetches = 0; fetches < MAX_FETCHES; fetches++) {
    const maxBytes = fetches === 0 ? FIRST_FETCH_BYTES : FETCH_BYTES;
    const chunk = await fetchChunk(cluster, { ...place, offset: end }, { maxBytes, readCommitted: true });
    let batchBytes = 0;
    const reader = new ChunkReader(chunk, true, (records, at) => {
      batchBytes = wholeBatchSize(records, at, records.length);
      return true;
    });
    try {
      const record = reader.next();
      first ??= new ChunkReader({ ...chunk, aborted: [] }, false).next()?.offset ?? null;
      if (record !== undefined)
        return { first, firstCommitted: record.offset, end, batchBytes, dueMs: readRetryHeaders(record).dueMs };
    } catch (error) {
      if (!(error instanceof CorruptBatchError || error instanceof ProtocolError)) throw error;
      return { first: reader.nextOffset, firstCommitted: reader.nextOffset, end, isCorrupt: true };
    }
    if (chunk.nextOffset <= end) return { first, firstCommitted: null, end };
    end = chunk.nextOffset;
  }
  throw new Error(`too many aborted records follow offset ${place.offset}`);
}

export interface KeySample extends TopKey {
  /** The topics in which the sampled records have failed. Their masks also cover the key. */
  readonly origins: readonly string[];
}

/** Returns the most frequent key from the offset on, or null if the records have no keys. */
export async function topKey(cluster: ClusterClient, place: RecordPlace): Promise<KeySample | null> {
  const reader = new ChunkReader(
    await fetchChunk(cluster, place, { maxBytes: FETCH_BYTES, readCommitted: false }),
    false,
  );
  const counts = new Map<string, number>();
  const origins = new Set<string>();
  let total = 0;
  for (let record = reader.next(); record !== undefined; record = reader.next()) {
    const text = record.key?.toString('latin1');
    if (text !== undefined) counts.set(text, (counts.get(text) ?? 0) + 1);
    for (const origin of failedTopicsOf(record)) origins.add(origin);
    total++;
  }
  const [top] = [...counts].sort((a, b) => b[1] - a[1]);
  return top === undefined
    ? null
    : { text: keyText(Buffer.from(top[0], 'latin1')), share: top[1] / total, origins: [...origins] };
}

/** Fetches one batch. Returns the name of the error if the leader cannot read it, and otherwise null. */
export async function remoteReadError(cluster: ClusterClient, place: RemoteProbe): Promise<string | null> {
  for (let attempt = 1; ; attempt++) {
    try {
      await fetchChunk(cluster, place, { maxBytes: 1, readCommitted: place.readCommitted ?? false });
      return null;
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      // Retention has deleted the segment since the sample.
      if (error.code === ErrorCode.OFFSET_OUT_OF_RANGE) return null;
      if (!isUnreadable(error.code)) throw error;
      if (attempt === CAUSES['remote-read-failing'].thresholds.attempts) return error.errorName;
    }
    await cluster.pause(attempt, cluster.deadline());
  }
}

function keyText(key: Buffer): string {
  const isText = isUtf8(key) && !key.some((byte) => byte < 0x20);
  const shown = key.subarray(0, MAX_KEY_BYTES);
  return `${isText ? shown.toString() : `0x${shown.toString('hex')}`}${shown.length < key.length ? '…' : ''}`;
}
