/** The broker settings that the share coordinator depends on, read on each use. */
import type { BrokerConfig } from '../../config/broker-config.ts';

export interface ShareCoordinatorConfig {
  /** share.coordinator.snapshot.update.records.per.snapshot */
  readonly updatesPerSnapshot: number;
  /** share.coordinator.write.timeout.ms: how long a response waits for its record to be committed. */
  readonly writeTimeoutMs: number;
  /** share.coordinator.state.topic.compression.codec */
  readonly compressionCodec: number;
  /** share.coordinator.state.topic.prune.interval.ms */
  readonly pruneIntervalMs: number;
  /** share.coordinator.cold.partition.snapshot.interval.ms */
  readonly coldSnapshotIntervalMs: number;
}

export function shareCoordinatorConfig(config: BrokerConfig): ShareCoordinatorConfig {
  return {
    updatesPerSnapshot: config['share.coordinator.snapshot.update.records.per.snapshot'],
    writeTimeoutMs: config['share.coordinator.write.timeout.ms'],
    compressionCodec: config['share.coordinator.state.topic.compression.codec'],
    pruneIntervalMs: config['share.coordinator.state.topic.prune.interval.ms'],
    coldSnapshotIntervalMs: config['share.coordinator.cold.partition.snapshot.interval.ms'],
  };
}
