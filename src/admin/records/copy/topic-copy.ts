/**
 * Copies records from one topic to another, possibly in another cluster. Batches that need no change are forwarded
 * without decoding their records, and small batches are merged. The records and the progress are written in one
 * transaction, so an interrupted copy resumes without gaps or duplicates.
 */

import type { Consumer } from '../../../client/consumer/consumer.ts';
import { type FetchedPartition, visitRecords } from '../../../client/consumer/fetch/fetched-partition.ts';
import type { TopicPartition } from '../../../client/offsets.ts';
import type { BulkWriter, WholeBatchWriter } from '../../../client/producer/bulk-writer.ts';
import { isWorthJoining, type MergedBatch, mergedSizeBound } from '../../../client/producer/merged-batch.ts';
import { partitionForKey } from '../../../client/producer/partitioner.ts';
import type { Producer } from '../../../client/producer/producer.ts';
import {
  ATTRIBUTES_AT,
  baseOffsetAt,
  batchSizeAt,
  codecAt,
  isLogAppendTimeAt,
  lastOffsetAt,
  lastOffsetDeltaAt,
  recordCountAt,
} from '../../../protocol/batch/batch.ts';
import { BatchBuilder } from '../../../protocol/batch/batch-builder.ts';
import { RecordCursor } from '../../../protocol/batch/record.ts';
import type { Gap } from '../../completeness/gap.ts';
import { deletedRecords } from '../deletion-watch.ts';
import type { PartitionOffset } from '../range.ts';
import { StallWatch } from '../stall-watch.ts';
import { type CopiedRanges, progressOf } from './progress.ts';
import type { CopySelection } from './selection.ts';

/** A transaction is committed when it has been open for this long. */
const COMMIT_INTERVAL_MS = 5_000;
const WAIT_MS = 100;
/** In a batch with this attribute, the base timestamp is the delete horizon instead of the first record's timestamp. */
const DELETE_HORIZON_BIT = 0x40;

export interface TopicCopyOptions {
  readonly consumer: Consumer;
  /** A producer for the target cluster whose transactions have been initialized. */
  readonly producer: Producer;
  readonly source: string;
  readonly target: string;
  /** The partition count of the target. */
  readonly partitions: number;
  /** Whether each partition is copied to the one with the same number. */
  readonly keepsPartitions: boolean;
  /** The group whose offsets store the progress. Without it, only `committed` has the progress. */
  readonly group: string | undefined;
  /** By default all records are copied. If it throws, the copy commits the preceding batches and then fails. */
  readonly selection?: CopySelection | undefined;
  readonly commitIntervalMs?: number;
  readonly onCommit?: () => void;
  /** The range of each partition that earlier copies have covered. This copy starts at its end. */
  readonly copied: CopiedRanges;
  /** The exclusive end offset of each partition, or undefined to follow the source. */
  readonly ends: ReadonlyMap<number, number> | undefined;
  /**
   * Receives the records that are deleted before they are copied, and the partitions that stay unavailable during a copy
   * with an end. The next copy resumes those partitions.
   */
  readonly onGaps: (gaps: readonly Gap[]) => void;
}

interface CopyRange {
  readonly partition: number;
  readonly start: number;
  readonly end: number;
}

export interface CopyProgress {
  readonly records: number;
  /** The next offset to copy, by source partition. */
  readonly positions: ReadonlyMap<number, number>;
}

export class TopicCopy {
  readonly #options: TopicCopyOptions;
  readonly #positions: Map<number, number>;
  /** The first copied offset of each partition. */
  readonly #firsts: Map<number, number>;
  readonly #ends: Map<number, number> | undefined;
  #writer: (BulkWriter & WholeBatchWriter) | undefined;
  /** Small batches of one partition that are being merged. They are sent before any later batch. */
  #merged: { readonly partition: number; readonly batch: MergedBatch } | undefined;
  #inTransaction = false;
  #transactionStartMs = 0;
  #roundRobin = 0;
  #selectionError: unknown;
  /** Includes the records of the open transaction. */
  records = 0;
  bytes = 0;
  committed: CopyProgress;
  /** Set this to end the copy after committing the open transaction. */
  isStopped = false;

  constructor(options: TopicCopyOptions) {
    this.#options = options;
    this.#positions = new Map([...options.copied].map(([partition, { next }]) => [partition, next]));
    this.#firsts = new Map([...options.copied].map(([partition, { first }]) => [partition, first]));
    this.#ends = options.ends && new Map(options.ends);
    this.committed = this.#progress();
  }

