/** The records and callbacks of a consumer. */
import type { RecordHeader } from '../../protocol/batch/record.ts';
import type { TopicPartition } from '../offsets.ts';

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

export interface OffsetToCommit extends TopicPartition {
  /** The offset of the next record to read. */
  readonly offset: number;
  readonly leaderEpoch?: number;
  readonly metadata?: string;
}

/**
 * The callbacks run inside a poll, or a step of a loop, one after the other. The group waits for the promises that they
 * return.
 */
export interface RebalanceListener {
  readonly onAssigned?: (partitions: readonly TopicPartition[]) => void | Promise<void>;
  /** Called before the partitions are given up, so that a commit is still possible. */
  readonly onRevoked?: (partitions: readonly TopicPartition[]) => void | Promise<void>;
  /** Called when the partitions belong to other members already. Without it, `onRevoked` is called. */
  readonly onLost?: (partitions: readonly TopicPartition[]) => void | Promise<void>;
}

/** Gets records before they are returned, and offsets after they were committed. Exceptions are ignored. */
export interface ConsumerInterceptor {
  /**
   * Gets the records of a `poll`, or the record of a loop's step. Returns the records to be returned to the
   * application.
   */
  readonly onConsume?: (
    records: readonly ConsumerRecord<unknown, unknown>[],
  ) => readonly ConsumerRecord<unknown, unknown>[];
  readonly onCommit?: (offsets: readonly OffsetToCommit[]) => void;
}
