/**
 * Offsets committed within open transactions. They take effect only when the transaction's end marker is replayed.
 * Until then, a fetch that requires stable offsets reports them as unstable, and the group does not expire.
 */

import { getOrCreate } from '../../../base/maps.ts';
import { type CommittedOffset, type OffsetKey, offsetKeyText } from './committed-offset.ts';

export class TransactionalOffsets {
  readonly #byProducer = new Map<number, Map<string, { readonly key: OffsetKey; readonly value: CommittedOffset }>>();
  readonly #producersByKey = new Map<string, Set<number>>();
  /** The keys (topic and partition) with open transactions, by group. */
  readonly #keysByGroup = new Map<string, Map<string, OffsetKey>>();

  add(producerId: number, key: OffsetKey, value: CommittedOffset): void {
    const text = offsetKeyText(key);
    getOrCreate(this.#byProducer, producerId, () => new Map()).set(text, { key, value });
    getOrCreate(this.#producersByKey, text, () => new Set<number>()).add(producerId);
    getOrCreate(this.#keysByGroup, key.group, () => new Map<string, OffsetKey>()).set(text, key);
  }

  isOpen(key: OffsetKey): boolean {
    return this.#byProducer.size > 0 && this.#producersByKey.has(offsetKeyText(key));
  }

  isGroupOpen(group: string): boolean {
    return this.#keysByGroup.has(group);
  }

  openKeys(group: string): Iterable<OffsetKey> {
    return this.#keysByGroup.get(group)?.values() ?? [];
  }

  /** Yields every pending commit. A key appears once for each producer that committed it. */
  *all(): Iterable<readonly [OffsetKey, CommittedOffset]> {
    for (const offsets of this.#byProducer.values()) {
      for (const { key, value } of offsets.values()) yield [key, value];
    }
  }

  /** A tombstone also removes the pending commits of its key. */
  remove(key: OffsetKey): void {
    const text = offsetKeyText(key);
    for (const producerId of this.#producersByKey.get(text) ?? []) this.#byProducer.get(producerId)?.delete(text);
    this.#close(key, text);
  }

  /** Removes and returns the offsets committed in the producer's transaction. */
  end(producerId: number): Array<[OffsetKey, CommittedOffset]> {
    const ended: Array<[OffsetKey, CommittedOffset]> = [];
    for (const [text, { key, value }] of this.#byProducer.get(producerId) ?? []) {
      ended.push([key, value]);
      const producers = this.#producersByKey.get(text);
      producers?.delete(producerId);
      if (producers === undefined || producers.size === 0) this.#close(key, text);
    }
    this.#byProducer.delete(producerId);
    return ended;
  }

  #close(key: OffsetKey, text: string): void {
    this.#producersByKey.delete(text);
    const keys = this.#keysByGroup.get(key.group);
    keys?.delete(text);
    if (keys?.size === 0) this.#keysByGroup.delete(key.group);
  }
}
