/**
 * Collects the records that the active controller writes in one event-loop turn into one record batch, as Kafka does
 * within controller.quorum.append.linger.ms. Offsets are assigned immediately, so the controller does not have to wait.
 */
import { assert } from '../../base/assert.ts';
import { BATCH_HEADER_BYTES } from '../../protocol/batch/batch.ts';
import { BatchBuilder } from '../../protocol/batch/batch-builder.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Clock, Timers } from '../../runtime/runtime.ts';

/** Kafka's maximum batch size for the metadata log. */
export const MAX_BATCH_BYTES = 8 * 1024 * 1024;
/** The maximum framing overhead of one record. */
const RECORD_OVERHEAD_BYTES = 32;

export class AppendQueue {
  readonly #timers: Timers;
  readonly #clock: Clock;
  readonly #append: (batch: Uint8Array) => void;
  #epoch = -1;
  /** The base offset of the batch being built. */
  #baseOffset = 0;
  #builder: BatchBuilder | null = null;

  constructor(timers: Timers, clock: Clock, append: (batch: Uint8Array) => void) {
    this.#timers = timers;
    this.#clock = clock;
    this.#append = append;
  }

  /**
   * The timestamp of every record in the batch. Kafka's Raft implementation fails on a batch whose records have
   * different timestamps.
   */
  #appendMs = -1;

  startAt(offset: number): void {
    assert(this.#builder === null, 'the append queue is empty');
    this.#baseOffset = offset;
  }

  /** Discards the queued records after a loss of leadership. They are not in any log yet and must never be written. */
  drop(nextOffset: number): void {
    this.#builder = null;
    this.#epoch = -1;
    this.#baseOffset = nextOffset;
  }

  /** Continues after a batch that bypassed the queue. */
  beginEpoch(epoch: number, nextOffset: number): void {
    this.startAt(nextOffset);
    this.#epoch = epoch;
  }

  get nextOffset(): number {
    return this.#baseOffset + (this.#builder?.recordCount ?? 0);
  }

  /** Adds the values of one operation, keeping them in one batch, and returns the offset of the last value. */
  push(values: readonly Uint8Array[]): number {
    let bytes = 0;
    for (const value of values) bytes += value.length + RECORD_OVERHEAD_BYTES;
    if (bytes > MAX_BATCH_BYTES) {
      throw new KafkaError(ErrorCode.RECORD_LIST_TOO_LARGE, `${values.length} records do not fit into one batch`);
    }
    if (this.#builder !== null && this.#builder.sizeInBytes + bytes > MAX_BATCH_BYTES) this.drain();
    if (this.#builder === null) {
      this.#builder = new BatchBuilder({
        baseOffset: this.#baseOffset,
        partitionLeaderEpoch: this.#epoch,
        initialBytes: BATCH_HEADER_BYTES + bytes,
      });
      this.#appendMs = this.#clock.nowMs();
      this.#timers.soon(() => this.drain());
    }
    for (const value of values) this.#builder.append({ value, timestamp: this.#appendMs });
    return this.nextOffset - 1;
  }

  /** Appends the queued records to the log. */
  drain(): void {
    const builder = this.#builder;
    if (builder === null) return;
    this.#baseOffset += builder.recordCount;
    this.#builder = null;
    this.#append(builder.seal());
  }
}
