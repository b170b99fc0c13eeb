/** The state of one kind that clients have created while the pool was full, at the size that was estimated for it. */
import type { StateSize } from '../../coordinator/coordinator.ts';

const MAX_OWNERS = 1000;

export class Overdraft {
  bytes = 0;
  #count = 0;
  /** The clients without an owner share the key null. */
  readonly #bytesByOwner = new Map<string | null, number>();

  bytesOf(owner: string | null): number {
    return this.#bytesByOwner.get(owner) ?? 0;
  }

  add(owner: string | null, { count, bytes }: StateSize): void {
    this.#count += count;
    this.bytes += bytes;
    if (this.#bytesByOwner.size < MAX_OWNERS || this.#bytesByOwner.has(owner)) {
      this.#bytesByOwner.set(owner, this.bytesOf(owner) + bytes);
    }
  }

  /** Each removed entry makes room for another one, whoever had created it. */
  repay(removedCount: number): void {
    if (removedCount === 0) return;
    const leftPart = Math.max(0, 1 - removedCount / this.#count);
    this.#count *= leftPart;
    this.bytes *= leftPart;
    for (const [owner, bytes] of this.#bytesByOwner) {
      if (leftPart > 0) this.#bytesByOwner.set(owner, bytes * leftPart);
      else this.#bytesByOwner.delete(owner);
    }
  }
}
