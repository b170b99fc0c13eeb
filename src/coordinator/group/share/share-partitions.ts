/**
 * Tracks which partitions of a share group have state at the share coordinator. A partition is recorded as
 * initializing, or a topic as deleting, before the share coordinator is called, so that work in progress survives a
 * broker failure. Members are assigned only initialized partitions.
 */
import type { Uuid } from '../../../base/uuid.ts';
import type { MetadataImage } from '../../../metadata/image.ts';
import type { ShareGroupStatePartitionMetadataValue } from '../../../protocol/records/share-group.ts';
import { type Assignment, fromTopicPartitions, NO_ASSIGNMENT } from '../consumer/assignment.ts';

export interface SharePartitions {
  readonly initializing: Assignment;
  readonly initialized: Assignment;
  readonly deleting: ReadonlySet<Uuid>;
  /** Records store topic names alongside ids. */
  readonly names: ReadonlyMap<Uuid, string>;
}

export const NO_SHARE_PARTITIONS: SharePartitions = {
  initializing: NO_ASSIGNMENT,
  initialized: NO_ASSIGNMENT,
  deleting: new Set(),
  names: new Map(),
};

/** Kafka writes this for a topic whose name it does not know. */
const UNKNOWN_NAME = '<UNKNOWN>';
const NO_NUMBERS: ReadonlySet<number> = new Set();

export function sharePartitions(value: ShareGroupStatePartitionMetadataValue | null): SharePartitions {
  if (value === null) return NO_SHARE_PARTITIONS;
  const { initializingTopics, initializedTopics, deletingTopics } = value;
  return {
    initializing: fromTopicPartitions(initializingTopics),
    initialized: fromTopicPartitions(initializedTopics),
    deleting: new Set(deletingTopics.map(({ topicId }) => topicId)),
    names: new Map(
      [...initializingTopics, ...initializedTopics, ...deletingTopics].map(({ topicId, topicName }) => [
        topicId,
        topicName,
      ]),
    ),
  };
}

export function sharePartitionsValue(
  { initializing, initialized, deleting, names }: SharePartitions,
  image: MetadataImage,
): ShareGroupStatePartitionMetadataValue {
  const nameOf = (topicId: Uuid) => image.topics.byId(topicId)?.name ?? names.get(topicId) ?? UNKNOWN_NAME;
  const withNames = (partitions: Assignment) =>
    Array.from(partitions, ([topicId, numbers]) => {
      return { topicId, topicName: nameOf(topicId), partitions: [...numbers].sort((a, b) => a - b) };
    });
  return {
    initializingTopics: withNames(initializing),
    initializedTopics: withNames(initialized),
    deletingTopics: Array.from(deleting, (topicId) => ({ topicId, topicName: nameOf(topicId) })),
  };
}

export function union(a: Assignment, b: Assignment): Assignment {
  const result = new Map(a);
  for (const [topicId, numbers] of b) result.set(topicId, numbers.union(result.get(topicId) ?? NO_NUMBERS));
  return result;
}

/** Topics with no remaining partitions are omitted. */
export function difference(a: Assignment, b: Assignment): Assignment {
  const result = new Map(a);
  for (const [topicId, numbers] of b) {
    const left = (result.get(topicId) ?? NO_NUMBERS).difference(numbers);
    if (left.size > 0) result.set(topicId, left);
    else result.delete(topicId);
  }
  return result;
}

function withoutTopics(assignment: Assignment, topicIds: ReadonlySet<Uuid>): Assignment {
  return new Map([...assignment].filter(([topicId]) => !topicIds.has(topicId)));
}

export function beginInitializing(partitions: SharePartitions, added: Assignment): SharePartitions {
  return {
    ...partitions,
    initializing: union(partitions.initializing, added),
    deleting: partitions.deleting.difference(new Set(added.keys())),
  };
}

export function endInitializing(partitions: SharePartitions, done: Assignment): SharePartitions {
  const initialized = union(partitions.initialized, done);
  return {
    ...partitions,
    initializing: difference(partitions.initializing, initialized),
    initialized,
  };
}

export function beginDeleting(partitions: SharePartitions, topicIds: ReadonlySet<Uuid>): SharePartitions {
  return {
    ...partitions,
    initializing: withoutTopics(partitions.initializing, topicIds),
    initialized: withoutTopics(partitions.initialized, topicIds),
    deleting: partitions.deleting.union(topicIds),
  };
}

/** Removes topics that have been deleted, or whose state has. */
export function forget(partitions: SharePartitions, topicIds: ReadonlySet<Uuid>): SharePartitions {
  return {
    ...partitions,
    initializing: withoutTopics(partitions.initializing, topicIds),
    initialized: withoutTopics(partitions.initialized, topicIds),
    deleting: partitions.deleting.difference(topicIds),
  };
}
