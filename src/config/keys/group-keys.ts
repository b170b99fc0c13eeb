/**
 * Group keys (KIP-848 and later), the broker keys that provide their defaults, and the keys of client metrics
 * subscriptions.
 */
import { type ConfigKeys, configKeys, key } from '../config-key.ts';
import { atLeast, list, oneOf, shareOffsetReset } from '../validators.ts';

export const GROUP_KEYS: ConfigKeys = configKeys([
  key('consumer.session.timeout.ms', 'INT', '45000', 'MEDIUM', { effect: true, valid: atLeast(1) }),
  key('consumer.heartbeat.interval.ms', 'INT', '5000', 'MEDIUM', { effect: true, valid: atLeast(1) }),
  key('consumer.assignment.interval.ms', 'INT', '1000', 'MEDIUM', { effect: true, valid: atLeast(0) }),
  key('consumer.assignor.offload.enable', 'BOOLEAN', 'true', 'MEDIUM', { internal: true }),
  key('share.session.timeout.ms', 'INT', '45000', 'MEDIUM', { effect: true, valid: atLeast(1) }),
  key('share.heartbeat.interval.ms', 'INT', '5000', 'MEDIUM', { effect: true, valid: atLeast(1) }),
  key('share.record.lock.duration.ms', 'INT', '30000', 'MEDIUM', { effect: true, valid: atLeast(1000) }),
  key('share.delivery.count.limit', 'INT', '5', 'MEDIUM', { effect: true, valid: atLeast(2) }),
  key('share.partition.max.record.locks', 'INT', '2000', 'MEDIUM', { effect: true, valid: atLeast(100) }),
  key('share.auto.offset.reset', 'STRING', 'latest', 'MEDIUM', { effect: true, valid: shareOffsetReset }),
  key('share.isolation.level', 'STRING', 'read_uncommitted', 'MEDIUM', {
    effect: true,
    valid: oneOf('read_committed', 'read_uncommitted'),
  }),
  key('share.renew.acknowledge.enable', 'BOOLEAN', 'true', 'MEDIUM', { effect: true }),
  key('share.assignment.interval.ms', 'INT', '1000', 'MEDIUM', { effect: true, valid: atLeast(0) }),
  key('share.assignor.offload.enable', 'BOOLEAN', 'true', 'MEDIUM', { internal: true }),
  key('streams.session.timeout.ms', 'INT', '45000', 'MEDIUM', { effect: true, valid: atLeast(1) }),
  key('streams.heartbeat.interval.ms', 'INT', '5000', 'MEDIUM', { effect: true, valid: atLeast(1) }),
  key('streams.num.standby.replicas', 'INT', '0', 'MEDIUM', { effect: true, valid: atLeast(0) }),
  key('streams.initial.rebalance.delay.ms', 'INT', '3000', 'MEDIUM', { effect: true, valid: atLeast(0) }),
  key('streams.assignment.interval.ms', 'INT', '1000', 'MEDIUM', { effect: true, valid: atLeast(0) }),
  key('streams.assignor.offload.enable', 'BOOLEAN', 'true', 'MEDIUM', { internal: true }),
  key('streams.task.offset.interval.ms', 'INT', '60000', 'MEDIUM', { effect: true, valid: atLeast(1), internal: true }),
  key('streams.num.warmup.replicas', 'INT', '2', 'MEDIUM', { valid: atLeast(0), internal: true }),
  key('streams.rack.aware.assignment.tags', 'LIST', '', 'LOW', { effect: true, valid: list() }),
  key('streams.acceptable.recovery.lag', 'LONG', '10000', 'MEDIUM', {
    effect: true,
    valid: atLeast(0),
    internal: true,
  }),
  key('streams.assignor.name', 'STRING', null, 'MEDIUM', { effect: true }),
  key('errors.deadletterqueue.topic.name', 'STRING', '', 'MEDIUM', { effect: true }),
  key('errors.deadletterqueue.copy.record.enable', 'BOOLEAN', 'false', 'MEDIUM', { effect: true }),
]);

export const GROUP_SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['consumer.assignment.interval.ms', 'group.consumer.assignment.interval.ms'],
  ['consumer.assignor.offload.enable', 'group.consumer.assignor.offload.enable'],
  ['consumer.heartbeat.interval.ms', 'group.consumer.heartbeat.interval.ms'],
  ['consumer.session.timeout.ms', 'group.consumer.session.timeout.ms'],
  ['share.assignment.interval.ms', 'group.share.assignment.interval.ms'],
  ['share.assignor.offload.enable', 'group.share.assignor.offload.enable'],
  ['share.delivery.count.limit', 'group.share.delivery.count.limit'],
  ['share.heartbeat.interval.ms', 'group.share.heartbeat.interval.ms'],
  ['share.partition.max.record.locks', 'group.share.partition.max.record.locks'],
  ['share.record.lock.duration.ms', 'group.share.record.lock.duration.ms'],
  ['share.session.timeout.ms', 'group.share.session.timeout.ms'],
  ['streams.acceptable.recovery.lag', 'group.streams.acceptable.recovery.lag'],
  ['streams.assignment.interval.ms', 'group.streams.assignment.interval.ms'],
  ['streams.assignor.name', 'group.streams.assignors'],
  ['streams.assignor.offload.enable', 'group.streams.assignor.offload.enable'],
  ['streams.heartbeat.interval.ms', 'group.streams.heartbeat.interval.ms'],
  ['streams.initial.rebalance.delay.ms', 'group.streams.initial.rebalance.delay.ms'],
  ['streams.num.standby.replicas', 'group.streams.num.standby.replicas'],
  ['streams.num.warmup.replicas', 'group.streams.num.warmup.replicas'],
  ['streams.rack.aware.assignment.tags', 'group.streams.rack.aware.assignment.tags'],
  ['streams.session.timeout.ms', 'group.streams.session.timeout.ms'],
  ['streams.task.offset.interval.ms', 'group.streams.task.offset.interval.ms'],
]);

export const CLIENT_METRICS_KEYS: ConfigKeys = configKeys([
  key('metrics', 'LIST', '', 'MEDIUM', { valid: list(), effect: true }),
  key('interval.ms', 'INT', '300000', 'MEDIUM', { effect: true }),
  key('match', 'LIST', '', 'MEDIUM', { valid: list(), effect: true }),
]);
