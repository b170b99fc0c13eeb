/**
 * Requests that wait until one partition's committed offset passes theirs, sorted by offset. Appends come in that
 * order, so a new request nearly always goes to the end, and the ones that are due are at the front.
 */

interface Waiter {
  readonly offset: number;
  /** Null once the request was settled or has given up. */
  settle: ((errorCode: number) => void) | null;
}

export class CommitWaiters {
  #queue: Waiter[] = [];

  get size(): number {
    return this.#queue.length;
  }

  /**
   * Calls `settle` with a wire error code when `offset` is passed, or can no longer be. Returns the function that gives
   * up.
   */
  add(offset: number, settle: (errorCode: number) => void): () => void {
    const waiter: Waiter = { offset, settle };
    let at = this.#queue.length;
    while (at > 0 && (this.#queue[at - 1] as Waiter).offset > offset) at--;
    if (at === this.#queue.length) this.#queue.push(waiter);
    else this.#queue.splice(at, 0, waiter);
    return () => {
      if (waiter.settle === null) return;
      waiter.settle = null;
      const index = this.#queue.indexOf(waiter);
      if (index >= 0) this.#queue.splice(index, 1);
    };
  }

  /** Settles the requests whose offset lies below `end`. */
  settleBelow(end: number, errorCode: number): void {
    let count = 0;
    while (count < this.#queue.length && (this.#queue[count] as Waiter).offset < end) count++;
    if (count === 0) return;
    const due = count === this.#queue.length ? this.#queue : this.#queue.slice(0, count);
    this.#queue = count === this.#queue.length ? [] : this.#queue.slice(count);
    // Settling one request can make another one give up. `settle` is null then, and is not called.
    for (const waiter of due) {
      const { settle } = waiter;
      waiter.settle = null;
      settle?.(errorCode);
    }
  }

  settleAll(errorCode: number): void {
    this.settleBelow(Number.POSITIVE_INFINITY, errorCode);
  }
}
