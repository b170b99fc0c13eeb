/**
 * Finds the keys that have a value in the target, but no record left in the source. Both logs are read side by side, so
 * only the keys whose copied record the source has compacted are in memory. If even those exceed the limit, the logs are
 * read once for each range of key hashes.
 */
import { KeyRange } from '../../admin/records/key-range.ts';
import { murmur2 } from '../../base/murmur2.ts';
import { boundOf, readRange } from './read-range.ts';
import type { MirrorOptions } from './settings.ts';
import type { MirroredPartition } from './state/mirrored-partition.ts';

const MAX_BYTES = 64 << 20;
const ENTRY_BYTES = 64;
const HASHES = 2 ** 32;
/** Stands for the source offset of a record that the mapping lacks, such as one that MirrorMaker has copied. */
export const UNMAPPED = -1;

type Clusters = Pick<MirrorOptions, 'source' | 'target' | 'appends'>;

export interface StaleKeys {
  /** The source offset of each key's last value, by the key's bytes as Latin-1. */
  readonly keys: Map<string, number>;
  /** Where the comparison ends in the target. Later records may still replace the values. */
  readonly targetEnd: number;
}

async function compare(
  clusters: Clusters,
  stored: MirroredPartition,
  range: KeyRange<string, number>,
  check: () => void,
) {
  const { source, target, appends } = clusters;
  const { next, targetEnd } = stored;
  const toSource = stored.map.walk('target');
  const originals = readRange(source, stored, 0, next);
  /** An undefined origin removes the key. */
  const update = (key: Buffer | null, origin: number | undefined): void => {
    if (key === null) return;
    if (origin === undefined) range.delete(key.toString('latin1'));
    else range.set(key.toString('latin1'), origin);
  };
  try {
    let chunk = await originals.next();
    let at = 0;
    /** Returns false if it needs the next chunk. */
    const removeBefore = (offset: number): boolean => {
      if (chunk.done) return true;
      for (let record = chunk.value[at]; record !== undefined; record = chunk.value[++at]) {
        if (record.offset >= offset) return true;
        update(record.key, undefined);
      }
      check();
      at = 0;
      return false;
    };
    for await (const copies of readRange(target, stored.target, 0, targetEnd)) {
      check();
      for (const { key, value, offset } of copies) {
        const origin = toSource(offset) ?? UNMAPPED;
        while (!removeBefore(origin)) chunk = await originals.next();
        update(key, value === null || (appends && origin === UNMAPPED) ? undefined : origin);
      }
    }
    while (!removeBefore(next)) chunk = await originals.next();
  } finally {
    await originals.return(undefined);
  }
  // Retention is no evidence of a tombstone.
  const start = await boundOf(source, stored, 'start');
  for (const [key, origin] of range.keys) if (Math.max(0, origin) < start) range.keys.delete(key);
  return targetEnd;
}

/** Compares up to the partition's position, and yields the keys in parts. `check` may throw to end the search. */
export async function* findStaleKeys(
  clusters: Clusters,
  stored: MirroredPartition,
  { check = () => {}, maxBytes = MAX_BYTES } = {},
): AsyncGenerator<StaleKeys> {
  const hashOf = (key: string) => murmur2(Buffer.from(key, 'latin1')) >>> 0;
  const costOf = (key: string) => ENTRY_BYTES + key.length;
  for (const range of KeyRange.passes<string, number>({ hashes: HASHES, hashOf, costOf, maxCost: maxBytes })) {
    const targetEnd = await compare(clusters, stored, range, check);
    if (range.keys.size > 0) yield { keys: range.keys, targetEnd };
  }
}
