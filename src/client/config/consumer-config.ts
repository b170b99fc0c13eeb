/** Converts Java's consumer configuration to Consumer settings, and rejects the same conflicts as Java's consumer. */
import { parseIsoDuration } from '../../base/duration.ts';
import { CONFIG_EXCEPTION, ConfigError, ILLEGAL_ARGUMENT } from '../../config/config-error.ts';
import { ASSIGNORS } from '../consumer/group/assignors.ts';
import { type ConsumerSettings, DEFAULT_CONSUMER_SETTINGS, type OffsetReset } from '../consumer/settings.ts';
import { deserializerNamed } from '../serdes.ts';
import { type ClientValues, takeNumbers, type Writable } from './client-config.ts';

const NUMBERS = [
  ['session.timeout.ms', 'sessionTimeoutMs'],
  ['heartbeat.interval.ms', 'heartbeatIntervalMs'],
  ['max.poll.interval.ms', 'maxPollIntervalMs'],
  ['max.poll.records', 'maxPollRecords'],
  ['auto.commit.interval.ms', 'autoCommitIntervalMs'],
  ['fetch.min.bytes', 'fetchMinBytes'],
  ['fetch.max.bytes', 'fetchMaxBytes'],
  ['max.partition.fetch.bytes', 'partitionMaxBytes'],
  ['fetch.max.wait.ms', 'fetchMaxWaitMs'],
] as const;

const BOOLEANS = [
  ['enable.auto.commit', 'autoCommit'],
  ['check.crcs', 'checkCrcs'],
  ['allow.auto.create.topics', 'allowAutoCreate'],
  ['exclude.internal.topics', 'excludeInternalTopics'],
] as const;

const TEXTS = [
  ['group.id', 'groupId'],
  ['group.instance.id', 'groupInstanceId'],
  ['client.rack', 'rack'],
  ['group.remote.assignor', 'remoteAssignor'],
] as const;

const ASSIGNOR_CLASSES: ReadonlyMap<string, string> = new Map([
  ['RangeAssignor', 'range'],
  ['RoundRobinAssignor', 'roundrobin'],
  ['StickyAssignor', 'sticky'],
  ['CooperativeStickyAssignor', 'cooperative-sticky'],
]);

export function consumerSettings(values: ClientValues): Partial<ConsumerSettings> {
  const settings: Writable<ConsumerSettings> = {};
  takeNumbers(values, NUMBERS, settings);
  for (const [key, name] of BOOLEANS) {
    const value = values.boolean(key);
    if (value !== undefined) settings[name] = value;
  }
  for (const [key, name] of TEXTS) {
    const value = values.text(key);
    if (value !== undefined) settings[name] = value;
  }
  const isolation = values.text('isolation.level');
  if (isolation !== undefined) settings.readCommitted = isolation === 'read_committed';
  const reset = values.text('auto.offset.reset');
  if (reset !== undefined) settings.offsetReset = offsetReset(reset);
  if (values.text('group.protocol')?.toLowerCase() === 'consumer') settings.groupProtocol = 'consumer';
  const assignors = values.list('partition.assignment.strategy');
  if (assignors !== undefined) settings.assignors = assignors.map(assignorNamed);
  const key = values.text('key.deserializer');
  if (key !== undefined) settings.keyDeserializer = deserializerNamed('key.deserializer', key);
  const value = values.text('value.deserializer');
  if (value !== undefined) settings.valueDeserializer = deserializerNamed('value.deserializer', value);
  check(values, settings);
  return settings;
}

/** The keys that each group protocol rejects, in the order in which Kafka lists them. */
const UNSUPPORTED_KEYS = {
  consumer: ['partition.assignment.strategy', 'heartbeat.interval.ms', 'session.timeout.ms'],
  classic: ['group.remote.assignor'],
} as const;

function checkProtocol(values: ClientValues, protocol: keyof typeof UNSUPPORTED_KEYS): void {
  const unfit = UNSUPPORTED_KEYS[protocol].filter((key) => values.has(key));
  if (unfit.length === 0) return;
  throw new ConfigError(`${unfit.join(', ')} cannot be set when group.protocol=${protocol.toUpperCase()}`);
}

function check(values: ClientValues, settings: Writable<ConsumerSettings>): void {
  if (values.kind === 'consumer') checkProtocol(values, settings.groupProtocol ?? 'classic');
  const { heartbeatIntervalMs, sessionTimeoutMs } = { ...DEFAULT_CONSUMER_SETTINGS, ...settings };
  if (heartbeatIntervalMs >= sessionTimeoutMs) {
    throw new ConfigError('Heartbeat must be set lower than the session timeout', { exception: ILLEGAL_ARGUMENT });
  }
  if (values.boolean('enable.auto.commit') === true && settings.groupId === undefined) {
    throw new ConfigError('enable.auto.commit cannot be set to true when default group id (null) is used.', {
      exception: CONFIG_EXCEPTION.replace('ConfigException', 'InvalidConfigurationException'),
    });
  }
}

function assignorNamed(className: string): string {
  const plain = className.replace(/^(?:class )?(?:org\.apache\.kafka\.clients\.consumer\.)?/, '');
  const name = ASSIGNOR_CLASSES.get(plain) ?? (ASSIGNORS.has(plain) ? plain : undefined);
  if (name !== undefined) return name;
  throw new ConfigError(`Class ${className} cannot be found`, {
    hint: `supported classes are ${[...ASSIGNOR_CLASSES.keys()].join(', ')}; pass a custom assignor in \`assignors\``,
  });
}

/** Parses an already validated `auto.offset.reset`: `earliest`, `latest`, `none` or `by_duration:P…`. */
export function offsetReset(text: string): OffsetReset {
  const word = text.toLowerCase();
  if (word === 'earliest' || word === 'latest' || word === 'none') return word;
  return { durationMs: parseIsoDuration(text.slice(text.indexOf(':') + 1)) ?? 0 };
}
