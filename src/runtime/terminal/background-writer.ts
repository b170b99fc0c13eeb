/**
 * Writes to a descriptor from a thread of its own: while a pipe's reader takes one piece, the next ones are filled (see
 * shared-pieces.ts).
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
  /** The number of pieces handed over. */
  #given = 0;
  /** The number of pieces that are known to be written. */
  #written = 0;
  /** The error that has ended the thread. */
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

  /** True once the thread runs. Until then pieces only wait, and the caller should write by itself. */
  get isReady(): boolean {
    return Atomics.load(this.#control, RUNS_AT) === 1;
  }

  /** The memory to fill next. Blocks the calling thread until it is free. */
  piece(): Buffer {
    const next = this.#given % PIECES;
    this.#await(next);
    this.#count();
    return this.#buffers[next] as Buffer;
  }

  /** Hands over the memory that `piece` returned, up to `end`. Throws the error of an earlier write. */
  give(end: number): void {
    this.#check();
    const piece = this.#given++ % PIECES;
    this.#control[endAt(piece)] = end;
    handOver(this.#control, piece, FULL);
  }

  /** How many of the pieces handed over are written. */
  get written(): number {
    this.#check();
    this.#count();
    return this.#written;
  }

  /** Blocks until everything handed over is written. */
  drain(): void {
    for (let piece = this.written; piece < this.#given; piece++) this.#await(piece % PIECES);
    this.#count();
  }

  /** Counts a piece before its memory is used again, so that free memory means a written piece. */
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
