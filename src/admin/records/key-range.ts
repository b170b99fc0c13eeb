/** Bounds the memory for a topic's keys: a pass keeps only a range of their hashes, which narrows when it has too many. */

export interface KeyLimits<Key> {
  /** A power of two that exceeds every hash. */
  readonly hashes: number;
  readonly hashOf: (key: Key) => number;
  readonly costOf: (key: Key) => number;
  readonly maxCost: number;
}

export class KeyRange<Key, Value> {
  readonly keys: Map<Key, Value> = new Map();
  readonly #limits: KeyLimits<Key>;
  readonly #from: number;
  #size: number;
  #cost = 0;

  private constructor(limits: KeyLimits<Key>, from: number, size: number) {
    this.#limits = limits;
    this.#from = from;
    this.#size = size;
  }

  /** Yields an empty range for each pass, until the passes have covered all hashes. */
  static *passes<Key, Value>(limits: KeyLimits<Key>): Generator<KeyRange<Key, Value>> {
    for (let from = 0, size = limits.hashes; from < limits.hashes; from += size) {
      const range = new KeyRange<Key, Value>(limits, from, size);
      yield range;
      size = range.#size;
    }
  }

  /** Ignores a key outside of the range. */
  set(key: Key, value: Value): void {
    if (!this.#covers(key)) return;
    if (!this.keys.has(key)) this.#cost += this.#limits.costOf(key);
    this.keys.set(key, value);
    while (this.#cost > this.#limits.maxCost && this.#size > 1 && this.keys.size > 1) {
      this.#size /= 2;
      for (const other of this.keys.keys()) if (!this.#covers(other)) this.delete(other);
    }
  }

  delete(key: Key): void {
    if (this.keys.delete(key)) this.#cost -= this.#limits.costOf(key);
  }

  #covers(key: Key): boolean {
    if (this.#size === this.#limits.hashes) return true;
    const hash = this.#limits.hashOf(key);
    return this.#from <= hash && hash < this.#from + this.#size;
  }
}
