/**
 * An amount of memory that clients share fairly. A client may hold at most as much as it leaves free, so one client gets half
 * of the limit, two get a third each, and a new client finds room: its first reservation may take all that is free, up to half of the limit.
 * A reservation beyond its client's share may borrow spare memory, which does not count towards any share.
 *
 * Deadlock is impossible, because a reservation is granted whole or not at all, and one reservation at a time may be of any size.
 */

/** Called when a reservation that was denied may succeed. It also identifies its connection. */
export type Retry = () => void;

/** One client's part of one `FairMemory`. */
export class Holder {
  bytes = 0;
  /** Oldest first. Null while no connection waits. */
  waiting: Set<Retry> | null = null;

  /** Passes a reservation to another holder of the same memory. */
  pass(bytes: number, to: Holder): Holder {
    this.bytes -= bytes;
    to.bytes += bytes;
    return to;
  }
}

export class FairMemory {
  readonly limitBytes: number;
  /** The holders that have waiting connections. */
  readonly #queued = new Set<Holder>();
  readonly #waiting = new Map<Retry, Holder>();
  /** Holds the one reservation that did not fit. */
  readonly #overdraft = new Holder();
  readonly #exempt = new Holder();
  readonly #borrowed = new Holder();
  readonly #spareBytes: () => number;
  /** The sum over the clients' holders. */
  #limitedBytes = 0;
  /** The waiter that is being retried, until it has asked again. */
  #retried: Retry | null = null;
  #wasDenied = false;
  #isWaking = false;
  #wasReleased = false;

  /** `spareBytes` returns the most that may be borrowed in total. */
  constructor(limitBytes: number, spareBytes: () => number = () => 0) {
    this.limitBytes = limitBytes;
    this.#spareBytes = spareBytes;
  }

  get bytes(): number {
    return this.#limitedBytes + this.#overdraft.bytes + this.#exempt.bytes + this.#borrowed.bytes;
  }

  get borrowedBytes(): number {
    return this.#borrowed.bytes;
  }

  /** Whether connections are waiting, or the lender needs its memory back. */
  get isShort(): boolean {
    return this.#waiting.size > 0 || this.#borrowed.bytes > this.#spareBytes();
  }

  /** The number of connections that are waiting. */
  get waitingCount(): number {
    return this.#waiting.size;
  }

  /** Charges memory that is bounded for each connection. It never waits, and makes nobody wait. */
  reserveExempt(bytes: number): Holder {
    this.#exempt.bytes += bytes;
    return this.#exempt;
  }

  /** Returns null unless the client's fair share has room, and none of its connections is waiting. */
  tryReserve(holder: Holder, bytes: number): Holder | null {
    return holder.waiting === null && this.#fits(holder, bytes) ? this.#charge(holder, bytes) : null;
  }

  /** If it returns null, `retry` is called later. A client's connections are served in the order of their arrival. */
  reserve(holder: Holder, bytes: number, retry: Retry, mayBorrow = false): Holder | null {
    const isNext = holder.waiting === null || holder.waiting.values().next().value === retry;
    const granted = isNext ? this.#grant(holder, bytes, mayBorrow) : null;
    if (this.#retried === retry) {
      this.#retried = null;
      this.#wasDenied = granted === null;
    }
    if (granted === null) {
      if (this.#waiting.get(retry) !== holder) this.#dequeue(retry);
      holder.waiting ??= new Set();
      holder.waiting.add(retry);
      this.#queued.add(holder);
      this.#waiting.set(retry, holder);
      return null;
    }
    this.#dequeue(retry);
    return granted;
  }

  release(holder: Holder, bytes: number): void {
    holder.bytes -= bytes;
    if (holder === this.#exempt) return;
    if (holder !== this.#overdraft && holder !== this.#borrowed) this.#limitedBytes -= bytes;
    this.wake();
  }

  stopWaiting(retry: Retry): void {
    // The next connection of the client may need less.
    if (this.#dequeue(retry)) this.wake();
  }

  #grant(holder: Holder, bytes: number, mayBorrow: boolean): Holder | null {
    if (this.#fits(holder, bytes)) return this.#charge(holder, bytes);
    const isBorrowed = mayBorrow && this.#borrowed.bytes + bytes <= this.#spareBytes();
    if (!isBorrowed && this.#overdraft.bytes > 0) return null;
    const lender = isBorrowed ? this.#borrowed : this.#overdraft;
    lender.bytes += bytes;
    return lender;
  }

  #fits(holder: Holder, bytes: number): boolean {
    const freeBytes = this.limitBytes - this.#limitedBytes - bytes;
    if (holder.bytes > 0) return holder.bytes + bytes <= freeBytes;
    // What the other clients have left free is meant for a client that holds nothing.
    return freeBytes >= 0 && 2 * bytes <= this.limitBytes;
  }

  #charge(holder: Holder, bytes: number): Holder {
    holder.bytes += bytes;
    this.#limitedBytes += bytes;
    return holder;
  }

  #dequeue(retry: Retry): boolean {
    const holder = this.#waiting.get(retry);
    if (holder === undefined) return false;
    this.#waiting.delete(retry);
    holder.waiting?.delete(retry);
    if (holder.waiting?.size === 0) {
      holder.waiting = null;
      this.#queued.delete(holder);
    }
    return true;
  }

  /** Retries the waiting connections. A retry may itself release memory, in which case the round is repeated. */
  wake(): void {
    this.#wasReleased = true;
    if (this.#isWaking) return;
    this.#isWaking = true;
    while (this.#wasReleased && this.#waiting.size > 0) {
      this.#wasReleased = false;
      for (const holder of [...this.#queued].sort((a, b) => a.bytes - b.bytes)) this.#retryWaiters(holder);
    }
    this.#isWaking = false;
  }

  #retryWaiters(holder: Holder): void {
    for (const retry of holder.waiting ?? []) {
      this.#retried = retry;
      retry();
      // A connection that has not asked again is blocked by something else, and asks when that has ended.
      if (this.#retried === retry) this.#dequeue(retry);
      else if (this.#wasDenied) break;
      // Among clients that hold the same amount, the one that was served last comes last.
      else if (this.#queued.delete(holder)) this.#queued.add(holder);
    }
    this.#retried = null;
  }
}
