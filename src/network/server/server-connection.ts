/**
 * One client's connection: frames in, requests started in order, answers out in order.
 *
 * Invariants: answers leave in the order of the requests. A request starts when every request before it is answered;
 * only `pipelined` ones may start behind each other. Requests that are read but not answered are bounded in number and
 * bytes, per connection and over all; beyond a bound the socket is paused. A peer that does not read its answers is not
 * read either. Handlers that answer at once cost neither a promise nor a closure.
 */

import { causeText } from '../../base/logger.ts';
import { microtask } from '../../base/microtask.ts';
import { ApiKey } from '../../protocol/apis.ts';
import { int16At } from '../../protocol/batch/batch.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import type { Connection } from '../../runtime/runtime.ts';
import { ANONYMOUS, type Principal } from '../../security/principal.ts';
import { FrameReader, LARGE_FRAME_BYTES } from '../frame-reader.ts';
import { AnswerWriter } from './answer-writer.ts';
import type { Authenticator, Login } from './authenticator.ts';
import type { ConnectionShared } from './connection-shared.ts';
import type { Dispatcher, DispatchOrigin } from './dispatcher.ts';
import type { RequestMemory } from './request-memory.ts';
import { RequestQueue } from './request-queue.ts';
import type { Outcome, ServerRequest } from './server-request.ts';

/** Requests of one connection that are read and not answered. */
const MAX_WAITING_REQUESTS = 256;
const MAX_WAITING_BYTES = 16 * 1024 * 1024;
const SMALL_REQUEST_BYTES = 16 * 1024;
/** A larger frame of a log-in gets its memory only as its bytes arrive. */
const LARGE_LOGIN_BYTES = 4 * 1024;

/** Each record of TLS is a read of its own anyway, and the end of a frame mostly that of a record. */
const DIRECT_TLS_BYTES = 1024;

export interface ServerConnectionOptions {
  readonly connection: Connection;
  readonly dispatcher: Dispatcher;
  readonly shared: ConnectionShared;
  readonly listenerName: string;
  readonly connectionId: string;
  /** See ListenerOptions. */
  readonly answerWord?: ((word: string) => string | undefined) | undefined;
  /** Absent: the connection belongs to User:ANONYMOUS. */
  readonly authenticator?: Authenticator | undefined;
}

export class ServerConnection implements DispatchOrigin {
  readonly connectionId: string;
  readonly listenerName: string;
  readonly clientAddress: string;
  principal: Principal = ANONYMOUS;
  clientSoftwareName = 'unknown';
  clientSoftwareVersion = 'unknown';
  /** Kept by the server: when bytes last came, and the neighbours in its list by age. */
  lastActiveMs = 0;
  newer: ServerConnection | null = null;
  older: ServerConnection | null = null;

  readonly #connection: Connection;
  readonly #dispatcher: Dispatcher;
  readonly #shared: ConnectionShared;
  readonly #reader: FrameReader;
  readonly #whenClosed = new Set<() => void>();
  readonly #done = (request: ServerRequest, outcome: Outcome): void => this.#finishLater(request, outcome);
  readonly #retry = (): void => this.#proceed();
  readonly #requests = new RequestQueue();
  #running = 0;
  #serialRunning = false;
  /** A frame that was read before its memory was granted. */
  #held: Buffer | null = null;
  /** The frame that is arriving needs more memory than there is. */
  #largeRefused = false;
  /** What it has been granted beyond that of a small one. */
  #arrivingBytes = 0;
  /** The account for that. Clients who have not logged in have one of their own. */
  #arriving: RequestMemory;
  readonly #out: AnswerWriter;
  #paused = false;
  /** How often the client is over a quota now. */
  #mutes = 0;
  /**
   * A client that was over a quota is read no further than the Produce that is being handled, as in Kafka: what else it
   * has begun to send would hold memory that others need for as long as it is muted.
   */
  #wasMuted = false;
  #slowReader = false;
  #proceeding = false;
  /** `#proceedTogether` was asked for, and has not run yet. */
  #isDue = false;
  /** Until the first bytes have come. */
  #answerWord: ServerConnectionOptions['answerWord'];
  /** Null where nobody has to log in. */
  #login: Login | null = null;
  /** A frame of a log-in is being judged. */
  #loggingIn = false;
  /** Nothing more is read or started. */
  #closing = false;
  /** Nothing more is answered either. */
  #ending = false;
  #closed = false;

