/** Looks up the timestamps of individual records, to measure their age. */

import {
  BATCH_HEADER_BYTES,
  BATCH_INCOMPLETE,
  baseTimestampAt,
  isControlAt,
  isLogAppendTimeAt,
  lastOffsetAt,
  MAGIC_V2,
  magicAt,
  maxTimestampAt,
  wholeBatchSize,
} from '../protocol/batch/batch.ts';
import { RecordCursor } from '../protocol/batch/record.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { fetchReplicas } from './admin/replica-fetch.ts';
import type { ClusterClient } from './cluster/cluster-client.ts';
import { listOffsets, OffsetSpec, partitionKey, type TopicPartition } from './offsets.ts';
import { isUnreachable } from './unreachable-error.ts';

export interface RecordPlace extends TopicPartition {
  readonly offset: number;
}

/** The offsets from `offset` up to, but not including, `end`. */
export interface RecordRange extends RecordPlace {
  readonly end: number;
}

/** Fetch sizes to try in turn. A batch that exceeds the size may be omitted, and needs a larger request. */
const SIZES = [1 << 14, 1 << 20, 1 << 27];

/** Bounds the memory for one response, however many partitions a broker leads. */
const MAX_RESPONSE_BYTES = 8 << 20;

/** A broker returns no records at all while it loads them from remote storage. */
const REMOTE_WAIT = { ms: 1_000, count: 2 };

export function placeKey({ topic, partition, offset }: RecordPlace): string {
  return `${partitionKey(topic, partition)}@${offset}`;
}

/**
 * Returns the timestamp of the first record at or after `offset`. Returns undefined if the bytes end before that
 * record, and null if only transaction markers follow.
 */
export function timeIn(records: Buffer, offset: number): number | null | undefined {
  let at = 0;
  for (;;) {
    const size = wholeBatchSize(records, at, records.length);
    const hasHeader = records.length - at >= BATCH_HEADER_BYTES && magicAt(records, at) === MAGIC_V2;
    if (size < BATCH_INCOMPLETE || !hasHeader) return at > 0 && at === records.length ? null : undefined;
    if (lastOffsetAt(records, at) >= offset && !isControlAt(records, at)) {
      if (isLogAppendTimeAt(records, at)) return maxTimestampAt(records, at);
      // If the batch is truncated, the timestamp of its first record is close enough.
      if (size === BATCH_INCOMPLETE) return baseTimestampAt(records, at);
      const cursor = RecordCursor.open(records, at);
      while (cursor.next()) if (cursor.offset >= offset) return cursor.timestamp;
    }
    if (size === BATCH_INCOMPLETE) return undefined;
    at += size;
  }
}

/** The offset after the last batch of `records`, which must hold complete batches only. */
function offsetAfter(records: Buffer): number {
  let last = 0;
  for (let at = 0; at < records.length; at += wholeBatchSize(records, at, records.length)) last = at;
  return lastOffsetAt(records, last) + 1;
}

/** The search for the first record of a range. `offset` advances past transaction markers and deleted records. */
interface Search extends TopicPartition {
  readonly key: string;
  readonly end: number;
  offset: number;
  /** An index into `SIZES`. */
  attempt: number;
  /** How often the search has waited for the broker to load records from remote storage. */
  waits: number;
}

export interface RecordTimes {
  /** The timestamps by `placeKey`. Null if the range holds no record, and missing if it could not be read. */
  readonly times: Map<string, number | null>;
  /** The error codes of the partitions that could not be read, by `partitionKey`. */
  readonly errors: Map<string, number>;
}

