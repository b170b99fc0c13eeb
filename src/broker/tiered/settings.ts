/** The node's settings for tiered storage, from `kts.remote.storage.url` or from the keys of Aiven's plugin. */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { checkStaticTieredDefaults } from '../../config/rules/tiered-rules.ts';
import type { StoreLocation } from '../../object-store/store-location.ts';
import { configuredStore } from './configured-store.ts';
import { PluginKeys } from './plugin-keys.ts';
import { checkManagerClasses, checkPluginKeys } from './plugin-support.ts';

/** The settings with which `__remote_log_metadata` is created. Null means that the key is not set. */
export interface MetadataTopicSettings {
  readonly partitions: number;
  readonly replicationFactor: number | null;
  readonly minInsyncReplicas: number | null;
  readonly retentionMs: number;
}

export interface TieredSettings {
  readonly store: StoreLocation;
  /** The chunk size that manifests state. It tells Aiven's plugin how much to read at once. */
  readonly chunkBytes: number;
  readonly metadataTopic: MetadataTopicSettings;
}

/** The size that the plugin's documentation recommends. */
const DEFAULT_CHUNK_BYTES = 4 * 1024 * 1024;
const MAX_CHUNK_BYTES = 2 ** 30 - 1;

/**
 * `config` is the static configuration. Throws a ConfigError if it is invalid, names no store, or asks for something that
 * kts does not implement.
 */
export function tieredSettings(config: BrokerConfig): TieredSettings {
  checkStaticTieredDefaults(config);
  checkManagerClasses(config);
  const keys = new PluginKeys(config, 'storage');
  const store = configuredStore(config, keys);
  checkPluginKeys(keys);
  return {
    store,
    chunkBytes: keys.number('chunk.size', 'INT', 1, MAX_CHUNK_BYTES) ?? DEFAULT_CHUNK_BYTES,
    metadataTopic: metadataTopicSettings(new PluginKeys(config, 'metadata')),
  };
}

function metadataTopicSettings(keys: PluginKeys): MetadataTopicSettings {
  return {
    partitions: keys.number('remote.log.metadata.topic.num.partitions', 'INT', 1) ?? 50,
    replicationFactor: keys.number('remote.log.metadata.topic.replication.factor', 'SHORT', 1) ?? null,
    minInsyncReplicas: keys.number('remote.log.metadata.topic.min.isr', 'SHORT', 1) ?? null,
    retentionMs: keys.number('remote.log.metadata.topic.retention.ms', 'LONG', -1) ?? -1,
  };
}
