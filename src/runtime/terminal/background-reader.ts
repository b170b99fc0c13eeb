/**
 * Reads a descriptor in a thread of its own, which processes the bytes into pieces. While the reader uses one piece,
 * the thread fills the next ones (see shared-pieces.ts).
 */
import type { Worker as Thread } from 'node:worker_threads';
import { asError } from '../../base/as-error.ts';
import { startThread, systemError } from '../thread.ts';
import { CUT, END, PIECE, type ThreadInput } from './piece-writer.ts';
import { endAt, FREE, handOver, markAt, PIECES, STOP_AT, sharedPieces } from './shared-pieces.ts';

export interface Piece {
  /** Valid until the next piece is requested. */
  readonly bytes: Buffer;
  /** A number that the thread has attached to the piece. */
  readonly mark: number;
}

export interface BackgroundReaderOptions<Settings> {
  readonly descriptor: number;
  readonly pieceBytes: number;
  /** The path of the thread's file below src, without its ending. The file calls `writePieces`. */
  readonly worker: string;
  readonly settings: Settings;
}

/** The pieces that the thread has made, in order. */
export interface Pieces {
  /**
   * Returns undefined at the end. The memory of the previous piece is used again. Throws the error of a failed read.
   */
  next(): Promise<Piece | undefined>;
  /** Stops reading. Everything that was read is still delivered. */
  stop(): void;
  /** Reading was stopped before the end of the input, so that the last piece may be incomplete. */
  readonly isCut: boolean;
  /** Drops all remaining pieces. */
  abandon(): void;
}

export class BackgroundReader<Settings> implements Pieces {
  readonly #buffers: readonly Buffer[];
  readonly #control: Int32Array;
  readonly #thread: Thread;
  /** The number of pieces that were delivered by the thread and not requested yet. */
  #ready = 0;
  #used = 0;
  #holds = false;
  #ended = false;
  #isCut = false;
  #error: Error | undefined;
  #wake: (() => void) | undefined;

  /** Throws when the thread cannot be started. */
  constructor({ descriptor, pieceBytes, worker, settings }: BackgroundReaderOptions<Settings>) {
    const shared: ThreadInput<Settings> = { ...sharedPieces(descriptor, pieceBytes), settings };
    this.#buffers = shared.pieces.map((piece) => Buffer.from(piece));
    this.#control = shared.control;
    this.#thread = startThread(worker, shared);
    this.#thread.on('message', (message: number) => {
      if (message === PIECE) this.#ready++;
      else this.#end(message < END ? systemError(message, 'read') : undefined);
      this.#isCut ||= message === CUT;
      this.#wake?.();
    });
    this.#thread.on('error', (error) => {
      this.#end(asError(error));
      this.#wake?.();
    });
  }

  async next(): Promise<Piece | undefined> {
    this.#release();
    while (this.#ready === 0 && !this.#ended) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    if (this.#ready === 0) {
      if (this.#error !== undefined) throw this.#error;
      return undefined;
    }
    this.#ready--;
    this.#holds = true;
    const at = this.#used % PIECES;
    const [end, mark] = [this.#control[endAt(at)] as number, this.#control[markAt(at)] as number];
    return { bytes: (this.#buffers[at] as Buffer).subarray(0, end), mark };
  }

  #release(): void {
    if (!this.#holds) return;
    this.#holds = false;
    handOver(this.#control, this.#used++ % PIECES, FREE);
  }

  stop(): void {
    Atomics.store(this.#control, STOP_AT, 1);
    Atomics.notify(this.#control, STOP_AT);
  }

  get isCut(): boolean {
    return this.#isCut;
  }

  abandon(): void {
    this.#ready = 0;
    this.#end(undefined);
    this.#wake?.();
    void this.#thread.terminate();
  }

  #end(error: Error | undefined): void {
    this.#ended = true;
    this.#error ??= error;
  }
}
