/**
 * The leader epochs through which a broker's partitions have passed from a leader directly to a member of the ISR. Such an
 * election loses no committed record. An image does not show how its leaders were elected, so the epochs that a
 * snapshot has skipped are unknown.
 */
import { getOrCreate } from '../base/maps.ts';
import type { Uuid } from '../base/uuid.ts';
import { NO_LEADER } from './image.ts';
import type { ImageStep } from './image-builder.ts';

/** Every leader epoch after `first`, up to and including `last`, began with a handover. */
interface EpochRange {
  readonly first: number;
  readonly last: number;
}

export class HandoverHistory {
  readonly #brokerId: number;
  readonly #ranges = new Map<Uuid, Map<number, EpochRange>>();

  constructor(brokerId: number) {
    this.#brokerId = brokerId;
  }

  /** Whether the leader of epoch `last` is known to have every record that was committed up to epoch `first`. */
  covers(topicId: Uuid, partitionId: number, { first, last }: EpochRange): boolean {
    const known = this.#ranges.get(topicId)?.get(partitionId);
    return known !== undefined && known.first <= first && last <= known.last;
  }

  onCommit({ delta }: ImageStep): void {
    for (const id of delta.deletedTopics.keys()) this.#ranges.delete(id);
    for (const topic of delta.topics.values()) {
      for (const { partitionId, leader, leaderEpoch, replicas } of topic.partitions.values()) {
        const before = topic.before?.partitions[partitionId];
        if (before === undefined || leaderEpoch !== before.leaderEpoch + 1) continue;
        if (before.leader === NO_LEADER || !before.isr.includes(leader) || !replicas.includes(this.#brokerId)) continue;
        const ranges = getOrCreate(this.#ranges, topic.id, () => new Map<number, EpochRange>());
        const known = ranges.get(partitionId);
        const first = known?.last === before.leaderEpoch ? known.first : before.leaderEpoch;
        ranges.set(partitionId, { first, last: leaderEpoch });
      }
    }
  }
}
