/** Retry delays that double with each consecutive failure (Kafka's ExponentialBackoff). */
export interface Backoff {
  readonly firstMs: number;
  readonly maxMs: number;
}

/** Limits the number of doublings, so that the result stays finite. */
const MAX_DOUBLINGS = 30;

/** Returns the retry delay. `failures` is the number of earlier failures, so 0 gives the initial delay. */
export function backoffMs({ firstMs, maxMs }: Backoff, failures: number): number {
  return Math.min(maxMs, firstMs * 2 ** Math.min(failures, MAX_DOUBLINGS));
}

/**
 * Varies a delay by up to 20% in either direction, so that clients that lost the same broker do not all reconnect at
 * once.
 */
export function jittered(ms: number, random: { int(limit: number): number }): number {
  return ms * (0.8 + random.int(401) / 1000);
}
