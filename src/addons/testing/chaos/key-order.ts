/**
 * Checks that a consumer of the output gets the records of each input key in order. The sequence 2, 1, 2, 3 is in order: it
 * results from a failed send and a correct replay, and leaves the consumer with the right state. 2, 1, 3 is not.
 */
import { getOrCreate } from '../../../base/maps.ts';
import type { TailedRecord } from './log-tail.ts';

interface Numbered {
  readonly number: number;
  readonly key: string;
}

export class KeyOrder<Entry extends Numbered> {
  readonly reordered: Set<Entry> = new Set();
  /** In another partition than an earlier record with the same input key and output key. */
  readonly scattered: Set<Entry> = new Set();
  /** By output partition and input key: the highest number, and the records that first came after its last copy. */
  readonly #lanes = new Map<string, { latest: number; late: Entry[] }>();
  readonly #homes = new Map<string, { readonly first: Entry; readonly partitions: Set<number> }>();

  /** Only an output that `mustBeInOrder` can be late. The records of each partition must arrive in offset order. */
  add(entry: Entry, { partition, key }: TailedRecord, mustBeInOrder: boolean): void {
    const home = getOrCreate(this.#homes, `${entry.key} ${key?.toString('latin1')}`, () => ({
      first: entry,
      partitions: new Set<number>(),
    }));
    if (home.first === entry) home.partitions.add(partition);
    else if (!home.partitions.has(partition)) this.scattered.add(entry);
    const lane = getOrCreate(this.#lanes, `${partition} ${entry.key}`, () => ({ latest: -1, late: [] }));
    if (entry.number < lane.latest) {
      if (mustBeInOrder) lane.late.push(entry);
      return;
    }
    if (entry.number > lane.latest) for (const late of lane.late) this.reordered.add(late);
    lane.latest = entry.number;
    lane.late = [];
  }

  /** Call when the output is complete, so that no replay can follow. */
  finish(): void {
    for (const { late } of this.#lanes.values()) for (const entry of late) this.reordered.add(entry);
  }
}
