/** The producer's options, messages and results. */
import type { CompressionTypes } from '../enums.ts';
import type { Offsets, PartitionMetadata } from './cluster.ts';
import type { Logger, RetryOptions } from './config.ts';
import type { Instrumented, ProducerEvents } from './events.ts';

/** The options of `kafka.producer()`. All times are in milliseconds. */
export interface ProducerConfig {
  createPartitioner?: ICustomPartitioner;
  retry?: RetryOptions;
  metadataMaxAge?: number;
  allowAutoTopicCreation?: boolean;
  /** Requires idempotence and `acks: -1`. Without it, idempotence is used if the broker allows it. */
  idempotent?: boolean;
  transactionalId?: string;
  transactionTimeout?: number;
  /** The limit per connection. */
  maxInFlightRequests?: number;
}

/** Record headers. A list stands for several headers with the same name. */
export interface IHeaders {
  [name: string]: Buffer | string | (Buffer | string)[] | undefined;
}

/** A record to send. */
export interface Message {
  key?: Buffer | string | null;
  /** Null is a tombstone. */
  value: Buffer | string | null;
  headers?: IHeaders;
  partition?: number;
  /** In epoch milliseconds. */
  timestamp?: string;
}

/** The argument of a partitioner. */
export interface PartitionerArgs {
  topic: string;
  partitionMetadata: PartitionMetadata[];
  message: Message;
}

/** Creates the function that chooses a message's partition. */
export type ICustomPartitioner = () => (args: PartitionerArgs) => number;
/** The type of `Partitioners.DefaultPartitioner`. */
export type DefaultPartitioner = ICustomPartitioner;
/** The type of `Partitioners.LegacyPartitioner`. */
export type LegacyPartitioner = ICustomPartitioner;

export interface SendOptions {
  /** -1 (all in-sync replicas, the default), 1 (the leader) or 0. */
  acks?: number;
  /** How long the broker waits for the replicas, in milliseconds. */
  timeout?: number;
  compression?: CompressionTypes;
}

/** Messages for one topic. */
export interface TopicMessages {
  topic: string;
  messages: Message[];
}

/** The argument of `send`. */
export interface ProducerRecord extends TopicMessages, SendOptions {}

/** The argument of `sendBatch`. */
export interface ProducerBatch extends SendOptions {
  topicMessages?: TopicMessages[];
}

/** The result of a send for one partition. */
export type RecordMetadata = {
  topicName: string;
  partition: number;
  errorCode: number;
  /** The offset of the first message. */
  baseOffset?: string;
  logAppendTime?: string;
  logStartOffset?: string;
  offset?: string;
  timestamp?: string;
};

export interface Sends {
  /** Sends messages to one topic. */
  send(record: ProducerRecord): Promise<RecordMetadata[]>;
  /** Sends messages to several topics. */
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>;
}

/** An open transaction. */
export interface Transaction extends Sends {
  /** Commits a group's offsets with the transaction. */
  sendOffsets(offsets: Offsets & { consumerGroupId: string }): Promise<void>;
  commit(): Promise<void>;
  abort(): Promise<void>;
  isActive(): boolean;
}

/** Sends messages. Get one from `kafka.producer()`. */
export interface Producer extends Sends, Instrumented<ProducerEvents> {
  connect(): Promise<void>;
  /** Delivers the pending messages and closes the connections. */
  disconnect(): Promise<void>;
  /** Begins a transaction. Requires `transactionalId`. */
  transaction(): Promise<Transaction>;
  isIdempotent(): boolean;
  logger(): Logger;
}

/** The methods that producers and transactions have in common. */
export type Sender = Pick<Producer, 'send' | 'sendBatch'>;
