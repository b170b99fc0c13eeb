/**
 * Runs one connection's requests, and sends their responses.
 *
 * Invariants: responses are sent in request order. A request starts only when all earlier requests have completed,
 * except that `pipelined` requests may overlap each other. A handler that responds synchronously costs neither a promise
 * nor a closure.
 */
import type { FrameTarget } from '../../protocol/frames.ts';
import type { Connection } from '../../runtime/runtime.ts';
import type { ConnectionShared } from './connection-shared.ts';
import { RequestQueue } from './request-queue.ts';
import { ResponseWriter } from './response-writer.ts';
import type { Outcome, ServerRequest } from './server-request.ts';

export interface PipelineOwner {
  /** Whether the connection may start another request now. */
  mayStart(): boolean;
  /** Runs the request's handler. Returns null if the outcome follows later, through `settle`. */
  start(request: ServerRequest): Outcome | null;
  /** Called when an outcome closes the connection. No later response is sent. */
  ending(): void;
}

export class RequestPipeline {
  readonly requests = new RequestQueue();
  /** Set while the peer has too many responses to read. No request starts meanwhile. */
  isPeerSlow = false;
  /** Set once no more responses are sent. */
  isEnding = false;
  readonly #shared: ConnectionShared;
  readonly #owner: PipelineOwner;
  readonly #out: ResponseWriter;
  #running = 0;
  #serialRunning = false;

  constructor(connection: Connection, shared: ConnectionShared, owner: PipelineOwner) {
    this.#shared = shared;
    this.#owner = owner;
    this.#out = new ResponseWriter(connection, shared);
  }

  get frameTarget(): FrameTarget {
    return this.#out.target;
  }

  /** Whether no request is running, waiting to start, or waiting for its turn to respond. */
  get isIdle(): boolean {
    return this.requests.head === null;
  }

  get isRunning(): boolean {
    return this.#running > 0;
  }

  /** Whether requests are running that the next one could overlap. */
  get isRunningPipelined(): boolean {
    return this.#running > 0 && !this.#serialRunning;
  }

  countSentBytesIn(counter: { total: number }): void {
    this.#out.sentBytes = counter;
  }

  /** While held, the running requests count as a serial one. */
  setHeld(isHeld: boolean): void {
    this.#serialRunning = isHeld;
  }

  startRequests(): void {
    for (;;) {
      const request = this.requests.toStart;
      if (request === null || this.isPeerSlow || !this.#owner.mayStart()) return;
      const pipelined = request.row.ordering === 'pipelined';
      if (this.#running > 0 && (this.#serialRunning || !pipelined)) return;
      this.requests.start(request);
      this.#running++;
      this.#serialRunning = !pipelined;
      const outcome = this.#owner.start(request);
      if (outcome !== null) this.settle(request, outcome);
    }
  }

  /** Records a request's outcome, and queues the responses whose turn has come. */
  settle(request: ServerRequest, outcome: Outcome): void {
    request.outcome = outcome;
    this.#running--;
    if (this.#running === 0) this.#serialRunning = false;
    const { requests } = this;
    for (let head = requests.head; head !== null && head.outcome !== null && !this.isEnding; head = requests.head) {
      requests.takeStarted();
      head.times?.left(head, head === request);
      this.emit(head.outcome);
      // Releasing the memory may unblock the next request, which then completes before this call returns.
      this.#forget(head);
    }
  }

  emit(outcome: Outcome): void {
    if (outcome === 'drop') return;
    if (outcome === 'close') {
      this.isEnding = true;
      this.#owner.ending();
    } else if (this.#out.add(outcome)) this.flush();
  }

  /** Writes all queued responses. */
  flush(): void {
    if (this.#out.flush()) this.isPeerSlow = true;
  }

  dropUnstarted(): void {
    this.requests.dropUnstarted((request) => this.#forget(request));
  }

  /** Called when the connection has closed, after `dropUnstarted`. */
  dropStarted(): void {
    for (let request = this.requests.takeStarted(); request !== null; request = this.requests.takeStarted()) {
      this.#forget(request);
      if (request.outcome !== null) this.recycle(request.outcome);
    }
  }

  recycle(outcome: Outcome): void {
    if (outcome instanceof Buffer) this.#shared.pool.give(outcome);
  }

  releaseMemory(request: ServerRequest): void {
    const { holder } = request;
    request.holder = null;
    if (holder !== null) this.#shared.memory.requests.release(holder, request.frameBytes);
  }

  #forget(request: ServerRequest): void {
    this.releaseMemory(request);
    // The handler has finished and kept no reference to the frame (see ApiRow). If the client disconnected first, the
    // handler may still be running.
    if (request.outcome !== null && request.row.ordering === 'pipelined') this.recycle(request.frame);
  }
}
