/** The error for a batch that has a wrong checksum, or whose records cannot be parsed or decompressed. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { TopicPartition } from '../offsets.ts';

export interface CorruptBatch extends TopicPartition {
  /** The offset of the first record that cannot be read. */
  readonly offset: number;
  /** The offset after the batch. */
  readonly nextOffset: number;
  readonly cause?: Error | undefined;
}

/**
 * A fetched batch is corrupt. The consumer's position stays before it. To skip the batch, call
 * `consumer.seek(error.topic, error.partition, error.nextOffset)`.
 */
export class CorruptBatchError extends KafkaError implements TopicPartition {
  override readonly topic: string;
  override readonly partition: number;
  readonly offset: number;
  readonly nextOffset: number;

  constructor({ topic, partition, offset, nextOffset, cause }: CorruptBatch) {
    const why = cause === undefined ? '' : `: ${cause.message}`;
    const text = `the broker sent a corrupt batch of ${topic}-${partition} at offset ${offset}${why}`;
    super(ErrorCode.CORRUPT_MESSAGE, `${text}; seek to offset ${nextOffset} to skip it`, { cause });
    this.topic = topic;
    this.partition = partition;
    this.offset = offset;
    this.nextOffset = nextOffset;
  }
}
