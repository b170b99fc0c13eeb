/**
 * Cuts one connection's bytes into frames, and reserves their memory. All but small frames are charged from before they
 * get their buffer until they become requests, which have their own account. If memory is short, the intake asks to be called again.
 */
import { ApiKey } from '../../protocol/apis.ts';
import { int16At } from '../../protocol/batch/batch.ts';
import type { Connection } from '../../runtime/runtime.ts';
import { FrameReader, LARGE_FRAME_BYTES, SMALL_FRAME_BYTES } from '../frame-reader.ts';
import type { ConnectionShared } from './connection-shared.ts';
import type { RequestMemory } from './request-memory.ts';

/** A Fetch of this size lists about 100,000 partitions. */
const MAX_PASSING_FETCH_BYTES = 4 * 1024 * 1024;
/** A connection receives one frame at a time, so this adds less than its socket's buffers take. */
const MAX_PASSING_FRAME_BYTES = 64 * 1024;
/** A larger authentication frame gets memory only as its bytes arrive. */
const LARGE_LOGIN_BYTES = 4 * 1024;
/** Each TLS record is a separate read anyway, and a frame usually ends with a record. */
const DIRECT_TLS_BYTES = 1024;

/** While other frames wait for memory, a client that holds some must send this much of its frame within the timeout. */
const MIN_PROGRESS_BYTES = 64 * 1024;
const STALLED_FRAME_TIMEOUT_MS = 10_000;

type Shared = Pick<ConnectionShared, 'maxRequestBytes' | 'memory' | 'loginMemory' | 'pool' | 'crowded'>;

export class FrameIntake {
  readonly reader: FrameReader;
  readonly #shared: Shared;
  readonly #retry: () => void;
  /** A complete frame that has not been taken yet. */
  #held: Buffer | null = null;
  #awaitsMemory = false;
  /** The memory granted to the arriving frame beyond that of a small frame. */
  #arrivingBytes = 0;
  /** When a frame last began or made progress, and the bytes received since. */
  #progressMs = 0;
  #bytesSinceProgress = 0;
  /** The account that `#arrivingBytes` is charged to. Unauthenticated clients have a separate one. */
  #arriving: RequestMemory;

  /** `retry` is called when memory that was denied may have become available. */
  constructor(connection: Connection, shared: Shared, retry: () => void) {
    this.#shared = shared;
    this.#retry = retry;
    this.#arriving = shared.memory;
    this.reader = new FrameReader({
      maxBytes: shared.maxRequestBytes,
      reserve: (bytes, begun, frameBytes) => this.#reserveLarge(bytes, begun, frameBytes),
      reserveEarly: (bytes) => this.#reserveEarly(bytes),
      allocate: (size) => shared.pool.take(size),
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
    return this.#arrivingBytes > 0 && this.#held === null;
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

  /** Applies the limits for a client that has not authenticated. */
  limitToLogin(maxBytes: number): void {
    this.#arriving = this.#shared.loginMemory;
    this.reader.bound({ maxBytes, largeBytes: LARGE_LOGIN_BYTES });
  }

  limitToRequests(): void {
    this.#arriving = this.#shared.memory;
    this.reader.bound({ maxBytes: this.#shared.maxRequestBytes, largeBytes: LARGE_FRAME_BYTES });
  }

  /** Returns the next complete frame, and the same one again until `take` is called. */
  peek(): Buffer | null {
    if (this.#held !== null) return this.#held;
    this.#awaitsMemory = false;
    const frame = this.reader.next();
    this.#held = frame;
    return frame;
  }

  take(): void {
    this.#held = null;
    this.#bytesSinceProgress = MIN_PROGRESS_BYTES;
    this.releaseLarge();
  }

  /**
   * Charges a frame to the request memory, or returns false if it must wait. When memory is short, an idle connection may
   * still send a small request, or a Fetch of any size. A follower's Fetch completes the Produce requests that fill the
   * memory, and can list thousands of partitions.
   */
  admit(frame: Buffer, isIdle: boolean): boolean {
    const mayPass = isIdle && (frame.length <= SMALL_FRAME_BYTES || int16At(frame, 0) === ApiKey.Fetch);
    if (this.#shared.memory.admit(frame.length, mayPass)) return true;
    this.#shared.memory.wait(this.#retry);
    return false;
  }

  /** Drops the complete frame and stops waiting for memory. */
  stop(): void {
    this.#held = null;
    this.#shared.memory.stopWaiting(this.#retry);
    this.#shared.loginMemory.stopWaiting(this.#retry);
  }

  /** Releases the memory of the arriving frame. */
  releaseLarge(): void {
    const bytes = this.#arrivingBytes;
    if (bytes === 0) return;
    this.#arrivingBytes = 0;
    this.#arriving.releaseArriving(bytes, this);
  }

  #reserveEarly(bytes: number): boolean {
    if (!this.#arriving.reserveEarly(bytes)) return false;
    this.#arrivingBytes += bytes;
    return true;
  }

  /** A Fetch does not wait behind the Produce requests that it may have to complete, nor a modest frame behind slow uploads. */
  #reserveLarge(bytes: number, begun: Buffer, frameBytes: number): boolean {
    const isPassingFetch = int16At(begun, 0) === ApiKey.Fetch && begun.length + bytes <= MAX_PASSING_FETCH_BYTES;
    const mayPass = this.#arriving === this.#shared.memory && (isPassingFetch || frameBytes <= MAX_PASSING_FRAME_BYTES);
    if (this.#arriving.reserveArriving(bytes, this, mayPass)) {
      this.#arrivingBytes += bytes;
      return true;
    }
    this.#awaitsMemory = true;
    this.#arriving.wait(this.#retry);
    this.#shared.crowded();
    return false;
  }
}
