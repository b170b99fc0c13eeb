/**
 * Session timeout, heartbeat interval and assignment interval: the broker's settings for a group type, which individual
 * groups can override (`kts configs --entity-type groups`).
 */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { ConfigResourceType, configsOf, type MetadataImage } from '../../metadata/image.ts';

export interface GroupTimeouts {
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** The minimum time between two assignments of a group. */
  readonly assignmentIntervalMs: number;
}

export interface GroupTimeoutsConfig extends GroupTimeouts {
  readonly minSessionTimeoutMs: number;
  readonly maxSessionTimeoutMs: number;
  readonly minHeartbeatIntervalMs: number;
  readonly maxHeartbeatIntervalMs: number;
  readonly minAssignmentIntervalMs: number;
  readonly maxAssignmentIntervalMs: number;
}

/** The group type as it appears in config keys, which are otherwise the same for all types. */
export type TimedGroup = 'consumer' | 'share' | 'streams';

export function groupTimeoutsConfig(config: BrokerConfig, kind: TimedGroup): GroupTimeoutsConfig {
  return {
    sessionTimeoutMs: config[`group.${kind}.session.timeout.ms`],
    minSessionTimeoutMs: config[`group.${kind}.min.session.timeout.ms`],
    maxSessionTimeoutMs: config[`group.${kind}.max.session.timeout.ms`],
    heartbeatIntervalMs: config[`group.${kind}.heartbeat.interval.ms`],
    minHeartbeatIntervalMs: config[`group.${kind}.min.heartbeat.interval.ms`],
    maxHeartbeatIntervalMs: config[`group.${kind}.max.heartbeat.interval.ms`],
    assignmentIntervalMs: config[`group.${kind}.assignment.interval.ms`],
    minAssignmentIntervalMs: config[`group.${kind}.min.assignment.interval.ms`],
    maxAssignmentIntervalMs: config[`group.${kind}.max.assignment.interval.ms`],
  };
}

/** Returns a group's settings, with its overrides clamped to the broker's current bounds. */
export function timeoutsOf(
  image: MetadataImage,
  { groupId, type }: { readonly groupId: string; readonly type: TimedGroup },
  config: GroupTimeoutsConfig,
): GroupTimeouts {
  const own = configsOf(image, ConfigResourceType.GROUP, groupId);
  if (own.size === 0) return config;
  const within = (key: string, otherwise: number, min: number, max: number): number => {
    const text = own.get(`${type}.${key}`);
    return text === undefined ? otherwise : Math.min(Math.max(Number(text), min), max);
  };
  return {
    sessionTimeoutMs: within(
      'session.timeout.ms',
      config.sessionTimeoutMs,
      config.minSessionTimeoutMs,
      config.maxSessionTimeoutMs,
    ),
    heartbeatIntervalMs: within(
      'heartbeat.interval.ms',
      config.heartbeatIntervalMs,
      config.minHeartbeatIntervalMs,
      config.maxHeartbeatIntervalMs,
    ),
    assignmentIntervalMs: within(
      'assignment.interval.ms',
      config.assignmentIntervalMs,
      config.minAssignmentIntervalMs,
      config.maxAssignmentIntervalMs,
    ),
  };
}

/**
 * Assignments are computed at most once per interval, so that many joins share a few assignments. The clock of the
 * broker that computed the last one may have been ahead. Kafka's coordinator then waits for its own clock to catch up,
 * leaving departed members' partitions unread; kts does not wait.
 */
export function mayAssign({ assignmentIntervalMs }: GroupTimeouts, lastMs: number, nowMs: number): boolean {
  return lastMs === 0 || nowMs < lastMs || nowMs >= lastMs + assignmentIntervalMs;
}
