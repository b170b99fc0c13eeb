/**
 * A ring of shared buffers that one thread fills and another consumes, in order. Each chunk has three control words:
 * its state, its length, and a number attached to it. Three more words follow: a flag that stops the filling thread,
 * the errno of a failed write, and a flag that is set once the thread is running.
 */
export const PIECES = 4;
export const FREE = 0;
export const FULL = 1;

const WORDS = 3;
export const STOP_AT = PIECES * WORDS;
export const ERRNO_AT = STOP_AT + 1;
export const RUNS_AT = STOP_AT + 2;
const CONTROL_WORDS = STOP_AT + 3;

export interface SharedPieces {
  readonly descriptor: number;
  readonly pieces: readonly SharedArrayBuffer[];
  readonly control: Int32Array;
}

export function sharedPieces(descriptor: number, pieceBytes: number): SharedPieces {
  return {
    descriptor,
    pieces: Array.from({ length: PIECES }, () => new SharedArrayBuffer(pieceBytes)),
    control: new Int32Array(new SharedArrayBuffer(CONTROL_WORDS * 4)),
  };
}

/** The index of a chunk's state word, which is FREE or FULL. */
export const stateAt = (piece: number): number => piece * WORDS;
export const endAt = (piece: number): number => piece * WORDS + 1;
export const markAt = (piece: number): number => piece * WORDS + 2;

/** Passes the chunk to the other thread. */
export function handOver(control: Int32Array, piece: number, state: number): void {
  Atomics.store(control, stateAt(piece), state);
  Atomics.notify(control, stateAt(piece));
}

/** Blocks the calling thread until the chunk has the given state. */
export function awaitState(control: Int32Array, piece: number, state: number): void {
  const at = stateAt(piece);
  for (let found = Atomics.load(control, at); found !== state; found = Atomics.load(control, at)) {
    Atomics.wait(control, at, found);
  }
}
