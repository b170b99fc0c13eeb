/** Maps whose entries are created on first use. */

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
