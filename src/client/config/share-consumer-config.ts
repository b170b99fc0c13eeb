/**
 * Converts Java's consumer configuration to ShareConsumer settings, and rejects keys that share groups do not support.
 */
import { CONFIG_EXCEPTION, ConfigError } from '../../config/config-error.ts';
import { deserializerNamed } from '../serdes.ts';
import type { ShareConsumerSettings } from '../share-consumer/settings.ts';
import { type ClientValues, takeNumbers, type Writable } from './client-config.ts';

const NUMBERS = [
  ['max.poll.interval.ms', 'maxPollIntervalMs'],
  ['max.poll.records', 'maxPollRecords'],
  ['fetch.min.bytes', 'fetchMinBytes'],
  ['fetch.max.bytes', 'fetchMaxBytes'],
  ['fetch.max.wait.ms', 'fetchMaxWaitMs'],
] as const;

/** These keys either are group configs on the brokers or do not apply to share groups. */
const UNSUPPORTED_KEYS = [
  'auto.offset.reset',
  'enable.auto.commit',
  'group.instance.id',
  'isolation.level',
  'partition.assignment.strategy',
  'interceptor.classes',
  'session.timeout.ms',
  'heartbeat.interval.ms',
  'group.protocol',
  'group.remote.assignor',
] as const;

export function shareConsumerSettings(values: ClientValues): Partial<ShareConsumerSettings> {
  const wrong = UNSUPPORTED_KEYS.find((name) => values.has(name));
  if (wrong !== undefined) {
    throw new ConfigError(`${wrong} cannot be set when using a share group.`, { exception: CONFIG_EXCEPTION });
  }
  const settings: Writable<ShareConsumerSettings> = {};
  takeNumbers(values, NUMBERS, settings);
  const checkCrcs = values.boolean('check.crcs');
  if (checkCrcs !== undefined) settings.checkCrcs = checkCrcs;
  const groupId = values.text('group.id');
  if (groupId !== undefined) settings.groupId = groupId;
  const rack = values.text('client.rack');
  if (rack) settings.rack = rack;
  if (values.text('share.acknowledgement.mode') === 'explicit') settings.acknowledgement = 'explicit';
  if (values.text('share.acquire.mode')?.toLowerCase() === 'record_limit') settings.acquireMode = 'record_limit';
  const key = values.text('key.deserializer');
  if (key !== undefined) settings.keyDeserializer = deserializerNamed('key.deserializer', key);
  const value = values.text('value.deserializer');
  if (value !== undefined) settings.valueDeserializer = deserializerNamed('value.deserializer', value);
  return settings;
}
