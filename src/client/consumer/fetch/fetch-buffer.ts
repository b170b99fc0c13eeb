/**
 * Holds fetched data that the reader has not taken yet, in arrival order, and manages its memory. A chunk is the
 * records of one partition from one response. Chunks of a paused partition are copied aside until it is resumed,
 * because a view would keep the whole response in memory.
 */
import { FramePool } from '../../../base/frame-pool.ts';
import type { TopicPartitionState } from '../topic-partition-state.ts';
import type { FetchedPartition } from './fetched-partition.ts';

/** The maximum number of responses with unread records. */
const MAX_RESPONSES = 2;

/** How many chunks of a response are unread, and how many may still be in use. */
interface BufferedResponse {
  left: number;
  inUse: number;
}

export interface Chunk {
  readonly state: TopicPartitionState;
  readonly fetched: FetchedPartition;
}

export class FetchBuffer {
  #chunks: Chunk[] = [];
  #unreadResponses = 0;
  #unreadBytes = 0;
  readonly #aside = new Map<TopicPartitionState, FetchedPartition[]>();
  /**
   * Records that were already copied out of their response. A program may pause once per record, which must not copy
   * them again.
   */
  readonly #copies = new WeakSet<Uint8Array>();
  /** Response buffers, which are reused if the reader calls `recycle`. */
  readonly #frames = new FramePool();
  readonly #responses = new WeakMap<FetchedPartition, BufferedResponse>();

  readonly allocate = (bytes: number): Buffer => this.#frames.take(bytes);

  get isEmpty(): boolean {
    return this.#chunks.length === 0;
  }

  /** Whether fetching must pause until the reader has taken some data. */
  isFull(maxBytes: number): boolean {
    return this.#unreadResponses >= MAX_RESPONSES || this.#unreadBytes > maxBytes;
  }

  /** Adds the chunks of one response. */
  add(received: readonly Chunk[]): void {
    for (const { state, fetched } of received) if (state.paused) this.putAside(state, fetched);
    const chunks = received.filter(({ state }) => !state.paused);
    this.#add(chunks, chunks.length);
  }

  #add(chunks: readonly Chunk[], inUse: number): void {
    if (chunks.length === 0) return;
    const response: BufferedResponse = { left: chunks.length, inUse };
    this.#unreadResponses++;
    for (const chunk of chunks) {
      this.#chunks.push(chunk);
      this.#responses.set(chunk.fetched, response);
      this.#unreadBytes += chunk.fetched.records.length;
    }
  }

  take(): Chunk | undefined {
    const chunk = this.#chunks.shift();
    if (chunk !== undefined) this.#stopWaiting(chunk);
    return chunk;
  }

  /** Sets aside the chunks of all paused partitions in one pass, since there may be thousands. */
  pause(): void {
    const chunks = this.#chunks.filter(({ state }) => state.paused);
    if (chunks.length === 0) return;
    this.#chunks = this.#chunks.filter(({ state }) => !state.paused);
    for (const chunk of chunks) {
      this.#stopWaiting(chunk);
      this.putAside(chunk.state, chunk.fetched);
      this.recycle(chunk.fetched);
    }
  }

  /** Restores the chunks of resumed partitions. Their copies are never recycled as response buffers. */
  resume(states: readonly TopicPartitionState[]): void {
    const chunks = states.flatMap((state) => {
      const aside = this.#aside.get(state) ?? [];
      this.#aside.delete(state);
      return aside.map((fetched) => ({ state, fetched }));
    });
    this.#add(chunks, Number.POSITIVE_INFINITY);
  }

  /**
   * Keeps a chunk of a paused partition. The chunks are sorted, because the reader returns its partly read chunk last.
   */
  putAside(state: TopicPartitionState, fetched: FetchedPartition): void {
    const records = this.#copies.has(fetched.records) ? fetched.records : Buffer.from(fetched.records);
    this.#copies.add(records);
    const chunks = [...(this.#aside.get(state) ?? []), { ...fetched, records }].sort((a, b) => a.offset - b.offset);
    this.#aside.set(state, chunks);
  }

  keepOnly(isKept: (chunk: Chunk) => boolean): void {
    for (const [state, [fetched]] of this.#aside) {
      if (fetched !== undefined && !isKept({ state, fetched })) this.#aside.delete(state);
    }
    const chunks = this.#chunks;
    this.#chunks = chunks.filter(isKept);
    if (this.#chunks.length < chunks.length) for (const chunk of chunks) if (!isKept(chunk)) this.#stopWaiting(chunk);
  }

  /** Releases a chunk. Once all chunks of a response are released, its buffer is reused. */
  recycle(fetched: FetchedPartition): void {
    const response = this.#responses.get(fetched);
    if (response === undefined || !this.#responses.delete(fetched)) return;
    if (--response.inUse === 0) this.#frames.give(Buffer.from(fetched.records.buffer as ArrayBuffer));
  }

  #stopWaiting({ fetched }: Chunk): void {
    this.#unreadBytes -= fetched.records.length;
    const response = this.#responses.get(fetched);
    if (response !== undefined && --response.left === 0) this.#unreadResponses--;
  }
}
