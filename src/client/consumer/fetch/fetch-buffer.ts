/**
 * Holds fetched data that the reader has not taken yet, in arrival order, and manages its memory. A chunk is the
 * records of one partition from one response. Chunks of a paused partition are copied aside until it is resumed,
 * because a view would keep the whole response in memory.
 */
import { FramePool } from '../../../network/server/frame-pool.ts';
import type { TopicPartitionState } from '../topic-partition-state.ts';
import type { FetchedPartition } from './fetched-partition.ts';

/** The maximum number of responses with unread records. */
const MAX_ANSWERS = 2;

/** How many chunks of a response are unread, and how many may still be in use. */
interface Answer {
  left: number;
  inUse: number;
}

export interface Piece {
  readonly state: TopicPartitionState;
  readonly fetched: FetchedPartition;
}

export class FetchBuffer {
  #pieces: Piece[] = [];
  #unreadAnswers = 0;
  #unreadBytes = 0;
  readonly #aside = new Map<TopicPartitionState, FetchedPartition[]>();
  /**
   * Records that were already copied out of their response. A program may pause once per record, which must not copy
   * them again.
   */
  readonly #copies = new WeakSet<Uint8Array>();
  /** Response buffers, which are reused if the reader calls `recycle`. */
  readonly #frames = new FramePool();
  readonly #answers = new WeakMap<FetchedPartition, Answer>();

  readonly allocate = (bytes: number): Buffer => this.#frames.take(bytes);

  get isEmpty(): boolean {
    return this.#pieces.length === 0;
  }

  /** Whether fetching must pause until the reader has taken some data. */
  isFull(maxBytes: number): boolean {
    return this.#unreadAnswers >= MAX_ANSWERS || this.#unreadBytes > maxBytes;
  }

  /** Adds the chunks of one response. */
  add(answered: readonly Piece[]): void {
    for (const { state, fetched } of answered) if (state.paused) this.putAside(state, fetched);
    const pieces = answered.filter(({ state }) => !state.paused);
    this.#add(pieces, pieces.length);
  }

  #add(pieces: readonly Piece[], inUse: number): void {
    if (pieces.length === 0) return;
    const answer: Answer = { left: pieces.length, inUse };
    this.#unreadAnswers++;
    for (const piece of pieces) {
      this.#pieces.push(piece);
      this.#answers.set(piece.fetched, answer);
      this.#unreadBytes += piece.fetched.records.length;
    }
  }

  take(): Piece | undefined {
    const piece = this.#pieces.shift();
    if (piece !== undefined) this.#stopWaiting(piece);
    return piece;
  }

  /** Sets aside the chunks of all paused partitions in one pass, since there may be thousands. */
  pause(): void {
    const pieces = this.#pieces.filter(({ state }) => state.paused);
    if (pieces.length === 0) return;
    this.#pieces = this.#pieces.filter(({ state }) => !state.paused);
    for (const piece of pieces) {
      this.#stopWaiting(piece);
      this.putAside(piece.state, piece.fetched);
      this.recycle(piece.fetched);
    }
  }

  /** Restores the chunks of resumed partitions. Their copies are never recycled as response buffers. */
  resume(states: readonly TopicPartitionState[]): void {
    const pieces = states.flatMap((state) => {
      const aside = this.#aside.get(state) ?? [];
      this.#aside.delete(state);
      return aside.map((fetched) => ({ state, fetched }));
    });
    this.#add(pieces, Number.POSITIVE_INFINITY);
  }

  /**
   * Keeps a chunk of a paused partition. The chunks are sorted, because the reader returns its partly read chunk last.
   */
  putAside(state: TopicPartitionState, fetched: FetchedPartition): void {
    const records = this.#copies.has(fetched.records) ? fetched.records : Buffer.from(fetched.records);
    this.#copies.add(records);
    const pieces = [...(this.#aside.get(state) ?? []), { ...fetched, records }].sort((a, b) => a.offset - b.offset);
    this.#aside.set(state, pieces);
  }

  keepOnly(isKept: (piece: Piece) => boolean): void {
    for (const [state, [fetched]] of this.#aside) {
      if (fetched !== undefined && !isKept({ state, fetched })) this.#aside.delete(state);
    }
    const pieces = this.#pieces;
    this.#pieces = pieces.filter(isKept);
    if (this.#pieces.length < pieces.length) for (const piece of pieces) if (!isKept(piece)) this.#stopWaiting(piece);
  }

  /** Releases a chunk. Once all chunks of a response are released, its buffer is reused. */
  recycle(fetched: FetchedPartition): void {
    const answer = this.#answers.get(fetched);
    if (answer === undefined || !this.#answers.delete(fetched)) return;
    if (--answer.inUse === 0) this.#frames.give(Buffer.from(fetched.records.buffer as ArrayBuffer));
  }

  #stopWaiting({ fetched }: Piece): void {
    this.#unreadBytes -= fetched.records.length;
    const answer = this.#answers.get(fetched);
    if (answer !== undefined && --answer.left === 0) this.#unreadAnswers--;
  }
}
