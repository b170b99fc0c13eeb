/**
 * Limits the memory of requests over all connections. There are two accounts: one for complete requests that are not
 * answered yet, and one for the bytes of large frames that are still arriving. So a client that stops in the middle of a
 * large frame holds no more than it has sent, and delays no small ones.
 *
 * There is no deadlock: one arriving frame may always go beyond the limit, a request never has to wait for all others,
 * and callers let pass what others may be waiting for.
 */

/** A request counts for no more than this part of the limit when it is admitted. Its bytes are in memory already. */
const LARGEST_CLAIM = 1 / 4;

export class RequestMemory {
  readonly #limitBytes: number;
  readonly #waiting = new Set<() => void>();
  #requestBytes = 0;
  #arrivingBytes = 0;
  /** Whose arriving frame has gone beyond the limit. */
  #beyond: object | null = null;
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

  /** Large frames that are arriving fill their account, and connections wait. */
  get isCrowded(): boolean {
    return this.#beyond !== null && this.#waiting.size > 0;
  }

  /** With `mayPass` it is admitted in any case. */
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

  /** `owner` stands for the connection. It has one frame at a time. */
  reserveArriving(bytes: number, owner: object): boolean {
    if (this.#arrivingBytes + bytes > this.#limitBytes) {
      if (this.#beyond !== null && this.#beyond !== owner) return false;
      this.#beyond = owner;
    }
    this.#arrivingBytes += bytes;
    return true;
  }

  /** The frame of the owner is complete, or will never be. */
  releaseArriving(bytes: number, owner: object): void {
    if (this.#beyond === owner) this.#beyond = null;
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

  /** All waiting connections try again in the order of their arrival. Those that still do not fit go to the end. */
  #wake(): void {
    this.#freed = true;
    if (this.#waking) return;
    this.#waking = true;
    // A retry may itself release memory, so that earlier ones are tried again.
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
