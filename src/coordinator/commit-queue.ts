/**
 * Operations that a partition's coordinator has appended but the high watermark has not yet passed, oldest first, with
 * the responses waiting for them. A response that waits too long fails with REQUEST_TIMED_OUT, although its records may
 * still be committed.
 *
 * Invariant: commits take effect in log order, regardless of the order in which they are reported.
 */
import { assert } from '../base/assert.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import type { Clock } from '../runtime/runtime.ts';
import { Deadline, type DeadlineQueue } from './deadlines.ts';

/** Called with null once the records are committed. */
export type Settle = (error: KafkaError | null) => void;

/** The maximum number of waiting responses. Further operations are rejected, which bounds memory. */
const MAX_WAITING = 50_000;

interface Waiter {
  readonly dueMs: number;
  /** Null once the response has been sent. */
  settle: Settle | null;
}

export interface Append {
  readonly lastOffset: number;
  isCommitted: boolean;
  readonly waiters: Waiter[];
}

export class CommitQueue {
  readonly #clock: Clock;
  readonly #deadlines: DeadlineQueue;
  readonly #commit: (lastOffset: number) => void;
  #appends: Append[] = [];
  #waiting = 0;
  readonly #overdue = new Deadline(() => this.#failOverdue());

  /** `commit` advances the state before the waiting responses are completed. */
  constructor(clock: Clock, deadlines: DeadlineQueue, commit: (lastOffset: number) => void) {
    this.#clock = clock;
    this.#deadlines = deadlines;
    this.#commit = commit;
  }

  get isFull(): boolean {
    return this.#waiting >= MAX_WAITING;
  }

  get isEmpty(): boolean {
    return this.#appends.length === 0;
  }

  add(lastOffset: number): Append {
    const before = this.#appends.at(-1);
    assert(before === undefined || before.lastOffset < lastOffset, `offset ${lastOffset} is appended twice`);
    const append: Append = { lastOffset, isCommitted: false, waiters: [] };
    this.#appends.push(append);
    return append;
  }

  /** Calls `settle` once everything appended so far is committed, which may be immediately. */
  wait(timeoutMs: number, settle: Settle): void {
    const last = this.#appends.at(-1);
    if (last === undefined) {
      settle(null);
      return;
    }
    last.waiters.push({ dueMs: this.#clock.monotonicMs() + timeoutMs, settle });
    this.#waiting++;
    if (!this.#overdue.isRunning) this.#deadlines.schedule(this.#overdue, timeoutMs);
  }

  committed(append: Append): void {
    append.isCommitted = true;
    while (this.#appends[0]?.isCommitted === true) {
      const { lastOffset, waiters } = this.#appends.shift() as Append;
      this.#commit(lastOffset);
      for (const waiter of waiters) this.#settle(waiter, null);
    }
    if (this.isEmpty) this.#deadlines.cancel(this.#overdue);
  }

  /** Fails all waiting operations, which this leader can no longer commit. */
  fail(error: () => KafkaError): void {
    const appends = this.#appends;
    this.#appends = [];
    for (const { waiters } of appends) for (const waiter of waiters) this.#settle(waiter, error());
  }

  #settle(waiter: Waiter, error: KafkaError | null): void {
    const { settle } = waiter;
    if (settle === null) return;
    waiter.settle = null;
    this.#waiting--;
    settle(error);
  }

  #failOverdue(): void {
    const now = this.#clock.monotonicMs();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { waiters } of [...this.#appends]) {
      for (const waiter of waiters) {
        if (waiter.settle === null) continue;
        if (waiter.dueMs > now) nextMs = Math.min(nextMs, waiter.dueMs);
        else this.#settle(waiter, new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'The commit timed out.'));
      }
    }
    if (nextMs < Number.POSITIVE_INFINITY) this.#deadlines.schedule(this.#overdue, nextMs - now);
  }
}
