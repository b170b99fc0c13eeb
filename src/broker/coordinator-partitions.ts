/**
 * A coordinator's view of its internal topic: appends go through the partition as acks=all writes, loads read the log
 * from its start up to where it ended when this broker was elected, and nothing that is not committed.
 */
import type { AppendedBatch, PartitionLoader, PartitionWriter } from '../coordinator/partition-writer.ts';
import { COORDINATOR_ORIGIN } from '../protocol/batch/append-origin.ts';
import { forEachBatch, nextOffsetAt } from '../protocol/batch/batch.ts';
import { ErrorCode, errorName } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import type { Timers } from '../runtime/runtime.ts';
import type { Partition } from './partition/partition.ts';
import type { ReplicaManager } from './partition/replica-manager.ts';

/**
 * What all loads of a topic together may replay in one turn of the loop. After another broker was lost this one loads
 * dozens of partitions side by side, and must go on answering fetches of the quorum meanwhile.
 */
const MAX_TURN_BYTES = 512 * 1024;
/** What one of them may replay at least, so that it comes to its end. */
const MIN_LOAD_BYTES = 32 * 1024;
const FULL_DISK_RETRY_MS = 500;

export interface CoordinatorPartitionsOptions {
  readonly replicas: ReplicaManager;
  readonly timers: Timers;
  /** How much is read at a time when a partition is loaded. */
  readonly loadBytes: () => number;
}

export class CoordinatorPartitions implements PartitionWriter {
  readonly #topic: string;
  readonly #replicas: ReplicaManager;
  readonly #timers: Timers;
  readonly #loadBytes: () => number;
  /** How many partitions are being loaded. */
  #loads = 0;

  constructor(topic: string, { replicas, timers, loadBytes }: CoordinatorPartitionsOptions) {
    this.#topic = topic;
    this.#replicas = replicas;
    this.#timers = timers;
    this.#loadBytes = loadBytes;
  }

  append(index: number, batch: Uint8Array, leaderEpoch: number, origin = COORDINATOR_ORIGIN): AppendedBatch {
    const partition = this.#find(index);
    const refused = partition.checkLeader(leaderEpoch);
    if (refused !== ErrorCode.NONE) throw new KafkaError(refused, errorName(refused));
    const { metrics } = partition;
    metrics.produceRequests++;
    const bytes = Buffer.from(batch.buffer, batch.byteOffset, batch.byteLength);
    const { baseOffset, lastOffset } = partition.append(bytes, true, origin);
    metrics.bytesIn += bytes.length;
    metrics.messagesIn += lastOffset - baseOffset + 1;
    return { offset: baseOffset, committed: committed(partition, lastOffset) };
  }

  maxBatchBytes(index: number): number {
    return this.#find(index).log.config.maxMessageBytes;
  }

  deleteRecordsBefore(index: number, offset: number): void {
    const partition = this.#find(index);
    if (offset > partition.log.logStartOffset) partition.deleteRecordsBefore(offset);
  }

  /**
   * A new leader's log may end with records that are not committed yet but will be: loading waits until the high
   * watermark has passed all of them. Later records reach the coordinator as its own appends.
   */
  loader(index: number): PartitionLoader {
    return () => this.#counted(this.#read(this.#find(index)));
  }

  async *#counted(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    this.#loads++;
    try {
      yield* chunks;
    } finally {
      this.#loads--;
    }
  }

  async *#read(partition: Partition): AsyncIterable<Uint8Array> {
    const end = partition.log.logEndOffset;
    let offset = partition.log.logStartOffset;
    while (offset < end) {
      if (offset >= partition.log.highWatermark) await this.#whenCommitted(partition, end - 1);
      const maxOffset = Math.min(end, partition.log.highWatermark);
      const share = Math.max(MIN_LOAD_BYTES, Math.floor(MAX_TURN_BYTES / this.#loads));
      const bytes = Math.min(share, this.#loadBytes());
      // With `cleanup.policy=compact,delete` retention may have come in between.
      offset = Math.max(offset, partition.log.logStartOffset);
      const slice = partition.log.read(offset, bytes, { maxOffset, minOneBatch: true });
      if (slice.sizeInBytes === 0) {
        if (maxOffset === end) return;
        // The high watermark lies in a gap that the cleaner has left. The batches behind it will be committed as well.
        await this.#whenCommitted(partition, end - 1);
        await this.#turn();
        continue;
      }
      const chunk = slice.toBuffer();
      const whole = wholeBatches(chunk);
      if (whole.nextOffset <= offset) return;
      yield chunk.subarray(0, whole.bytes);
      offset = whole.nextOffset;
      await this.#turn();
    }
  }

  /**
   * With `flush.messages` a full disk refuses to sync what is in the log. Nobody else appends to the partition while it is loaded, so
   * that the load itself has to ask again, or its groups would have no coordinator after there is space.
   */
  async #whenCommitted(partition: Partition, lastOffset: number): Promise<void> {
    for (;;) {
      partition.lookAgain();
      try {
        return await committed(partition, lastOffset);
      } catch (error) {
        const isRefused = error instanceof KafkaError && error.code === ErrorCode.KAFKA_STORAGE_ERROR;
        if (!isRefused || !partition.isLeader) throw error;
      }
      await new Promise<void>((resolve) => this.#timers.after(FULL_DISK_RETRY_MS, resolve, { unref: true }));
    }
  }

  /** Lets the loop do other work between two reads. */
  #turn(): Promise<void> {
    return new Promise((resolve) => this.#timers.soon(resolve));
  }

  #find(index: number): Partition {
    const partition = this.#replicas.get(this.#topic, index);
    if (partition) return partition;
    throw new KafkaError(ErrorCode.NOT_LEADER_OR_FOLLOWER, `${this.#topic}-${index} is not hosted here`);
  }
}

function committed(partition: Partition, lastOffset: number): Promise<void> {
  return new Promise((resolve, reject) => {
    partition.onCommitted(lastOffset, (code) => {
      if (code === ErrorCode.NONE) resolve();
      else reject(new KafkaError(code, errorName(code)));
    });
  });
}

/** A slice may end inside a batch. */
function wholeBatches(chunk: Buffer): { readonly bytes: number; readonly nextOffset: number } {
  let nextOffset = -1;
  const bytes = forEachBatch(chunk, (_bytes, at) => {
    nextOffset = nextOffsetAt(chunk, at);
  });
  return { bytes, nextOffset };
}
