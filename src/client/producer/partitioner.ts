/** Chooses a record's partition. A key maps to the same partition as in the Java client. */
import { murmur2 } from '../../base/murmur2.ts';
import type { ProducerRecord } from './record.ts';

export function partitionForKey(bytes: Uint8Array, start: number, end: number, partitions: number): number {
  return (murmur2(bytes, start, end) & 0x7fff_ffff) % partitions;
}

/** A topic's partitions, as passed to a partitioner. */
export interface TopicPartitions {
  readonly name: string;
  readonly partitions: number;
  /** The partitions that have a leader. */
  readonly available: readonly number[];
}

/** Chooses the partition for a record that does not specify one. */
export type Partitioner = (record: ProducerRecord<unknown, unknown>, topic: TopicPartitions) => number;

/**
 * Returns a partitioner that uses each topic's partitions in turn, regardless of the key. Partitions without a leader
 * are skipped.
 */
export function roundRobin(): Partitioner {
  const turns = new Map<string, number>();
  return (record, { partitions, available }) => {
    const turn = turns.get(record.topic) ?? 0;
    turns.set(record.topic, (turn + 1) % 0x7fff_ffff);
    return available.length > 0 ? (available[turn % available.length] as number) : turn % partitions;
  };
}
