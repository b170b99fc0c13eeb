/**
 * The worker thread of a BackgroundWriter. It writes each chunk to the descriptor and releases it, until the process
 * exits.
 */
import { writeSync } from 'node:fs';
import { workerData } from 'node:worker_threads';
import { awaitState, ERRNO_AT, endAt, FREE, FULL, handOver, RUNS_AT, type SharedPieces } from './shared-pieces.ts';

/** The delay before retrying a write to a full pipe. */
const RETRY_MS = 2;
/** EIO, used for a failure that has no errno. */
const UNKNOWN_ERRNO = -5;

const { descriptor, pieces, control } = workerData as SharedPieces;

function write(bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length && Atomics.load(control, ERRNO_AT) === 0; ) {
    try {
      at += writeSync(descriptor, bytes, at, bytes.length - at);
    } catch (error) {
      const { code, errno } = error as NodeJS.ErrnoException;
      if (code === 'EAGAIN') Atomics.wait(control, ERRNO_AT, 0, RETRY_MS);
      else Atomics.store(control, ERRNO_AT, errno ?? UNKNOWN_ERRNO);
    }
  }
}

Atomics.store(control, RUNS_AT, 1);
for (let piece = 0; ; piece = (piece + 1) % pieces.length) {
  awaitState(control, piece, FULL);
  write(new Uint8Array(pieces[piece] as SharedArrayBuffer, 0, control[endAt(piece)]));
  handOver(control, piece, FREE);
}
