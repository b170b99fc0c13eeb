/**
 * Copies records from topic to topic, also between clusters. Whole batches go as they are, without a look at their
 * records, wherever nothing about them changes; only small ones are joined. Records and the progress of the copy are
 * written in one transaction, so that a copy which was interrupted, by whatever, goes on without gaps and without doubles.
 */
import type { Consumer } from '../client/consumer/consumer.ts';
import { type FetchedPartition, visitRecords } from '../client/consumer/fetch/fetched-partition.ts';
import { isWorthJoining, type MergedBatch, mergedSizeBound } from '../client/producer/merged-batch.ts';
import { partitionForKey } from '../client/producer/partitioner.ts';
import type { BulkWriter, Producer, WholeBatchWriter } from '../client/producer/producer.ts';
import {
  ATTRIBUTES_AT,
  baseOffsetAt,
  batchSizeAt,
  codecAt,
  isLogAppendTimeAt,
  lastOffsetAt,
  lastOffsetDeltaAt,
  recordCountAt,
} from '../protocol/batch/batch.ts';
import { BatchBuilder } from '../protocol/batch/batch-builder.ts';
import { RecordCursor } from '../protocol/batch/record.ts';
import { type CopiedRanges, progressOf } from './copy-progress.ts';

/** A transaction ends after so much time. */
const TRANSACTION_MS = 5_000;
const WAIT_MS = 100;
/** In place of the time of the first record such a batch has another one. */
const DELETE_HORIZON_BIT = 0x40;

export interface TopicCopyOptions {
  readonly consumer: Consumer;
  /** In the target's cluster, and ready for transactions. */
  readonly producer: Producer;
  readonly source: string;
  readonly target: string;
  /** Those of the target. */
  readonly partitions: number;
  /** Whether each partition is copied to the one with the same number. */
  readonly isSame: boolean;
  /** The group that keeps the progress. */
  readonly group: string;
  /** What earlier copies have brought of each partition, and where this one begins. */
  readonly copied: CopiedRanges;
  /** The first offset of each partition that is not copied; undefined to wait for more. */
  readonly ends: ReadonlyMap<number, number> | undefined;
}

export class TopicCopy {
  readonly #options: TopicCopyOptions;
  readonly #positions: Map<number, number>;
  #writer: (BulkWriter & WholeBatchWriter) | undefined;
  /** Small batches of one partition, which go before whatever follows them. */
  #merged: { readonly partition: number; readonly batch: MergedBatch } | undefined;
  #isOpen = false;
  #openedAtMs = 0;
  #turn = 0;
  records = 0;
  bytes = 0;
  /** Set to end the copy with the transaction that is open. */
  isStopped = false;

  constructor(options: TopicCopyOptions) {
    this.#options = options;
    this.#positions = new Map([...options.copied].map(([partition, { next }]) => [partition, next]));
  }

