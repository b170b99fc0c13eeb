/** Calls the share coordinator for many partitions concurrently and collects each result or error. */

import { finishSteps, mapInSteps } from '../../../base/steps.ts';
import type { Uuid } from '../../../base/uuid.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { runInSlices } from '../../../runtime/scheduling/step-queue.ts';
import type { Assignment } from '../consumer/assignment.ts';

export interface PartitionResults<Result> {
  readonly successes: ReadonlyMap<Uuid, ReadonlyMap<number, Result>>;
  readonly errors: ReadonlyMap<Uuid, ReadonlyMap<number, KafkaError>>;
}

/**
 * Errors other than KafkaError are rethrown. With `time`, the calls start in slices. Pass it only for reads, because a
 * write must start before the coordinator can change.
 */
export async function callForPartitions<Result>(
  partitions: Assignment,
  call: (topicId: Uuid, partition: number) => Promise<Result>,
  time?: Pick<Runtime, 'clock' | 'timers'>,
): Promise<PartitionResults<Result>> {
  const successes = new Map<Uuid, Map<number, Result>>();
  const errors = new Map<Uuid, Map<number, KafkaError>>();
  const each = [...partitions].flatMap(([topicId, numbers]) =>
    [...numbers].map((number) => [topicId, number] as const),
  );
  const failures: unknown[] = [];
  const starting = mapInSteps(each, async ([topicId, partition]) => {
    try {
      put(successes, topicId, partition, await call(topicId, partition));
    } catch (error) {
      if (error instanceof KafkaError) put(errors, topicId, partition, error);
      else failures.push(error);
    }
  });
  await Promise.all(time === undefined ? finishSteps(starting) : await runInSlices(time, starting));
  if (failures.length > 0) throw failures[0];
  return { successes, errors };
}

function put<V>(topics: Map<Uuid, Map<number, V>>, topicId: Uuid, partition: number, value: V): void {
  topics.set(topicId, (topics.get(topicId) ?? new Map<number, V>()).set(partition, value));
}

/** Returns the partitions whose result matches. */
export function partitionsWhere<Result>(
  topics: ReadonlyMap<Uuid, ReadonlyMap<number, Result>>,
  matches: (result: Result) => boolean,
): Assignment {
  const found = new Map<Uuid, Map<number, Result>>();
  for (const [topicId, results] of topics) {
    for (const [partition, result] of results) if (matches(result)) put(found, topicId, partition, result);
  }
  return partitionsOf(found);
}

/** Returns just the partitions, without their results. */
export function partitionsOf(topics: ReadonlyMap<Uuid, ReadonlyMap<number, unknown>>): Assignment {
  return new Map(Array.from(topics, ([topicId, partitions]) => [topicId, new Set(partitions.keys())]));
}
