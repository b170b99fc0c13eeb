/** Reads named pipes and devices, which support neither positions nor a second pass. */
import { constants, createReadStream, openSync, statSync } from 'node:fs';
import { Socket } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { isMainThread } from 'node:worker_threads';

/**
 * Yields the data until the writer closes the file, or until `signal` aborts. In a worker thread, an abort waits for the
 * pending read.
 */
export async function* readSpecialFile(path: string, signal: AbortSignal): AsyncIterable<Buffer> {
  // A blocking read of an idle pipe would occupy a pool thread and keep the process from exiting on Ctrl-C.
  // A worker thread does not notice when a socket closes a descriptor from openSync. At its exit, it would close that number
  // again, which may by then belong to another thread.
  const stream =
    isMainThread && statSync(path).isFIFO()
      ? new Socket({ fd: openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), readable: true, writable: false })
      : createReadStream(path);
  try {
    yield* addAbortSignal(signal, stream);
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
