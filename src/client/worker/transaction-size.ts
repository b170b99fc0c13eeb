/**
 * Adapts the size of a worker's transactions, so that a quota or a slow network does not make them time out. A delay that
 * is the same for every size does not count, because smaller transactions would only make the worker slower.
 */

const FIRST_BYTES = 256 * 1024;
/** Transactions below this size, which are still slow, cannot keep up with much input. */
const TINY_BYTES = FIRST_BYTES / 64;

interface Sample {
  readonly bytes: number;
  /** The part of the transaction timeout that it has taken. */
  readonly share: number;
}

export class TransactionSize {
  /** The most output for the next transaction. */
  maxBytes: number = FIRST_BYTES;
  /** The part of the timeout that a transaction of any size takes. */
  #fixedShare = 0;
  /** The previous transaction, if it was slow. */
  #slow: Sample | undefined;
  #largestBytes = 0;

  get isTiny(): boolean {
    return this.#slow !== undefined && this.maxBytes < TINY_BYTES && this.#slow.bytes < this.#largestBytes / 2;
  }

  observe(bytes: number, share: number): void {
    const previous = this.#slow;
    // No transaction can be smaller than one without output, or one whose first records already exceed the limit.
    const isSmallest = bytes === 0 || bytes > this.maxBytes;
    const isSameDelay = previous !== undefined && bytes <= previous.bytes / 1.5 && share > 0.8 * previous.share;
    // A transaction that has nearly timed out must be followed by a smaller one, whatever the reason.
    this.#fixedShare = share > 0.9 ? 0 : isSmallest || isSameDelay ? share : Math.min(this.#fixedShare, share);
    const ownShare = (share - this.#fixedShare) / (1 - this.#fixedShare);
    this.#largestBytes = Math.max(this.#largestBytes, bytes);
    this.#slow = ownShare > 1 / 4 ? { bytes, share } : undefined;
    if (this.#slow !== undefined) this.maxBytes = Math.max(1, Math.min(this.maxBytes, bytes) / 2);
    else if (ownShare < 1 / 8) this.maxBytes = Math.max(this.maxBytes, 2 * bytes);
  }
}
