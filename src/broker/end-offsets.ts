/**
 * Looks up the end offsets of local and remote partitions (Kafka's NetworkPartitionMetadataClient). The group
 * coordinator uses them to compute share group lag. Lookups for one broker in the same event-loop turn share a request.
 */
import type { Uuid } from '../base/uuid.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { api } from '../network/api.ts';
import { ErrorCode, errorName } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import {
  type ListOffsetsResponse,
  listOffsetsRequest,
  listOffsetsResponse,
} from '../protocol/messages/list-offsets.ts';
import type { BrokerRequests } from './broker-requests.ts';
import type { ReplicaManager } from './partition/replica-manager.ts';

const LIST_OFFSETS = { api: api(listOffsetsRequest, listOffsetsResponse), oldestVersion: 1 };
const LATEST = -1n;
const CONSUMER = -1;
const READ_UNCOMMITTED = 0;

export interface EndOffsetsOptions {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly replicas: Pick<ReplicaManager, 'get'>;
  readonly requests: Pick<BrokerRequests, 'send'>;
}

type PartitionResponse = ListOffsetsResponse['topics'][number]['partitions'][number];

interface OffsetLookup {
  readonly topic: string;
  readonly partition: number;
  readonly resolve: (offset: number) => void;
  readonly reject: (error: unknown) => void;
}

export class EndOffsets {
  readonly #options: EndOffsetsOptions;
  /** Lookups queued in this turn, by destination broker. */
  readonly #lookups = new Map<number, OffsetLookup[]>();

  constructor(options: EndOffsetsOptions) {
    this.#options = options;
  }

  /** Resolves with the partition's high watermark, or rejects with a KafkaError. */
  readonly endOffsetOf = async (topicId: Uuid, partition: number): Promise<number> => {
    const { nodeId, image, replicas } = this.#options;
    const topic = image().topics.byId(topicId);
    const leader = topic?.partitions[partition]?.leader;
    if (topic === undefined || leader === undefined) throw rejection(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    if (leader < 0) throw rejection(ErrorCode.LEADER_NOT_AVAILABLE);
    if (leader !== nodeId) return this.#request(leader, topic.name, partition);
    const hosted = replicas.get(topic.name, partition);
    if (hosted === undefined) throw rejection(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const errorCode = hosted.checkLeader(-1);
    if (errorCode !== ErrorCode.NONE) throw rejection(errorCode);
    const { log, epochStartOffset } = hosted;
    // A new leader's high watermark may be stale until it reaches the start of the leader's own epoch.
    if (epochStartOffset !== null && epochStartOffset > log.highWatermark)
      throw rejection(ErrorCode.OFFSET_NOT_AVAILABLE);
    return log.highWatermark;
  };

  #request(broker: number, topic: string, partition: number): Promise<number> {
    return new Promise((resolve, reject) => {
      const lookups = this.#lookups.get(broker);
      const lookup = { topic, partition, resolve, reject };
      if (lookups !== undefined) lookups.push(lookup);
      else {
        this.#lookups.set(broker, [lookup]);
        void this.#send(broker);
      }
    });
  }

  async #send(broker: number): Promise<void> {
    await null;
    const lookups = this.#lookups.get(broker) ?? [];
    this.#lookups.delete(broker);
    const topics = Array.from(
      Map.groupBy(lookups, ({ topic }) => topic),
      ([name, ofTopic]) => ({
        name,
        // Several groups may ask for the same partition, and the leader rejects duplicates in a request.
        partitions: Array.from(new Set(ofTopic.map(({ partition }) => partition)), (partitionIndex) => ({
          partitionIndex,
          timestamp: LATEST,
        })),
      }),
    );
    try {
      const request = { replicaId: CONSUMER, isolationLevel: READ_UNCOMMITTED, topics };
      const response = await this.#options.requests.send(broker, LIST_OFFSETS, request);
      const results = new Map<string, PartitionResponse>();
      for (const { name, partitions } of response.topics) {
        for (const result of partitions) results.set(`${result.partitionIndex} ${name}`, result);
      }
      for (const lookup of lookups) settle(lookup, results.get(`${lookup.partition} ${lookup.topic}`));
    } catch (error) {
      for (const { reject } of lookups) reject(error);
    }
  }
}

function settle({ resolve, reject }: OffsetLookup, found: PartitionResponse | undefined): void {
  if (found?.errorCode === ErrorCode.NONE) resolve(found.offset);
  else reject(rejection(found?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR));
}

function rejection(code: number): KafkaError {
  return new KafkaError(code, errorName(code));
}
