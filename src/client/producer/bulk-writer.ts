/** Low-level writers that append many records to one topic without a promise or an object per record. */

import type { Bytes } from '../../protocol/batch/record-encoding.ts';
import type { Clock } from '../../runtime/runtime.ts';
import type { Accumulator, NewRecord, TopicState, Waiter } from './accumulator.ts';
import type { EncodedHeader } from './batch-writer.ts';
import { NO_HEADERS } from './headers.ts';
import type { MergedBatch } from './merged-batch.ts';

export interface BulkWriter {
  /** Updates the timestamp for the following records. */
  tick(): void;
  /** Adds a record without a key. Returns false if no memory is free; await `room` and call it again. */
  value(source: Buffer, start: number, end: number): boolean;
  /**
   * Copies already encoded records: the body of one batch of at most `batchBytes`, without keys or individual
   * timestamps. Returns false like `value`. The partitioner is not used.
   */
  batch(records: Buffer, count: number): boolean;
  /** Adds a record. Its outcome goes to the waiter, which several records may share, or otherwise to `onResult`. */
  record(key: Bytes | null, value: Bytes | null, headers: readonly EncodedHeader[], waiter?: Waiter): boolean;
  room(): Promise<void>;
}

export interface PartitionWriter {
  partitionCount(): number;
  /** Adds a record without a key to this partition. Returns false like `value`. */
  valueTo(partition: number, value: Bytes): boolean;
  /** Adds a record with its own timestamp. Without a partition, the partitioner chooses. Returns false like `value`. */
  recordTo(partition: number | undefined, record: NewRecord): boolean;
}

export interface WholeBatchWriter {
  /** Copies the batch at this position from another log, keeping its timestamps. Returns false like `value`. */
  whole(partition: number, source: Buffer, at: number): boolean;
  /** Returns an empty batch with room for `atLeast` bytes of records, or undefined if no memory is free. */
  merged(atLeast: number): MergedBatch | undefined;
  /** Sends a batch from `merged`. Call it once per batch, which must not be empty. */
  sendMerged(partition: number, batch: MergedBatch): void;
}

interface BulkWriterOptions {
  readonly clock: Clock;
  /** Whether records without a key go to the sticky partition, because no custom partitioner is set. */
  readonly isSticky: boolean;
  /** Returns the partition for a key, or undefined if any partition will do. */
  choose(key: Bytes | null): number | undefined;
  /** Throws if the producer is transactional and has no open transaction. */
  checkTransaction(): void;
  /** Resolves when memory is released. */
  room(): Promise<void>;
}

const EMPTY: Buffer = Buffer.alloc(0);

export function createBulkWriter(
  accumulator: Accumulator,
  state: TopicState,
  { clock, isSticky, choose, checkTransaction, room }: BulkWriterOptions,
): BulkWriter & WholeBatchWriter & PartitionWriter {
  let timestamp = clock.nowMs();
  const recordTo = (partition: number | undefined, record: NewRecord): boolean => {
    const chosen = partition ?? choose(record.key);
    return chosen === undefined ? accumulator.appendSticky(state, record) : accumulator.append(state, chosen, record);
  };
  const append = (key: Bytes | null, value: Bytes | null, headers: readonly EncodedHeader[], waiter?: Waiter) =>
    recordTo(undefined, { timestamp, key, value, headers, waiter });
  const value = { source: EMPTY, start: 0, end: 0 };
  return {
    tick: () => {
      checkTransaction();
      timestamp = clock.nowMs();
      accumulator.topic(state.name).usedAtMs = clock.monotonicMs();
    },
    value: (source, start, end) => {
      value.source = source;
      value.start = start;
      value.end = end;
      const partition = isSticky ? state.sticky.current(state.partitions) : -1;
      return accumulator.appendValue(state, partition, timestamp, value) || append(null, value, NO_HEADERS);
    },
    record: append,
    partitionCount: () => state.partitions,
    valueTo: (partition, bytes) =>
      accumulator.appendValue(state, partition, timestamp, bytes) ||
      accumulator.append(state, partition, { timestamp, key: null, value: bytes, headers: NO_HEADERS }),
    recordTo,
    batch: (records, count) => accumulator.appendEncoded(state, timestamp, records, count),
    whole: (partition, source, at) => accumulator.appendWhole(state, partition, source, at),
    merged: (atLeast) => accumulator.merged(state, atLeast),
    sendMerged: (partition, batch) => accumulator.appendMerged(state, partition, batch),
    room,
  };
}
