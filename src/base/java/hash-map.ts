/**
 * A map that iterates in the order of Java's HashMap, even after removals. Where Kafka's result depends on that order,
 * kts must produce the same result. See order.ts for maps that are only ever added to.
 */
const SMALLEST_TABLE = 16;
const LOAD_FACTOR = 0.75;

export class JavaHashMap<K extends string | number, V> {
  readonly #hashOf: (key: K) => number;
  readonly #values = new Map<K, V>();
  #bins: K[][];

  /**
   * `expected` is the number of entries that the map is sized for. Without it, the map starts with the smallest table.
   */
  constructor(hashOf: (key: K) => number, expected?: number) {
    this.#hashOf = hashOf;
    const least = expected === undefined ? SMALLEST_TABLE : Math.trunc((expected + 1) / LOAD_FACTOR) + 1;
    this.#bins = emptyBins(2 ** Math.ceil(Math.log2(least)));
  }

  get size(): number {
    return this.#values.size;
  }

  get(key: K): V | undefined {
    return this.#values.get(key);
  }

  has(key: K): boolean {
    return this.#values.has(key);
  }

  put(key: K, value: V): void {
    if (!this.#values.has(key)) this.#binOf(key).push(key);
    this.#values.set(key, value);
    if (this.#isTooFull) this.#grow();
  }

  /** Unlike `put`, Java checks the load factor first and inserts the new key at the head of its bin. */
  computeIfAbsent(key: K, make: () => V): V {
    if (this.#isTooFull) this.#grow();
    const existing = this.#values.get(key);
    if (existing !== undefined) return existing;
    const value = make();
    this.#binOf(key).unshift(key);
    this.#values.set(key, value);
    return value;
  }

  remove(key: K): void {
    if (!this.#values.delete(key)) return;
    const bin = this.#binOf(key);
    bin.splice(bin.indexOf(key), 1);
  }

  keys(): K[] {
    return this.#bins.flat();
  }

  get #isTooFull(): boolean {
    return this.#values.size > this.#bins.length * LOAD_FACTOR;
  }

  #binOf(key: K): K[] {
    const hash = this.#hashOf(key);
    return this.#bins[(hash ^ (hash >>> 16)) & (this.#bins.length - 1)] as K[];
  }

  #grow(): void {
    const keys = this.keys();
    this.#bins = emptyBins(this.#bins.length * 2);
    for (const key of keys) this.#binOf(key).push(key);
  }
}

function emptyBins<K>(count: number): K[][] {
  return Array.from({ length: count }, () => []);
}
