/** The records and callbacks of a consumer. */
import type { RecordHeader } from '../../protocol/batch/record.ts';
import type { TopicPartition } from '../offsets.ts';

/** A consumed record. Its key and value are Buffers or null, unless deserializers are set. */
export interface ConsumerRecord<K = Buffer, V = Buffer> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly timestampType: 'CreateTime' | 'LogAppendTime';
  /** The leader epoch of the batch; -1 when it is unknown. */
  readonly leaderEpoch: number;
  readonly key: K | null;
  readonly value: V | null;
  readonly headers: readonly RecordHeader[];
}

/** An offset to commit for a partition. */
export interface OffsetToCommit extends TopicPartition {
  /** The offset of the next record to read. */
  readonly offset: number;
  readonly leaderEpoch?: number;
  readonly metadata?: string;
}

/**
 * Callbacks for assignment changes. They run inside a poll or loop iteration, one at a time, and the rebalance waits
 * for the promises that they return.
 */
export interface RebalanceListener {
  /** Called with the newly assigned partitions, before their records are returned. */
  readonly onAssigned?: (partitions: readonly TopicPartition[]) => void | Promise<void>;
  /** Called before the partitions are revoked, while a commit is still possible. */
  readonly onRevoked?: (partitions: readonly TopicPartition[]) => void | Promise<void>;
  /** Called when the partitions already belong to other members. Defaults to `onRevoked`. */
  readonly onLost?: (partitions: readonly TopicPartition[]) => void | Promise<void>;
}

/** Sees records before they are returned, and offsets after they are committed. Exceptions are ignored. */
export interface ConsumerInterceptor {
  /** Receives the records of a poll or loop iteration, and returns the records to pass to the application. */
  readonly onConsume?: (
    records: readonly ConsumerRecord<unknown, unknown>[],
  ) => readonly ConsumerRecord<unknown, unknown>[];
  readonly onCommit?: (offsets: readonly OffsetToCommit[]) => void;
}
