/**
 * A coordinator's access to its internal topic. Appends are acks=all writes to the partition. A load reads committed
 * records only, from the log start offset to the log end offset at the time this broker was elected.
 */
import type { AppendedBatch, PartitionLoader, PartitionWriter } from '../coordinator/partition-writer.ts';
import { COORDINATOR_ORIGIN } from '../protocol/batch/append-origin.ts';
import { forEachBatch, nextOffsetAt } from '../protocol/batch/batch.ts';
import { ErrorCode, errorName } from '../protocol/error-codes.ts';
import { hasErrorCode, KafkaError } from '../protocol/kafka-error.ts';
import type { Timers } from '../runtime/runtime.ts';
import { nextTurn, pause } from '../runtime/scheduling/deadline.ts';
import type { Partition } from './partition/partition.ts';
import type { ReplicaManager } from './partition/replica-manager.ts';

/**
 * The most bytes that all loads of a topic may replay in one event-loop turn. When another broker fails, this one loads
 * dozens of partitions concurrently and must keep serving the quorum's fetches.
 */
const MAX_TURN_BYTES = 512 * 1024;
/** The minimum bytes that each load replays per turn, so that it always makes progress. */
const MIN_LOAD_BYTES = 32 * 1024;
const FULL_DISK_RETRY_MS = 500;
/** A prefetch that the log directory has dropped never ends, so a load repeats it after this long. */
const PREFETCH_RETRY_MS = 500;

export interface CoordinatorPartitionsOptions {
  readonly replicas: ReplicaManager;
  readonly timers: Timers;
  /** The read size for loading a partition. */
  readonly loadBytes: () => number;
}

export class CoordinatorPartitions implements PartitionWriter {
  readonly #topic: string;
  readonly #replicas: ReplicaManager;
  readonly #timers: Timers;
  readonly #loadBytes: () => number;
  /** The number of loads in progress. */
  #loads = 0;

  constructor(topic: string, { replicas, timers, loadBytes }: CoordinatorPartitionsOptions) {
    this.#topic = topic;
    this.#replicas = replicas;
    this.#timers = timers;
    this.#loadBytes = loadBytes;
  }

  append(index: number, batch: Uint8Array, leaderEpoch: number, origin = COORDINATOR_ORIGIN): AppendedBatch {
    const partition = this.#find(index);
    const rejected = partition.checkLeader(leaderEpoch);
    if (rejected !== ErrorCode.NONE) throw new KafkaError(rejected, errorName(rejected));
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
   * A new leader's log may end with records that are not yet committed but will be, so loading waits until the high
   * watermark has passed them. Later records are the coordinator's own appends.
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
    // After a failure, the coordinator reloads while its earlier appends may not be written yet.
    partition.log.writePending();
    const { unfinishedWrites } = partition.log;
    if (unfinishedWrites !== null) await unfinishedWrites.catch(() => {});
    const end = partition.log.logEndOffset;
    let offset = partition.log.logStartOffset;
    let mayPrefetch = true;
    while (offset < end) {
      if (offset >= partition.log.highWatermark) await this.#whenCommitted(partition, end - 1);
      const maxOffset = Math.min(end, partition.log.highWatermark);
      const share = Math.max(MIN_LOAD_BYTES, Math.floor(MAX_TURN_BYTES / this.#loads));
      const bytes = Math.min(share, this.#loadBytes());
      // With `cleanup.policy=compact,delete`, retention may have advanced the log start offset since the last read.
      offset = Math.max(offset, partition.log.logStartOffset);
      const slice = partition.log.read(offset, bytes, { maxOffset, minOneBatch: true, mayPrefetch });
      if (slice.prefetch !== null) {
        mayPrefetch = !(await this.#endsInTime(slice.prefetch));
        continue;
      }
      mayPrefetch = true;
      if (slice.sizeInBytes === 0) {
        if (maxOffset === end) return;
        // The high watermark is inside a gap left by compaction. The batches after the gap will be committed too.
        await this.#whenCommitted(partition, end - 1);
        await nextTurn(this.#timers);
        continue;
      }
      const chunk = slice.toBuffer();
      const whole = wholeBatches(chunk);
      if (whole.nextOffset <= offset) return;
      yield chunk.subarray(0, whole.bytes);
      offset = whole.nextOffset;
      await nextTurn(this.#timers);
    }
  }

  /**
   * With `flush.messages`, a full disk makes the flush fail. Nothing else appends to a partition while it loads, so the
   * load itself must retry the flush. Otherwise its groups would stay without a coordinator after space is freed.
   */
  async #whenCommitted(partition: Partition, lastOffset: number): Promise<void> {
    for (;;) {
      partition.recheck();
      try {
        return await committed(partition, lastOffset);
      } catch (error) {
        const isRejected = hasErrorCode(error, ErrorCode.KAFKA_STORAGE_ERROR);
        if (!isRejected || !partition.isLeader) throw error;
      }
      await pause({ timers: this.#timers }, FULL_DISK_RETRY_MS, { unref: true });
    }
  }

  #endsInTime(prefetch: Promise<void>): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = this.#timers.after(PREFETCH_RETRY_MS, () => resolve(false), { unref: true });
      void prefetch.then(() => {
        timer.cancel();
        resolve(true);
      });
    });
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

/** Measures the complete batches in a chunk, which may end in the middle of a batch. */
function wholeBatches(chunk: Buffer): { readonly bytes: number; readonly nextOffset: number } {
  let nextOffset = -1;
  const bytes = forEachBatch(chunk, (_bytes, at) => {
    nextOffset = nextOffsetAt(chunk, at);
  });
  return { bytes, nextOffset };
}