  /** The offsets that are left; undefined without an end. */
  get left(): number | undefined {
    const { ends } = this.#options;
    if (ends === undefined) return undefined;
    return [...ends].reduce((sum, [partition, end]) => sum + Math.max(0, end - this.#position(partition)), 0);
  }

  #position(partition: number): number {
    return this.#positions.get(partition) ?? 0;
  }

  async run(): Promise<void> {
    const { consumer, producer, source, target } = this.#options;
    const open = [...this.#positions].filter(([partition, offset]) => offset < this.#endOf(partition));
    if (open.length === 0) return;
    consumer.assign(open.map(([partition, offset]) => ({ topic: source, partition, offset })));
    this.#writer = await producer.bulk(target, () => undefined);
    while (!this.isStopped && this.left !== 0) {
      const piece = await consumer.nextPiece(this.#isOpen ? WAIT_MS : 2 * WAIT_MS);
      if (piece === undefined) await this.#passDeleted();
      else await this.#take(piece);
      if (this.#isOpen && (piece === undefined || this.#isDue())) await this.#commit();
    }
    if (this.#isOpen) await this.#commit();
  }

  #endOf(partition: number): number {
    const { ends } = this.#options;
    return ends === undefined ? Number.POSITIVE_INFINITY : (ends.get(partition) ?? 0);
  }

  #isDue(): boolean {
    const ageMs = this.#options.consumer.cluster.runtime.clock.monotonicMs() - this.#openedAtMs;
    return ageMs >= TRANSACTION_MS;
  }

  #begin(): void {
    if (this.#isOpen) return;
    this.#options.producer.beginTransaction();
    this.#isOpen = true;
    this.#openedAtMs = this.#options.consumer.cluster.runtime.clock.monotonicMs();
  }

  async #commit(): Promise<void> {
    const { producer, target, partitions, group, copied } = this.#options;
    this.#sendMerged();
    const ranges = new Map([...copied].map(([at, { first }]) => [at, { first, next: this.#position(at) }]));
    // The commit tells of a failure.
    for (const [groupId, offsets] of progressOf(group, ranges, target, partitions)) {
      producer.sendOffsetsToTransaction(offsets, { groupId }).catch(() => undefined);
    }
    await producer.commitTransaction();
    this.#isOpen = false;
  }

  /** Records may be deleted before they are copied, and then none leads to the end. */
  async #passDeleted(): Promise<void> {
    const { consumer } = this.#options;
    for (const { topic, partition } of consumer.assignment) {
      if (consumer.currentLag(topic, partition) === undefined) continue;
      const position = Math.min(this.#endOf(partition), await consumer.position(topic, partition));
      if (position > this.#position(partition)) this.#positions.set(partition, position);
    }
  }

  async #take(piece: FetchedPartition): Promise<void> {
    const { consumer } = this.#options;
    const { partition, records } = piece;
    const end = this.#endOf(partition);
    const batches: number[] = [];
    // No record is visited. Batches are checked, because they get a new checksum, and those of aborted transactions left out.
    visitRecords(
      piece,
      true,
      () => true,
      (_, at) => {
        if (baseOffsetAt(records, at) < end) batches.push(at);
        return false;
      },
    );
    this.#begin();
    for (const at of batches) await this.#copy(records, at, { partition, start: piece.offset, end });
    this.#positions.set(partition, Math.min(end, piece.nextOffset));
    consumer.recycle(piece);
    if (piece.nextOffset >= end) consumer.pause([piece]);
  }

  async #copy(
    records: Buffer,
    at: number,
    range: { readonly partition: number; readonly start: number; readonly end: number },
  ): Promise<void> {
    if (this.#options.isSame && isWholeIn(records, at, range)) {
      if (isWorthJoining(records, at)) await this.#join(range.partition, records, at);
      else await this.#write(range.partition, records, at);
      return;
    }
    for (const [partition, batch] of this.#anew(records, at, range)) await this.#write(partition, batch, 0);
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

  /** The records of the range as new batches, one for each partition that they go to. */
  #anew(
    records: Buffer,
    at: number,
    { partition, start, end }: { readonly partition: number; readonly start: number; readonly end: number },
  ): Map<number, Buffer> {
    const { isSame, partitions } = this.#options;
    const codec = codecAt(records, at);
    const builders = new Map<number, BatchBuilder>();
    const turn = this.#turn++ % partitions;
    const cursor = RecordCursor.open(records, at);
    while (cursor.next()) {
      if (cursor.offset < start || cursor.offset >= end) continue;
      const { key, value, headers, timestamp } = cursor;
      const to = isSame ? partition : key === null ? turn : partitionForKey(key, 0, key.length, partitions);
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

/** Whether the batch can be sent as it is: brokers take no gaps, and no times that a broker has given. */
function isWholeIn(
  records: Buffer,
  at: number,
  { start, end }: { readonly start: number; readonly end: number },
): boolean {
  if (baseOffsetAt(records, at) < start || lastOffsetAt(records, at) >= end) return false;
  if (isLogAppendTimeAt(records, at) || ((records[at + ATTRIBUTES_AT + 1] as number) & DELETE_HORIZON_BIT) !== 0)
    return false;
  return recordCountAt(records, at) === lastOffsetDeltaAt(records, at) + 1;
}
