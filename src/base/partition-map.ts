/** A map whose key is a topic and a partition number. Unlike a `Map` with joined keys, it builds no string for a lookup. */
import { getOrCreate } from './maps.ts';

export class PartitionMap<V> {
  readonly #topics = new Map<string, Map<number, V>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** `topic` is a name or an id. */
  get(topic: string, partition: number): V | undefined {
    return this.#topics.get(topic)?.get(partition);
  }

  set(topic: string, partition: number, value: V): void {
    const partitions = getOrCreate(this.#topics, topic, () => new Map());
    if (!partitions.has(partition)) this.#size++;
    partitions.set(partition, value);
  }

  delete(topic: string, partition: number): void {
    const partitions = this.#topics.get(topic);
    if (!partitions?.delete(partition)) return;
    this.#size--;
    if (partitions.size === 0) this.#topics.delete(topic);
  }

  /** Returns the values, grouped by topic. */
  *values(): Generator<V> {
    for (const partitions of this.#topics.values()) yield* partitions.values();
  }
}
