/**
 * Tracks followers that have not yet fetched a new partition, or a partition with a new leader. Every acks=all write to
 * the partition waits for them, but their delayed fetch does not include it. That fetch is therefore completed
 * immediately, and later ones are delayed only briefly until the follower requests the partition. Kafka delays them for
 * the full replica.fetch.wait.max.ms.
 */
import { SmallSet } from '../../base/small-set.ts';
import type { DelayedFetch, Wakeable } from '../fetch/delayed-fetch.ts';

/** The maximum wait for a fetch from an awaited follower. */
export const AWAITED_WAIT_MS = 20;

interface Parked extends Wakeable {
  readonly waiters: SmallSet<DelayedFetch>;
  /** The partitions that wait for the follower. */
  readonly partitions: Set<object>;
}

export class AwaitedFollowers {
  readonly #byBroker = new Map<number, Parked>();

  /** Records that a partition led by this broker waits for the follower. */
  add(brokerId: number, partition: object): void {
    const parked = this.parked(brokerId);
    if (parked.partitions.has(partition)) return;
    parked.partitions.add(partition);
    for (const waiter of parked.waiters) waiter.forceComplete();
  }

  delete(brokerId: number, partition: object): void {
    this.#byBroker.get(brokerId)?.partitions.delete(partition);
  }

  has(brokerId: number): boolean {
    return (this.#byBroker.get(brokerId)?.partitions.size ?? 0) > 0;
  }

  /** Returns the follower's delayed fetches. */
  parked(brokerId: number): Parked {
    let parked = this.#byBroker.get(brokerId);
    if (!parked) {
      parked = { waiters: new SmallSet<DelayedFetch>(), partitions: new Set() };
      this.#byBroker.set(brokerId, parked);
    }
    return parked;
  }
}