  constructor(options: ServerConnectionOptions) {
    const { connection, shared } = options;
    this.#connection = connection;
    this.#dispatcher = options.dispatcher;
    this.#answerWord = options.answerWord;
    this.#shared = shared;
    this.#arriving = shared.memory;
    this.#out = new AnswerWriter(connection, shared);
    this.connectionId = options.connectionId;
    this.listenerName = options.listenerName;
    this.clientAddress = connection.remoteAddress;
    this.#reader = new FrameReader({
      maxBytes: shared.maxRequestBytes,
      reserve: (bytes) => this.#reserveLarge(bytes),
      allocate: (size) => shared.pool.take(size),
      ...(connection.isEncrypted ? { directBytes: DIRECT_TLS_BYTES } : {}),
    });
    if (connection.onRead === undefined) connection.onData((bytes) => this.#receive(bytes));
    else {
      connection.onRead(
        () => this.#reader.target(shared.scratch),
        (bytes) => this.#receive(bytes),
      );
    }
    connection.onDrain(() => this.#drained());
    connection.onClose((error) => this.#onClosed(error));
    try {
      if (options.authenticator !== undefined) this.#authenticate(options.authenticator);
    } catch (error) {
      // A certificate may be trusted and yet hold what cannot be read.
      this.#refuse(error);
    }
  }

  /** Requests that have come whole and whose handlers have not begun. */
  get queuedRequests(): number {
    return this.#requests.unstarted;
  }

  /** Answers that are there, and wait for those of earlier requests. */
  get queuedResponses(): number {
    return this.#requests.answered;
  }

  /** A request is being handled or waits to be, and will be answered. Those of a muted client do not count: it may have gone. */
  get isBusy(): boolean {
    if (this.#mutes > 0) return this.#running > 0;
    return !this.#ending && (this.#requests.head !== null || this.#held !== null);
  }

  /** Who has to go on with the first log-in; null once it is complete, or where there is none. */
  get loginTurn(): 'client' | 'node' | null {
    if (this.#login === null || this.#login.isComplete) return null;
    return this.#loggingIn ? 'node' : 'client';
  }

  /** It holds memory for a large frame, and it is the client's turn to send more of it. */
  get isMidLargeFrame(): boolean {
    return this.#arrivingBytes > 0 && !this.#paused;
  }

  setClientSoftware(name: string, version: string): void {
    this.clientSoftwareName = name;
    this.clientSoftwareVersion = version;
  }

  whenClosed(run: () => void): () => void {
    if (this.#closed) {
      microtask(run);
      return () => {};
    }
    this.#whenClosed.add(run);
    return () => this.#whenClosed.delete(run);
  }

  /** Starts no request until the returned function is called, as behind a request that is not pipelined. */
  hold(): () => void {
    this.#serialRunning = true;
    return () => {
      this.#serialRunning = false;
      this.#proceed();
    };
  }

  /** Reads and starts nothing until the returned function is called; what has started is answered. */
  mute(): () => void {
    this.#mutes++;
    this.#wasMuted = true;
    return () => {
      this.#mutes--;
      this.#proceed();
    };
  }

  /** Reads and starts nothing any more; ends once what has started is answered. */
  finish(): void {
    if (this.#closing) return;
    this.#closing = true;
    this.#pause();
    this.#dropUnstarted();
    this.#flush();
    this.#endIfDone();
  }

  destroy(): void {
    this.#connection.destroy();
  }

  #authenticate(authenticator: Authenticator): void {
    const opened = authenticator.open(this.#connection, this);
    if (!('receive' in opened)) {
      this.principal = opened;
      return;
    }
    this.#login = opened;
    this.#arriving = this.#shared.loginMemory;
    this.#reader.bound({ maxBytes: opened.maxReceiveBytes, largeBytes: LARGE_LOGIN_BYTES });
  }

  /** Nothing behind the frame is read until it is judged. */
  async #logIn(login: Login, frame: Buffer): Promise<void> {
    this.#loggingIn = true;
    try {
      const { answer, outOfTurn, principal, hasFailed } = await login.receive(frame);
      this.#loggingIn = false;
      if (this.#closed) return;
      if (answer !== null) this.#emit(answer);
      if (outOfTurn !== undefined) this.#emit(this.#dispatcher.refuse(this, frame, outOfTurn));
      if (hasFailed) this.#emit('close');
      if (principal !== undefined) this.#belongTo(principal);
    } catch (error) {
      this.#loggingIn = false;
      if (!this.#closed) this.#refuse(error);
      return;
    }
    this.#flush();
    this.#proceed();
    if (this.#closing) this.#endIfDone();
  }

  #belongTo(principal: Principal): void {
    this.principal = principal;
    this.#arriving = this.#shared.memory;
    this.#reader.bound({ maxBytes: this.#shared.maxRequestBytes, largeBytes: LARGE_FRAME_BYTES });
  }

  #receive(bytes: Uint8Array): void {
    if (this.#closing) return;
    this.#shared.metrics.bytesIn += bytes.length;
    this.#shared.touched(this);
    if (this.#answerWord !== undefined && this.#hasAnswered(bytes)) return;
    if (this.#reader.push(bytes)) return;
    this.#proceed();
    this.#reader.keep();
  }

  /**
   * As a frame's size, letters would mean more than a gigabyte: a client that begins with them does not speak Kafka's
   * protocol.
   */
  #hasAnswered(bytes: Uint8Array): boolean {
    const answer = this.#answerWord?.(String.fromCharCode(...bytes.subarray(0, 4)));
    this.#answerWord = undefined;
    if (answer === undefined) return false;
    this.#closing = true;
    this.#connection.write(Buffer.from(answer));
    this.#connection.end();
    return true;
  }

  /** Reads frames and starts requests as far as the bounds allow; the one place that resumes a paused socket. */
  #proceed(): void {
    if (this.#proceeding || this.#closing || this.#closed) return;
    this.#proceeding = true;
    const endTurn = this.#dispatcher.beginTurn();
    let allRead = false;
    try {
      allRead = this.#readFrames();
      this.#flush();
    } catch (error) {
      this.#refuse(error);
    }
    endTurn?.();
    this.#proceeding = false;
    if (this.#closing) this.#endIfDone();
    else if (allRead && !this.#slowReader) this.#resume();
    else if (!this.#isCalm) this.#pause();
  }

  /**
   * Its client has an answer to read and has sent nothing behind its request, as consumers do. Most never do before they have read
   * it: that is paused only when something comes, since it costs two calls of the system.
   */
  get #isCalm(): boolean {
    return (
      this.#slowReader &&
      this.#requests.head === null &&
      this.#held === null &&
      this.#reader.isEmpty &&
      this.#mutes === 0
    );
  }

  /** False when a bound stopped it. */
  #readFrames(): boolean {
    for (;;) {
      this.#startRequests();
      if (this.#closing || this.#mustWait()) return false;
      let isAllRead: boolean | null;
      try {
        isAllRead = this.#readFrame();
      } catch (error) {
        // What cannot be served ends the connection once the requests before it are answered, as in Kafka.
        if (this.#requests.head === null) throw error;
        return false;
      }
      if (isAllRead !== null) return isAllRead;
    }
  }

  /** Null when there may be more; false when a bound, or what is to come first, stopped it. */
  #readFrame(): boolean | null {
    const frame = this.#held ?? this.#nextFrame();
    if (frame === null) return !this.#largeRefused;
    this.#held = frame;
    const loading = this.#dispatcher.whenLoaded(frame);
    if (loading !== null) {
      void loading.then((isServed) => (isServed ? this.#proceed() : this.finish()));
      return false;
    }
    if (this.#login?.claims(frame)) {
      if (this.#requests.head !== null) return false;
      this.#held = null;
      void this.#logIn(this.#login, frame);
      return false;
    }
    if (!this.#shared.memory.admit(frame.length, this.#mayPass(frame))) {
      this.#shared.memory.wait(this.#retry);
      return false;
    }
    this.#enqueue(frame);
    this.#held = null;
    return null;
  }

  /**
   * Where memory is short, a connection without requests in flight may have a small one all the same, and a Fetch of any
   * length: a follower's completes the Produce that fills the memory, and can name thousands of partitions.
   */
  #mayPass(frame: Buffer): boolean {
    if (this.#requests.head !== null) return false;
    return frame.length <= SMALL_REQUEST_BYTES || int16At(frame, 0) === ApiKey.Fetch;
  }

  #nextFrame(): Buffer | null {
    this.#largeRefused = false;
    const frame = this.#reader.next();
    if (frame !== null) this.#releaseLarge();
    return frame;
  }

  #reserveLarge(bytes: number): boolean {
    if (this.#arriving.reserveArriving(bytes, this)) {
      this.#arrivingBytes += bytes;
      return true;
    }
    this.#largeRefused = true;
    this.#arriving.wait(this.#retry);
    this.#shared.crowded();
    return false;
  }

  #releaseLarge(): void {
    const bytes = this.#arrivingBytes;
    if (bytes === 0) return;
    this.#arrivingBytes = 0;
    this.#arriving.releaseArriving(bytes, this);
  }

  #mustWait(): boolean {
    return (
      this.#slowReader ||
      this.#mutes > 0 ||
      this.#loggingIn ||
      (this.#wasMuted && this.#running > 0 && !this.#serialRunning) ||
      this.#requests.count >= MAX_WAITING_REQUESTS ||
      (this.#requests.count > 0 && this.#requests.bytes >= MAX_WAITING_BYTES)
    );
  }

  #enqueue(frame: Buffer): void {
    let request: ServerRequest;
    try {
      request = this.#dispatcher.accept(this, frame);
    } catch (error) {
      this.#shared.memory.release(frame.length);
      throw error;
    }
    this.#requests.add(request);
  }

  #startRequests(): void {
    for (;;) {
      const request = this.#requests.toStart;
      if (request === null || this.#closing || this.#slowReader || this.#mutes > 0) return;
      const pipelined = request.row.ordering === 'pipelined';
      if (this.#running > 0 && (this.#serialRunning || !pipelined)) return;
      this.#requests.start(request);
      this.#running++;
      this.#serialRunning = !pipelined;
      const outcome = this.#start(request);
      if (outcome !== null) this.#settle(request, outcome);
    }
  }

  #start(request: ServerRequest): Outcome | null {
    try {
      return this.#dispatcher.start(request, this, this.#done);
    } catch (error) {
      if (request === this.#requests.head) throw error;
      // The requests before it are answered first.
      this.#complain(error);
      this.finish();
      return 'close';
    }
  }

  /** A handler's promise has settled: the caller is the loop, not a read. */
  #finishLater(request: ServerRequest, outcome: Outcome): void {
    if (this.#closed) {
      this.#giveBack(outcome);
      return;
    }
    const endTurn = this.#dispatcher.beginTurn(request);
    this.#settle(request, outcome);
    if (this.#closing) {
      this.#flush();
      this.#endIfDone();
    } else if (endTurn === null) this.#proceedTogether();
    else this.#proceed();
    endTurn?.();
  }

  /** Requests whose handlers settle together are answered together. */
  #proceedTogether(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    microtask(() => {
      this.#isDue = false;
      this.#proceed();
    });
  }

  #settle(request: ServerRequest, outcome: Outcome): void {
    request.outcome = outcome;
    this.#running--;
    if (this.#running === 0) this.#serialRunning = false;
    const requests = this.#requests;
    for (let head = requests.head; head !== null && head.outcome !== null && !this.#ending; head = requests.head) {
      requests.takeStarted();
      head.times?.left(head, head === request);
      this.#emit(head.outcome);
      // Its memory may be what the next request has waited for, which is then answered before this returns.
      this.#forget(head);
    }
  }

  #forget(request: ServerRequest): void {
    this.#shared.memory.release(request.frame.length);
    // Its handler is through and kept nothing (see ApiRow); where the client has gone first, it may still be at work.
    if (request.outcome !== null && request.row.ordering === 'pipelined') this.#giveBack(request.frame);
  }

  #emit(outcome: Outcome): void {
    if (outcome === 'drop') return;
    if (outcome === 'close') {
      this.#closing = true;
      this.#ending = true;
      this.#dropUnstarted();
      return;
    }
    if (this.#out.add(outcome)) this.#flush();
  }

  #endIfDone(): void {
    if (this.#requests.head === null || this.#ending) this.#connection.end();
  }

  /** Everything that is ready. */
  #flush(): void {
    if (this.#out.flush()) this.#slowReader = true;
  }

  #giveBack(outcome: Outcome): void {
    if (outcome instanceof Buffer) this.#shared.pool.give(outcome);
  }

  #drained(): void {
    if (!this.#slowReader) return;
    this.#slowReader = false;
    this.#proceed();
  }

  #pause(): void {
    if (this.#paused) return;
    this.#paused = true;
    this.#shared.metrics.pauses++;
    this.#connection.pause();
  }

  #resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    this.#connection.resume();
  }

  /** Bytes that are not the protocol: one line, and the connection ends when earlier answers are out. */
  #refuse(error: unknown): void {
    this.#complain(error);
    this.#closing = true;
    this.#ending = true;
    this.#pause();
    this.#dropUnstarted();
    this.#flush();
    this.#connection.end();
  }

  #complain(error: unknown): void {
    if (error instanceof ProtocolError) this.#shared.metrics.protocolErrors++;
    const where = `${this.connectionId} on listener ${this.listenerName}`;
    this.#shared.logger.warn(`Closing connection ${where}: ${causeText(error)}`);
  }

  #dropUnstarted(): void {
    this.#requests.dropUnstarted((request) => this.#forget(request));
    this.#held = null;
    this.#shared.memory.stopWaiting(this.#retry);
    this.#shared.loginMemory.stopWaiting(this.#retry);
  }

  #onClosed(error: Error | undefined): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#closing = true;
    this.#login?.close();
    if (error !== undefined) this.#shared.logger.debug(`Connection ${this.connectionId} failed: ${causeText(error)}`);
    this.#releaseLarge();
    this.#dropUnstarted();
    for (let request = this.#requests.takeStarted(); request !== null; request = this.#requests.takeStarted()) {
      this.#forget(request);
      if (request.outcome !== null) this.#giveBack(request.outcome);
    }
    const listeners = [...this.#whenClosed];
    this.#whenClosed.clear();
    for (const run of listeners) run();
    this.#shared.closed(this);
  }
}
