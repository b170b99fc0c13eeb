/**
 * The order in which Java walks through a HashMap or a HashSet. Kafka's tools print what they keep in one, and Kafka's
 * controller writes records in that order, so that kts must find the same.
 *
 * Keys that share a bucket stay in the order in which they came, unless computeIfAbsent added them.
 */
const LOAD_FACTOR = 0.75;
const SMALLEST_TABLE = 16;

/** Java's String.hashCode: over UTF-16 units, in 32 bits. */
export function javaHashCode(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(31, hash) + text.charCodeAt(i)) | 0;
  return hash;
}

/** `table`: the size that the map began with; it has doubled whenever it was fuller than three quarters. */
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

/** The order of a map that was created for this number of entries and holds them all. */
export function inJavaOrder<T>(entries: readonly T[], nameOf: (entry: T) => string): T[] {
  return inBuckets(entries, (entry) => javaHashCode(nameOf(entry)), powerOfTwo(entries.length));
}

/** The order of a HashSet of names, or a HashMap by names, that grew as entries were added. */
export function inSetOrder<T>(entries: readonly T[], nameOf: (entry: T) => string): T[] {
  return inBuckets(entries, (entry) => javaHashCode(nameOf(entry)));
}

/**
 * A HashMap by text that Java fills with computeIfAbsent: among keys that share a bucket the newest comes first, and a
 * table that is too full grows with the next call, also when that call finds its key.
 */
export class ComputedMap<V> {
  readonly #entries = new Map<string, V>();
  #table: number;

  /** `capacity`: the one with which the map was created. */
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

/** The order of a HashMap by text that grew as entries were added. */
export function inMapOrder<V>(entries: ReadonlyMap<string, V>): Map<string, V> {
  return new Map(inSetOrder([...entries], ([key]) => key));
}

/** The order of a HashSet of numbers that grew as they were added. */
export function numbersInSetOrder(numbers: readonly number[]): number[] {
  return inBuckets(numbers, (number) => number);
}

/** The order of a HashSet that was created as a copy of `numbers`, and to which `added` were added. */
export function inCopiedSetOrder(numbers: readonly number[], added: readonly number[]): number[] {
  const copied = new Set(numbers);
  const table = Math.max(SMALLEST_TABLE, powerOfTwo(Math.trunc(copied.size / LOAD_FACTOR) + 1));
  return inBuckets([...copied.union(new Set(added))], (number) => number, table);
}

/** The order of a HashSet of Kafka's TopicPartition that grew as entries were added. */
export function partitionsInSetOrder<T extends { readonly topic: string; readonly partition: number }>(
  entries: readonly T[],
): T[] {
  return inBuckets(entries, ({ topic, partition }) => (Math.imul(31, 31 + partition) + javaHashCode(topic)) | 0);
}

/** The order of a HashSet that grew as entries were added, by what their hashCode returns. */
export function inHashOrder<T>(entries: readonly T[], hashOf: (entry: T) => number): T[] {
  return inBuckets(entries, hashOf);
}
