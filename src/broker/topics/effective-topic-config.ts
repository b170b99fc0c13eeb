/** Computes a topic's current settings by merging its overrides with the dynamic and static broker configs. */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { type TopicConfig, topicConfig } from '../../config/topic-config.ts';
import { dynamicBrokerConfigs } from '../../metadata/dynamic-broker-configs.ts';
import { type MetadataImage, topicConfigs } from '../../metadata/image.ts';
import type { EffectiveTopicConfig } from '../broker-metadata-publisher.ts';
import { throttledPartitions } from '../replication/replication-quota.ts';

export function effectiveTopicConfig(config: BrokerConfig, image: MetadataImage, topic: string): EffectiveTopicConfig {
  const overrides = topicConfigs(image, topic);
  const merged = topicConfig(config, overrides, dynamicBrokerConfigs(image, config.nodeId), topic);
  return {
    log: config.hasRemoteStorage ? merged : { ...merged, isTiered: false },
    settings: {
      minInsyncReplicas: merged.minInsyncReplicas,
      compressionType: merged.compressionType === 'uncompressed' ? 'none' : merged.compressionType,
      compressionLevel: compressionLevel(merged),
      leaderThrottled: throttledPartitions(overrides.get('leader.replication.throttled.replicas'), config.nodeId),
      followerThrottled: throttledPartitions(overrides.get('follower.replication.throttled.replicas'), config.nodeId),
      lacksRemoteStorage: merged.isTiered && !config.hasRemoteStorage,
    },
  };
}

function compressionLevel(config: TopicConfig): number | undefined {
  if (config.compressionType === 'gzip') return config.compressionGzipLevel;
  if (config.compressionType === 'lz4') return config.compressionLz4Level;
  return config.compressionType === 'zstd' ? config.compressionZstdLevel : undefined;
}
