/**
 * The effective settings of a topic: its overrides, then the node's dynamic and static configs, then Kafka's defaults.
 * LogConfig in the storage layer is a subset of them.
 */
import type { BrokerConfig } from './broker-config.ts';
import { type ConfigKey, type ConfigValue, type NamesOf, parseValue, REQUIRED } from './config-key.ts';
import { type DynamicBrokerConfigs, NO_DYNAMIC_CONFIGS } from './config-layers.ts';
import { TOPIC_KEYS, TOPIC_SYNONYMS, type TopicValues } from './keys/topic-keys.ts';

export type CompressionSetting = 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

export interface TopicConfig {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentJitterMs: number;
  readonly segmentIndexBytes: number;
  readonly indexIntervalBytes: number;
  /** -1 means unlimited. */
  readonly retentionMs: number;
  /** -1 means unlimited. */
  readonly retentionBytes: number;
  readonly cleanupPolicy: { readonly delete: boolean; readonly compact: boolean };
  readonly flushMessages: number;
  readonly flushMs: number;
  readonly fileDeleteDelayMs: number;
  /** How long tombstones stay in a compacted log. */
  readonly deleteRetentionMs: number;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly minCleanableDirtyRatio: number;
  readonly maxMessageBytes: number;
  readonly maxDecompressedMessageBytes: number;
  readonly messageTimestampType: 'CreateTime' | 'LogAppendTime';
  readonly messageTimestampBeforeMaxMs: number;
  readonly messageTimestampAfterMaxMs: number;
  readonly preallocate: boolean;
  readonly minInsyncReplicas: number;
  readonly uncleanLeaderElectionEnable: boolean;
  readonly compressionType: CompressionSetting;
  readonly compressionGzipLevel: number;
  readonly compressionLz4Level: number;
  readonly compressionZstdLevel: number;
  /**
   * Whether the topic's records may be in remote storage, even if this node has no store. As in Kafka, internal
   * topics are never tiered. A tiered log may start before its first local segment (KIP-405).
   */
  readonly isTiered: boolean;
  /** Limits the local segments of a tiered log. -1 means unlimited. The config's -2 is resolved to `retentionMs`. */
  readonly localRetentionMs: number;
  /** A negative value means unlimited. The config's -2 is resolved to `retentionBytes`. */
  readonly localRetentionBytes: number;
  readonly remoteCopyDisabled: boolean;
  /**
   * How long a closed segment waits for its upload. 0 copies at once, whatever `remoteCopyLagBytes` is.
   * -1 stands for `localRetentionMs`.
   */
  readonly remoteCopyLagMs: number;
  /**
   * For how many later bytes a closed segment waits. 0 copies at once, whatever `remoteCopyLagMs` is.
   * -1 stands for `localRetentionBytes`.
   */
  readonly remoteCopyLagBytes: number;
}

/** The config source ids of DescribeConfigs. */
export const ConfigSource = {
  TOPIC: 1,
  DYNAMIC_BROKER: 2,
  DYNAMIC_DEFAULT_BROKER: 3,
  STATIC_BROKER: 4,
  DEFAULT: 5,
  DYNAMIC_BROKER_LOGGER: 6,
  CLIENT_METRICS: 7,
  GROUP: 8,
} as const;

export interface SourcedText {
  readonly text: string | null;
  readonly source: number;
}

/**
 * Returns the value of a topic key and its source. The order of precedence is topic, node, cluster-wide default, static
 * config, built-in default.
 */
export function topicValue(
  name: string,
  overrides: ReadonlyMap<string, string>,
  config: BrokerConfig,
  dynamic: DynamicBrokerConfigs,
): SourcedText {
  const own = overrides.get(name);
  if (own !== undefined) return { text: own, source: ConfigSource.TOPIC };
  const synonyms = TOPIC_SYNONYMS.get(name) ?? [];
  const layers = [
    { values: dynamic.node, source: ConfigSource.DYNAMIC_BROKER },
    { values: dynamic.cluster, source: ConfigSource.DYNAMIC_DEFAULT_BROKER },
    { values: config.values.given, source: ConfigSource.STATIC_BROKER },
  ];
  for (const { values, source } of layers) {
    for (const synonym of synonyms) {
      const text = values.get(synonym.name);
      if (text === undefined) continue;
      const inMs = scaled(text, synonym.factor);
      return { text: name === 'retention.ms' ? withoutLimit(inMs) : inMs, source };
    }
  }
  const fallback = TOPIC_KEYS.get(name)?.default;
  return { text: typeof fallback === 'string' ? fallback : null, source: ConfigSource.DEFAULT };
}

function scaled(text: string, factor: number): string {
  if (factor === 1 || !/^\s*[+-]?[0-9]+\s*$/.test(text)) return text;
  return String(Number(text) * factor);
}

/** A broker key accepts any negative time as "unlimited", but a topic key accepts only -1. */
function withoutLimit(text: string): string {
  return /^\s*-0*[1-9][0-9]*\s*$/.test(text) ? '-1' : text;
}

/** Clamps values that mean "never" or "unlimited" to the safe integer range, so that arithmetic on them stays exact. */
function bounded(value: number): number {
  return Math.min(value, Number.MAX_SAFE_INTEGER);
}

/** For each key that decides when records are deleted, the value with which none are. */
const KEEP_ALL_RECORDS: ReadonlyMap<string, string> = new Map([
  ['cleanup.policy', ''],
  ['retention.ms', '-1'],
  ['retention.bytes', '-1'],
  ['local.retention.ms', '-1'],
  ['local.retention.bytes', '-1'],
  ['delete.retention.ms', '9223372036854775807'],
  ['min.compaction.lag.ms', '9223372036854775807'],
]);

