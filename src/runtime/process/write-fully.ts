/** Writes to standard output or standard error without Node's streams. */
import { writeSync } from 'node:fs';

const RETRY_MS = 1;
const SLEEPER = new Int32Array(new SharedArrayBuffer(4));

/**
 * Writes all of the data. Waits while the descriptor is full, which can happen if another program made it non-blocking.
 */
export function writeFully(descriptor: number, data: Uint8Array, start = 0, end = data.length): void {
  let at = start;
  while (at < end) {
    try {
      at += writeSync(descriptor, data, at, end - at);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      Atomics.wait(SLEEPER, 0, 0, RETRY_MS);
    }
  }
}
