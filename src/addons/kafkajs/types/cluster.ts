/** The types that partitioners and partition assigners work with. */
import type { Logger } from './config.ts';

/** The leader and replicas of a partition. */
export type PartitionMetadata = {
  partitionId: number;
  partitionErrorCode: number;
  leader: number;
  replicas: number[];
  isr: number[];
  offlineReplicas?: number[];
};

/** A partition of a topic. */
export type TopicPartition = { topic: string; partition: number };
/** Several partitions of a topic. */
export type TopicPartitions = { topic: string; partitions: number[] };
/** A position in a partition. */
export type TopicPartitionOffset = TopicPartition & { offset: string };
/** An offset to commit. */
export type TopicPartitionOffsetAndMetadata = TopicPartitionOffset & { metadata?: string | null };

/** A position in a partition whose topic is known. */
export interface PartitionOffset {
  partition: number;
  offset: string;
}

/** Positions in the partitions of one topic. */
export interface TopicOffsets {
  topic: string;
  partitions: PartitionOffset[];
}

/** Positions in several topics. */
export interface Offsets {
  topics: TopicOffsets[];
}

/** The brokers and topics of a cluster. */
export interface BrokerMetadata {
  brokers: { nodeId: number; host: string; port: number; rack?: string }[];
  topicMetadata: { topic: string; topicErrorCode: number; partitionMetadata: PartitionMetadata[] }[];
}

/** The address of a group's coordinator. */
export interface CoordinatorMetadata {
  errorCode: number;
  coordinator: { nodeId: number; host: string; port: number };
}

/** The supported versions by API key. */
export interface ApiVersions {
  [apiKey: number]: { minVersion: number; maxVersion: number };
}

/** kafkajs's internal connection to a broker. No method of this library returns one. */
export type Broker = { isConnected(): boolean };

/** The view of the cluster that a partition assigner gets. */
export type Cluster = {
  isConnected(): boolean;
  getNodeIds(): number[];
  metadata(): Promise<BrokerMetadata>;
  refreshMetadata(): Promise<void>;
  refreshMetadataIfNecessary(): Promise<void>;
  addTargetTopic(topic: string): Promise<void>;
  addMultipleTargetTopics(topics: string[]): Promise<void>;
  findTopicPartitionMetadata(topic: string): PartitionMetadata[];
  /** Groups partitions by the id of their leader. */
  findLeaderForPartitions(topic: string, partitions: number[]): { [leader: string]: number[] };
  defaultOffset(config: { fromBeginning: boolean }): number;
  fetchTopicsOffset(
    topics: { topic: string; partitions: { partition: number }[]; fromBeginning?: boolean; fromTimestamp?: number }[],
  ): Promise<TopicOffsets[]>;
};

/** Partition numbers by topic. */
export type Assignment = { [topic: string]: number[] };
/** A member with its encoded subscription. */
export type GroupMember = { memberId: string; memberMetadata: Buffer };
/** A member with its encoded assignment. */
export type GroupMemberAssignment = { memberId: string; memberAssignment: Buffer };
/** An assigner's name with the encoded subscription. */
export type GroupState = { name: string; metadata: Buffer };
/** A decoded subscription. */
export type MemberMetadata = { version: number; topics: string[]; userData: Buffer };
/** A decoded assignment. */
export type MemberAssignment = { version: number; assignment: Assignment; userData: Buffer };

/** Distributes partitions among the members of a group. */
export type Assigner = {
  name: string;
  version: number;
  protocol(subscription: { topics: string[] }): GroupState;
  assign(group: { members: GroupMember[]; topics: string[] }): Promise<GroupMemberAssignment[]>;
};

/** Creates the assigner of one consumer. */
export type PartitionAssigner = (context: { cluster: Cluster; groupId: string; logger: Logger }) => Assigner;

/** Converts a value to bytes and back. */
export interface ISerializer<T> {
  encode(value: T): Buffer;
  decode(bytes: Buffer): T | null;
}
