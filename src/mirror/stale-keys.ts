/**
 * Finds the keys that have a value in the target, but no record left in the source. Both logs are read side by side, so
 * only the keys whose copied record the source has compacted are in memory. If even those exceed the limit, the logs are
 * read once for each range of key hashes.
 */
import { murmur2 } from '../base/murmur2.ts';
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

/** The keys of a range of hashes, which narrows when they need too much memory. */
class KeyRange {
  readonly keys = new Map<string, number>();
  readonly from: number;
  size: number;
  #freeBytes: number;

  constructor(from: number, size: number, maxBytes: number) {
    this.from = from;
    this.size = size;
    this.#freeBytes = maxBytes;
  }

  /** An undefined offset removes the key. */
  set(key: Buffer | null, offset: number | undefined): void {
    if (key === null || !this.#covers(key)) return;
    const text = key.toString('latin1');
    this.#delete(text);
    if (offset === undefined) return;
    this.keys.set(text, offset);
    this.#freeBytes -= ENTRY_BYTES + text.length;
    while (this.#freeBytes < 0 && this.size > 1 && this.keys.size > 1) {
      this.size /= 2;
      for (const other of this.keys.keys()) if (!this.#covers(Buffer.from(other, 'latin1'))) this.#delete(other);
    }
  }

  #covers(key: Buffer): boolean {
    return this.size === HASHES || (murmur2(key) - this.from) >>> 0 < this.size;
  }

  #delete(text: string): void {
    if (this.keys.delete(text)) this.#freeBytes += ENTRY_BYTES + text.length;
  }
}

async function compare(clusters: Clusters, stored: MirroredPartition, range: KeyRange, check: () => void) {
  const { source, target, appends } = clusters;
  const { next, targetEnd } = stored;
  const toSource = stored.map.walk('target');
  const originals = readRange(source, stored, 0, next);
  try {
    let chunk = await originals.next();
    let at = 0;
    /** Returns false if it needs the next chunk. */
    const removeBefore = (offset: number): boolean => {
      if (chunk.done) return true;
      for (let record = chunk.value[at]; record !== undefined; record = chunk.value[++at]) {
        if (record.offset >= offset) return true;
        range.set(record.key, undefined);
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
        range.set(key, value === null || (appends && origin === UNMAPPED) ? undefined : origin);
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
  let range = new KeyRange(0, HASHES, maxBytes);
  for (; range.from < HASHES; range = new KeyRange(range.from + range.size, range.size, maxBytes)) {
    const targetEnd = await compare(clusters, stored, range, check);
    if (range.keys.size > 0) yield { keys: range.keys, targetEnd };
  }
}
