/** The requests of one connection that are read and not answered, oldest first. Those that have started stand in front. */
import type { ServerRequest } from './server-request.ts';

export class RequestQueue {
  #head: ServerRequest | null = null;
  #tail: ServerRequest | null = null;
  #toStart: ServerRequest | null = null;
  #count = 0;
  #bytes = 0;

  /** The oldest. */
  get head(): ServerRequest | null {
    return this.#head;
  }

  /** The first that has not started. */
  get toStart(): ServerRequest | null {
    return this.#toStart;
  }

  get count(): number {
    return this.#count;
  }

  /** Of the frames. */
  get bytes(): number {
    return this.#bytes;
  }

  get unstarted(): number {
    let count = 0;
    for (let request = this.#toStart; request !== null; request = request.next) count++;
    return count;
  }

  /** How many have their answers, and wait for those of earlier ones. */
  get answered(): number {
    let count = 0;
    for (let request = this.#head; request !== null; request = request.next) if (request.outcome !== null) count++;
    return count;
  }

  add(request: ServerRequest): void {
    this.#count++;
    this.#bytes += request.frame.length;
    if (this.#tail === null) this.#head = request;
    else this.#tail.next = request;
    this.#tail = request;
    this.#toStart ??= request;
  }

  /** `request` is the one that `toStart` has told. */
  start(request: ServerRequest): void {
    this.#toStart = request.next;
  }

  /** Takes out the oldest, which has started. */
  takeStarted(): ServerRequest | null {
    const request = this.#head;
    if (request === null) return null;
    this.#head = request.next;
    if (this.#head === null) this.#tail = null;
    // One that has grown old would keep the young one behind it alive, and so on through all that ever came.
    request.next = null;
    this.#forget(request);
    return request;
  }

  /** Takes out all that have not started, and passes each to `dropped`. */
  dropUnstarted(dropped: (request: ServerRequest) => void): void {
    let request = this.#toStart;
    let last: ServerRequest | null = null;
    for (let begun = this.#head; begun !== request && begun !== null; begun = begun.next) last = begun;
    if (last === null) this.#head = null;
    else last.next = null;
    this.#tail = last;
    this.#toStart = null;
    for (; request !== null; request = request.next) {
      this.#forget(request);
      dropped(request);
    }
  }

  #forget(request: ServerRequest): void {
    this.#count--;
    this.#bytes -= request.frame.length;
  }
}
