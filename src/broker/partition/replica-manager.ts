/** The partitions that this broker hosts, indexed by topic name and partition number to avoid building key strings. */
import { AwaitedFollowers } from './awaited-followers.ts';
import type { DeferredPartitions } from './deferred-partitions.ts';
import type { Partition } from './partition.ts';
import { BrokerTopicMetrics } from './topic-metrics.ts';

export class ReplicaManager {
  /** Followers that this broker's partitions are waiting for. */
  readonly awaited = new AwaitedFollowers();
  readonly topicMetrics = new BrokerTopicMetrics();
  /** The partitions that are not hosted yet. Only `get` hosts them; the other members leave them out. */
  deferred: Pick<DeferredPartitions, 'hostRequested' | 'hostRemaining'> | null = null;
  readonly #byTopic = new Map<string, (Partition | undefined)[]>();
  #count = 0;

  get partitionCount(): number {
    return this.#count;
  }

  get(topic: string, partition: number): Partition | undefined {
    const hosted = this.hosted(topic, partition);
    if (hosted !== undefined) return hosted;
    this.deferred?.hostRequested(topic, partition);
    return this.hosted(topic, partition);
  }

  hosted(topic: string, partition: number): Partition | undefined {
    return this.#byTopic.get(topic)?.[partition];
  }

  add(partition: Partition): void {
    let partitions = this.#byTopic.get(partition.topic);
    if (!partitions) {
      partitions = [];
      this.#byTopic.set(partition.topic, partitions);
    }
    if (!partitions[partition.id]) this.#count++;
    partitions[partition.id] = partition;
    partition.metrics = this.topicMetrics.of(partition.topic);
  }

  remove(topic: string, partition: number): Partition | undefined {
    const partitions = this.#byTopic.get(topic);
    const found = partitions?.[partition];
    if (!partitions || !found) return undefined;
    partitions[partition] = undefined;
    this.#count--;
    // Topics are deleted in ascending order, so searching from the end takes constant time.
    if (partitions.findLast((other) => other !== undefined) === undefined) {
      this.#byTopic.delete(topic);
      this.topicMetrics.forget(topic);
    }
    return found;
  }

  partitionsOf(topic: string): Partition[] {
    return (this.#byTopic.get(topic) ?? []).filter((partition) => partition !== undefined);
  }

  *all(): IterableIterator<Partition> {
    for (const partitions of this.#byTopic.values()) {
      for (const partition of partitions) if (partition) yield partition;
    }
  }
}
