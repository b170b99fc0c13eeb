/**
 * Sends transaction markers to the leaders of their partitions (Kafka's TransactionMarkerChannelManager). Local
 * partitions are written in process. One request per remote broker is in flight at a time; markers that arrive
 * meanwhile are batched into the next.
 */
import { getOrCreate } from '../../base/maps.ts';
import type { EndMarker, MarkerSender, PartitionMarkerResult } from '../../coordinator/transaction/marker-sender.ts';
import type { TopicPartitions } from '../../coordinator/transaction/transaction-metadata.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { api } from '../../network/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { writeTxnMarkersRequest, writeTxnMarkersResponse } from '../../protocol/messages/write-txn-markers.ts';
import type { Decoded } from '../../protocol/schema.ts';
import type { BrokerRequests } from '../broker-requests.ts';
import type { TopicPartition } from './txn-markers.ts';

const WRITE_TXN_MARKERS = { api: api(writeTxnMarkersRequest, writeTxnMarkersResponse), oldestVersion: 1 };

export interface TxnMarkerSenderOptions {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly requests: Pick<BrokerRequests, 'send'>;
  /** Writes a marker into partitions that this broker leads. */
  readonly writeHere: (
    marker: EndMarker,
    partitions: readonly TopicPartition[],
  ) => Promise<readonly PartitionMarkerResult[]>;
}

interface Waiting {
  readonly marker: EndMarker;
  readonly partitions: readonly TopicPartition[];
  readonly resolve: (results: readonly PartitionMarkerResult[]) => void;
}

export class TxnMarkerSender implements MarkerSender {
  readonly #options: TxnMarkerSenderOptions;
  /** Queued markers for each broker that has a request in flight. */
  readonly #waiting = new Map<number, Waiting[]>();

  constructor(options: TxnMarkerSenderOptions) {
    this.#options = options;
  }

  async send(marker: EndMarker, partitions: TopicPartitions): Promise<readonly PartitionMarkerResult[]> {
    const { nodeId, writeHere } = this.#options;
    const { byLeader, results } = this.#locate(partitions);
    const sent = Array.from(byLeader, ([leader, led]) =>
      leader === nodeId ? writeHere(marker, led) : this.#sendTo(leader, marker, led),
    );
    return [...results, ...(await Promise.all(sent)).flat()];
  }

  #locate(partitions: TopicPartitions) {
    const topics = this.#options.image().topics;
    const byLeader = new Map<number, TopicPartition[]>();
    const results: PartitionMarkerResult[] = [];
    const led = (leader: number): TopicPartition[] => getOrCreate(byLeader, leader, () => []);
    for (const [topic, indexes] of partitions) {
      for (const partition of indexes) {
        const leader = topics.byName(topic)?.partitions[partition]?.leader;
        // A deleted partition has no consumers waiting for a marker.
        if (leader === undefined) results.push({ topic, partition, errorCode: ErrorCode.NONE });
        else if (leader < 0) results.push({ topic, partition, errorCode: ErrorCode.LEADER_NOT_AVAILABLE });
        else led(leader).push({ topic, partition });
      }
    }
    return { byLeader, results };
  }

  #sendTo(brokerId: number, marker: EndMarker, partitions: readonly TopicPartition[]) {
    return new Promise<readonly PartitionMarkerResult[]>((resolve) => {
      const waiting = this.#waiting.get(brokerId);
      if (waiting !== undefined) {
        waiting.push({ marker, partitions, resolve });
        return;
      }
      this.#waiting.set(brokerId, [{ marker, partitions, resolve }]);
      void this.#drain(brokerId);
    });
  }

  async #drain(brokerId: number): Promise<void> {
    // Yield first, so that all transactions decided in this turn share the first request.
    await null;
    for (;;) {
      const batch = this.#waiting.get(brokerId) ?? [];
      if (batch.length === 0) break;
      this.#waiting.set(brokerId, []);
      const codeOf = await this.#request(brokerId, batch);
      for (const { marker, partitions, resolve } of batch) {
        resolve(partitions.map((name) => ({ ...name, errorCode: codeOf(marker.producerId, name) })));
      }
    }
    this.#waiting.delete(brokerId);
  }

  /** Returns each partition's error code. If the broker does not respond, the coordinator retries. */
  async #request(brokerId: number, batch: readonly Waiting[]): Promise<(id: number, name: TopicPartition) => number> {
    const markers = batch.map(({ marker, partitions }) => ({
      ...marker,
      transactionResult: marker.isCommit,
      topics: byTopic(partitions),
    }));
    try {
      return errorCodesOf(await this.#options.requests.send(brokerId, WRITE_TXN_MARKERS, { markers }));
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      return () => ErrorCode.NETWORK_EXCEPTION;
    }
  }
}

function byTopic(partitions: readonly TopicPartition[]) {
  return Array.from(
    Map.groupBy(partitions, ({ topic }) => topic),
    ([name, led]) => ({ name, partitionIndexes: led.map(({ partition }) => partition) }),
  );
}

function errorCodesOf({
  markers,
}: Decoded<typeof writeTxnMarkersResponse>): (id: number, name: TopicPartition) => number {
  const codes = new Map<string, number>();
  for (const { producerId, topics } of markers) {
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, errorCode } of partitions) {
        codes.set(`${producerId} ${partitionIndex} ${name}`, errorCode);
      }
    }
  }
  return (producerId, { topic, partition }) =>
    codes.get(`${producerId} ${partition} ${topic}`) ?? ErrorCode.NETWORK_EXCEPTION;
}
