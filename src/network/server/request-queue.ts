/**
 * One connection's requests that have been read and await their response, oldest first. Started requests are at the
 * front.
 */
import type { ServerRequest } from './server-request.ts';

export class RequestQueue {
  #head: ServerRequest | null = null;
  #tail: ServerRequest | null = null;
  #toStart: ServerRequest | null = null;
  #count = 0;
  #bytes = 0;

  /** The oldest request. */
  get head(): ServerRequest | null {
    return this.#head;
  }

  /** The first request that has not started. */
  get toStart(): ServerRequest | null {
    return this.#toStart;
  }

  get count(): number {
    return this.#count;
  }

  /** The total size of the queued frames. */
  get bytes(): number {
    return this.#bytes;
  }

  get unstarted(): number {
    let count = 0;
    for (let request = this.#toStart; request !== null; request = request.next) count++;
    return count;
  }

  /** The number of completed requests whose responses wait for earlier ones. */
  get answered(): number {
    let count = 0;
    for (let request = this.#head; request !== null; request = request.next) if (request.outcome !== null) count++;
    return count;
  }

  add(request: ServerRequest): void {
    this.#count++;
    this.#bytes += request.frameBytes;
    if (this.#tail === null) this.#head = request;
    else this.#tail.next = request;
    this.#tail = request;
    this.#toStart ??= request;
  }

  /** `request` must be the current `toStart`. */
  start(request: ServerRequest): void {
    this.#toStart = request.next;
  }

  /** Removes the oldest request, which must have started. */
  takeStarted(): ServerRequest | null {
    const request = this.#head;
    if (request === null) return null;
    this.#head = request.next;
    if (this.#head === null) this.#tail = null;
    // A request in V8's old space would otherwise keep its successor alive, and with it every later request.
    request.next = null;
    this.#forget(request);
    return request;
  }

  /** Removes all requests that have not started, and passes each to `dropped`. */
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
    this.#bytes -= request.frameBytes;
  }
}
