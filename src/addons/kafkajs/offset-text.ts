/** Offsets are strings in kafkajs and numbers in the client. */
import { groupByTopic } from '../../client/admin/committed-offsets.ts';
import type { OffsetToCommit } from '../../client/consumer/record.ts';
import { ensure } from './convert-error.ts';
import type { TopicOffsets } from './types/cluster.ts';

/** Accepts strings, numbers, bigints and Long objects. */
export function parseOffset(offset: unknown): number {
  const text = String(offset);
  ensure(
    /^-?\d+$/.test(text) && Number.isSafeInteger(Number(text)),
    `Invalid offset, expected a long received ${text}`,
  );
  return Number(text);
}

export function flattenOffsets(topics: readonly TopicOffsets[]): OffsetToCommit[] {
  return topics.flatMap(({ topic, partitions }) =>
    partitions.map((entry) => {
      const { metadata } = entry as { metadata?: string | null };
      return { topic, partition: Number(entry.partition), offset: parseOffset(entry.offset), metadata: metadata ?? '' };
    }),
  );
}

/** The partition numbers are strings, as in kafkajs's `uncommittedOffsets` and its commit event. */
export function nestOffsets(offsets: readonly OffsetToCommit[]): TopicOffsets[] {
  return groupByTopic(offsets).map(([topic, list]) => ({
    topic,
    partitions: list.map(({ partition, offset }) => ({
      partition: String(partition) as unknown as number,
      offset: String(offset),
    })),
  }));
}
