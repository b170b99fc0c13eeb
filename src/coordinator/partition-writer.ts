/**
 * The interface of a coordinator to the log: a partition to append to, and its batches to load from. The broker
 * implements both with its partitions of the internal topic; tests implement them in memory.
 */
import type { AppendOrigin } from '../protocol/batch/append-origin.ts';

export interface AppendedBatch {
  /** The base offset of the batch in the log. */
  readonly offset: number;
  /**
   * Settles once the high watermark passes the batch, in the order of the appends of a partition. Rejects with a
   * KafkaError when the batch can no longer be committed here (leadership gone, log truncated, storage failed).
   */
  readonly committed: Promise<void>;
}

export interface PartitionWriter {
  /**
   * Appends one v2 batch as the leader of `leaderEpoch`, with acks=all. The writer owns the bytes from then on. Throws
   * a KafkaError, without having appended anything: NOT_LEADER_OR_FOLLOWER, NOT_ENOUGH_REPLICAS, KAFKA_STORAGE_ERROR or
   * MESSAGE_TOO_LARGE; for a batch or marker of a transaction also what the log answers to its producer. `origin` is that
   * of a coordinator when it is left out.
   */
  append(partition: number, batch: Uint8Array, leaderEpoch: number, origin?: AppendOrigin): AppendedBatch;
  /** max.message.bytes of the partition. */
  maxBatchBytes(partition: number): number;
  /** Deletes committed records from the start of the partition. Throws a KafkaError. */
  deleteRecordsBefore(partition: number, offset: number): void;
}

/**
 * Reads a partition from its log start offset up to the high watermark. Each chunk holds whole batches and is valid until
 * the next one is asked for. The reader yields to the loop between chunks.
 *
 * What a new leader's log holds above the high watermark will be committed without being appended by it. With more than
 * one replica the reader therefore waits for the high watermark to reach the log end offset of the election, or that
 * part would never be replayed.
 */
export type PartitionLoader = () => AsyncIterable<Uint8Array>;
