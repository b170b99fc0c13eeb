/**
 * The output buffer of a caller that decompresses one batch after another and keeps none of the results. Allocating a
 * buffer for each batch costs about as much as decompressing it, mostly in garbage collection.
 */

/** A larger buffer is reused only until the garbage collector takes it. */
export const KEPT_SCRATCH_BYTES = 1 << 22;

const EMPTY = Buffer.alloc(0);

export class ScratchBuffer {
  #kept: Buffer = EMPTY;
  /** Without it, a burst of decompression bombs would leave one large buffer each as garbage. */
  #large: WeakRef<Buffer> | null = null;

  /**
   * Returns a buffer that starts with `filled`, which is empty or the start of the previous result. Its length is at
   * least `minBytes`, unless that exceeds `maxBytes`, and at most `maxBytes`. Its other bytes are arbitrary.
   */
  reserve(minBytes: number, maxBytes: number, filled: Uint8Array = EMPTY): Buffer {
    const bytes = Math.min(minBytes, maxBytes);
    if (bytes <= this.#kept.length) return maxBytes < this.#kept.length ? this.#kept.subarray(0, maxBytes) : this.#kept;
    const large = bytes > KEPT_SCRATCH_BYTES ? this.#large?.deref() : undefined;
    if (large !== undefined && bytes <= large.length) {
      if (filled.buffer !== large.buffer) large.set(filled);
      return large.subarray(0, maxBytes);
    }
    // A buffer that is not retained grows in few steps, because each leaves garbage. Its unused pages take no memory.
    const factor = 2 * filled.length > KEPT_SCRATCH_BYTES ? 32 : 2;
    const grown = Buffer.allocUnsafeSlow(Math.min(Math.max(bytes, factor * filled.length), maxBytes));
    grown.set(filled);
    if (grown.length <= KEPT_SCRATCH_BYTES) this.#kept = grown;
    else this.#large = new WeakRef(grown);
    return grown;
  }

  concat(parts: readonly Uint8Array[]): Buffer {
    const bytes = parts.reduce((sum, { length }) => sum + length, 0);
    const joined = this.reserve(bytes, bytes);
    let at = 0;
    for (const part of parts) {
      joined.set(part, at);
      at += part.length;
    }
    return joined;
  }
}
