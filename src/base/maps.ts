/** Maps whose entries are created on first use, and maps of a bounded size. */

interface MapLike<K, V> {
  get(key: K): V | undefined;
  set(key: K, value: V): unknown;
}

/** Returns the value for `key`. If there is none, stores the result of `create` first. */
export function getOrCreate<K, V>(map: MapLike<K, V>, key: NoInfer<K>, create: () => NoInfer<V>): V {
  let value = map.get(key);
  if (value === undefined) {
    value = create();
    map.set(key, value);
  }
  return value;
}

/** Appends `value` to the list for `key`. */
export function appendTo<K, V>(lists: Map<K, V[]>, key: NoInfer<K>, value: NoInfer<V>): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}

/** A map that drops its least recently set entries when it is full. Only `set` keeps the bound, so insert with that. */
export class BoundedMap<K, V> extends Map<K, V> {
  readonly #maxSize: number;

  constructor(maxSize: number) {
    super();
    this.#maxSize = maxSize;
  }

  override set(key: K, value: V): this {
    this.delete(key);
    if (this.size === this.#maxSize) {
      // V8 searches past all deleted entries for the first key, so each search drops a thousandth of the map.
      for (const oldest of this.keys().take(Math.ceil(this.#maxSize / 1000))) this.delete(oldest);
    }
    return super.set(key, value);
  }
}
