/**
 * Tracks the records that the application has received and may still be processing. They count as consumed with the
 * next poll or with `done`, not when a loop exits or the consumer closes.
 */
import { partitionKey } from '../offsets.ts';
import type { TopicPartitionState } from './topic-partition-state.ts';

/** The record that one `for await` loop is processing. */
export interface LoopCursor {
  /** The partition of the loop's current record. */
  state: TopicPartitionState | undefined;
  offset: number;
  sinceMs: number;
}

export class DeliveredRecords {
  /**
   * By partition, the first offset delivered since the last committed transaction. Tracked only if `autoCommit` is off.
   */
  readonly unsettled = new Map<TopicPartitionState, number>();
  /** A partition that was revoked with uncommitted records and has been assigned again since. */
  lost: TopicPartitionState | undefined;
  /** The most recently tracked state of each partition. */
  readonly #latest = new Map<string, TopicPartitionState>();
  readonly #isTracked: boolean;
  readonly #polled = new Set<TopicPartitionState>();
  /** The loops that are processing a record. There is at most one, unless loops are nested. */
  readonly #cursors: LoopCursor[] = [];
  /** The longest time that a loop has spent on one record. */
  longestMs = 0;
  /** Whether the program has ever called `done`. */
  isExplicit = false;
  /** Whether a stream is reading, so that delivered records may only be buffered. */
  isStreamed = false;
  /** The number of running transactions that will commit the consumer's offsets, and of running `pipeTo` calls. */
  #retained = 0;
  #onEmpty: (() => void) | undefined;

  constructor(isTracked: boolean) {
    this.#isTracked = isTracked;
  }

  /** Records that `poll` returns the record at `offset` of this partition. */
  addPolled(state: TopicPartitionState, offset: number): void {
    this.#polled.add(state);
    if (this.#isTracked && !this.unsettled.has(state)) this.#track(state, offset);
  }

  /** Records that a loop has received a record. */
  startProcessing(cursor: LoopCursor, state: TopicPartitionState, offset: number, nowMs: number): void {
    cursor.state = state;
    cursor.offset = offset;
    cursor.sinceMs = nowMs;
    this.#cursors.push(cursor);
    if (this.#isTracked && !this.unsettled.has(state)) this.#track(state, offset);
  }

  /**
   * Keeps one entry per partition, however often it is reassigned, because a program without transactions never clears
   * them.
   */
  #track(state: TopicPartitionState, offset: number): void {
    const key = partitionKey(state.topic, state.partition);
    const previous = this.#latest.get(key);
    if (previous !== undefined && this.unsettled.delete(previous)) this.lost = previous;
    this.#latest.set(key, state);
    this.unsettled.set(state, offset);
  }

  /**
   * Records that a transaction has committed everything before `offset`. Later records may have been delivered in the
   * meantime.
   */
  settle(state: TopicPartitionState, offset: number): void {
    if ((state.position?.offset ?? offset) === offset) this.unsettled.delete(state);
    else this.unsettled.set(state, offset);
  }

  /** Marks all received records as consumed. */
  consume(nowMs: number): void {
    for (let cursor = this.#cursors.at(-1); cursor !== undefined; cursor = this.#cursors.at(-1))
      this.#consumeCurrent(cursor, nowMs);
    this.#consumePolled();
  }

  /** Called when a loop requests its next record. The current records of other loops stay unconsumed. */
  consumeFrom(cursor: LoopCursor, nowMs: number): void {
    this.#consumeCurrent(cursor, nowMs);
    this.#consumePolled();
  }

  #consumeCurrent(cursor: LoopCursor, nowMs: number): void {
    const { state } = cursor;
    if (state === undefined) return;
    if (nowMs - cursor.sinceMs > this.longestMs) this.longestMs = nowMs - cursor.sinceMs;
    this.#empty(cursor);
    this.#consumed(state);
  }

  #consumePolled(): void {
    if (this.#polled.size === 0) return;
    for (const state of this.#polled) this.#consumed(state);
    this.#polled.clear();
  }

  /** Marks the partition as consumed up to the first record that a loop is still processing. */
  #consumed(state: TopicPartitionState): void {
    state.consumed = state.position ?? state.consumed;
    // The fast path: a single loop gets here for every record, and no other loop holds one.
    if (this.#cursors.length === 0) return;
    for (const { state: held, offset } of this.#cursors) {
      const isBefore = held === state && state.consumed !== undefined && offset < state.consumed.offset;
      if (isBefore) state.consumed = { offset, leaderEpoch: -1 };
    }
  }

  /** The application has marked the records before `offset` as consumed. */
  done(state: TopicPartitionState, offset: number): void {
    for (const cursor of [...this.#cursors]) if (cursor.state === state && cursor.offset < offset) this.#empty(cursor);
  }

  /** Forgets the delivered records of a partition after a seek. */
  forget(state: TopicPartitionState): void {
    this.#polled.delete(state);
    this.done(state, Number.POSITIVE_INFINITY);
  }

  /** Returns the record at which a loop exited, so that it can be delivered again. */
  takeBack(cursor: LoopCursor): { readonly state: TopicPartitionState; readonly offset: number } | undefined {
    const { state, offset } = cursor;
    if (state === undefined) return undefined;
    this.#empty(cursor);
    return { state, offset };
  }

  /** Makes `close` wait until `release` is called. */
  retain(): void {
    this.#retained++;
  }

  release(): void {
    this.#retained--;
    if (!this.isProcessing) this.#onEmpty?.();
  }

  get isProcessing(): boolean {
    return this.#cursors.length > 0 || this.#retained > 0;
  }

  /** Resolves when no loop, transaction or stream is processing a record. */
  whenEmpty(): Promise<void> {
    if (!this.isProcessing) return Promise.resolve();
    return new Promise((resolve) => {
      this.#onEmpty = resolve;
    });
  }

  #empty(cursor: LoopCursor): void {
    cursor.state = undefined;
    if (this.#cursors[this.#cursors.length - 1] === cursor) this.#cursors.pop();
    else this.#cursors.splice(this.#cursors.indexOf(cursor), 1);
    if (!this.isProcessing) this.#onEmpty?.();
  }
}
