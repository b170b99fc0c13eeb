/**
 * Makes a node inside this process behave like a process of its own, which can be frozen, blocked and killed. Every event
 * that would run the node's code passes through `deliver`.
 *
 * Invariant: no code of a killed node runs again, and everything that it had opened is closed.
 */
import type { Clock, Runtime, TimerHandle, Timers } from '../../../runtime/runtime.ts';

export class NodeProcess {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly #real: Pick<Runtime, 'clock' | 'timers'>;
  readonly #resources = new Set<() => void>();
  /** Calls to the operating system that have not completed. */
  readonly #calls = new Set<Promise<unknown>>();
  #held: (() => void)[] = [];
  #isDraining = false;
  #isFrozen = false;
  #isDead = false;
  /** On the real clock. */
  #blockedUntilMs = 0;
  /** The time of blocks that ended early, by which the node's clock stays ahead of the real one. */
  #skippedMs = 0;
  #blockTimer: TimerHandle | null = null;
  #afterBlock: (() => void)[] = [];

  constructor(real: Pick<Runtime, 'clock' | 'timers'>) {
    this.#real = real;
    this.clock = {
      nowMs: () => real.clock.nowMs(),
      monotonicMs: () => Math.max(real.clock.monotonicMs(), this.#blockedUntilMs) + this.#skippedMs,
    };
    this.timers = {
      after: (delayMs, run, options) => this.#after(delayMs, run, options),
      soon: (run) => real.timers.soon(() => this.deliver(run)),
    };
  }

  get isDead(): boolean {
    return this.#isDead;
  }

  get isFrozen(): boolean {
    return this.#isFrozen;
  }

  /** Whether the node counts as being inside a slow system call. */
  get isBlocked(): boolean {
    return this.#blockedUntilMs > 0 && this.#blockedUntilMs > this.#real.clock.monotonicMs();
  }

  /** Whether `deliver` would hold an event. */
  get isHolding(): boolean {
    return this.#isFrozen || this.#held.length > 0 || this.isBlocked;
  }

  /** Runs the event now, later in order, or never if the node is dead. */
  deliver(event: () => void): void {
    if (this.#isDead || this.isHolding) this.deliverLater(event);
    else event();
  }

  deliverLater(event: () => void): void {
    if (this.#isDead) return;
    this.#held.push(event);
    this.#drainLater();
  }

  /** Delivers the outcome of a call. `discard` receives a result that arrives after the node has died. */
  outcomeOf<T>(call: Promise<T>, discard: (result: T) => void = () => {}): Promise<T> {
    return new Promise((resolve, reject) => {
      call.then(
        (result) => (this.#isDead ? discard(result) : this.deliver(() => resolve(result))),
        (error: unknown) => this.deliver(() => reject(error)),
      );
    });
  }

  /** Like `outcomeOf`, for a call that must have ended before another process uses the same files. */
  fileCall<T>(call: Promise<T>): Promise<T> {
    this.#calls.add(call);
    return this.outcomeOf(call.finally(() => this.#calls.delete(call)));
  }

  /** Calls `release` when the node dies, unless the returned function was called first. */
  own(release: () => void): () => void {
    if (this.#isDead) release();
    else this.#resources.add(release);
    return () => this.#resources.delete(release);
  }

  /**
   * Lets time pass for the node as if a call had blocked it, without blocking the other nodes or the test. The node's
   * clock jumps, and its events and output wait until the real clock has caught up.
   */
  block(ms: number): void {
    if (ms > 0) this.#blockedUntilMs = this.clock.monotonicMs() - this.#skippedMs + ms;
  }

  /** Ends a block now. The node's clock does not go back. */
  unblock(): void {
    this.#skippedMs += Math.max(0, this.#blockedUntilMs - this.#real.clock.monotonicMs());
    this.#blockedUntilMs = 0;
    this.#endBlock();
  }

  freeze(): void {
    this.#isFrozen = true;
  }

  unfreeze(): void {
    this.#isFrozen = false;
    this.#drainLater();
  }

  /** Must not be called from the node's own code, whose promise callbacks would still run. */
  async kill(): Promise<void> {
    this.#isDead = true;
    this.#held = [];
    this.#afterBlock = [];
    this.#blockTimer?.cancel();
    for (const release of [...this.#resources]) release();
    this.#resources.clear();
    await Promise.allSettled(this.#calls);
  }

  #after(delayMs: number, run: () => void, options?: { readonly unref?: boolean }): TimerHandle {
    let isCancelled = false;
    const fire = (): void => {
      disown();
      this.deliver(() => isCancelled || run());
    };
    let timer: TimerHandle | undefined;
    this.#whenUnblocked(() => {
      if (!isCancelled) timer = this.#real.timers.after(delayMs, fire, options);
    });
    const disown = this.own(() => timer?.cancel());
    return {
      cancel: () => {
        isCancelled = true;
        timer?.cancel();
        disown();
      },
    };
  }

  #whenUnblocked(run: () => void): void {
    if (!this.isBlocked) {
      run();
      return;
    }
    if (this.#isDead) return;
    this.#afterBlock.push(run);
    const leftMs = this.#blockedUntilMs - this.#real.clock.monotonicMs();
    this.#blockTimer ??= this.#real.timers.after(leftMs, () => this.#endBlock());
  }

  #endBlock(): void {
    this.#blockTimer?.cancel();
    this.#blockTimer = null;
    for (const run of this.#afterBlock.splice(0)) this.#whenUnblocked(run);
  }

  /** Each event gets its own callback, so that its promise callbacks run before the next event, as they would have. */
  #drainLater(): void {
    if (this.#isDraining || this.#isFrozen || this.#held.length === 0) return;
    this.#isDraining = true;
    const { timers } = this.#real;
    const next = (): void => {
      if (!this.#isFrozen && !this.isBlocked) this.#held.shift()?.();
    };
    const drain = (): void => {
      for (let count = this.#held.length; count > 0; count--) timers.soon(next);
      timers.soon(() => {
        this.#isDraining = false;
        this.#drainLater();
      });
    };
    this.#whenUnblocked(drain);
  }
}
