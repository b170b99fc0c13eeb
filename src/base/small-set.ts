/**
 * A set that keeps a few members in an array. It is for a long-lived set whose members change with each request: a `Set`
 * builds a new table after a few deletions, and V8 allocates it in old space, which only a full collection frees.
 */

/** Searching a longer array would cost more than the garbage. */
const MAX_ARRAY_LENGTH = 64;

/** Keeps the order of insertion. */
export class SmallSet<T> implements Iterable<T> {
  #array: T[] = [];
  /** Replaces the array once that exceeds `MAX_ARRAY_LENGTH`, until the last member is deleted. */
  #set: Set<T> | null = null;

  get size(): number {
    return this.#set === null ? this.#array.length : this.#set.size;
  }

  get first(): T | undefined {
    return this.#set === null ? this.#array[0] : this.#set.values().next().value;
  }

  has(member: T): boolean {
    return this.#set === null ? this.#array.includes(member) : this.#set.has(member);
  }

  add(member: T): void {
    if (this.#set !== null) this.#set.add(member);
    else if (!this.#array.includes(member) && this.#array.push(member) > MAX_ARRAY_LENGTH) {
      this.#set = new Set(this.#array);
      this.#array = [];
    }
  }

  /** Reports whether `member` was in the set. */
  delete(member: T): boolean {
    if (this.#set !== null) {
      const wasMember = this.#set.delete(member);
      if (this.#set.size === 0) this.#set = null;
      return wasMember;
    }
    const array = this.#array;
    const index = array.indexOf(member);
    if (index < 0) return false;
    for (let at = index + 1; at < array.length; at++) array[at - 1] = array[at] as T;
    array.pop();
    return true;
  }

  /** Returns a copy of the members. */
  toArray(): T[] {
    return this.#set === null ? this.#array.slice() : [...this.#set];
  }

  /** Visits the members that the set has now, whatever changes meanwhile. */
  [Symbol.iterator](): ArrayIterator<T> {
    return this.toArray().values();
  }
}
