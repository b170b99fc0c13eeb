/** The broker settings that groups depend on. They are read on each use, so that dynamic changes take effect. */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { type ConsumerGroupConfig, consumerGroupConfig } from './consumer/consumer-config.ts';
import { type ShareGroupConfig, shareGroupConfig } from './share/share-config.ts';
import { type StreamsGroupConfig, streamsGroupConfig } from './streams/streams-config.ts';

export interface GroupCoordinatorConfig {
  /** group.initial.rebalance.delay.ms */
  readonly initialRebalanceDelayMs: number;
  /**
   * While members keep arriving, an initial rebalance with a shorter delay waits until none has joined for this long. A
   * member that joins later costs the others three seconds, because they learn of it from their next heartbeat. Kafka
   * does not wait.
   */
  readonly gatheringMs: number;
  /** group.min.session.timeout.ms */
  readonly minSessionTimeoutMs: number;
  /** group.max.session.timeout.ms */
  readonly maxSessionTimeoutMs: number;
  /** group.max.size */
  readonly maxSize: number;
  /** offset.metadata.max.bytes; Kafka counts UTF-16 units, not bytes. */
  readonly offsetMetadataMaxBytes: number;
  /** offsets.retention.minutes, in ms. */
  readonly offsetsRetentionMs: number;
  /** offsets.retention.check.interval.ms */
  readonly offsetsRetentionCheckIntervalMs: number;
  /** offsets.commit.timeout.ms: how long a response waits for its records to be committed. */
  readonly offsetCommitTimeoutMs: number;
  /** offsets.topic.compression.codec: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd. */
  readonly offsetsTopicCompressionCodec: number;
  /** transaction.max.timeout.ms */
  readonly transactionMaxTimeoutMs: number;
  /** The settings of the consumer protocol. */
  readonly consumer: ConsumerGroupConfig;
  readonly streams: StreamsGroupConfig;
  readonly share: ShareGroupConfig;
}

const GATHERING_MS = 5;

export function groupCoordinatorConfig(config: BrokerConfig): GroupCoordinatorConfig {
  return {
    initialRebalanceDelayMs: config['group.initial.rebalance.delay.ms'],
    gatheringMs: GATHERING_MS,
    minSessionTimeoutMs: config['group.min.session.timeout.ms'],
    maxSessionTimeoutMs: config['group.max.session.timeout.ms'],
    maxSize: config['group.max.size'],
    offsetMetadataMaxBytes: config['offset.metadata.max.bytes'],
    offsetsRetentionMs: config['offsets.retention.minutes'] * 60_000,
    offsetsRetentionCheckIntervalMs: config['offsets.retention.check.interval.ms'],
    offsetCommitTimeoutMs: config['offsets.commit.timeout.ms'],
    offsetsTopicCompressionCodec: config['offsets.topic.compression.codec'],
    transactionMaxTimeoutMs: config['transaction.max.timeout.ms'],
    consumer: consumerGroupConfig(config),
    streams: streamsGroupConfig(config),
    share: shareGroupConfig(config),
  };
}

/**
 * How long a new member's JoinGroup may wait. Its session has not started, and a lost connection looks the same as an
 * idle one.
 */
export const NEW_MEMBER_JOIN_TIMEOUT_MS = 5 * 60_000;
