/** Streams group settings, from the broker and from individual groups. */
import { assignorNames } from '../../../config/assignors.ts';
import type { BrokerConfig } from '../../../config/broker-config.ts';
import { TOPOLOGY_DESCRIPTIONS } from '../../../config/keys/kts-keys.ts';
import { ConfigResourceType, configsOf, type MetadataImage } from '../../../metadata/image.ts';
import { type GroupTimeoutsConfig, groupTimeoutsConfig } from '../group-timeouts.ts';

export interface StreamsSettings {
  /** The number of additional members that keep each task's state. */
  readonly standbyReplicas: number;
  /** How long an empty group waits for more members before its first assignment. */
  readonly initialRebalanceDelayMs: number;
  /** How often members report the offsets of their tasks' state. */
  readonly taskOffsetIntervalMs: number;
  readonly acceptableRecoveryLag: number;
  /** The client tags that clients must set, across whose values standbys should be spread. */
  readonly rackAwareTags: readonly string[];
}

export interface StreamsGroupConfig extends GroupTimeoutsConfig, StreamsSettings {
  readonly maxStandbyReplicas: number;
  readonly minTaskOffsetIntervalMs: number;
  readonly maxSize: number;
  /** The first one is the default. */
  readonly assignors: readonly string[];
  readonly keepsTopologyDescriptions: boolean;
}

export function streamsGroupConfig(config: BrokerConfig): StreamsGroupConfig {
  return {
    ...groupTimeoutsConfig(config, 'streams'),
    standbyReplicas: config['group.streams.num.standby.replicas'],
    maxStandbyReplicas: config['group.streams.max.standby.replicas'],
    initialRebalanceDelayMs: config['group.streams.initial.rebalance.delay.ms'],
    taskOffsetIntervalMs: config['group.streams.task.offset.interval.ms'],
    minTaskOffsetIntervalMs: config['group.streams.min.task.offset.interval.ms'],
    acceptableRecoveryLag: config['group.streams.acceptable.recovery.lag'],
    rackAwareTags: config['group.streams.rack.aware.assignment.tags'],
    maxSize: config['group.streams.max.size'],
    assignors: assignorNames('streams', config['group.streams.assignors']),
    keepsTopologyDescriptions: config[TOPOLOGY_DESCRIPTIONS],
  };
}

/** Returns a group's settings, with its overrides clamped to the broker's current bounds. */
export function streamsSettingsOf(image: MetadataImage, groupId: string, config: StreamsGroupConfig): StreamsSettings {
  const own = configsOf(image, ConfigResourceType.GROUP, groupId);
  if (own.size === 0) return config;
  const numberOf = (key: string, otherwise: number) => Number(own.get(`streams.${key}`) ?? otherwise);
  const tags = own.get('streams.rack.aware.assignment.tags');
  return {
    standbyReplicas: Math.min(numberOf('num.standby.replicas', config.standbyReplicas), config.maxStandbyReplicas),
    initialRebalanceDelayMs: numberOf('initial.rebalance.delay.ms', config.initialRebalanceDelayMs),
    taskOffsetIntervalMs: Math.max(
      numberOf('task.offset.interval.ms', config.taskOffsetIntervalMs),
      config.minTaskOffsetIntervalMs,
    ),
    acceptableRecoveryLag: numberOf('acceptable.recovery.lag', config.acceptableRecoveryLag),
    rackAwareTags:
      tags === undefined
        ? config.rackAwareTags
        : tags
            .split(',')
            .map((tag) => tag.trim())
            .filter((tag) => tag !== ''),
  };
}

/**
 * Returns the settings that affect assignment, as stored in the group's record. Changing them requires a new
 * assignment.
 */
export function assignmentConfigs({
  standbyReplicas,
  rackAwareTags,
}: StreamsSettings): { key: string; value: string }[] {
  const standbys = { key: 'num.standby.replicas', value: String(standbyReplicas) };
  if (rackAwareTags.length === 0) return [standbys];
  return [standbys, { key: 'rack.aware.assignment.tags', value: rackAwareTags.join(',') }];
}
