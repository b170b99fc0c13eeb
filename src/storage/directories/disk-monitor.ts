/**
 * Watches the disk of one log directory. The disk is slow if its writes block the event loop for long, and appends are
 * then written by threads, so that all other partitions are still served. It is stalled while a call in a thread does not
 * return.
 */
import { FramePool } from '../../base/frame-pool.ts';
import type { Logger } from '../../base/logger.ts';
import type { Clock, Timers } from '../../runtime/runtime.ts';

/** A write to the page cache takes about 0.2 ms per megabyte. Linux pauses a throttled writer for at least 10 ms. */
const SLOW_WRITE_MS = 10;
/** A write that only waits for a CPU does not take this long. */
const LONG_WRITE_MS = 100;
/** The disk is slow once slow writes have taken this long in total within one window. */
const STALL_BUDGET_MS = 250;
const WINDOW_MS = 1000;
/** The disk has recovered after this long without a slow write. The time doubles with each relapse. */
const FIRST_RECOVERY_MS = 2000;
const MAX_RECOVERY_MS = 64_000;
/** A disk that becomes slow again within this time has relapsed. */
const RELAPSE_MS = 5 * 60_000;

/** Slow writes that are at most this far apart belong to one slow period. */
const PERIOD_GAP_MS = 10_000;

/** A sync of a large segment is slow on a healthy disk too, so a stop waits this many stall timeouts for one. */
const SYNC_TIMEOUTS = 3;
const STALL_CHECK_MS = 250;
/** Work that cannot wait avoids a disk on which a call has been running for this long. */
const BLOCKED_MS = 1000;

/** The most bytes that may wait for the disk of one log directory, unless a memory budget sets another limit. */
export const MAX_QUEUED_BYTES = 128 * 1024 * 1024;

export class DiskMonitor {
  readonly directory: string;
  isSlow = false;
  /** The monotonic time of the last write that has clearly waited for the disk. */
  lastLongWriteMs: number = Number.NEGATIVE_INFINITY;
  /** The bytes of the appends that threads have not written yet. */
  queuedBytes = 0;
  /** Appends fail beyond this. */
  maxQueuedBytes: number = MAX_QUEUED_BYTES;
  /** The pool for copies of queued appends. It keeps memory only while the disk is slow. */
  #buffers = new FramePool();
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** The start times of the threaded writes in progress, oldest first. */
  readonly #running = new Map<object, number>();
  /** The start times of the flushes and checkpoint writes in progress, oldest first. */
  readonly #syncs = new Map<object, number>();
  #lastWriteEndMs = Number.NEGATIVE_INFINITY;
  #lastSyncEndMs = Number.NEGATIVE_INFINITY;
  #whenCallEnds: PromiseWithResolvers<void> | null = null;
  #whenWritten: PromiseWithResolvers<void> | null = null;
  #windowEndMs = Number.NEGATIVE_INFINITY;
  #stalledMs = 0;
  #lastSlowMs = Number.NEGATIVE_INFINITY;
  #periodStartMs = Number.NEGATIVE_INFINITY;
  /** The last slow write while the disk counted as slow. */
  #periodEndMs = Number.NEGATIVE_INFINITY;
  #recoveredAtMs = Number.NEGATIVE_INFINITY;
  #recoveryMs = FIRST_RECOVERY_MS;

  constructor(clock: Clock, directory: string, logger: Logger) {
    this.#clock = clock;
    this.directory = directory;
    this.#logger = logger;
  }

  /** Records the duration of a write, whether it ran on the event loop or in a thread. */
  recordWrite(tookMs: number): void {
    if (tookMs >= SLOW_WRITE_MS) this.#recordSlowWrite(tookMs);
    else if (this.isSlow) this.#maybeRecover();
  }

  get pausesProducers(): boolean {
    return this.queuedBytes > this.maxQueuedBytes / 8;
  }

  /** The request memory stops producers below this level, so they cannot starve replication. */
  get pausesReplication(): boolean {
    return this.queuedBytes > this.maxQueuedBytes / 2;
  }

  /** Returns a copy of the bytes, which counts as queued until it is released. */
  queueCopy(bytes: Buffer): Buffer {
    this.queuedBytes += bytes.length;
    const copy = this.#buffers.take(bytes.length);
    copy.set(bytes);
    return copy;
  }

  /** No thread may be writing the copies any longer, because their memory is reused. */
  release(copies: readonly Buffer[]): void {
    for (const copy of copies) {
      this.queuedBytes -= copy.length;
      if (this.isSlow) this.#buffers.give(copy);
    }
  }

  threadedWriteStarted(write: object): void {
    this.#running.set(write, this.#clock.monotonicMs());
  }

