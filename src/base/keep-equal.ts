/** Shares immutable data between the samples of a series, in which most values repeat. */

function isPlain(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}

function isEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length && a.every((item, at) => isEqual(item, b[at]));
  if (!isPlain(a) || !isPlain(b)) return false;
  for (const key in a) if (a[key] !== b[key] && !isEqual(a[key], b[key])) return false;
  for (const key in b) if (!(key in a)) return false;
  return true;
}

/**
 * Returns `before` if it has the same contents as `now`, so that `now` is collected in the young generation. Only
 * arrays and plain objects are compared by their contents.
 */
export function keepEqual<Value>(before: Value | undefined, now: Value): Value {
  return before !== undefined && isEqual(before, now) ? before : now;
}
