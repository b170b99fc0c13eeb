/**
 * The internal topics, one row each: how the topic is created and how keys map to partitions. FindCoordinator, creation
 * on first use and the rejection of client writes all derive from this table. Their coordinators are started in
 * start-coordinators.ts, which a node loads later than this file.
 */

import { partitionFor } from '../base/java/partition-for.ts';
import type { BrokerConfig, BrokerNumberKey } from '../config/broker-config.ts';

export interface InternalTopic {
  readonly name: string;
  /** The topic's key type in FindCoordinator. */
  readonly keyType: number;
  /** The feature that needs the topic, for use in messages. */
  readonly neededBy: string;
  readonly partitionsKey: BrokerNumberKey;
  readonly replicationFactorKey: BrokerNumberKey;
  readonly loadBufferKey: BrokerNumberKey;
  /** The topic's configs, as set by Apache Kafka 4.4.0. */
  readonly configs: (config: BrokerConfig) => Readonly<Record<string, string>>;
  readonly partitionFor: (key: string, partitionCount: number) => number;
}

export const CONSUMER_OFFSETS = {
  name: '__consumer_offsets',
  keyType: 0,
  neededBy: 'consumer groups',
  partitionsKey: 'offsets.topic.num.partitions',
  replicationFactorKey: 'offsets.topic.replication.factor',
  loadBufferKey: 'offsets.load.buffer.size',
  configs: (config) => ({
    'compression.type': 'producer',
    'cleanup.policy': 'compact',
    'segment.bytes': String(config['offsets.topic.segment.bytes']),
  }),
  partitionFor,
} as const satisfies InternalTopic;

export const TRANSACTION_STATE = {
  name: '__transaction_state',
  keyType: 1,
  neededBy: 'transactions',
  partitionsKey: 'transaction.state.log.num.partitions',
  replicationFactorKey: 'transaction.state.log.replication.factor',
  loadBufferKey: 'transaction.state.log.load.buffer.size',
  configs: (config) => ({
    'unclean.leader.election.enable': 'false',
    'compression.type': 'uncompressed',
    'cleanup.policy': 'compact',
    'min.insync.replicas': String(config['transaction.state.log.min.isr']),
    'segment.bytes': String(config['transaction.state.log.segment.bytes']),
  }),
  partitionFor,
} as const satisfies InternalTopic;

export const SHARE_GROUP_STATE = {
  name: '__share_group_state',
  keyType: 2,
  neededBy: 'share groups',
  partitionsKey: 'share.coordinator.state.topic.num.partitions',
  replicationFactorKey: 'share.coordinator.state.topic.replication.factor',
  loadBufferKey: 'share.coordinator.load.buffer.size',
  configs: (config) => ({
    'cleanup.policy': 'delete',
    'compression.type': 'producer',
    'segment.bytes': String(config['share.coordinator.state.topic.segment.bytes']),
    'min.insync.replicas': String(config['share.coordinator.state.topic.min.isr']),
    'retention.ms': '-1',
  }),
  partitionFor,
} as const satisfies InternalTopic;

export const INTERNAL_TOPICS: readonly InternalTopic[] = [CONSUMER_OFFSETS, TRANSACTION_STATE, SHARE_GROUP_STATE];

const BY_NAME = new Map(INTERNAL_TOPICS.map((topic) => [topic.name, topic]));

export function internalTopic(name: string): InternalTopic | undefined {
  return BY_NAME.get(name);
}

export function isInternalTopic(name: string): boolean {
  return BY_NAME.has(name);
}