/** Sends one fetch for as many searches as fit, and returns the searches that need another fetch. */
async function fetchOnce(
  cluster: ClusterClient,
  node: number,
  searches: readonly Search[],
  { times, errors }: RecordTimes,
): Promise<Search[]> {
  const maxBytes = SIZES[searches[0]?.attempt ?? 0] as number;
  const count = Math.ceil(MAX_RESPONSE_BYTES / maxBytes);
  const isWaiting = searches.slice(0, count).some(({ waits }) => waits > 0 && waits <= REMOTE_WAIT.count);
  const options = { node, maxBytes, maxWaitMs: isWaiting ? REMOTE_WAIT.ms : 0, errors };
  const responses = await fetchReplicas(cluster, searches.slice(0, count), options).catch((error: unknown) => {
    if (!isUnreachable(error) || cluster.isClosed) throw error;
  });
  if (responses === undefined) {
    for (const { topic, partition } of searches)
      errors.set(partitionKey(topic, partition), ErrorCode.REQUEST_TIMED_OUT);
    return [];
  }
  const isEmpty = responses.values().every(({ records }) => records.length === 0);
  return searches.filter((search, index) => {
    if (index >= count) return true;
    const records = responses.get(partitionKey(search.topic, search.partition))?.records;
    if (records === undefined) return false;
    if (isEmpty && ++search.waits <= REMOTE_WAIT.count) return true;
    const bytes = Buffer.from(records.buffer, records.byteOffset, records.length);
    const time = timeIn(bytes, search.offset);
    // A response can end after a marker although records follow: in the next segment, or in a batch that did not fit.
    const next = time === null ? offsetAfter(bytes) : search.offset;
    if (typeof time === 'number' || next >= search.end) {
      times.set(search.key, time ?? null);
      return false;
    }
    if (next > search.offset) search.offset = next;
    else search.attempt++;
    return search.attempt < SIZES.length;
  });
}

/** A fetch request can name each partition only once, so searches in the same partition take turns. */
function inRounds(searches: readonly Search[]): Search[][] {
  const rounds: Search[][] = [];
  for (const list of Map.groupBy(searches, ({ topic, partition }) => partitionKey(topic, partition)).values()) {
    list.forEach((search, round) => {
      rounds[round] ??= [];
      rounds[round].push(search);
    });
  }
  return rounds;
}

async function runSearches(cluster: ClusterClient, searches: readonly Search[], found: RecordTimes): Promise<void> {
  const leaderOf = ({ topic, partition }: Search) => cluster.metadata.partition(topic, partition)?.leader ?? -1;
  for (let open of inRounds(searches)) {
    while (open.length > 0) {
      const requests = Map.groupBy(open, (search) => `${leaderOf(search)} ${search.attempt}`).values();
      const remaining = await Promise.all(
        requests.map((list) => {
          const leader = leaderOf(list[0] as Search);
          return leader < 0 ? [] : fetchOnce(cluster, leader, list, found);
        }),
      );
      open = remaining.flat();
    }
  }
}

/**
 * Returns the timestamp of the first record in each range, by `placeKey`. If the start of a range was deleted, this is
 * the oldest remaining record.
 */
export async function timesOfRecords(cluster: ClusterClient, ranges: readonly RecordRange[]): Promise<RecordTimes> {
  const found: RecordTimes = { times: new Map(), errors: new Map() };
  const unique = new Map(ranges.map((range) => [placeKey(range), range]));
  const searches = [...unique].map(([key, range]): Search => ({ ...range, key, attempt: 0, waits: 0 }));
  await runSearches(cluster, searches, found);
  const isOutOfRange = ({ topic, partition }: Search) =>
    found.errors.get(partitionKey(topic, partition)) === ErrorCode.OFFSET_OUT_OF_RANGE;
  const open = searches.filter((search) => !found.times.has(search.key) && isOutOfRange(search));
  if (open.length === 0) return found;
  const queries = open.map(({ topic, partition }) => ({ topic, partition, timestamp: OffsetSpec.earliest }));
  const starts = await listOffsets(cluster, queries, { failFast: true });
  const truncated = open.flatMap((search) => {
    const offset = starts.get(partitionKey(search.topic, search.partition))?.offset ?? -1;
    return offset > search.offset ? [{ ...search, offset, attempt: 0 }] : [];
  });
  await runSearches(cluster, truncated, found);
  return found;
}
