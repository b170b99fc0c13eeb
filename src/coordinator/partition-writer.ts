/**
 * A coordinator's interface to the log: appending to a partition and loading its batches. The broker implements it with
 * the internal topic's partitions; tests implement it in memory.
 */
import type { AppendOrigin } from '../protocol/batch/append-origin.ts';

export interface AppendedBatch {
  /** The base offset of the batch in the log. */
  readonly offset: number;
  /**
   * Resolves once the high watermark passes the batch, in append order within a partition. Rejects with a KafkaError if
   * the batch can no longer be committed here (leadership lost, log truncated or storage failed).
   */
  readonly committed: Promise<void>;
}

export interface PartitionWriter {
  /**
   * Appends one v2 batch as the leader of `leaderEpoch`, with acks=all, and takes ownership of the bytes. On failure,
   * appends nothing and throws a KafkaError: NOT_LEADER_OR_FOLLOWER, NOT_ENOUGH_REPLICAS, KAFKA_STORAGE_ERROR,
   * MESSAGE_TOO_LARGE or, for a transactional batch or marker, the log's producer state errors. `origin` defaults to
   * the coordinator origin.
   */
  append(partition: number, batch: Uint8Array, leaderEpoch: number, origin?: AppendOrigin): AppendedBatch;
  /** Returns the partition's max.message.bytes. */
  maxBatchBytes(partition: number): number;
  /** Deletes committed records from the start of the partition. Throws a KafkaError. */
  deleteRecordsBefore(partition: number, offset: number): void;
}

/**
 * Reads a partition from its log start offset to the high watermark. Each chunk holds whole batches and is valid until
 * the next is requested. The reader yields to the event loop between chunks.
 *
 * Records above a new leader's high watermark will be committed although that leader did not append them. With more
 * than one replica, the reader therefore waits for the high watermark to reach the log end offset at election;
 * otherwise they would never be replayed.
 */
export type PartitionLoader = () => AsyncIterable<Uint8Array>;
