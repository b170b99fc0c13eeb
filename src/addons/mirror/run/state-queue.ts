/**
 * Holds fetched transactional records of topics that may be an application's state, until `sync/state-order.ts` releases
 * them. They wait in memory, so that one release needs nothing more from the source, and is one transaction in the target.
 */
import { appendTo } from '../../../base/maps.ts';
import type { FetchedPartition } from '../../../client/consumer/fetch/fetched-partition.ts';
import { matcher } from '../settings.ts';
import type { PartitionCopy } from './partition-copy.ts';
import { transactionParts } from './transaction-parts.ts';

const MAX_BYTES = 32 << 20;
/** The memory of a queued fetch apart from its records. */
const ENTRY_BYTES = 512;

/** The records of a transaction reach the target in this order. A compacted topic may be either output or state. */
export const RANK = { output: 0, table: 1, changelog: 2 } as const;

export function rankOf(topic: string, cleanupPolicy = '', stateTopics: readonly string[] = []): number {
  if (topic.endsWith('-changelog') || matcher(stateTopics)(topic)) return RANK.changelog;
  return cleanupPolicy.includes('compact') ? RANK.table : RANK.output;
}

export class StateQueue {
  readonly rank: number;
  readonly fetches: Map<PartitionCopy, FetchedPartition[]> = new Map();
  /** The partitions that found the queue full. They are not fetched until the next release. */
  readonly overflowing: Set<PartitionCopy> = new Set();
  /** The source offsets before which records need not wait. */
  readonly #released = new Map<PartitionCopy, number>();
  #bytes = 0;
  hasRelease = false;

  constructor(rank: number) {
    this.rank = rank;
  }

  /** The partitions that wait for a release. */
  get waiting(): PartitionCopy[] {
    return [...this.overflowing.union(this.fetches)];
  }

  get isFull(): boolean {
    return this.#bytes >= MAX_BYTES;
  }

  /** The source offset after the queued records. */
  endOf(copy: PartitionCopy): number {
    return this.fetches.get(copy)?.at(-1)?.nextOffset ?? copy.next;
  }

  mustWait(copy: PartitionCopy, fetched: FetchedPartition): boolean {
    if (this.fetches.has(copy)) return true;
    return !this.#isReleased(copy, fetched) && transactionParts([fetched]).length > 0;
  }

  /** Returns false if the records must be fetched again. It copies them, because they share a buffer with others. */
  add(copy: PartitionCopy, fetched: FetchedPartition): boolean {
    if (this.isFull) {
      this.overflowing.add(copy);
      return false;
    }
    appendTo(this.fetches, copy, { ...fetched, records: Buffer.from(fetched.records) });
    this.#bytes += ENTRY_BYTES + fetched.records.length;
    return true;
  }

  release(ends: ReadonlyMap<PartitionCopy, number>): void {
    for (const [copy, end] of ends) this.#released.set(copy, Math.max(end, this.#released.get(copy) ?? 0));
    this.hasRelease = true;
  }

  takeReleased(): FetchedPartition[] {
    this.hasRelease = false;
    this.overflowing.clear();
    return [...this.fetches].flatMap(([copy, fetches]) =>
      this.remove(copy, fetches.findLastIndex((fetched) => this.#isReleased(copy, fetched)) + 1),
    );
  }

  /** Removes a partition's oldest fetches, by default all. */
  remove(copy: PartitionCopy, count: number = Number.POSITIVE_INFINITY): FetchedPartition[] {
    const fetches = this.fetches.get(copy) ?? [];
    const removed = fetches.splice(0, count);
    for (const { records } of removed) this.#bytes -= ENTRY_BYTES + records.length;
    if (fetches.length === 0) this.fetches.delete(copy);
    return removed;
  }

  #isReleased(copy: PartitionCopy, { nextOffset }: FetchedPartition): boolean {
    return nextOffset <= (this.#released.get(copy) ?? 0);
  }
}
