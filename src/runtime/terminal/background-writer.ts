/**
 * Writes to a file descriptor from a worker thread, so that the next chunks can be filled while a pipe's reader
 * consumes the current one (see shared-chunks.ts).
 */
import type { Worker as Thread } from 'node:worker_threads';
import { asError } from '../../base/as-error.ts';
import { startThread, systemError } from '../threads/thread.ts';
import {
  awaitState,
  CHUNKS,
  ERRNO_AT,
  endAt,
  FREE,
  FULL,
  handOver,
  RUNS_AT,
  sharedChunks,
  stateAt,
} from './shared-chunks.ts';

export class BackgroundWriter {
  readonly #buffers: readonly Buffer[];
  readonly #control: Int32Array;
  readonly #thread: Thread;
  /** The number of chunks submitted to the thread. */
  #submitted = 0;
  /** The number of chunks known to be written. */
  #written = 0;
  /** The error that ended the thread. */
  #error: Error | undefined;

  constructor(descriptor: number, chunkBytes: number) {
    const shared = sharedChunks(descriptor, chunkBytes);
    this.#buffers = shared.chunks.map((chunk) => Buffer.from(chunk));
    this.#control = shared.control;
    this.#thread = startThread('runtime/terminal/output-worker', shared);
    this.#thread.on('error', (error) => {
      this.#error = asError(error);
    });
    this.#thread.unref();
  }

  /**
   * True once the thread is running. Until then, submitted chunks would only wait, so the caller should write directly.
   */
  get isReady(): boolean {
    return Atomics.load(this.#control, RUNS_AT) === 1;
  }

  /** Returns the next buffer to fill, blocking the calling thread until it is free. */
  chunk(): Buffer {
    const next = this.#submitted % CHUNKS;
    this.#await(next);
    this.#count();
    return this.#buffers[next] as Buffer;
  }

  /** Submits the buffer that `chunk` returned, up to `end`. Throws if an earlier write failed. */
  submit(end: number): void {
    this.#check();
    const chunk = this.#submitted++ % CHUNKS;
    this.#control[endAt(chunk)] = end;
    handOver(this.#control, chunk, FULL);
  }

  /** The number of submitted chunks that have been written. */
  get written(): number {
    this.#check();
    this.#count();
    return this.#written;
  }

  /** Blocks until all submitted chunks are written. */
  drain(): void {
    for (let chunk = this.written; chunk < this.#submitted; chunk++) this.#await(chunk % CHUNKS);
    this.#count();
  }

  /**
   * Counts the written chunks. This must run before a buffer is reused, while a free buffer still implies a written
   * chunk.
   */
  #count(): void {
    while (this.#written < this.#submitted && this.#state(this.#written % CHUNKS) === FREE) this.#written++;
  }

  #state(chunk: number): number {
    return Atomics.load(this.#control, stateAt(chunk));
  }

  #await(chunk: number): void {
    this.#check();
    awaitState(this.#control, chunk, FREE);
    this.#check();
  }

  #check(): void {
    if (this.#error !== undefined) throw this.#error;
    const errno = Atomics.load(this.#control, ERRNO_AT);
    if (errno !== 0) throw systemError(errno, 'write');
  }
}
