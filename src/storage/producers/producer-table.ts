/**
 * A partition's producer entries by id. Busy producers, those in a transaction and the newest few are objects, and all others are
 * packed. An entry that a caller changes must be given to `set`, because it may be a copy.
 */
import { PackedProducers } from './packed-producers.ts';
import type { ProducerEntry } from './producer-state.ts';

/** Most partitions have no more producers than this, and so never pack any. */
const MAX_NEWEST = 8;
/** The measured size of an entry with five batches. */
const OBJECT_BYTES = 400;

export class ProducerTable {
  readonly #objects = new Map<number, ProducerEntry>();
  /** The ids that became objects or ended a transaction last, oldest first. */
  #newest: readonly number[] = [];
  #packed: PackedProducers | null = null;

  get size(): number {
    return this.#objects.size + (this.#packed?.size ?? 0);
  }

  /** Leaves out the newest few, which are part of the cost of any partition. */
  get estimatedBytes(): number {
    return Math.max(0, this.#objects.size - MAX_NEWEST) * OBJECT_BYTES + (this.#packed?.allocatedBytes ?? 0);
  }

  get(producerId: number): ProducerEntry | undefined {
    return this.#objects.get(producerId) ?? this.#packed?.get(producerId);
  }

  /** The entry stays an object at least until the next call, so the caller may still change it. */
  set(entry: ProducerEntry): void {
    const { producerId } = entry;
    const sizeBefore = this.#objects.size;
    if (this.#objects.set(producerId, entry).size === sizeBefore) return;
    this.#packed?.delete(producerId);
    this.packLater(producerId);
  }

  /** Makes a producer the newest, so that it is packed if it is quiet when it becomes the oldest. */
  packLater(producerId: number): void {
    const others = this.#newest.filter((id) => id !== producerId);
    if (others.length === MAX_NEWEST) this.#packIfQuiet(others.shift() as number);
    this.#newest = others.concat(producerId);
  }

  delete(producerId: number): void {
    this.#objects.delete(producerId);
    this.#packed?.delete(producerId);
  }

  /** Returns the number of deleted entries. */
  deleteIf(matches: (entry: ProducerEntry) => boolean): number {
    const sizeBefore = this.size;
    for (const entry of this.#objects.values()) if (matches(entry)) this.#objects.delete(entry.producerId);
    this.#packed?.deleteIf(matches);
    return sizeBefore - this.size;
  }

  clear(): void {
    this.#objects.clear();
    this.#newest = [];
    this.#packed = null;
  }

  /** Nothing may be set or deleted meanwhile. */
  *entries(): Generator<ProducerEntry> {
    yield* this.#packed?.entries() ?? [];
    yield* this.#objects.values();
  }

  /** Returns -1 if there is none. */
  highestIdBelow(limit: number): number {
    let highest = this.#packed?.highestIdBelow(limit) ?? -1;
    for (const producerId of this.#objects.keys()) if (producerId < limit) highest = Math.max(highest, producerId);
    return highest;
  }

  #packIfQuiet(producerId: number): void {
    const entry = this.#objects.get(producerId);
    if (entry === undefined || entry.currentTxnFirstOffset >= 0) return;
    // A transactional producer is unpacked at most once per transaction, but any other would be for each batch.
    if (entry.batches.isFull && entry.coordinatorEpoch < 0) return;
    this.#objects.delete(producerId);
    this.#packed ??= new PackedProducers();
    this.#packed.add(entry);
  }
}
