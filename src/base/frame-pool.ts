/**
 * Reuses the buffers of all but the smallest request and response frames. Allocating a megabyte costs page faults and
 * sometimes a full garbage collection (measured at a quarter of the CPU time of a large Produce). Sizes are powers of
 * two so that buffers can be reused, and the total retained is bounded.
 */
const SMALLEST = 4 * 1024;
/** A frame up to this size is not pooled, and need not be returned. */
export const MAX_UNPOOLED_BYTES: number = SMALLEST / 2;
/** The largest pooled buffer, and by default also the most that a pool keeps. */
export const LARGEST = 16 * 1024 * 1024;

/** The owner is marked on the buffer itself, because a WeakSet lookup would cost more than everything else here. */
type PooledMemory = ArrayBufferLike & { lentBy?: FramePool | null };

interface FreeList {
  readonly buffers: PooledMemory[];
  /** The smallest length of the list since idle buffers were last freed. */
  idle: number;
}

export class FramePool {
  readonly #keepBytes: number;
  readonly #free = new Map<number, FreeList>();
  #keptBytes = 0;
  #rejectedBytes = 0;

  constructor(keepBytes = LARGEST) {
    this.#keepBytes = keepBytes;
  }

  get keptBytes(): number {
    return this.#keptBytes;
  }

  /** Returns exactly `size` bytes, uninitialised. */
  take(size: number): Buffer {
    if (size <= MAX_UNPOOLED_BYTES) return Buffer.allocUnsafe(size);
    if (size > LARGEST) return Buffer.allocUnsafeSlow(size);
    const capacity = size <= SMALLEST ? SMALLEST : 1 << (32 - Math.clz32(size - 1));
    const free = this.#free.get(capacity);
    let memory = free?.buffers.pop();
    if (free !== undefined) free.idle = Math.min(free.idle, free.buffers.length);
    if (memory === undefined) memory = Buffer.allocUnsafeSlow(capacity).buffer as PooledMemory;
    else this.#keptBytes -= capacity;
    memory.lentBy = this;
    return Buffer.from(memory, 0, size);
  }

  /**
   * Returns a frame to the pool; the caller must not use it afterwards. Ignores a frame that did not come from `take`,
   * is only a view of one, or was already returned.
   */
  give(frame: Buffer): void {
    if (frame.length <= MAX_UNPOOLED_BYTES) return;
    const memory: PooledMemory = frame.buffer;
    if (frame.byteOffset !== 0 || memory.lentBy !== this) return;
    memory.lentBy = null;
    const capacity = memory.byteLength;
    if (this.#keptBytes + capacity > this.#keepBytes) {
      this.#reject(capacity);
      return;
    }
    const free = this.#free.get(capacity);
    if (free === undefined) this.#free.set(capacity, { buffers: [memory], idle: 0 });
    else free.buffers.push(memory);
    this.#keptBytes += capacity;
  }

  /**
   * Counts a buffer that did not fit. After `keepBytes` of those, frees the buffers that were not needed in that time,
   * which would otherwise fill the pool for good after a load has changed.
   */
  #reject(capacity: number): void {
    this.#rejectedBytes += capacity;
    if (this.#rejectedBytes < this.#keepBytes) return;
    this.#rejectedBytes = 0;
    for (const [size, free] of this.#free) {
      free.buffers.length -= free.idle;
      this.#keptBytes -= size * free.idle;
      free.idle = free.buffers.length;
    }
  }
}
