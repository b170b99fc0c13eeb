/**
 * Appends the batches of wide Produce requests in slices, between which the event loop serves other clients. The
 * batches wait by partition and not by request, so those of all requests for a partition share one write.
 *
 * Invariant: a partition's batches are appended in the order of their arrival. A request that appends directly must
 * therefore call `flush` first.
 */

import type { Runtime } from '../../runtime/runtime.ts';
import { fairSliceMs } from '../../runtime/scheduling/time-slicer.ts';
import type { WriteMode } from '../../storage/log/log-writer.ts';
import type { Partition } from '../partition/partition.ts';
import type { PendingAppend } from './produce-partition.ts';

const MIN_SLICE_MS = 0.5;
/** Also bounds a slice in a simulation, where computing takes no time. */
const MAX_SLICE_PARTITIONS = 512;
/** The approximate memory that a waiting batch needs beside its records. */
const BATCH_OVERHEAD_BYTES = 256;

/** One partition's batch of a request. Its methods must not throw. */
export interface WaitingBatch {
  readonly bytes: number;
  /** Returns null if the batch's response is final. */
  append(partition: Partition, mode: WriteMode): PendingAppend | null;
  /** Called after the partition's write, with the result of `append` and the batch's share of the time. */
  written(pending: PendingAppend | null, busyMs: number): void;
}

export class AppendBacklog {
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  /** The requests of a closed connection no longer count against the request memory, so the backlog has its own limit. */
  readonly #maxBytes: number;
  /** Ordered by the arrival of each partition's oldest batch. */
  readonly #waiting = new Map<Partition, WaitingBatch[]>();
  #bytes = 0;
  #isClosed = false;
  /** When the next slice was scheduled, or null if none is. */
  #scheduledMs: number | null = null;
  #lastWaitMs = 0;

  constructor(runtime: Pick<Runtime, 'clock' | 'timers'>, maxBytes: number) {
    this.#maxBytes = maxBytes;
    this.#runtime = runtime;
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  get acceptsBatches(): boolean {
    return !this.#isClosed && this.#bytes < this.#maxBytes;
  }

  add(partition: Partition, batch: WaitingBatch): void {
    const batches = this.#waiting.get(partition);
    if (batches === undefined) this.#waiting.set(partition, [batch]);
    else batches.push(batch);
    this.#bytes += batch.bytes + BATCH_OVERHEAD_BYTES;
    this.#schedule();
  }

  /** Appends the partition's waiting batches now. */
  flush(partition: Partition): void {
    const batches = this.#waiting.get(partition);
    if (batches !== undefined) this.#write(partition, batches, this.#runtime.clock.monotonicMs());
  }

  flushAll(): void {
    for (const partition of this.#waiting.keys()) this.flush(partition);
  }

  /** Appends all waiting batches before the broker gives up its partitions, because no client retries an acks=0 batch. */
  close(): void {
    this.#isClosed = true;
    this.flushAll();
  }

  #schedule(): void {
    if (this.#scheduledMs !== null) return;
    this.#scheduledMs = this.#runtime.clock.monotonicMs();
    this.#runtime.timers.soon(this.#runSlice);
  }

  readonly #runSlice = (): void => {
    let nowMs = this.#runtime.clock.monotonicMs();
    const waitedMs = nowMs - (this.#scheduledMs as number);
    // One long turn is usually a wide request being read, after which other clients should not wait even longer.
    const endMs = nowMs + fairSliceMs(Math.min(waitedMs, this.#lastWaitMs), MIN_SLICE_MS);
    this.#lastWaitMs = waitedMs;
    this.#scheduledMs = null;
    let count = 0;
    for (const [partition, batches] of this.#waiting) {
      nowMs = this.#write(partition, batches, nowMs);
      if (nowMs >= endMs || ++count === MAX_SLICE_PARTITIONS) break;
    }
    if (!this.isEmpty) this.#schedule();
  };

  /** Returns the time at which the write ended. */
  #write(partition: Partition, batches: readonly WaitingBatch[], startMs: number): number {
    this.#waiting.delete(partition);
    const mode = batches.length > 1 ? 'held' : 'immediate';
    const pending = batches.map((batch) => batch.append(partition, mode));
    if (pending.some((append) => append?.wasHeld)) partition.writePending();
    const endMs = this.#runtime.clock.monotonicMs();
    batches.forEach((batch, index) => {
      this.#bytes -= batch.bytes + BATCH_OVERHEAD_BYTES;
      batch.written(pending[index] ?? null, (endMs - startMs) / batches.length);
    });
    return endMs;
  }
}
