/**
 * Cuts one connection's bytes into frames, and reserves their memory. All but small frames are charged from before they
 * get their buffer until they become requests, which have their own account. If memory is short, the intake asks to be called again.
 *
 * A slow upload holds its memory for long, so an application's slow connections have their own holder and queue.
 *
 * Invariant: a frame that waits for its buffer holds no memory.
 */
import { ApiKey } from '../../protocol/apis.ts';
import { int16At } from '../../protocol/batch/batch.ts';
import type { Connection } from '../../runtime/runtime.ts';
import { FrameReader, SMALL_FRAME_BYTES } from '../frame-reader.ts';
import type { Application } from './application.ts';
import type { ConnectionShared } from './connection-shared.ts';
import type { FairMemory, Holder } from './fair-memory.ts';

/** A larger frame does not come from the pool, whose buffers can have twice the size that is asked for. */
export const LARGE_FRAME_BYTES: number = 1024 * 1024;
/** A Fetch of this size lists about 100,000 partitions. */
const MAX_PASSING_FETCH_BYTES = 4 * 1024 * 1024;
/** A connection receives one frame at a time, so this adds less than its socket's buffers take. */
const MAX_PASSING_FRAME_BYTES = 64 * 1024;
/** Each TLS record is a separate read anyway, and a frame usually ends with a record. */
const DIRECT_TLS_BYTES = 1024;

/** While other frames wait for memory, a client that holds some must send this much of its frame within the timeout. */
const MIN_PROGRESS_BYTES = 64 * 1024;
const STALLED_FRAME_TIMEOUT_MS = 10_000;
/** A connection is slow if its latest large frame has taken this long to arrive, from the moment it had its memory. */
const SLOW_FRAME_MS = 1000;

export type Pace = 'unknown' | 'fast' | 'slow';

type Shared = Pick<ConnectionShared, 'maxRequestBytes' | 'memory' | 'pool' | 'clock' | 'crowded'>;

export interface IntakeOwner {
  application(): Application;
  /** Called when memory that was denied may have become available. */
  readonly retry: () => void;
}

export class FrameIntake {
  readonly reader: FrameReader;
  readonly #shared: Shared;
  readonly #owner: IntakeOwner;
  /** A complete frame that has not been taken yet. */
  #held: Buffer | null = null;
  #awaitsMemory = false;
  #pace: Pace = 'unknown';
  /** When the arriving frame got its memory. Null if the frame is exempt from the limit, or complete. */
  #grantedMs: number | null = null;
  /** When a frame last began or made progress, and the bytes received since. */
  #progressMs = 0;
  #bytesSinceProgress = 0;
  /** The account for arriving frames. Unauthenticated clients have a separate one. */
  #arriving: FairMemory;
  /** The reservation of the arriving frame. */
  #holder: Holder | null = null;
  #arrivingBytes = 0;

  constructor(connection: Connection, shared: Shared, owner: IntakeOwner) {
    this.#shared = shared;
    this.#owner = owner;
    this.#arriving = shared.memory.arriving;
    this.reader = new FrameReader({
      maxBytes: shared.maxRequestBytes,
      reserve: (frameBytes, begun) => this.#reserve(frameBytes, begun),
      allocate: (size) => (size > LARGE_FRAME_BYTES ? Buffer.allocUnsafeSlow(size) : shared.pool.take(size)),
      release: (buffer) => shared.pool.give(buffer),
      ...(connection.isEncrypted ? { directBytes: DIRECT_TLS_BYTES } : {}),
    });
  }

  get hasFrame(): boolean {
    return this.#held !== null;
  }

  get isEmpty(): boolean {
    return this.#held === null && this.reader.isEmpty;
  }

  /** Whether the last `peek` found no frame because the arriving one is waiting for memory. */
  get awaitsMemory(): boolean {
    return this.#awaitsMemory;
  }

  get isMidLargeFrame(): boolean {
    return this.#holder !== null && this.#held === null;
  }

  get pace(): Pace {
    return this.#pace;
  }

