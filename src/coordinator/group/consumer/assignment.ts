/**
 * Partition sets keyed by topic id: a member's target assignment, and its current assignment with an epoch per
 * partition.
 */
import type { Uuid } from '../../../base/uuid.ts';

export type Assignment = ReadonlyMap<Uuid, ReadonlySet<number>>;
/** The member epoch in which each partition was assigned. */
export type AssignedPartitions = ReadonlyMap<Uuid, ReadonlyMap<number, number>>;

export const NO_ASSIGNMENT: Assignment = new Map();
export const NO_PARTITIONS: AssignedPartitions = new Map();

export interface TopicPartitions {
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}

export interface TopicPartitionsWithEpochs extends TopicPartitions {
  readonly assignmentEpochs: readonly number[] | null;
}

/** Each topic's partitions are in ascending order, whatever the order in which they were assigned. */
export function toTopicPartitions(assignment: ReadonlyMap<Uuid, { keys(): Iterable<number> }>): TopicPartitions[] {
  return Array.from(assignment, ([topicId, partitions]) => ({
    topicId,
    partitions: [...partitions.keys()].sort((a, b) => a - b),
  }));
}

export function fromTopicPartitions(topics: readonly TopicPartitions[]): Assignment {
  return new Map(topics.map(({ topicId, partitions }) => [topicId, new Set(partitions)]));
}

export function withEpochs(assigned: AssignedPartitions): TopicPartitionsWithEpochs[] {
  return Array.from(assigned, ([topicId, partitions]) => ({
    topicId,
    partitions: [...partitions.keys()],
    assignmentEpochs: [...partitions.values()],
  }));
}

/** Records written by Kafka before 4.3 have no partition epochs, so the member epoch is used instead. */
export function fromRecord(topics: readonly TopicPartitionsWithEpochs[], memberEpoch: number): AssignedPartitions {
  const fallback = Math.max(memberEpoch, 0);
  return new Map(
    topics.map(({ topicId, partitions, assignmentEpochs }) => {
      const epochs = assignmentEpochs?.length === partitions.length ? assignmentEpochs : null;
      return [topicId, new Map(partitions.map((partition, i) => [partition, epochs?.[i] ?? fallback]))];
    }),
  );
}

/** Reports whether both contain the same partitions. */
export function sameAssignment(a: Assignment, b: Assignment): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId);
    if (others === undefined || others.size !== partitions.size || !partitions.isSubsetOf(others)) return false;
  }
  return true;
}

/** Reports whether both contain the same partitions with the same epochs. */
export function sameAssigned(a: AssignedPartitions, b: AssignedPartitions): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId);
    if (others === undefined || others.size !== partitions.size) return false;
    for (const [partition, epoch] of partitions) if (others.get(partition) !== epoch) return false;
  }
  return true;
}
