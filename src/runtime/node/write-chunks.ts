/**
 * Chooses how much a socket is given at once when the bytes must be copied. A chunk stays in memory until the kernel has
 * taken it, and Node keeps the buffers of a TLS socket's largest write until the socket closes.
 *
 * Invariant: at most `ALLOWANCE_BYTES / size` of a thread's sockets have chunks of at least `size`. So a few connections
 * get the large chunks that cost the least CPU time, and each of hundreds holds one TLS record.
 */
import type { Socket } from 'node:net';

const ALLOWANCE_BYTES = 2 * 1024 * 1024;
/** The peer receives one chunk while the next is encrypted. */
const MAX_CHUNK_BYTES = 512 * 1024;
/** The size of a TLS record. */
const MIN_CHUNK_BYTES = 16 * 1024;

/** The open sockets that have needed a chunk size. */
const chunkSizes = new Map<Socket, number>();

/** Returns a power of two, which is the same for the life of the socket. */
export function chunkBytesOf(socket: Socket): number {
  let bytes = chunkSizes.get(socket);
  if (bytes !== undefined) return bytes;
  if (socket.destroyed) return MAX_CHUNK_BYTES;
  const share = 2 ** Math.floor(Math.log2(ALLOWANCE_BYTES / (chunkSizes.size + 1)));
  bytes = Math.min(MAX_CHUNK_BYTES, Math.max(MIN_CHUNK_BYTES, share));
  chunkSizes.set(socket, bytes);
  socket.once('close', () => chunkSizes.delete(socket));
  return bytes;
}

/** Like `socket.write`, but a TLS socket encrypts one chunk at a time. */
export function writeInChunks(socket: Socket, bytes: Uint8Array, written?: () => void): void {
  if (bytes.length <= MIN_CHUNK_BYTES || !('encrypted' in socket)) {
    socket.write(bytes, written);
    return;
  }
  const chunkBytes = chunkBytesOf(socket);
  // The last chunk may be longer, so that the header of a Fetch response does not cause an extra write.
  const lastBytes = chunkBytes + chunkBytes / 8;
  // Otherwise Node would concatenate all queued chunks and encrypt them at once.
  if (bytes.length > lastBytes) Object.assign(socket, { _writev: null });
  let at = 0;
  for (; at + lastBytes < bytes.length; at += chunkBytes) socket.write(bytes.subarray(at, at + chunkBytes));
  socket.write(bytes.subarray(at), written);
}
