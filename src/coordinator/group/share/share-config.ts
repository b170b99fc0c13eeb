/** The broker's share group settings that the group coordinator uses. */
import type { BrokerConfig } from '../../../config/broker-config.ts';
import { type GroupTimeoutsConfig, groupTimeoutsConfig } from '../group-timeouts.ts';

export interface ShareGroupConfig extends GroupTimeoutsConfig {
  readonly maxSize: number;
  /** How long the share coordinator has to initialize new partitions before the request is retried. */
  readonly initializeRetryIntervalMs: number;
}

export function shareGroupConfig(config: BrokerConfig): ShareGroupConfig {
  return {
    ...groupTimeoutsConfig(config, 'share'),
    maxSize: config['group.share.max.size'],
    initializeRetryIntervalMs: config['group.share.initialize.retry.interval.ms'],
  };
}
