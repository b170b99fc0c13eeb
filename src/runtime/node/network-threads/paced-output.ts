/**
 * Passes a large write to a network thread a few pieces at a time. As a whole it would not fit in the ring, and would be
 * copied three times on its way.
 *
 * Invariant: calls reach the output in order. A stopped output ends every write at once, so the queue always empties.
 */
import type { FileRange } from '../../runtime.ts';
import type { ThreadOutput } from './thread-output.ts';

export const PIECE_BYTES = 512 * 1024;
/** The thread has the next piece while it writes one. */
const MAX_PIECES = 2;

type Output = Pick<ThreadOutput, 'write' | 'writeParts' | 'bufferedBytes'>;

export class PacedOutput {
  readonly #output: Output;
  /** A step returns false if it must be called again once a piece has been written. */
  readonly #steps: (() => boolean)[] = [];
  #queuedBytes = 0;
  #pieces = 0;

  constructor(output: Output) {
    this.#output = output;
  }

  get bufferedBytes(): number {
    return this.#output.bufferedBytes + this.#queuedBytes;
  }

  write(bytes: Uint8Array, written: (() => void) | undefined): void {
    if (bytes.length > PIECE_BYTES) this.#writeInPieces(bytes, written);
    else this.inTurn(() => this.#output.write(bytes, written), bytes.length);
  }

  writeParts(parts: readonly (Uint8Array | FileRange)[], written: (error?: unknown) => void): void {
    const size = parts.reduce((sum, part) => sum + (part instanceof Uint8Array ? part.length : part.size), 0);
    this.inTurn(() => this.#output.writeParts(parts, written), size);
  }

  /** Calls `run` once the output has all earlier writes. Until then, `size` bytes count as buffered. */
  inTurn(run: () => void, size = 0): void {
    if (this.#steps.length === 0) {
      run();
      return;
    }
    this.#queuedBytes += size;
    this.#steps.push(() => {
      this.#queuedBytes -= size;
      run();
      return true;
    });
  }

  #writeInPieces(bytes: Uint8Array, written: (() => void) | undefined): void {
    let at = 0;
    this.#queuedBytes += bytes.length;
    this.#steps.push(() => {
      while (at < bytes.length && this.#pieces < MAX_PIECES) {
        const piece = bytes.subarray(at, at + PIECE_BYTES);
        at += piece.length;
        this.#writePiece(piece, at === bytes.length ? written : undefined);
      }
      return at === bytes.length;
    });
    this.#continue();
  }

  #writePiece(piece: Uint8Array, written: (() => void) | undefined): void {
    this.#pieces++;
    this.#queuedBytes -= piece.length;
    this.#output.write(piece, () => {
      this.#pieces--;
      this.#continue();
      written?.();
    });
  }

  #continue(): void {
    while (this.#steps[0]?.()) this.#steps.shift();
  }
}
