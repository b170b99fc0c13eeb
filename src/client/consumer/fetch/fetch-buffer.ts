/**
 * What the leaders have sent and the reader has not taken yet, in the order in which it came, and the memory of it. A piece is
 * the records of one partition out of one answer. Those of a paused partition lie aside, in memory of their own, since
 * a view of them would keep the whole answer, and come back when it is resumed.
 */
import { FramePool } from '../../../network/server/frame-pool.ts';
import type { TopicPartitionState } from '../topic-partition-state.ts';
import type { FetchedPartition } from './fetched-partition.ts';

/** The most answers whose records have not been read yet. */
const MAX_ANSWERS = 2;

/** How many pieces of an answer are unread, and how many may still be in use. */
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
  /** The records that have been copied out of their answer: a program may pause for each of them. */
  readonly #copies = new WeakSet<Uint8Array>();
  /** The memory of answers whose reader calls `recycle`. */
  readonly #frames = new FramePool();
  readonly #answers = new WeakMap<FetchedPartition, Answer>();

  readonly allocate = (bytes: number): Buffer => this.#frames.take(bytes);

  get isEmpty(): boolean {
    return this.#pieces.length === 0;
  }

  /** Nothing more is to be fetched until the reader has taken some of it. */
  isFull(maxBytes: number): boolean {
    return this.#unreadAnswers >= MAX_ANSWERS || this.#unreadBytes > maxBytes;
  }

  /** Adds the pieces of one answer. */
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

  /** Partitions were paused, of which there may be thousands. */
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

  /** These partitions were resumed. Memory of their own does not become that of an answer. */
  resume(states: readonly TopicPartitionState[]): void {
    const pieces = states.flatMap((state) => {
      const aside = this.#aside.get(state) ?? [];
      this.#aside.delete(state);
      return aside.map((fetched) => ({ state, fetched }));
    });
    this.#add(pieces, Number.POSITIVE_INFINITY);
  }

  /** Keeps a piece of a paused partition. The reader gives back what it has begun, which comes before the others. */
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

  /** The piece's bytes are no longer needed: their memory will hold a later answer. */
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
