/** The consumer's options, handlers and messages. */
import type { ProcessingOptions } from '../../../client/options/worker-options.ts';
import type { GroupDescription } from './admin.ts';
import type {
  Offsets,
  PartitionAssigner,
  TopicOffsets,
  TopicPartitionOffset,
  TopicPartitionOffsetAndMetadata,
  TopicPartitions,
} from './cluster.ts';
import type { Logger, RetryOptions } from './config.ts';
import type { ConsumerEvents, Instrumented } from './events.ts';
import type { IHeaders, TopicMessages } from './producer.ts';

/** The options of `kafka.consumer()`. All times are in milliseconds. */
export interface ConsumerConfig {
  groupId: string;
  /** In order of preference. Defaults to `[PartitionAssigners.roundRobin]`. */
  partitionAssigners?: PartitionAssigner[];
  sessionTimeout?: number;
  rebalanceTimeout?: number;
  heartbeatInterval?: number;
  metadataMaxAge?: number;
  allowAutoTopicCreation?: boolean;
  minBytes?: number;
  maxBytes?: number;
  maxBytesPerPartition?: number;
  maxWaitTimeInMs?: number;
  readUncommitted?: boolean;
  rackId?: string;
  maxInFlightRequests?: number;
  retry?: RetryOptions;
  /** Makes the consumer a static member, which keeps its partitions across a restart. Not in kafkajs. */
  groupInstanceId?: string;
  /** With `consumer`, the coordinator assigns the partitions (KIP-848). Not in kafkajs. */
  groupProtocol?: 'classic' | 'consumer';
  /** Assigns partitions with `cooperative-sticky`, so that a rebalance stops only those that move. Not in kafkajs. */
  cooperative?: boolean;
  /** While a handler has made no progress for this long, other members get the partitions. Not in kafkajs. */
  maxPollInterval?: number;
}

interface MessageFields {
  key: Buffer | null;
  value: Buffer | null;
  offset: string;
  timestamp: string;
  attributes: number;
}

/** A consumed record. It always has `headers`; the other variant describes kafkajs's old message format. */
export type KafkaMessage = RecordBatchEntry | MessageSetEntry;
/** A message in the current format. */
export type RecordBatchEntry = MessageFields & { headers: IHeaders; size?: never };
/** A message in the format before Kafka 0.11. */
export type MessageSetEntry = MessageFields & { size: number; headers?: never };

/** The messages of one partition from one fetch. */
export type Batch = {
  topic: string;
  partition: number;
  highWatermark: string;
  messages: KafkaMessage[];
  isEmpty(): boolean;
  firstOffset(): string | null;
  lastOffset(): string;
  /** The number of records after the last one of this batch. */
  offsetLag(): string;
  /** The number of records after the first one of this batch. */
  offsetLagLow(): string;
};

/** The result of `uncommittedOffsets`. */
export interface OffsetsByTopicPartition {
  topics: TopicOffsets[];
}

/** The argument of `eachMessage`. */
export interface EachMessagePayload {
  topic: string;
  partition: number;
  message: KafkaMessage;
  /** Shows that a slow handler is not hung. The heartbeats themselves are sent in the background. */
  heartbeat(): Promise<void>;
  /** Pauses this partition, and returns the function that resumes it. */
  pause(): () => void;
}

/** The argument of `eachMessage` in a run with the `worker` option. Not in kafkajs. */
export interface WorkerMessagePayload extends EachMessagePayload {
  /** Aborts at `handlerTimeoutMs`, and when the partition is taken away before the handler returns. */
  signal: AbortSignal;
  /** 1 for the first attempt. */
  attempt: number;
  /** The retry topic that delivered the message, if any. The other fields show its original topic and offset. */
  retryTopic: string | undefined;
  /** Adds messages to the handler's output, which is written only if the handler succeeds, and before its commit. */
  send(output: TopicMessages): void;
}

/** The argument of `eachBatch`. */
export interface EachBatchPayload {
  batch: Batch;
  /** Marks the message at this offset, and all before it, as processed. */
  resolveOffset(offset: string): void;
  /** Rejects if a rebalance is waiting for this batch and some of its messages are resolved. */
  heartbeat(): Promise<void>;
  /** Pauses this partition, and returns the function that resumes it. */
  pause(): () => void;
  /** Commits the given offsets, or the resolved ones if `autoCommitInterval` or `autoCommitThreshold` is reached. */
  commitOffsetsIfNecessary(offsets?: Offsets): Promise<void>;
  uncommittedOffsets(): OffsetsByTopicPartition;
  isRunning(): boolean;
  /** Whether the messages must be discarded, because of a seek or because the partition has a new owner. */
  isStale(): boolean;
}

/** Another name for EachMessagePayload. */
export type ConsumerEachMessagePayload = EachMessagePayload;
/** Another name for EachBatchPayload. */
export type ConsumerEachBatchPayload = EachBatchPayload;
/** Processes one message. */
export type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>;
/** Processes one batch. */
export type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>;

/** The argument of `run`. */
export type ConsumerRunConfig = {
  eachMessage?: EachMessageHandler;
  eachBatch?: EachBatchHandler;
  /** Whether a batch counts as processed when `eachBatch` returns. Defaults to true. */
  eachBatchAutoResolve?: boolean;
  partitionsConsumedConcurrently?: number;
  /** Whether resolved offsets are committed after each batch. Defaults to true. */
  autoCommit?: boolean;
  /** Also commits within a batch, after this many milliseconds. */
  autoCommitInterval?: number | null;
  /** Also commits within a batch, after this many messages. */
  autoCommitThreshold?: number | null;
};

/** The argument of `run` for concurrency by key, retry topics, dead letters and deadlines. Not in kafkajs. */
export type WorkerRunConfig = {
  eachMessage: (payload: WorkerMessagePayload) => Promise<void>;
  worker: ProcessingOptions;
};

/** A subscription to one topic or pattern. */
export type ConsumerSubscribeTopic = { topic: string | RegExp; fromBeginning?: boolean };
/** A subscription to several topics or patterns. */
export type ConsumerSubscribeTopics = { topics: (string | RegExp)[]; fromBeginning?: boolean };

/** Reads messages as a member of a group. Get one from `kafka.consumer()`. */
export interface Consumer extends Instrumented<ConsumerEvents> {
  connect(): Promise<void>;
  /** Stops the consumer and closes its connections. */
  disconnect(): Promise<void>;
  subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void>;
  // Without the type parameter, kafkajs's own consumers and their mocks would no longer have this type.
  /** Starts consuming with a worker, and resolves when the consumer has joined its group. Not in kafkajs. */
  run<Config extends WorkerRunConfig>(config: Config): Promise<void>;
  /** Starts consuming, and resolves when the consumer has joined its group. */
  run(config?: ConsumerRunConfig): Promise<void>;
  /** Waits for the running handlers, commits, and leaves the group. */
  stop(): Promise<void>;
  commitOffsets(offsets: TopicPartitionOffsetAndMetadata[]): Promise<void>;
  /** Continues at an offset. -2 means the beginning and -1 the end. */
  seek(position: TopicPartitionOffset): void;
  pause(topics: { topic: string; partitions?: number[] }[]): void;
  resume(topics: { topic: string; partitions?: number[] }[]): void;
  paused(): TopicPartitions[];
  describeGroup(): Promise<GroupDescription>;
  logger(): Logger;
}

/** The identity of a group member. */
export type ConsumerGroup = {
  groupId: string;
  generationId: number;
  memberId: string;
  coordinator: { isConnected(): boolean };
};
