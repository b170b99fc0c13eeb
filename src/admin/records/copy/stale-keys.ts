/** Finds the keys that have a value in a copy although its compacted source has dropped them and their tombstones. */
import { hash } from 'node:crypto';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Consumer } from '../../../client/consumer/consumer.ts';
import type { ConsumerRecord } from '../../../client/consumer/record.ts';
import { toKafkaError } from '../../../client/error-text.ts';
import { isTransactionalAt, producerIdAt } from '../../../protocol/batch/batch.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { stateEnds } from '../../state-topic/read.ts';
import { STANDALONE } from '../browser.ts';
import { KeyRange } from '../key-range.ts';
import { rangeOf } from '../message-page.ts';
import { scanRecords } from '../scan.ts';

/** More keys are compared in several passes, each for a range of their hashes. */
const MAX_KEYS = 2_000_000;
const HASH_BYTES = 6;
const HASH_END = 2 ** (8 * HASH_BYTES);
/** Compaction can move a key past the end of a read, so the source is read on while it grows, this often at most. */
const MAX_SOURCE_READS = 20;

export interface ClusterTopic {
  readonly cluster: ClusterClient;
  readonly name: string;
}

export interface CopiedTopic extends ClusterTopic {
  /** Recognizes the producer ids of the copy. Keys that other producers have written are never stale. */
  readonly isWriter: (producerId: number) => boolean;
}

type Offsets = ReadonlyMap<number, number>;

/** Visits the keyed records from `starts` to the current end, and returns that end. Only transactions have a `writer`. */
async function visitKeys(
  { cluster, name }: ClusterTopic,
  starts: Offsets,
  visit: (keyHash: number, record: Pick<ConsumerRecord, 'value' | 'timestamp'>, writer: number | undefined) => void,
): Promise<Offsets> {
  const ends = await stateEnds(cluster, name);
  const spans = [...ends].map(([partition, end]) => ({ partition, start: starts.get(partition) ?? 0, end }));
  const range = rangeOf(
    spans.filter(({ start, end }) => start < end),
    name,
  );
  if (range.starts.length === 0) return ends;
  const consumer = new Consumer(cluster, { ...STANDALONE, readCommitted: true });
  let deadline = cluster.deadline();
  let writer: number | undefined;
  try {
    consumer.assign(range.starts);
    await scanRecords(consumer, {
      ends: range.ends,
      progress: { count: 0, stopped: false },
      onFetched: () => {
        deadline = cluster.deadline();
      },
      onIdle: () => {
        if (!deadline.passed) return;
        throw toKafkaError(
          ErrorCode.REQUEST_TIMED_OUT,
          `timed out reading ${name}; it may have an offline partition or an open transaction`,
        );
      },
      acceptsBatch: (records, at) => {
        writer = isTransactionalAt(records, at) ? producerIdAt(records, at) : undefined;
        return true;
      },
      visit: (record) => {
        const { key } = record;
        if (key !== null) visit(hash('sha256', key, 'buffer').readUIntBE(0, HASH_BYTES), record, writer);
      },
    });
  } finally {
    consumer.abort();
  }
  return ends;
}

/** Ignores the copy's records before `sinceMs`, which retention may have deleted in the source. */
export async function countStaleKeys(
  source: ClusterTopic,
  copy: CopiedTopic,
  sinceMs: number,
  maxKeys = MAX_KEYS,
): Promise<number> {
  let count = 0;
  const limits = { hashes: HASH_END, hashOf: (key: number) => key, costOf: () => 1, maxCost: maxKeys };
  for (const live of KeyRange.passes<number, true>(limits)) {
    await visitKeys(copy, new Map(), (key, { value, timestamp }, writer) => {
      if (value === null || timestamp < sinceMs || writer === undefined || !copy.isWriter(writer)) live.delete(key);
      else live.set(key, true);
    });
    let starts: Offsets = new Map();
    for (let reads = 0; live.keys.size > 0 && reads < MAX_SOURCE_READS; reads++)
      starts = await visitKeys(source, starts, (key) => live.delete(key));
    count += live.keys.size;
  }
  return count;
}
