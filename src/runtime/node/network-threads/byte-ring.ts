/**
 * Shared memory through which one thread passes bytes to another. The reader takes them in the order in which they were
 * put, and then releases them.
 */
import { copyInto } from '../../../base/copy-bytes.ts';

/** A power of two, so that positions stay correct when the 32-bit counters wrap. */
export const RING_BYTES = 4 * 1024 * 1024;

/** Bytes in the ring, as `length * RING_BYTES + position`, or bytes that are copied with their message. */
export type Payload = number | Uint8Array;

export function newRingMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(RING_BYTES + Int32Array.BYTES_PER_ELEMENT);
}

export class ByteRing {
  /** The number of bytes that the writer has put or skipped. */
  end = 0;
  readonly #bytes: Buffer;
  /** The value of `end` up to which the reader has released the bytes. */
  readonly #released: Int32Array;
  /** The bytes that were skipped when the ring last started over. They count as free until the reader passes them. */
  #restart: { readonly from: number; readonly to: number } | null = null;

  constructor(memory: SharedArrayBuffer) {
    this.#bytes = Buffer.from(memory, 0, RING_BYTES);
    this.#released = new Int32Array(memory, RING_BYTES, 1);
  }

  /** Returns null if there is no room. */
  put(bytes: Uint8Array): number | null {
    const released = Atomics.load(this.#released, 0);
    if (released === this.end) {
      // An empty ring starts over, so that a reader that keeps up uses only memory that is in the processor's cache.
      this.end = (this.end + RING_BYTES - 1) & -RING_BYTES;
      this.#restart = { from: released, to: this.end };
    }
    if (!this.#hasRoom(bytes.length, released)) return null;
    const start = (this.end + this.#skippedFor(bytes.length)) | 0;
    const position = start & (RING_BYTES - 1);
    copyInto(this.#bytes, position, bytes);
    this.end = (start + bytes.length) | 0;
    return bytes.length * RING_BYTES + position;
  }

  /** Blocks until there is room, which requires that the reader has been told about all earlier bytes. */
  waitForRoom(length: number): void {
    for (;;) {
      const released = Atomics.load(this.#released, 0);
      if (this.#hasRoom(length, released)) return;
      Atomics.wait(this.#released, 0, released);
    }
  }

  /** The view is valid until the bytes are released. */
  view(payload: Payload): Buffer {
    if (typeof payload !== 'number') return Buffer.from(payload.buffer, payload.byteOffset, payload.length);
    const position = payload % RING_BYTES;
    return this.#bytes.subarray(position, position + lengthOf(payload));
  }

  release(end: number): void {
    if (Atomics.exchange(this.#released, 0, end) !== end) Atomics.notify(this.#released, 0);
  }

  #hasRoom(length: number, released: number): boolean {
    if (released !== this.#restart?.from) this.#restart = null;
    const start = this.#restart?.to ?? released;
    return ((this.end - start) | 0) + this.#skippedFor(length) + length <= RING_BYTES;
  }

  /** Bytes are never split at the end of the ring. */
  #skippedFor(length: number): number {
    const left = RING_BYTES - (this.end & (RING_BYTES - 1));
    return length > left ? left : 0;
  }
}

function lengthOf(payload: number): number {
  return Math.floor(payload / RING_BYTES);
}

/** Returns one payload for both, or null if the second does not directly follow the first in the ring. */
export function joined(first: Payload, second: number): number | null {
  if (typeof first !== 'number' || (first % RING_BYTES) + lengthOf(first) !== second % RING_BYTES) return null;
  return first + lengthOf(second) * RING_BYTES;
}

/** Copies a view of the ring into memory of its own. */
export function ownCopy(view: Buffer): Buffer {
  const copy = Buffer.allocUnsafe(view.length);
  copyInto(copy, 0, view);
  return copy;
}
