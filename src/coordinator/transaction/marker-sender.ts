/** The broker services that the transaction coordinator needs: writing markers and allocating producer ids. */
import type { TransactionMarker } from '../../protocol/batch/control-batch.ts';
import type { TopicPartitions } from './transaction-metadata.ts';

/** The marker that ends a producer's transaction in a partition. */
export interface EndMarker extends Omit<TransactionMarker, 'timestampMs'> {
  /** The `transaction.version` with which the transaction ended. */
  readonly transactionVersion: number;
}

export interface PartitionMarkerResult {
  readonly topic: string;
  readonly partition: number;
  /** Also NONE for a partition that no longer exists, because it needs no marker. */
  readonly errorCode: number;
}

export interface MarkerSender {
  /**
   * Writes the marker once to each partition, local or remote. Resolves with one result per partition and never
   * rejects.
   */
  send(marker: EndMarker, partitions: TopicPartitions): Promise<readonly PartitionMarkerResult[]>;
}

/** A source of new producer ids. Rejects with a retriable KafkaError while none can be obtained. */
export interface ProducerIdSource {
  next(): Promise<number>;
}
