/**
 * The timers of a coordinator partition: thousands of sessions that are extended far more often than they expire.
 * Extending a deadline only updates a field. The heap keeps the old time, and the deadline is requeued when that time
 * arrives. A single runtime timer serves all deadlines.
 *
 * While any deadline is running, that timer fires at least once a second. If it fires much too late, the process was
 * suspended (stopped, or the machine slept) and could not receive heartbeats. Every deadline whose delay is less than
 * four times the pause is then extended by the pause.
 */
import { JavaPriorityQueue } from '../base/java/priority-queue.ts';
import type { Clock, TimerHandle, Timers } from '../runtime/runtime.ts';

const WATCH_INTERVAL_MS = 1_000;
/** Ordinary timer lateness, which does not justify a scan of all deadlines. */
const TOLERATED_LATENESS_MS = 50;
/**
 * Lateness that indicates a busy event loop. Timers run before socket reads, so expiry is deferred until pending
 * heartbeats have been read.
 */
const READ_FIRST_MS = 1;
const COMPACT_AT = 64;

export class Deadline {
  /** Called when the deadline expires. */
  run: () => void;
  /** Infinity while the deadline is not running. */
  dueMs = Number.POSITIVE_INFINITY;
  delayMs = 0;
  /** The due time of the deadline's heap entry, or Infinity if it has none. */
  queuedMs = Number.POSITIVE_INFINITY;

  constructor(run: () => void) {
    this.run = run;
  }

  get isRunning(): boolean {
    return this.dueMs !== Number.POSITIVE_INFINITY;
  }
}

interface Entry {
  readonly dueMs: number;
  readonly deadline: Deadline;
}

export class DeadlineQueue {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #inOrder: (expire: () => void) => void;
  /** A binary heap ordered by dueMs. An entry is stale if its deadline was requeued with an earlier time. */
  readonly #heap = new JavaPriorityQueue<Entry>((a, b) => a.dueMs - b.dueMs);
  #running = 0;
  #cancelled = 0;
  #timer: TimerHandle | null = null;
  #wakeAtMs = Number.POSITIVE_INFINITY;
  #closed = false;

  /** `inOrder` may postpone the expiry until the requests that have already arrived are handled. */
  constructor(clock: Clock, timers: Timers, inOrder = (expire: () => void): void => expire()) {
    this.#inOrder = inOrder;
    this.#clock = clock;
    this.#timers = timers;
  }

  /** Starts or reschedules the deadline. */
  schedule(deadline: Deadline, delayMs: number): void {
    if (this.#closed) return;
    if (!deadline.isRunning) this.#running++;
    deadline.delayMs = delayMs;
    deadline.dueMs = this.#clock.monotonicMs() + delayMs;
    if (deadline.dueMs < deadline.queuedMs) this.#queue(deadline);
    this.#arm();
  }

  cancel(deadline: Deadline): void {
    if (!deadline.isRunning) return;
    deadline.dueMs = Number.POSITIVE_INFINITY;
    this.#running--;
    this.#cancelled++;
    if (this.#cancelled > COMPACT_AT && this.#cancelled * 2 > this.#heap.elements.length) this.#compact();
  }

  /** Cancels all deadlines. */
  close(): void {
    this.#closed = true;
    this.#heap.removeIf(() => true);
    this.#timer?.cancel();
    this.#timer = null;
  }

  /** The number of entries, including stale ones. Tests use it to check the memory bound. */
  get queuedCount(): number {
    return this.#heap.elements.length;
  }

  #queue(deadline: Deadline): void {
    deadline.queuedMs = deadline.dueMs;
    this.#heap.add({ dueMs: deadline.dueMs, deadline });
  }

  /** Drops the entries of cancelled deadlines and rebuilds the heap. */
  #compact(): void {
    for (const entry of this.#heap.elements)
      if (!entry.deadline.isRunning) entry.deadline.queuedMs = Number.POSITIVE_INFINITY;
    this.#heap.removeIf(({ dueMs, deadline }) => dueMs !== deadline.queuedMs || !deadline.isRunning);
    this.#cancelled = 0;
  }

  #arm(): void {
    if (this.#running === 0) this.#compact();
    const top = this.#heap.elements[0];
    if (top === undefined) return;
    const now = this.#clock.monotonicMs();
    const wakeAtMs = Math.min(top.dueMs, now + WATCH_INTERVAL_MS);
    // The timer is already set to fire earlier. It will find nothing due and be set again.
    if (this.#timer !== null && this.#wakeAtMs <= wakeAtMs) return;
    this.#timer?.cancel();
    this.#wakeAtMs = wakeAtMs;
    this.#timer = this.#timers.after(Math.max(0, wakeAtMs - now), () => this.#wake(), { unref: true });
  }

  #wake(): void {
    this.#timer = null;
    if (this.#closed) return;
    const now = this.#clock.monotonicMs();
    const pausedMs = now - this.#wakeAtMs;
    if (pausedMs > TOLERATED_LATENESS_MS) this.#extendAll(pausedMs);
    const expire = () => this.#inOrder(() => this.#expire(now));
    if (pausedMs < READ_FIRST_MS) expire();
    else this.#timers.soon(expire);
  }

  #expire(now: number): void {
    if (this.#closed) return;
    this.#runDue(now);
    if (!this.#closed) this.#arm();
  }

  #extendAll(pausedMs: number): void {
    for (const { dueMs, deadline } of this.#heap.elements) {
      if (dueMs === deadline.queuedMs && deadline.isRunning && pausedMs > deadline.delayMs / 4)
        deadline.dueMs += pausedMs;
    }
  }

  #runDue(now: number): void {
    while (this.#heap.elements.length > 0 && (this.#heap.elements[0] as Entry).dueMs <= now) {
      const { dueMs, deadline } = this.#heap.poll() as Entry;
      if (dueMs !== deadline.queuedMs) continue;
      deadline.queuedMs = Number.POSITIVE_INFINITY;
      if (!deadline.isRunning) {
        this.#cancelled = Math.max(0, this.#cancelled - 1);
      } else if (deadline.dueMs > now) {
        this.#queue(deadline);
      } else {
        deadline.dueMs = Number.POSITIVE_INFINITY;
        this.#running--;
        deadline.run();
      }
    }
  }
}
