/**
 * Followers that have not yet fetched a partition that waits for them: a new partition, or one with a new leader. Every
 * acks=all write to it waits for them, while their parked fetch does not know the partition. So the parked fetch is
 * answered at once, and the next ones are held only briefly until the follower asks for the partition too. Kafka holds
 * them for the whole of replica.fetch.wait.max.ms.
 */
import type { FetchWaiter, Wakeable } from '../fetch/fetch-waiter.ts';

/** How long a fetch of an awaited follower is held. */
export const AWAITED_WAIT_MS = 20;

interface Parked extends Wakeable {
  /** The partitions that wait for the follower. */
  readonly partitions: Set<object>;
}

export class AwaitedFollowers {
  readonly #byBroker = new Map<number, Parked>();

  /** A partition that is led here waits for the follower. */
  add(brokerId: number, partition: object): void {
    const parked = this.parked(brokerId);
    if (parked.partitions.has(partition)) return;
    parked.partitions.add(partition);
    for (const waiter of parked.waiters) waiter.letGo();
  }

  delete(brokerId: number, partition: object): void {
    this.#byBroker.get(brokerId)?.partitions.delete(partition);
  }

  has(brokerId: number): boolean {
    return (this.#byBroker.get(brokerId)?.partitions.size ?? 0) > 0;
  }

  /** The parked fetches of a follower. */
  parked(brokerId: number): Parked {
    let parked = this.#byBroker.get(brokerId);
    if (!parked) {
      parked = { waiters: new Set<FetchWaiter>(), partitions: new Set() };
      this.#byBroker.set(brokerId, parked);
    }
    return parked;
  }
}