  threadedWriteEnded(write: object): void {
    this.#running.delete(write);
    this.#lastWriteEndMs = this.#clock.monotonicMs();
    this.#callEnded();
    if (this.#running.size > 0) return;
    this.#whenWritten?.resolve();
    this.#whenWritten = null;
  }

  /** Resolves once no thread is writing. Unlike `UnifiedLog.finishWrites`, it does not block the event loop. */
  async whenWritten(): Promise<void> {
    while (this.#running.size > 0) {
      this.#whenWritten ??= Promise.withResolvers();
      await this.#whenWritten.promise;
    }
  }

  /** Counts the work as a sync in progress until it settles. Its first `expectedMs` do not count as a stall. */
  async watchSync<T>(sync: Promise<T>, expectedMs = 0): Promise<T> {
    this.#syncs.set(sync, this.#clock.monotonicMs() + expectedMs);
    try {
      return await sync;
    } finally {
      this.#syncs.delete(sync);
      this.#lastSyncEndMs = this.#clock.monotonicMs();
      this.#callEnded();
    }
  }

  /** How long threaded writes have been waiting without any of them ending. A disk that works through a queue is only slow. */
  get writeStallMs(): number {
    const [startMs] = this.#running.values();
    return startMs === undefined ? 0 : this.#clock.monotonicMs() - Math.max(startMs, this.#lastWriteEndMs);
  }

  /** How long syncs have been running without any of them ending. Thousands may queue on a healthy disk. */
  get syncStallMs(): number {
    const [startMs] = this.#syncs.values();
    return startMs === undefined ? 0 : this.#clock.monotonicMs() - Math.max(startMs, this.#lastSyncEndMs);
  }

  /** How long the disk has been slow or stalled, or 0. Unlike `isSlow`, it returns to 0 on an idle disk too. */
  get slowForMs(): number {
    const isRecent = this.isSlow && this.#clock.monotonicMs() - this.#periodEndMs <= PERIOD_GAP_MS;
    const stallMs = this.mayBlock ? this.writeStallMs : 0;
    return Math.max(isRecent ? this.#periodEndMs - this.#periodStartMs : 0, stallMs);
  }

  #extendPeriod(nowMs: number): void {
    if (nowMs - this.#periodEndMs > PERIOD_GAP_MS) this.#periodStartMs = nowMs;
    this.#periodEndMs = nowMs;
  }

  /** Whether a call on the event loop, or waiting for this disk's threads, might block indefinitely. */
  get mayBlock(): boolean {
    return Math.max(this.writeStallMs, this.syncStallMs) >= BLOCKED_MS;
  }

  /** Resolves when the next threaded write or sync ends. */
  whenCallEnds(): Promise<void> {
    this.#whenCallEnds ??= Promise.withResolvers();
    return this.#whenCallEnds.promise;
  }

  #callEnded(): void {
    this.#whenCallEnds?.resolve();
    this.#whenCallEnds = null;
  }

  /** Waits for work on this disk. Resolves with false if the disk stalls first. */
  unlessStalled(work: Promise<unknown>, timers: Timers, timeoutMs: number): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (this.writeStallMs >= timeoutMs || this.syncStallMs >= SYNC_TIMEOUTS * timeoutMs) resolve(false);
        else timer = timers.after(STALL_CHECK_MS, check);
      };
      let timer = timers.after(STALL_CHECK_MS, check);
      work.finally(() => timer.cancel()).then(() => resolve(true), reject);
    });
  }

  #recordSlowWrite(tookMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    this.#lastSlowMs = nowMs;
    if (tookMs >= LONG_WRITE_MS) this.lastLongWriteMs = nowMs;
    if (this.isSlow) {
      this.#extendPeriod(nowMs);
      return;
    }
    if (nowMs > this.#windowEndMs) {
      this.#windowEndMs = nowMs + WINDOW_MS;
      this.#stalledMs = 0;
    }
    this.#stalledMs += tookMs;
    if (this.#stalledMs < STALL_BUDGET_MS) return;
    this.isSlow = true;
    this.#extendPeriod(nowMs);
    const hasRelapsed = nowMs - this.#recoveredAtMs < RELAPSE_MS;
    this.#recoveryMs = hasRelapsed ? Math.min(2 * this.#recoveryMs, MAX_RECOVERY_MS) : FIRST_RECOVERY_MS;
    this.#logger.warn(
      `The disk of ${this.directory} is slow: writes blocked the node for ` +
        `${Math.round(this.#stalledMs)} ms. Records are written in the background until it recovers`,
    );
  }

  #maybeRecover(): void {
    const nowMs = this.#clock.monotonicMs();
    const [oldestStartMs = nowMs] = this.#running.values();
    if (nowMs - this.#lastSlowMs < this.#recoveryMs || nowMs - oldestStartMs >= SLOW_WRITE_MS) return;
    this.isSlow = false;
    this.#buffers = new FramePool();
    this.#recoveredAtMs = nowMs;
    this.#logger.info(`The disk of ${this.directory} is no longer slow`);
  }
}
