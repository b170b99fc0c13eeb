/**
 * An amount of memory that clients share fairly. A client may hold at most as much as it leaves free, so one client gets half
 * of the limit, two get a third each, and a new client finds room: its first reservation may take all that is free, up to half of the limit.
 *
 * Deadlock is impossible, because a reservation is granted whole or not at all, and one reservation at a time may be of any size.
 */

/** Called when a reservation that was denied may succeed. It also identifies its connection. */
export type Retry = () => void;

/** What a reservation is charged to. */
export class Holder {
  readonly client: string;
  bytes = 0;
  /** Oldest first. */
  readonly waiting = new Set<Retry>();

  constructor(client: string) {
    this.client = client;
  }
}

export class FairMemory {
  readonly limitBytes: number;
  /** The clients that hold memory or wait for it. */
  readonly #holders = new Map<string, Holder>();
  readonly #waiting = new Map<Retry, Holder>();
  /** Holds the one reservation that did not fit. */
  readonly #overdraft = new Holder('');
  readonly #exempt = new Holder('');
  /** The sum over `#holders`. */
  #limitedBytes = 0;
  /** The waiter that is being retried, until it has asked again. */
  #retried: Retry | null = null;
  #wasDenied = false;
  #isWaking = false;
  #wasReleased = false;

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes;
  }

  get bytes(): number {
    return this.#limitedBytes + this.#overdraft.bytes + this.#exempt.bytes;
  }

  /** The number of connections that are waiting. */
  get waitingCount(): number {
    return this.#waiting.size;
  }

  /** The clients that hold memory or wait for it. */
  get holders(): Iterable<Holder> {
    return this.#holders.values();
  }

  /** Charges memory that is bounded for each connection. It never waits, and makes nobody wait. */
  reserveExempt(bytes: number): Holder {
    this.#exempt.bytes += bytes;
    return this.#exempt;
  }

  /** Returns null unless the client's fair share has room, and none of its connections is waiting. */
  tryReserve(client: string, bytes: number): Holder | null {
    const holder = this.#holders.get(client);
    return !holder?.waiting.size && this.#fits(holder, bytes) ? this.#charge(holder ?? this.#add(client), bytes) : null;
  }

  /** If it returns null, `retry` is called later. A client's connections are served in the order of their arrival. */
  reserve(client: string, bytes: number, retry: Retry): Holder | null {
    const holder = this.#holders.get(client) ?? this.#add(client);
    const isNext = holder.waiting.size === 0 || holder.waiting.values().next().value === retry;
    const fits = this.#fits(holder, bytes);
    const isGranted = isNext && (fits || this.#overdraft.bytes === 0);
    if (this.#retried === retry) {
      this.#retried = null;
      this.#wasDenied = !isGranted;
    }
    if (!isGranted) {
      if (this.#waiting.get(retry) !== holder) this.#dequeue(retry);
      holder.waiting.add(retry);
      this.#waiting.set(retry, holder);
      return null;
    }
    if (fits) this.#charge(holder, bytes);
    else this.#overdraft.bytes = bytes;
    this.#dequeue(retry);
    this.#forgetIfUnused(holder);
    return fits ? holder : this.#overdraft;
  }

  release(holder: Holder, bytes: number): void {
    holder.bytes -= bytes;
    if (holder === this.#exempt) return;
    if (holder !== this.#overdraft) {
      this.#limitedBytes -= bytes;
      this.#forgetIfUnused(holder);
    }
    this.#wake();
  }

  stopWaiting(retry: Retry): void {
    // The next connection of the client may need less.
    if (this.#dequeue(retry)) this.#wake();
  }

  #fits(holder: Holder | undefined, bytes: number): boolean {
    const freeBytes = this.limitBytes - this.#limitedBytes - bytes;
    if (holder !== undefined && holder.bytes > 0) return holder.bytes + bytes <= freeBytes;
    // What the other clients have left free is meant for a client that holds nothing.
    return freeBytes >= 0 && 2 * bytes <= this.limitBytes;
  }

  #add(client: string): Holder {
    const holder = new Holder(client);
    this.#holders.set(client, holder);
    return holder;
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
    holder.waiting.delete(retry);
    this.#forgetIfUnused(holder);
    return true;
  }

  #forgetIfUnused(holder: Holder): void {
    if (holder.bytes === 0 && holder.waiting.size === 0) this.#holders.delete(holder.client);
  }

  /** A retry may itself release memory, in which case the round is repeated. */
  #wake(): void {
    this.#wasReleased = true;
    if (this.#isWaking) return;
    this.#isWaking = true;
    while (this.#wasReleased && this.#waiting.size > 0) {
      this.#wasReleased = false;
      const holders = [...this.#holders.values()].filter(({ waiting }) => waiting.size > 0);
      for (const holder of holders.sort((a, b) => a.bytes - b.bytes)) this.#retryWaiters(holder);
    }
    this.#isWaking = false;
  }

  #retryWaiters(holder: Holder): void {
    for (const retry of holder.waiting) {
      this.#retried = retry;
      retry();
      // A connection that has not asked again is blocked by something else, and asks when that has ended.
      if (this.#retried === retry) this.#dequeue(retry);
      else if (this.#wasDenied) break;
      // Among clients that hold the same amount, the one that was served last comes last.
      else if (this.#holders.get(holder.client) === holder) {
        this.#holders.delete(holder.client);
        this.#holders.set(holder.client, holder);
      }
    }
    this.#retried = null;
  }
}
