/** What the transaction coordinator needs of the broker: markers in the partitions of a transaction. */
import type { TransactionMarker } from '../../protocol/batch/control-batch.ts';
import type { TopicPartitions } from './transaction-metadata.ts';

/** The marker that ends a producer's transaction in a partition. */
export interface EndMarker extends Omit<TransactionMarker, 'timestampMs'> {
  /** The level of `transaction.version` at which the transaction has ended. */
  readonly transactionVersion: number;
}

export interface PartitionMarkerResult {
  readonly topic: string;
  readonly partition: number;
  /** NONE also for a partition that does not exist any more: it needs no marker. */
  readonly errorCode: number;
}

export interface MarkerSender {
  /** Writes the marker once into each partition, wherever it is led. Resolves with one answer for each; never rejects. */
  send(marker: EndMarker, partitions: TopicPartitions): Promise<readonly PartitionMarkerResult[]>;
}

/** Fresh producer ids. Rejects with a KafkaError that clients retry while none can be obtained. */
export interface ProducerIdSource {
  next(): Promise<number>;
}