  /** The number of offsets that remain to be copied, or undefined if the copy has no end. */
  get remaining(): number | undefined {
    const ends = this.#ends;
    if (ends === undefined) return undefined;
    return [...ends].reduce((sum, [partition, end]) => sum + Math.max(0, end - this.#position(partition)), 0);
  }

  #progress(): CopyProgress {
    return { records: this.records, positions: new Map(this.#positions) };
  }

  #position(partition: number): number {
    return this.#positions.get(partition) ?? 0;
  }

  /** Adds partitions that were unavailable when a copy without an end started, unless an earlier copy has a position. */
  include(starts: readonly PartitionOffset[]): void {
    const { consumer } = this.#options;
    const added = starts.filter(({ partition }) => !this.#positions.has(partition));
    for (const { partition, offset } of added) {
      this.#positions.set(partition, offset);
      this.#firsts.set(partition, offset);
    }
    consumer.assign([...consumer.assignment, ...added]);
  }

  async run(): Promise<void> {
    const { consumer, producer, source, target } = this.#options;
    const open = [...this.#positions].filter(([partition, offset]) => offset < this.#endOf(partition));
    if (open.length === 0 && this.#ends !== undefined) return;
    consumer.assign(open.map(([partition, offset]) => ({ topic: source, partition, offset })));
    this.#writer = await producer.bulk(target, () => undefined);
    const stalls = new StallWatch(consumer.cluster);
    while (!this.isStopped && this.remaining !== 0) {
      const fetched = await consumer.nextBatches(this.#inTransaction ? WAIT_MS : 2 * WAIT_MS);
      if (fetched === undefined) {
        await this.#skipDeleted();
        this.#skipUnavailable(stalls);
      } else {
        stalls.onRecords();
        await this.#copyFetched(fetched);
      }
      if (this.#inTransaction && (fetched === undefined || this.#shouldCommit())) await this.#commit();
    }
    if (this.#inTransaction) await this.#commit();
    this.committed = this.#progress();
    if (this.#selectionError !== undefined) throw this.#selectionError;
  }

  #endOf(partition: number): number {
    const ends = this.#ends;
    return ends === undefined ? Number.POSITIVE_INFINITY : (ends.get(partition) ?? 0);
  }

  #shouldCommit(): boolean {
    const ageMs = this.#options.consumer.cluster.runtime.clock.monotonicMs() - this.#transactionStartMs;
    return ageMs >= (this.#options.commitIntervalMs ?? COMMIT_INTERVAL_MS);
  }

  #begin(): void {
    if (this.#inTransaction) return;
    this.#options.producer.beginTransaction();
    this.#inTransaction = true;
    this.#transactionStartMs = this.#options.consumer.cluster.runtime.clock.monotonicMs();
  }

  async #commit(): Promise<void> {
    const { producer, target, partitions, group, onCommit } = this.#options;
    this.#sendMerged();
    const ranges = new Map([...this.#firsts].map(([at, first]) => [at, { first, next: this.#position(at) }]));
    // Errors are ignored here because the commit reports them.
    for (const [groupId, offsets] of group === undefined ? [] : progressOf(group, ranges, target, partitions)) {
      producer.sendOffsetsToTransaction(offsets, { groupId }).catch(() => undefined);
    }
    await producer.commitTransaction();
    this.#inTransaction = false;
    this.committed = this.#progress();
    onCommit?.();
  }

  /** Advances past records that were deleted before they were copied. Otherwise no fetch would reach the end offset. */
  async #skipDeleted(): Promise<void> {
    const { consumer } = this.#options;
    for (const { topic, partition } of consumer.assignment) {
      if (consumer.currentLag(topic, partition) === undefined) continue;
      this.#skipTo(partition, await consumer.position(topic, partition));
    }
  }

  #skipTo(partition: number, consumerOffset: number): void {
    const { source: topic, onGaps } = this.#options;
    const offset = Math.min(this.#endOf(partition), consumerOffset);
    const gaps = deletedRecords({ topic, partition }, this.#position(partition), offset);
    if (gaps.length === 0) return;
    onGaps(gaps);
    this.#positions.set(partition, offset);
  }

  #skipUnavailable(stalls: StallWatch): void {
    const { consumer, onGaps } = this.#options;
    const ends = this.#ends;
    if (ends === undefined) return;
    const isUnfinished = ({ partition }: TopicPartition) => this.#position(partition) < this.#endOf(partition);
    for (const gap of stalls.onIdle(() => consumer.assignment.filter(isUnfinished)).filter(isUnfinished)) {
      const fromOffset = this.#position(gap.partition);
      onGaps([{ ...gap, fromOffset, toOffset: this.#endOf(gap.partition) }]);
      ends.set(gap.partition, fromOffset);
      consumer.pause([gap]);
    }
  }

  async #copyFetched(fetched: FetchedPartition): Promise<void> {
    const { consumer } = this.#options;
    const { partition, records } = fetched;
    this.#skipTo(partition, fetched.offset);
    const end = this.#endOf(partition);
    const batches: number[] = [];
    // Collects batches without decoding records. Checksums are verified, because the batches will get new ones, and
    // batches of aborted transactions are skipped.
    visitRecords(
      fetched,
      true,
      () => true,
      (_, at) => {
        if (baseOffsetAt(records, at) < end) batches.push(at);
        return false;
      },
    );
    this.#begin();
    const range = { partition, start: fetched.offset, end };
    const { selection } = this.#options;
    for (const at of batches) {
      const selected = selection && (await this.#select(selection, records, at, range));
      if (this.#selectionError !== undefined) {
        this.#positions.set(partition, Math.max(fetched.offset, baseOffsetAt(records, at)));
        return;
      }
      if (selected?.size !== 0) await this.#copy(records, at, range, selected);
    }
    this.#positions.set(partition, Math.min(end, fetched.nextOffset));
    consumer.recycle(fetched);
    if (fetched.nextOffset >= end) consumer.pause([fetched]);
  }

  /** Returns the offsets of the batch that the selection accepts. */
  async #select({ prepare, accepts }: CopySelection, records: Buffer, at: number, range: CopyRange) {
    const { source } = this.#options;
    const selected = new Set<number>();
    try {
      for (const cursor = RecordCursor.open(records, at); cursor.next(); ) {
        if (cursor.offset < range.start || cursor.offset >= range.end) continue;
        const preparing = prepare?.(cursor, source);
        if (preparing !== undefined) await preparing;
        if (accepts(cursor, range.partition, source)) selected.add(cursor.offset);
      }
    } catch (error) {
      this.#selectionError = error;
      this.isStopped = true;
    }
    return selected;
  }

  async #copy(records: Buffer, at: number, range: CopyRange, selected: ReadonlySet<number> | undefined): Promise<void> {
    const isWhole = selected === undefined || selected.size === recordCountAt(records, at);
    if (isWhole && this.#options.keepsPartitions && canSendUnchanged(records, at, range)) {
      if (isWorthJoining(records, at)) await this.#join(range.partition, records, at);
      else await this.#write(range.partition, records, at);
      return;
    }
    for (const [partition, batch] of this.#rebuild(records, at, range, selected))
      await this.#write(partition, batch, 0);
  }

  async #join(partition: number, records: Buffer, at: number): Promise<void> {
    if (this.#merged?.partition === partition && this.#merged.batch.add(records, at)) return;
    this.#sendMerged();
    const writer = this.#writer as BulkWriter & WholeBatchWriter;
    const size = mergedSizeBound(records, at);
    let batch = writer.merged(size);
    for (; batch === undefined; batch = writer.merged(size)) await writer.room();
    this.#merged = { partition, batch };
    batch.add(records, at);
  }

  #sendMerged(): void {
    if (this.#merged === undefined) return;
    const { partition, batch } = this.#merged;
    this.#merged = undefined;
    this.records += batch.count;
    this.bytes += batch.end - batch.start;
    (this.#writer as WholeBatchWriter).sendMerged(partition, batch);
  }

  async #write(partition: number, batch: Buffer, at: number): Promise<void> {
    this.#sendMerged();
    const writer = this.#writer as BulkWriter & WholeBatchWriter;
    while (!writer.whole(partition, batch, at)) await writer.room();
    this.records += recordCountAt(batch, at);
    this.bytes += batchSizeAt(batch, at);
  }

  /** Re-encodes the records within the range as new batches, one for each target partition. */
  #rebuild(
    records: Buffer,
    at: number,
    { partition, start, end }: CopyRange,
    selected: ReadonlySet<number> | undefined,
  ): Map<number, Buffer> {
    const { keepsPartitions, partitions } = this.#options;
    const codec = codecAt(records, at);
    const builders = new Map<number, BatchBuilder>();
    const keylessPartition = this.#roundRobin++ % partitions;
    const cursor = RecordCursor.open(records, at);
    while (cursor.next()) {
      if (cursor.offset < start || cursor.offset >= end || selected?.has(cursor.offset) === false) continue;
      const { key, value, headers, timestamp } = cursor;
      const to = keepsPartitions
        ? partition
        : key === null
          ? keylessPartition
          : partitionForKey(key, 0, key.length, partitions);
      let builder = builders.get(to);
      if (builder === undefined) {
        builder = new BatchBuilder({ compression: codec });
        builders.set(to, builder);
      }
      builder.append({ key, value, headers, timestamp });
    }
    return new Map([...builders].map(([to, builder]) => [to, builder.seal()]));
  }
}

/** Brokers reject batches that have offset gaps or broker-assigned timestamps, so such batches must be rebuilt. */
function canSendUnchanged(
  records: Buffer,
  at: number,
  { start, end }: { readonly start: number; readonly end: number },
): boolean {
  if (baseOffsetAt(records, at) < start || lastOffsetAt(records, at) >= end) return false;
  if (isLogAppendTimeAt(records, at) || ((records[at + ATTRIBUTES_AT + 1] as number) & DELETE_HORIZON_BIT) !== 0)
    return false;
  return recordCountAt(records, at) === lastOffsetDeltaAt(records, at) + 1;
}
