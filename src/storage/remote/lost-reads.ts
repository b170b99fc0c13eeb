/** The reads of one log that have found an object missing or corrupt. Each is kept until a read of its offset succeeds. */

/** Later losses are recorded once earlier ones have been repaired. */
const MAX_READS = 16;

export interface LostRead {
  readonly offset: number;
  /** Whether the read fails only with `read_committed`, for lack of a transaction index. */
  readonly readCommitted: boolean;
}

export class LostReads {
  readonly #reads = new Map<string, LostRead>();

  /** `segmentId` is that of the lost object, if it is known. Returns whether the loss is new. */
  add(segmentId: string | undefined, read: LostRead): boolean {
    const key = `${segmentId} ${read.readCommitted}`;
    if (this.#reads.has(key) || this.#reads.size >= MAX_READS) return false;
    this.#reads.set(key, read);
    return true;
  }

  /** Called for a successful read, which says nothing about other offsets. `endOffset` is exclusive. */
  remove(startOffset: number, endOffset: number, readCommitted: boolean): void {
    for (const [key, read] of this.#reads) {
      const isCovered = read.offset >= startOffset && read.offset < endOffset;
      if (isCovered && (readCommitted || !read.readCommitted)) this.#reads.delete(key);
    }
  }

  /** Forgets the reads of deleted records, and returns the others. */
  from(logStartOffset: number): LostRead[] {
    this.remove(0, logStartOffset, true);
    return [...this.#reads.values()];
  }
}
