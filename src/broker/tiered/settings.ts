/** The node's settings for tiered storage, from `kts.remote.storage.url` or from the keys of Aiven's plugin. */
import type { StoreLocation } from '../../object-store/store-location.ts';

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
