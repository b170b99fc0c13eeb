/**
 * Knows how much of one kind of state, such as groups, each owner holds at least. The state does not record who created it, so every
 * removal is deducted from every owner.
 *
 * Invariant: an owner is never credited with more entries than it has created, minus all entries that have been removed since.
 */
import type { StateSize } from '../../coordinator/coordinator.ts';
import { Overdraft } from './overdraft.ts';

const MAX_OWNERS = 1000;

export class Holdings {
  /** As last measured, plus what has been added since. */
  count = 0;
  bytes = 0;
  readonly overdraft: Overdraft = new Overdraft();
  readonly #countByOwner = new Map<string, number>();

  get owners(): Iterable<string> {
    return this.#countByOwner.keys();
  }

  heldBytes(owner: string): number {
    const count = this.#countByOwner.get(owner) ?? 0;
    return count === 0 ? 0 : (count * this.bytes) / this.count;
  }

  add(owner: string | null, { count, bytes }: StateSize): void {
    this.count += count;
    this.bytes += bytes;
    if (owner === null || count === 0) return;
    const counts = this.#countByOwner;
    counts.set(owner, (counts.get(owner) ?? 0) + count);
    if (counts.size <= MAX_OWNERS) return;
    const ascending = [...counts].sort(([, a], [, b]) => a - b);
    for (const [smallest] of ascending.slice(0, MAX_OWNERS / 2)) counts.delete(smallest);
  }

  update({ count, bytes }: StateSize): void {
    const removedCount = Math.max(0, this.count - count);
    this.count = count;
    this.bytes = bytes;
    this.overdraft.repay(removedCount);
    for (const [owner, held] of this.#countByOwner) {
      if (held > removedCount) this.#countByOwner.set(owner, held - removedCount);
      else this.#countByOwner.delete(owner);
    }
  }
}
