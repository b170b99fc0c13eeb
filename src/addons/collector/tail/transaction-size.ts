/**
 * Adapts the size of transactions to the cluster's speed. Over a slow link or under a quota, a transaction of a fixed
 * size could exceed `transaction.timeout.ms` at every attempt, and no line would ever be committed.
 */

/** Larger transactions gain little throughput, and delay read_committed consumers. */
const MAX_BYTES = 16 << 20;
const FIRST_BYTES = 1 << 20;
/** Keeps the commit's own latency from shrinking transactions further and further. */
const MIN_BYTES = 256 << 10;
/** Well below the default timeout of 60 s, and well above the latency of a commit. */
const TARGET_MS = 10_000;

export class TransactionSize {
  /** The number of bytes to read for the next transaction. */
  bytes = FIRST_BYTES;

  /** A transaction that was not full mostly measures the latency of the commit, so it changes nothing. */
  committed(bytes: number, elapsedMs: number): void {
    if (bytes >= this.bytes) this.#scale(Math.min(4, TARGET_MS / Math.max(1, elapsedMs)));
  }

  failed(): void {
    this.#scale(1 / 4);
  }

  #scale(factor: number): void {
    this.bytes = Math.max(MIN_BYTES, Math.min(MAX_BYTES, Math.round(this.bytes * factor)));
  }
}
