/**
 * A ring of shared buffers that one thread fills and another consumes, in order. Each chunk has three control words:
 * its state, its length, and a number attached to it. Three more words follow: a flag that stops the filling thread,
 * the errno of a failed write, and a flag that is set once the thread is running.
 */
export const CHUNKS = 4;
export const FREE = 0;
export const FULL = 1;

const WORDS = 3;
export const STOP_AT = CHUNKS * WORDS;
export const ERRNO_AT = STOP_AT + 1;
export const RUNS_AT = STOP_AT + 2;
const CONTROL_WORDS = STOP_AT + 3;

export interface SharedChunks {
  readonly descriptor: number;
  readonly chunks: readonly SharedArrayBuffer[];
  readonly control: Int32Array;
}

export function sharedChunks(descriptor: number, chunkBytes: number): SharedChunks {
  return {
    descriptor,
    chunks: Array.from({ length: CHUNKS }, () => new SharedArrayBuffer(chunkBytes)),
    control: new Int32Array(new SharedArrayBuffer(CONTROL_WORDS * 4)),
  };
}

/** The index of a chunk's state word, which is FREE or FULL. */
export const stateAt = (chunk: number): number => chunk * WORDS;
export const endAt = (chunk: number): number => chunk * WORDS + 1;
export const markAt = (chunk: number): number => chunk * WORDS + 2;

/** Passes the chunk to the other thread. */
export function handOver(control: Int32Array, chunk: number, state: number): void {
  Atomics.store(control, stateAt(chunk), state);
  Atomics.notify(control, stateAt(chunk));
}

/** Blocks the calling thread until the chunk has the given state. */
export function awaitState(control: Int32Array, chunk: number, state: number): void {
  const at = stateAt(chunk);
  for (let found = Atomics.load(control, at); found !== state; found = Atomics.load(control, at)) {
    Atomics.wait(control, at, found);
  }
}
