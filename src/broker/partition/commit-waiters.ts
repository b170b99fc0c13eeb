/**
 * Requests that wait for a partition's committed offset to pass theirs, sorted by offset. Appends arrive in offset
 * order, so a new request nearly always goes at the end and completed ones are at the front.
 */

interface Waiter {
  readonly offset: number;
  /** Null once the request has completed or been cancelled. */
  settle: ((errorCode: number) => void) | null;
}

export class CommitWaiters {
  #queue: Waiter[] = [];

  get size(): number {
    return this.#queue.length;
  }

  /**
   * Calls `settle` with an error code when `offset` has been passed or never can be. Returns a function that cancels
   * the wait.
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

  /** Completes the requests whose offset is below `end`. */
  settleBelow(end: number, errorCode: number): void {
    let count = 0;
    while (count < this.#queue.length && (this.#queue[count] as Waiter).offset < end) count++;
    if (count === 0) return;
    const due = count === this.#queue.length ? this.#queue : this.#queue.slice(0, count);
    this.#queue = count === this.#queue.length ? [] : this.#queue.slice(count);
    // Completing one request can cancel another, whose `settle` is then null.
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
