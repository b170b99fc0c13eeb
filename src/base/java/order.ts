/**
 * The iteration order of Java's HashMap and HashSet. Kafka's tools print, and Kafka's controller writes records, in
 * that order, so kts must reproduce it.
 *
 * Keys that share a bucket keep their insertion order, unless computeIfAbsent added them.
 */
const LOAD_FACTOR = 0.75;
const SMALLEST_TABLE = 16;

/** Java's String.hashCode: a 32-bit hash of the UTF-16 code units. */
export function javaHashCode(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(31, hash) + text.charCodeAt(i)) | 0;
  return hash;
}

/** `table` is the map's initial capacity, which doubles whenever the map is more than three quarters full. */
function inBuckets<T>(entries: readonly T[], hashOf: (entry: T) => number, table = SMALLEST_TABLE): T[] {
  let size = table;
  while (entries.length > size * LOAD_FACTOR) size *= 2;
  return inTable(entries, hashOf, size);
}

function inTable<T>(entries: readonly T[], hashOf: (entry: T) => number, size: number): T[] {
  const bucketOf = (entry: T): number => {
    const hash = hashOf(entry);
    return (hash ^ (hash >>> 16)) & (size - 1);
  };
  return entries
    .map((entry) => ({ entry, bucket: bucketOf(entry) }))
    .sort((a, b) => a.bucket - b.bucket)
    .map(({ entry }) => entry);
}

function powerOfTwo(least: number): number {
  let size = 1;
  while (size < least) size *= 2;
  return size;
}

/** Returns the order of a map whose initial capacity is the number of entries. */
export function inJavaOrder<T>(entries: readonly T[], nameOf: (entry: T) => string): T[] {
  return inBuckets(entries, (entry) => javaHashCode(nameOf(entry)), powerOfTwo(entries.length));
}

/** Returns the order of a default-sized HashSet or HashMap keyed by name. */
export function inSetOrder<T>(entries: readonly T[], nameOf: (entry: T) => string): T[] {
  return inBuckets(entries, (entry) => javaHashCode(nameOf(entry)));
}

/**
 * A HashMap with string keys that Java fills with computeIfAbsent. Within a bucket the newest key comes first, and an
 * overfull table grows on the next call, even if that call finds its key.
 */
export class ComputedMap<V> {
  readonly #entries = new Map<string, V>();
  #table: number;

  /** `capacity` is the map's initial capacity. */
  constructor(capacity: number = SMALLEST_TABLE) {
    this.#table = powerOfTwo(capacity);
  }

  get(key: string): V | undefined {
    return this.#entries.get(key);
  }

  computeIfAbsent(key: string, make: () => V): V {
    if (this.#entries.size > this.#table * LOAD_FACTOR) this.#table *= 2;
    const value = this.#entries.get(key) ?? make();
    this.#entries.set(key, value);
    return value;
  }

  entries(): [string, V][] {
    return inTable([...this.#entries].reverse(), ([key]) => javaHashCode(key), this.#table);
  }
}

/** Returns the order of a default-sized HashMap with string keys. */
export function inMapOrder<V>(entries: ReadonlyMap<string, V>): Map<string, V> {
  return new Map(inSetOrder([...entries], ([key]) => key));
}

/** Returns the order of a HashMap with string keys that was created with an initial capacity. */
export function inSizedMapOrder<V>(entries: ReadonlyMap<string, V>, capacity: number): Map<string, V> {
  return new Map(inBuckets([...entries], ([key]) => javaHashCode(key), powerOfTwo(capacity)));
}

/** Returns the order of a default-sized HashSet of integers. */
export function numbersInSetOrder(numbers: readonly number[]): number[] {
  return inBuckets(numbers, (number) => number);
}

/** Returns the order of a HashSet that was copied from `numbers` and then extended with `added`. */
export function inCopiedSetOrder(numbers: readonly number[], added: readonly number[]): number[] {
  const copied = new Set(numbers);
  const table = Math.max(SMALLEST_TABLE, powerOfTwo(Math.trunc(copied.size / LOAD_FACTOR) + 1));
  return inBuckets([...copied.union(new Set(added))], (number) => number, table);
}

/** Returns the order of a default-sized HashSet of Kafka's TopicPartition. */
export function partitionsInSetOrder<T extends { readonly topic: string; readonly partition: number }>(
  entries: readonly T[],
): T[] {
  return inBuckets(entries, ({ topic, partition }) => (Math.imul(31, 31 + partition) + javaHashCode(topic)) | 0);
}

/** Returns the order of a default-sized HashSet whose elements have the given hashCode. */
export function inHashOrder<T>(entries: readonly T[], hashOf: (entry: T) => number): T[] {
  return inBuckets(entries, hashOf);
}
