/** The broker's settings for consumer groups. */
import { assignorNames } from '../../../config/assignors.ts';
import type { BrokerConfig } from '../../../config/broker-config.ts';
import { type GroupTimeoutsConfig, groupTimeoutsConfig } from '../group-timeouts.ts';

export interface ConsumerGroupConfig extends GroupTimeoutsConfig {
  readonly maxSize: number;
  /** The first one is the default. */
  readonly assignors: readonly string[];
  readonly canUpgrade: boolean;
  readonly canDowngrade: boolean;
  readonly regexRefreshIntervalMs: number;
}

export function consumerGroupConfig(config: BrokerConfig): ConsumerGroupConfig {
  const policy = config['group.consumer.migration.policy'].toLowerCase();
  return {
    ...groupTimeoutsConfig(config, 'consumer'),
    maxSize: config['group.consumer.max.size'],
    assignors: assignorNames('consumer', config['group.consumer.assignors']),
    canUpgrade: policy === 'upgrade' || policy === 'bidirectional',
    canDowngrade: policy === 'downgrade' || policy === 'bidirectional',
    regexRefreshIntervalMs: config['group.consumer.regex.refresh.interval.ms'],
  };
}
