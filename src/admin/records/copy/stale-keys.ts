/** Finds the keys that have a value in a copy although its compacted source has dropped them and their tombstones. */
import { hash } from 'node:crypto';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { ConsumerRecord } from '../../../client/consumer/record.ts';
import { readCommitted, stateEnds } from '../../state-topic/read.ts';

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

type Offsets = ReadonlyMap<number, number>;

/** Visits the keyed records from `starts` to the current end, and returns that end. */
async function visitKeys(
  { cluster, name }: ClusterTopic,
  starts: Offsets,
  visit: (keyHash: number, record: ConsumerRecord) => void,
): Promise<Offsets> {
  const ends = await stateEnds(cluster, name);
  for await (const records of readCommitted(cluster, name, ends, { starts })) {
    for (const record of records)
      if (record.key !== null) visit(hash('sha256', record.key, 'buffer').readUIntBE(0, HASH_BYTES), record);
  }
  return ends;
}

/** Ignores the copy's records before `sinceMs`, which retention may have deleted in the source. */
export async function countStaleKeys(
  source: ClusterTopic,
  copy: ClusterTopic,
  sinceMs: number,
  maxKeys = MAX_KEYS,
): Promise<number> {
  let count = 0;
  for (let low = 0, width = HASH_END; low < HASH_END; low += width) {
    const live = new Set<number>();
    await visitKeys(copy, new Map(), (key, { value, timestamp }) => {
      if (value === null || timestamp < sinceMs) live.delete(key);
      else if (key >= low && key < low + width) live.add(key);
      if (live.size <= maxKeys) return;
      width /= 2;
      for (const one of live) if (one >= low + width) live.delete(one);
    });
    let starts: Offsets = new Map();
    for (let reads = 0; live.size > 0 && reads < MAX_SOURCE_READS; reads++)
      starts = await visitKeys(source, starts, (key) => live.delete(key));
    count += live.size;
  }
  return count;
}
