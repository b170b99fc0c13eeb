/**
 * Reuses the buffers of remote chunks. With a new buffer for each, garbage collection takes half of a reader's CPU time.
 *
 * Invariant: a buffer is reused only after all of its leases have ended. One whose lease never ends, such as that of a
 * response that is not sent, is left to the garbage collector.
 */

const MAX_SPARE = 4;

interface Usage {
  leases: number;
  /** Counts the chunks that the buffer has held. */
  generation: number;
  readonly onUnused: () => void;
}

const usages = new WeakMap<ArrayBufferLike, Usage>();

/** Keeps the buffers under these views from being reused. */
export class BufferLease {
  readonly #held: { readonly usage: Usage; readonly generation: number }[] = [];
  #hasEnded = false;

  constructor(views: readonly Uint8Array[]) {
    for (const { buffer } of views) {
      const usage = usages.get(buffer);
      if (usage === undefined) continue;
      usage.leases++;
      this.#held.push({ usage, generation: usage.generation });
    }
  }

  /** Whether the views still have their content, which they may lose after `end`. */
  get isIntact(): boolean {
    return this.#held.every(({ usage, generation }) => usage.generation === generation);
  }

  end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    for (const { usage } of this.#held) if (--usage.leases === 0) usage.onUnused();
  }
}

export class ChunkBuffers {
  readonly #size: number;
  readonly #spare = new Set<Buffer>();

  /** Buffers of this size are reused, also for chunks that fill more than half of one. */
  constructor(size: number) {
    this.#size = size;
  }

  /** Returns the size of the buffer that `take` uses for a chunk. */
  allocationFor(size: number): number {
    return 2 * size > this.#size ? this.#size : size;
  }

  /** The caller must lease the buffer. */
  take(size: number): Buffer {
    if (size === this.#size) return this.#takeReusable();
    return this.allocationFor(size) === size ? Buffer.allocUnsafeSlow(size) : this.#takeReusable().subarray(0, size);
  }

  #takeReusable(): Buffer {
    for (const buffer of this.#spare) {
      this.#spare.delete(buffer);
      const usage = usages.get(buffer.buffer) as Usage;
      if (usage.leases > 0) continue;
      usage.generation++;
      return buffer;
    }
    const buffer = Buffer.allocUnsafeSlow(this.#size);
    const onUnused = (): void => void (this.#spare.size < MAX_SPARE && this.#spare.add(buffer));
    usages.set(buffer.buffer, { leases: 0, generation: 0, onUnused });
    return buffer;
  }

  clear(): void {
    this.#spare.clear();
  }
}
