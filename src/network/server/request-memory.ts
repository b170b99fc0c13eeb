/**
 * Limits request memory across all connections. There are two accounts: one for complete requests that await their
 * response, and one for larger frames that are arriving or waiting to become requests. A client that stalls within a frame
 * therefore delays no small requests.
 *
 * Deadlock is impossible: one arriving frame may always exceed the limit, no request has to wait for all others, and
 * callers let through the requests that others may depend on.
 */

/** For admission, a request counts as at most this fraction of the limit. Its bytes are already in memory. */
const LARGEST_CLAIM = 1 / 4;

export class RequestMemory {
  readonly #limitBytes: number;
  readonly #waiting = new Set<() => void>();
  #requestBytes = 0;
  #arrivingBytes = 0;
  /** The owner of the one arriving frame that has exceeded the limit. */
  #overLimitOwner: object | null = null;
  #waking = false;
  #freed = false;

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  get requestBytes(): number {
    return this.#requestBytes;
  }

  get arrivingBytes(): number {
    return this.#arrivingBytes;
  }

  /** The most that one connection should hold, so that it cannot make all others wait. */
  get connectionBytes(): number {
    return this.#limitBytes * LARGEST_CLAIM;
  }

  /** Whether arriving frames have filled their account and connections are waiting. */
  get isCrowded(): boolean {
    return this.#overLimitOwner !== null && this.#waiting.size > 0;
  }

  /** With `mayPass` the request is admitted regardless of the limit. */
  admit(bytes: number, mayPass: boolean): boolean {
    const claim = Math.min(bytes, this.#limitBytes * LARGEST_CLAIM);
    if (!mayPass && this.#requestBytes + claim > this.#limitBytes) return false;
    this.#requestBytes += bytes;
    return true;
  }

  release(bytes: number): void {
    this.#requestBytes -= bytes;
    this.#wake();
  }

  /** Reserves memory for bytes that have only been announced. Clients that never send them can take half of the account. */
  reserveEarly(bytes: number): boolean {
    if (this.#arrivingBytes + bytes > this.#limitBytes / 2) return false;
    this.#arrivingBytes += bytes;
    return true;
  }

  /** `owner` identifies the connection, which receives one frame at a time. With `mayPass` the limit does not apply. */
  reserveArriving(bytes: number, owner: object, mayPass = false): boolean {
    if (!mayPass && this.#arrivingBytes + bytes > this.#limitBytes) {
      if (this.#overLimitOwner !== null && this.#overLimitOwner !== owner) return false;
      this.#overLimitOwner = owner;
    }
    this.#arrivingBytes += bytes;
    return true;
  }

  /** Called when the owner's frame has become a request, or is abandoned. */
  releaseArriving(bytes: number, owner: object): void {
    if (this.#overLimitOwner === owner) this.#overLimitOwner = null;
    this.#arrivingBytes -= bytes;
    this.#wake();
  }

  /** Calls `retry` once after memory has been released; it may call `wait` again. */
  wait(retry: () => void): void {
    this.#waiting.add(retry);
  }

  stopWaiting(retry: () => void): void {
    this.#waiting.delete(retry);
  }

  /** Retries all waiting connections in arrival order. Those that still do not fit move to the end. */
  #wake(): void {
    this.#freed = true;
    if (this.#waking) return;
    this.#waking = true;
    // A retry may itself release memory, in which case earlier waiters are retried.
    while (this.#freed && this.#waiting.size > 0) {
      this.#freed = false;
      for (const retry of [...this.#waiting]) {
        this.#waiting.delete(retry);
        retry();
      }
    }
    this.#waking = false;
  }
}
