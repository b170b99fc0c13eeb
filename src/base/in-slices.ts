/**
 * Runs an asynchronous function on each item with bounded concurrency; sequential calls would take hundreds of round
 * trips for hundreds of items. Results are returned in the order of the items.
 */
const CONCURRENCY = 16;

export async function inSlices<T, R>(items: readonly T[], work: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (let at = 0; at < items.length; at += CONCURRENCY) {
    results.push(...(await Promise.all(items.slice(at, at + CONCURRENCY).map(work))));
  }
  return results;
}
