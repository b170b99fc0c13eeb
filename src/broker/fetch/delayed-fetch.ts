/**
 * A fetch that waits for more records (Kafka's DelayedFetch). Its partitions wake it, it tries again after pending
 * events have run, and it completes once there is enough data, a partition's state has changed, or it times out.
 *
 * A delayed fetch holds no record bytes, since each attempt reads only positions. It always unregisters from all of its
 * partitions when it ends.
 */
import type { SmallSet } from '../../base/small-set.ts';
import type { ChargedRequest } from '../../network/quotas/charged-work.ts';
import type { TimerHandle, Timers } from '../../runtime/runtime.ts';

/** A fetch waits at least this long for the disk, because a short `maxWaitMs` is meant for records that do not exist yet. */
export const MIN_PREFETCH_WAIT_MS = 100;

/** An event source that wakes delayed fetches, such as a partition or its appends. */
export interface Wakeable {
  readonly waiters: SmallSet<Waiter>;
}

/** A delayed fetch, or the entry of a fetch session that represents one. */
export interface Waiter {
  wake(source: Wakeable): void;
  /** Whether a fetch is waiting for this source now. */
  isWaitingFor(source: Wakeable): boolean;
}

export interface DelayedFetchOptions {
  readonly timers: Timers;
  /** Charged only for the attempt that ends the fetch, because other clients' appends cause the earlier attempts. */
  readonly context: ChargedRequest;
  readonly maxWaitMs: number;
  readonly sources: readonly Wakeable[];
  /** Tries to complete the fetch and returns true on success. With `final`, it completes with whatever is available. */
  readonly attempt: (final: boolean) => boolean;
}

export class DelayedFetch implements Waiter {
  readonly #options: DelayedFetchOptions;
  readonly #timer: TimerHandle;
  #scheduled = false;
  #ended = false;

  constructor(options: DelayedFetchOptions) {
    this.#options = options;
    for (const source of options.sources) source.waiters.add(this);
    this.#timer = options.timers.after(options.maxWaitMs, () => this.#attempt(true), { unref: true });
  }

  /** Called when a partition has changed. Several calls in one event-loop turn cause a single attempt. */
  wake(): void {
    if (this.#scheduled || this.#ended) return;
    this.#scheduled = true;
    this.#options.timers.soon(() => {
      this.#scheduled = false;
      this.#attempt(false);
    });
  }

  isWaitingFor(): boolean {
    return true;
  }

  /** Completes the fetch with whatever is available, after pending events have run. */
  forceComplete(): void {
    if (this.#ended) return;
    this.#options.timers.soon(() => this.#attempt(true));
  }

  /** Ends the fetch without a response, for example because the client's connection has closed. */
  drop(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#timer.cancel();
    for (const source of this.#options.sources) source.waiters.delete(this);
  }

  #attempt(final: boolean): void {
    if (this.#ended) return;
    const endTurn = this.#options.context.beginTurn?.();
    try {
      if (this.#options.attempt(final) || final) this.drop();
    } finally {
      endTurn?.(this.#ended);
    }
  }
}

export function wakeAll(source: Wakeable): void {
  for (const waiter of source.waiters) waiter.wake(source);
}

export function waitingFetches(source: Wakeable): number {
  let count = 0;
  for (const waiter of source.waiters) if (waiter.isWaitingFor(source)) count++;
  return count;
}
