/** Tracks which node believes that it leads each partition. A term is one leader epoch in one process. */
import type { Partition } from '../../src/broker/partition/partition.ts';

export interface Term {
  readonly partition: Partition;
  readonly epoch: number;
}

export class Terms {
  /** By partition and node. */
  readonly #terms = new Map<string, Term>();
  /** By partition: the latest epoch that any node leads in. */
  readonly #latest = new Map<string, number>();

  onState(partition: Partition): void {
    const { name, leader, leaderEpoch: epoch, isLeader } = partition;
    if (!isLeader) return;
    const key = `${name} ${leader}`;
    const before = this.#terms.get(key);
    if (before?.partition === partition && before.epoch === epoch) return;
    this.#terms.set(key, { partition, epoch });
    this.#latest.set(name, Math.max(epoch, this.#latest.get(name) ?? -1));
  }

  /** Returns undefined if the node does not lead the partition or a later term has begun elsewhere. */
  of(name: string, node: number): Term | undefined {
    const term = this.#terms.get(`${name} ${node}`);
    return term !== undefined && term.epoch === this.#latest.get(name) ? term : undefined;
  }
}
