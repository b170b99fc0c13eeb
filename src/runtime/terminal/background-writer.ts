/**
 * Writes to a file descriptor from a worker thread, so that the next chunks can be filled while a pipe's reader
 * consumes the current one (see shared-chunks.ts).
 */
import type { Worker as Thread } from 'node:worker_threads';
import { asError } from '../../base/as-error.ts';
import { startThread, systemError } from '../thread.ts';
import {
  awaitState,
  ERRNO_AT,
  endAt,
  FREE,
  FULL,
  handOver,
  PIECES,
  RUNS_AT,
  sharedPieces,
  stateAt,
} from './shared-pieces.ts';

export class BackgroundWriter {
  readonly #buffers: readonly Buffer[];
  readonly #control: Int32Array;
  readonly #thread: Thread;
  /** The number of chunks submitted to the thread. */
  #given = 0;
  /** The number of chunks known to be written. */
  #written = 0;
  /** The error that ended the thread. */
  #error: Error | undefined;

  constructor(descriptor: number, pieceBytes: number) {
    const shared = sharedPieces(descriptor, pieceBytes);
    this.#buffers = shared.pieces.map((piece) => Buffer.from(piece));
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
  piece(): Buffer {
    const next = this.#given % PIECES;
    this.#await(next);
    this.#count();
    return this.#buffers[next] as Buffer;
  }

  /** Submits the buffer that `chunk` returned, up to `end`. Throws if an earlier write failed. */
  give(end: number): void {
    this.#check();
    const piece = this.#given++ % PIECES;
    this.#control[endAt(piece)] = end;
    handOver(this.#control, piece, FULL);
  }

  /** The number of submitted chunks that have been written. */
  get written(): number {
    this.#check();
    this.#count();
    return this.#written;
  }

  /** Blocks until all submitted chunks are written. */
  drain(): void {
    for (let piece = this.written; piece < this.#given; piece++) this.#await(piece % PIECES);
    this.#count();
  }

  /**
   * Counts the written chunks. This must run before a buffer is reused, while a free buffer still implies a written
   * chunk.
   */
  #count(): void {
    while (this.#written < this.#given && this.#state(this.#written % PIECES) === FREE) this.#written++;
  }

  #state(piece: number): number {
    return Atomics.load(this.#control, stateAt(piece));
  }

  #await(piece: number): void {
    this.#check();
    awaitState(this.#control, piece, FREE);
    this.#check();
  }

  #check(): void {
    if (this.#error !== undefined) throw this.#error;
    const errno = Atomics.load(this.#control, ERRNO_AT);
    if (errno !== 0) throw systemError(errno, 'write');
  }
}
