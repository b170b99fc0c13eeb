/**
 * Memory that two threads fill and use in turns, piece by piece and in order. Each piece has three control words: its
 * owner, its number of bytes, and a number that was handed over with it. Behind them are three more words: one stops
 * the filling thread, one holds the errno of a failed write, and one is set once the thread runs.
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

/** The state of a piece: FREE or FULL. */
export const stateAt = (piece: number): number => piece * WORDS;
export const endAt = (piece: number): number => piece * WORDS + 1;
export const markAt = (piece: number): number => piece * WORDS + 2;

/** Gives the piece to the other thread. */
export function handOver(control: Int32Array, piece: number, state: number): void {
  Atomics.store(control, stateAt(piece), state);
  Atomics.notify(control, stateAt(piece));
}

/** Blocks the calling thread until the piece has this state. */
export function awaitState(control: Int32Array, piece: number, state: number): void {
  const at = stateAt(piece);
  for (let found = Atomics.load(control, at); found !== state; found = Atomics.load(control, at)) {
    Atomics.wait(control, at, found);
  }
}
