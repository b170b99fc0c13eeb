/**
 * Chooses the partition for records without a key: it stays with one partition until a batch's worth of bytes is
 * written, then switches. Partitions with fewer waiting batches are chosen more often, and partitions without a leader
 * are skipped (KIP-794).
 */
import type { ClusterClient } from '../cluster/cluster-client.ts';
import type { Sender } from './sender/sender.ts';
import type { ProducerSettings } from './settings.ts';

export interface StickyPartitionerOptions {
  readonly cluster: ClusterClient;
  readonly sender: Sender;
  readonly settings: ProducerSettings;
}

export class StickyPartitioner {
  readonly #options: StickyPartitionerOptions;
  readonly #topic: string;
  #partition = -1;
  #bytes = 0;

  constructor(topic: string, options: StickyPartitionerOptions) {
    this.#topic = topic;
    this.#options = options;
  }

  current(partitions: number): number {
    if (this.#partition < 0 || this.#partition >= partitions) this.#partition = this.#choose(partitions);
    return this.#partition;
  }

  /** Called when a batch is sealed, after which another partition may be chosen. */
  sealed(partition: number, bytes: number, isFull: boolean): void {
    if (partition !== this.#partition) return;
    this.#bytes += bytes;
    if (!isFull && this.#bytes < this.#options.settings.batchBytes) return;
    this.#partition = -1;
    this.#bytes = 0;
  }

  #choose(partitions: number): number {
    if (partitions === 1) return 0;
    const { cluster, sender, settings } = this.#options;
    const candidates: number[] = [];
    for (let partition = 0; partition < partitions; partition++) {
      const leader = cluster.metadata.partition(this.#topic, partition)?.leader ?? -1;
      const isUnavailable =
        leader < 0 || (settings.availabilityTimeoutMs > 0 && sender.isStuck(leader, settings.availabilityTimeoutMs));
      if (!isUnavailable) candidates.push(partition);
    }
    if (candidates.length === 0) return cluster.runtime.random.int(partitions);
    const near = settings.rackAware ? candidates.filter((partition) => this.#isNear(partition)) : [];
    const best = near.length > 0 ? near : candidates;
    if (!settings.adaptivePartitioning) return best[cluster.runtime.random.int(best.length)] as number;
    return this.#weighted(best);
  }

  /** Whether the partition's leader is in the producer's rack. Traffic between racks or zones costs time and money. */
  #isNear(partition: number): boolean {
    const { cluster, settings } = this.#options;
    const leader = cluster.metadata.partition(this.#topic, partition)?.leader ?? -1;
    return settings.rack !== '' && cluster.metadata.broker(leader)?.rack === settings.rack;
  }

  /** The longest queue has weight 1, and a queue that is shorter by n has weight n + 1. */
  #weighted(candidates: readonly number[]): number {
    const { cluster, sender } = this.#options;
    const sizes = candidates.map((partition) => sender.backlog(this.#topic, partition));
    const longest = Math.max(...sizes);
    let total = 0;
    for (const size of sizes) total += longest + 1 - size;
    let left = cluster.runtime.random.int(total);
    for (let i = 0; i < candidates.length; i++) {
      left -= longest + 1 - (sizes[i] as number);
      if (left < 0) return candidates[i] as number;
    }
    return candidates[0] as number;
  }
}