type Read = <Name extends keyof TopicValues>(name: Name) => TopicValues[Name];

function reader(overrides: ReadonlyMap<string, string>, config: BrokerConfig, dynamic: DynamicBrokerConfigs): Read {
  const read = (name: keyof TopicValues): ConfigValue => {
    const row = TOPIC_KEYS.get(name) as ConfigKey;
    const { text, source } = topicValue(name, overrides, config, dynamic);
    try {
      return parseValue(row, text);
    } catch (error) {
      // Another version has stored a value that this one does not know. Fall back to the next layer, unless that could
      // delete records which the value was meant to keep.
      const keepsRecords = KEEP_ALL_RECORDS.get(name);
      if (keepsRecords !== undefined && source < ConfigSource.STATIC_BROKER) return parseValue(row, keepsRecords);
      if (source === ConfigSource.TOPIC) return reader(new Map(), config, dynamic)(name);
      if (source < ConfigSource.STATIC_BROKER) return reader(overrides, config, NO_DYNAMIC_CONFIGS)(name);
      if (source === ConfigSource.STATIC_BROKER && row.default !== REQUIRED) return parseValue(row, row.default);
      throw error;
    }
  };
  return read as Read;
}

const NEVER_TIERED: ReadonlySet<string> = new Set([
  '__cluster_metadata',
  '__consumer_offsets',
  '__remote_log_metadata',
  '__share_group_state',
  '__transaction_state',
]);

/** Without `topic`, the settings are those of a topic that is not internal. */
export function topicConfig(
  config: BrokerConfig,
  overrides: ReadonlyMap<string, string> = new Map(),
  dynamic: DynamicBrokerConfigs = NO_DYNAMIC_CONFIGS,
  topic = '',
): TopicConfig {
  const read = reader(overrides, config, dynamic);
  const number = (name: NamesOf<TopicValues, number>): number => bounded(read(name));
  const policies = read('cleanup.policy');
  // The active segment is never compacted, so it must roll within max.compaction.lag.ms.
  const usesStore = isTiered(overrides) && !NEVER_TIERED.has(topic);
  // Only a changed broker default can give a tiered topic this policy. That must not discard its remote records.
  const isCompacted = policies.includes('compact') && !usesStore;
  const retentionMs = Math.max(number('retention.ms'), -1);
  const retentionBytes = number('retention.bytes');
  const localOr = (local: number, total: number): number => (local === -2 ? total : local);
  return {
    segmentBytes: bounded(read('internal.segment.bytes') ?? read('segment.bytes')),
    segmentMs: isCompacted ? Math.min(number('segment.ms'), number('max.compaction.lag.ms')) : number('segment.ms'),
    segmentJitterMs: number('segment.jitter.ms'),
    segmentIndexBytes: number('segment.index.bytes'),
    indexIntervalBytes: number('index.interval.bytes'),
    retentionMs,
    retentionBytes,
    cleanupPolicy: { delete: policies.includes('delete'), compact: isCompacted },
    flushMessages: number('flush.messages'),
    flushMs: number('flush.ms'),
    fileDeleteDelayMs: number('file.delete.delay.ms'),
    deleteRetentionMs: number('delete.retention.ms'),
    minCompactionLagMs: number('min.compaction.lag.ms'),
    maxCompactionLagMs: number('max.compaction.lag.ms'),
    minCleanableDirtyRatio: number('min.cleanable.dirty.ratio'),
    maxMessageBytes: number('max.message.bytes'),
    maxDecompressedMessageBytes: number('max.decompressed.message.bytes'),
    messageTimestampType: read('message.timestamp.type') as TopicConfig['messageTimestampType'],
    messageTimestampBeforeMaxMs: number('message.timestamp.before.max.ms'),
    messageTimestampAfterMaxMs: number('message.timestamp.after.max.ms'),
    preallocate: read('preallocate'),
    minInsyncReplicas: number('min.insync.replicas'),
    uncleanLeaderElectionEnable: read('unclean.leader.election.enable'),
    compressionType: read('compression.type') as CompressionSetting,
    compressionGzipLevel: number('compression.gzip.level'),
    compressionLz4Level: number('compression.lz4.level'),
    compressionZstdLevel: number('compression.zstd.level'),
    isTiered: usesStore,
    localRetentionMs: localOr(number('local.retention.ms'), retentionMs),
    localRetentionBytes: localOr(number('local.retention.bytes'), retentionBytes),
    remoteCopyDisabled: read('remote.log.copy.disable'),
    remoteCopyLagMs: number('remote.copy.lag.ms'),
    remoteCopyLagBytes: number('remote.copy.lag.bytes'),
  };
}

/** Reports whether a topic's overrides enable tiered storage (KIP-405), for which there is no broker default. */
export function isTiered(overrides: ReadonlyMap<string, string>): boolean {
  return overrides.get('remote.storage.enable')?.trim().toLowerCase() === 'true';
}

/** Formats the overrides, sorted by name, as Kafka logs them when it creates a log. */
export function overridesText(overrides: ReadonlyMap<string, string> = new Map()): string {
  const shown = [...overrides]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => {
      const type = TOPIC_KEYS.get(name)?.type;
      if (type === undefined) return `${name}=(redacted)`;
      return `${name}=${type === 'STRING' ? `"${value}"` : value}`;
    });
  return `{${shown.join(', ')}}`;
}
