/** Calls the share coordinator for many partitions concurrently and collects each result or error. */
import type { Uuid } from '../../../base/uuid.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { Assignment } from '../consumer/assignment.ts';

export interface AskedPartitions<Answer> {
  readonly answers: ReadonlyMap<Uuid, ReadonlyMap<number, Answer>>;
  readonly errors: ReadonlyMap<Uuid, ReadonlyMap<number, KafkaError>>;
}

/** Errors other than KafkaError are rethrown. */
export async function askPartitions<Answer>(
  partitions: Assignment,
  ask: (topicId: Uuid, partition: number) => Promise<Answer>,
): Promise<AskedPartitions<Answer>> {
  const answers = new Map<Uuid, Map<number, Answer>>();
  const errors = new Map<Uuid, Map<number, KafkaError>>();
  const each = [...partitions].flatMap(([topicId, numbers]) =>
    [...numbers].map((number) => [topicId, number] as const),
  );
  await Promise.all(
    each.map(async ([topicId, partition]) => {
      try {
        put(answers, topicId, partition, await ask(topicId, partition));
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        put(errors, topicId, partition, error);
      }
    }),
  );
  return { answers, errors };
}

function put<V>(topics: Map<Uuid, Map<number, V>>, topicId: Uuid, partition: number, value: V): void {
  topics.set(topicId, (topics.get(topicId) ?? new Map<number, V>()).set(partition, value));
}

/** Returns just the partitions, without their results. */
export function partitionsOf(topics: ReadonlyMap<Uuid, ReadonlyMap<number, unknown>>): Assignment {
  return new Map(Array.from(topics, ([topicId, partitions]) => [topicId, new Set(partitions.keys())]));
}