  /** Called for each read, before its bytes are pushed. */
  noteRead(bytes: number, nowMs: number): void {
    this.#bytesSinceProgress += bytes;
    if (this.isMidLargeFrame && this.#bytesSinceProgress < MIN_PROGRESS_BYTES) return;
    this.#progressMs = nowMs;
    this.#bytesSinceProgress = 0;
  }

  isStalled(nowMs: number): boolean {
    return this.isMidLargeFrame && nowMs - this.#progressMs >= STALLED_FRAME_TIMEOUT_MS;
  }

  /** Whether the arriving frame shows that the connection is slower than was known. */
  hasTurnedSlow(nowMs: number): boolean {
    return this.#pace !== 'slow' && this.#grantedMs !== null && nowMs - this.#grantedMs >= SLOW_FRAME_MS;
  }

  /** Moves the frame's reservation, or its place in the queue, to the application's slow uploads. */
  markSlow(): void {
    const { arriving, slow } = this.#owner.application().holders;
    this.#pace = 'slow';
    if (this.#holder === arriving) this.#holder = arriving.pass(this.#arrivingBytes, slow);
    else if (this.#awaitsMemory) this.#owner.retry();
  }

  /** Applies the limits for a client that has not authenticated. */
  limitToLogin(maxBytes: number): void {
    this.#arriving = this.#shared.memory.logins;
    this.reader.maxBytes = maxBytes;
  }

  limitToRequests(): void {
    this.#arriving = this.#shared.memory.arriving;
    this.reader.maxBytes = this.#shared.maxRequestBytes;
  }

  /** Returns the next complete frame, and the same one again until `take` is called. */
  peek(): Buffer | null {
    if (this.#held !== null) return this.#held;
    this.#awaitsMemory = false;
    const frame = this.reader.next();
    this.#held = frame;
    if (frame !== null && this.#grantedMs !== null) {
      this.#pace = this.#shared.clock.monotonicMs() - this.#grantedMs >= SLOW_FRAME_MS ? 'slow' : 'fast';
      this.#grantedMs = null;
    }
    return frame;
  }

  take(): void {
    this.#held = null;
    this.#bytesSinceProgress = MIN_PROGRESS_BYTES;
    this.releaseLarge();
  }

  /**
   * Charges a frame to the request memory, or returns null if it must wait. An idle connection may always send a small
   * request, or a Fetch of any size. A follower's Fetch completes the Produce requests that fill the memory, and can list
   * thousands of partitions.
   */
  admit(frame: Buffer, isIdle: boolean): Holder | null {
    const { requests } = this.#shared.memory;
    const mayPass = isIdle && (frame.length <= SMALL_FRAME_BYTES || int16At(frame, 0) === ApiKey.Fetch);
    if (!mayPass) return requests.reserve(this.#owner.application().holders.requests, frame.length, this.#owner.retry);
    requests.stopWaiting(this.#owner.retry);
    return requests.reserveExempt(frame.length);
  }

  /** Drops the complete frame and stops waiting for memory. */
  stop(): void {
    this.#held = null;
    this.#shared.memory.requests.stopWaiting(this.#owner.retry);
    this.#arriving.stopWaiting(this.#owner.retry);
  }

  /** Releases the memory of the arriving frame. */
  releaseLarge(): void {
    const holder = this.#holder;
    if (holder === null) return;
    this.#holder = null;
    this.#arriving.release(holder, this.#arrivingBytes);
  }

  #reserve(frameBytes: number, begun: Buffer | null): boolean {
    this.#arrivingBytes = frameBytes;
    if (this.#mayPass(frameBytes, begun)) {
      this.#holder = this.#arriving.reserveExempt(frameBytes);
      return true;
    }
    const { holders } = this.#owner.application();
    const isLogin = this.#arriving === this.#shared.memory.logins;
    const own = isLogin ? holders.logins : this.#pace === 'slow' ? holders.slow : holders.arriving;
    if (begun === null) this.#holder = this.#arriving.tryReserve(own, frameBytes);
    else {
      // While an application's complete requests wait, reading more of its frames gains nothing.
      const mayBorrow = holders.requests.waiting === null;
      this.#holder = this.#arriving.reserve(own, frameBytes, this.#owner.retry, mayBorrow);
      this.#awaitsMemory = this.#holder === null;
      if (this.#holder !== own) this.#shared.crowded();
    }
    if (this.#holder !== null) this.#grantedMs = this.#shared.clock.monotonicMs();
    return this.#holder !== null;
  }

  /** A Fetch does not wait behind the Produce requests that it may have to complete, nor a modest frame behind slow uploads. */
  #mayPass(frameBytes: number, begun: Buffer | null): boolean {
    if (this.#arriving !== this.#shared.memory.arriving) return false;
    const isFetch = begun !== null && int16At(begun, 0) === ApiKey.Fetch;
    return frameBytes <= (isFetch ? MAX_PASSING_FETCH_BYTES : MAX_PASSING_FRAME_BYTES);
  }
}
