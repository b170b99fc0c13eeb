/** Kafka's default group settings, for tests that start a coordinator without a broker. */

import type { ConsumerGroupConfig } from '../../../src/coordinator/group/consumer/consumer-config.ts';
import type { GroupCoordinatorConfig } from '../../../src/coordinator/group/group-config.ts';
import type { GroupTimeoutsConfig } from '../../../src/coordinator/group/group-timeouts.ts';
import type { ShareGroupConfig } from '../../../src/coordinator/group/share/share-config.ts';
import type { StreamsGroupConfig } from '../../../src/coordinator/group/streams/streams-config.ts';

const DEFAULT_GROUP_TIMEOUTS: GroupTimeoutsConfig = {
  sessionTimeoutMs: 45_000,
  minSessionTimeoutMs: 45_000,
  maxSessionTimeoutMs: 60_000,
  heartbeatIntervalMs: 5_000,
  minHeartbeatIntervalMs: 5_000,
  maxHeartbeatIntervalMs: 15_000,
  assignmentIntervalMs: 1_000,
  minAssignmentIntervalMs: 0,
  maxAssignmentIntervalMs: 15_000,
};

export const DEFAULT_CONSUMER_GROUP_CONFIG: ConsumerGroupConfig = {
  ...DEFAULT_GROUP_TIMEOUTS,
  maxSize: 2_147_483_647,
  assignors: ['uniform', 'range'],
  canUpgrade: true,
  canDowngrade: true,
  regexRefreshIntervalMs: 600_000,
};

export const DEFAULT_SHARE_GROUP_CONFIG: ShareGroupConfig = {
  ...DEFAULT_GROUP_TIMEOUTS,
  maxSize: 200,
  initializeRetryIntervalMs: 30_000,
};

export const DEFAULT_STREAMS_GROUP_CONFIG: StreamsGroupConfig = {
  ...DEFAULT_GROUP_TIMEOUTS,
  standbyReplicas: 0,
  maxStandbyReplicas: 2,
  initialRebalanceDelayMs: 3_000,
  taskOffsetIntervalMs: 60_000,
  minTaskOffsetIntervalMs: 15_000,
  acceptableRecoveryLag: 10_000,
  rackAwareTags: [],
  maxSize: 2_147_483_647,
  assignors: ['sticky'],
  keepsTopologyDescriptions: false,
};

export const DEFAULT_GROUP_CONFIG: GroupCoordinatorConfig = {
  initialRebalanceDelayMs: 3_000,
  gatheringMs: 5,
  minSessionTimeoutMs: 6_000,
  maxSessionTimeoutMs: 1_800_000,
  maxSize: 2_147_483_647,
  offsetMetadataMaxBytes: 4_096,
  offsetsRetentionMs: 10_080 * 60_000,
  offsetsRetentionCheckIntervalMs: 600_000,
  offsetCommitTimeoutMs: 5_000,
  offsetsTopicCompressionCodec: 0,
  transactionMaxTimeoutMs: 900_000,
  consumer: DEFAULT_CONSUMER_GROUP_CONFIG,
  streams: DEFAULT_STREAMS_GROUP_CONFIG,
  share: DEFAULT_SHARE_GROUP_CONFIG,
};
