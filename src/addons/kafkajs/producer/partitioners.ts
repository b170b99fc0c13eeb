/** The built-in partitioners. They differ only in the hash of the key. */
import { murmur2 } from '../../../base/murmur2.ts';
import { nodeRandom } from '../../../runtime/node/node-time.ts';
import type { ICustomPartitioner } from '../types/producer.ts';

/**
 * The hash of kafkajs 1. It deviates from murmur2 in two ways that decide where existing keys are stored: products are
 * rounded to doubles, and a partial last word is mixed in twice, first as a whole word padded with zeros.
 */
function legacyHash(bytes: Uint8Array): number {
  const multiplier = 0x5bd1e995;
  const wordAt = (at: number) =>
    (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8) | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24);
  let hash = 0x9747b28c ^ bytes.length;
  for (let at = 0; at < bytes.length; at += 4) {
    const word = wordAt(at) * multiplier;
    hash = (hash * multiplier) ^ ((word ^ (word >>> 24)) * multiplier);
  }
  if (bytes.length % 4 !== 0) hash = (hash ^ wordAt(bytes.length & ~3)) * multiplier;
  hash = (hash ^ (hash >>> 13)) * multiplier;
  return hash ^ (hash >>> 15);
}

function partitionerWith(hash: (bytes: Uint8Array) => number): ICustomPartitioner {
  return () => {
    const turns = new Map<string, { next: number }>();
    return ({ topic, partitionMetadata: partitions, message: { partition, key } }) => {
      if (partition != null) return partition;
      if (key != null)
        return (hash(key instanceof Uint8Array ? key : Buffer.from(String(key))) & 0x7fff_ffff) % partitions.length;
      let turn = turns.get(topic);
      if (turn === undefined) {
        // A random start keeps short-lived producers from all writing to the first partition.
        turn = { next: nodeRandom.int(partitions.length) };
        turns.set(topic, turn);
      }
      // Skip partitions without a leader, unless none has one.
      for (let left = partitions.length; ; left--) {
        turn.next = (turn.next + 1) % partitions.length;
        const { partitionId, leader } = partitions[turn.next]!;
        if (leader >= 0 || left === 0) return partitionId;
      }
    };
  };
}

const javaCompatible = partitionerWith(murmur2);

/** The built-in partitioners. Messages without a key go to the partitions in turn. */
export const Partitioners: {
  /** Maps a key to the same partition as Java's producer. */
  DefaultPartitioner: ICustomPartitioner;
  /** Maps a key to the same partition as kafkajs 1. */
  LegacyPartitioner: ICustomPartitioner;
  /** @deprecated Use `DefaultPartitioner`. */
  JavaCompatiblePartitioner: ICustomPartitioner;
} = {
  DefaultPartitioner: javaCompatible,
  LegacyPartitioner: partitionerWith(legacyHash),
  JavaCompatiblePartitioner: javaCompatible,
};
