/**
 * The poll that all ways of reading share. It handles rebalances and due commits, throws the errors of background work,
 * and waits for data. Only one poll runs at a time.
 */
import { KtsError } from '../../base/kts-error.ts';
import { type Deadline, nextTurn } from '../../runtime/scheduling/deadline.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import type { GroupSubscription } from './group/group-subscription.ts';
import { PollTimes } from './poll-times.ts';
import { Signal } from './signal.ts';
import { WakeupError } from './wakeup-error.ts';

/** How often a waiting poll checks for pending work, such as commits and rebalances. */
export const CHECK_INTERVAL_MS = 1_000;
/** Loop iterations within this interval share one check for pending work. */
const STEP_MS = 10;

export interface PollerOptions {
  readonly cluster: ClusterClient;
  readonly isClosed: () => boolean;
  readonly subscription: () => GroupSubscription | undefined;
  readonly throwFetchFailure: () => void;
  readonly commitIfDue: () => void;
}

export class Poller {
  readonly times: PollTimes;
  /** The first error of background work since the last poll. */
  failure: Error | undefined;
  isPolling = false;
  readonly #options: PollerOptions;
  readonly #signal: Signal;
  #isInterrupted = false;
  /** The time of the last check for pending work, or -Infinity if something has happened since. */
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  /** The last time the consumer yielded to the event loop. */
  #yieldedAtMs = 0;

  constructor(options: PollerOptions) {
    this.#options = options;
    this.times = new PollTimes(options.cluster.runtime.clock);
    this.#signal = new Signal(options.cluster.runtime.timers);
  }

  /** Wakes waiting polls, and makes the next loop iteration check for pending work. */
  readonly wake = (): void => {
    this.#checkedAtMs = Number.NEGATIVE_INFINITY;
    this.#signal.set();
  };

  readonly fail = (error: Error): void => {
    this.failure ??= error;
    this.wake();
  };

  /** Whether no poll is running, and the last one is so recent that a loop iteration needs none. */
  readonly isRecent = (nowMs: number): boolean => !this.isPolling && nowMs - this.#checkedAtMs < STEP_MS;

  /** Makes the running poll, or else the next one, reject with a WakeupError. */
  interrupt(): void {
    this.#isInterrupted = true;
    this.wake();
  }

  /** Polls until `take` returns a value, the timeout expires or the consumer closes. */
  async poll<T>(timeoutMs: number, take: () => T | undefined): Promise<T | undefined> {
    const { cluster, isClosed, subscription, commitIfDue } = this.#options;
    if (this.isPolling) throw new KtsError('another poll of this consumer is still running');
    this.isPolling = true;
    this.times.begin();
    try {
      const deadline = cluster.deadline(timeoutMs);
      await this.#yieldToEventLoop();
      while (!isClosed()) {
        this.#checkedAtMs = cluster.runtime.clock.monotonicMs();
        this.throwFailure();
        this.#throwWakeup();
        await subscription()?.poll();
        this.throwFailure();
        commitIfDue();
        const taken = isClosed() ? undefined : take();
        if (taken !== undefined || deadline.passed) return taken;
        await this.wait(deadline);
      }
      return undefined;
    } finally {
      this.isPolling = false;
      this.times.end();
      subscription()?.polled();
    }
  }

  /** Resolves when something has happened, or the next check is due. */
  wait(deadline: Deadline): Promise<void> {
    return this.#signal.wait(Math.min(deadline.leftMs, CHECK_INTERVAL_MS));
  }

  /** Throws a pending error of background work, once. */
  throwFailure(): void {
    const { failure } = this;
    this.failure = undefined;
    if (failure !== undefined) throw failure;
    this.#options.throwFetchFailure();
  }

  /**
   * Yields to the event loop at intervals. Otherwise, while records are available, an application that never awaits I/O
   * would block heartbeats, commits and responses.
   */
  async #yieldToEventLoop(): Promise<void> {
    const { clock, timers } = this.#options.cluster.runtime;
    if (clock.monotonicMs() - this.#yieldedAtMs < STEP_MS) return;
    await nextTurn(timers);
    this.#yieldedAtMs = clock.monotonicMs();
  }

  #throwWakeup(): void {
    if (!this.#isInterrupted) return;
    this.#isInterrupted = false;
    throw new WakeupError();
  }
}
