/** The times of single records, for those who want to know how old they are and not what they say. */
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
import { fetchReplicas } from './admin/replica-fetch.ts';
import type { ClusterClient } from './cluster/cluster-client.ts';
import { listOffsets, OffsetSpec, partitionKey, type TopicPartition } from './offsets.ts';

export interface RecordPlace extends TopicPartition {
  readonly offset: number;
}

/** A broker sends no part of a batch, so that larger ones need a second request. */
const SIZES = [1 << 14, 1 << 20, 1 << 27];

export function placeKey({ topic, partition, offset }: RecordPlace): string {
  return `${partitionKey(topic, partition)}@${offset}`;
}

/** Undefined when the bytes end before the record; null when no record follows, but only markers of transactions. */
export function timeIn(records: Buffer, offset: number): number | null | undefined {
  let at = 0;
  for (;;) {
    const size = wholeBatchSize(records, at, records.length);
    const isHeaderThere = records.length - at >= BATCH_HEADER_BYTES && magicAt(records, at) === MAGIC_V2;
    if (size < BATCH_INCOMPLETE || !isHeaderThere) return at > 0 && at === records.length ? null : undefined;
    if (lastOffsetAt(records, at) >= offset && !isControlAt(records, at)) {
      if (isLogAppendTimeAt(records, at)) return maxTimestampAt(records, at);
      // The time of the batch's first record is near enough when the rest of it is missing.
      if (size === BATCH_INCOMPLETE) return baseTimestampAt(records, at);
      const cursor = RecordCursor.open(records, at);
      while (cursor.next()) if (cursor.offset >= offset) return cursor.timestamp;
    }
    if (size === BATCH_INCOMPLETE) return undefined;
    at += size;
  }
}

/** A request can ask for one offset of each partition. */
function inRounds(places: readonly RecordPlace[]): RecordPlace[][] {
  const rounds: RecordPlace[][] = [];
  const counts = new Map<string, number>();
  for (const place of new Map(places.map((one) => [placeKey(one), one])).values()) {
    const key = partitionKey(place.topic, place.partition);
    const round = counts.get(key) ?? 0;
    counts.set(key, round + 1);
    const list = rounds[round];
    if (list === undefined) rounds.push([place]);
    else list.push(place);
  }
  return rounds;
}

type Times = Map<string, number | null>;

async function ask(cluster: ClusterClient, places: readonly RecordPlace[], found: Times): Promise<void> {
  for (const round of inRounds(places)) {
    let open: readonly RecordPlace[] = round;
    for (const maxBytes of SIZES) {
      const byLeader = Map.groupBy(open, (one) => cluster.metadata.partition(one.topic, one.partition)?.leader ?? -1);
      byLeader.delete(-1);
      await Promise.all(
        [...byLeader].map(async ([node, list]) => {
          const answers = await fetchReplicas(cluster, list, { node, maxBytes, maxWaitMs: 0 });
          for (const one of list) {
            const records = answers.get(partitionKey(one.topic, one.partition))?.records ?? new Uint8Array();
            const bytes = Buffer.from(records.buffer, records.byteOffset, records.length);
            const time = timeIn(bytes, one.offset);
            if (time !== undefined) found.set(placeKey(one), time);
          }
        }),
      );
      open = open.filter((one) => !found.has(placeKey(one)));
      if (open.length === 0) break;
    }
  }
}

/**
 * The time of the first record from each place on, by `placeKey`; null where there is none. Where records were deleted
 * it is that of the oldest one that is left.
 */
export async function timesOfRecords(cluster: ClusterClient, places: readonly RecordPlace[]): Promise<Times> {
  const found: Times = new Map();
  await ask(cluster, places, found);
  const open = places.filter((one) => !found.has(placeKey(one)));
  if (open.length === 0) return found;
  const queries = open.map(({ topic, partition }) => ({ topic, partition, timestamp: OffsetSpec.earliest }));
  const begins = await listOffsets(cluster, queries, { failFast: true });
  const moved = open.flatMap((one) => {
    const begin = begins.get(partitionKey(one.topic, one.partition))?.offset ?? -1;
    return begin > one.offset ? [{ one, first: { ...one, offset: begin } }] : [];
  });
  const later: Times = new Map();
  await ask(
    cluster,
    moved.map(({ first }) => first),
    later,
  );
  for (const { one, first } of moved) found.set(placeKey(one), later.get(placeKey(first)) ?? null);
  return found;
}
