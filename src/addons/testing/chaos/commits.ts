/** The offsets that the application of a chaos run has committed. If several groups read a partition, the lowest counts. */
import { getOrCreate } from '../../../base/maps.ts';
import { partitionKey, type TopicPartition } from '../../../client/offsets.ts';

export interface Position extends TopicPartition {
  readonly offset: number;
}

export class Commits {
  /** Grows whenever a committed offset changes. */
  changes = 0;
  readonly #groups = new Map<string, Map<string, number>>();
  /** The groups that have not committed since the last restart. */
  #silent = new Set<string>();

  add(group: string, { topic, partition, offset }: Position): void {
    // An application that invents a group id at each start has abandoned its earlier groups.
    if (!this.#groups.has(group)) for (const id of this.#silent) this.#groups.get(id)?.clear();
    this.#silent.delete(group);
    const offsets = getOrCreate(this.#groups, group, () => new Map());
    if (offsets.get(partitionKey(topic, partition)) !== offset) this.changes++;
    offsets.set(partitionKey(topic, partition), offset);
  }

  noteRestart(): void {
    this.#silent = new Set(this.#groups.keys());
  }

  offsetOf({ topic, partition }: TopicPartition): number | undefined {
    const all = [...this.#groups.values()].flatMap((offsets) => offsets.get(partitionKey(topic, partition)) ?? []);
    return all.length === 0 ? undefined : Math.min(...all);
  }

  hasPassed(position: Position | undefined): boolean {
    return position !== undefined && position.offset < (this.offsetOf(position) ?? 0);
  }
}
