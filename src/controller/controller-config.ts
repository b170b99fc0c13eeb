/** The controller's settings, and the interface that it uses to validate configs. */
import type { Uuid } from '../base/uuid.ts';
import type { MetadataRecord } from '../metadata/records.ts';

export interface TokenConfig {
  /** delegation.token.secret.key */
  readonly secretKey: string;
  /** delegation.token.max.lifetime.ms */
  readonly maxLifetimeMs: number;
  /** delegation.token.expiry.time.ms */
  readonly expiryTimeMs: number;
  /** delegation.token.expiry.check.interval.ms */
  readonly checkIntervalMs: number;
}

export interface ControllerConfig {
  readonly nodeId: number;
  readonly clusterId: string;
  /** The voters of a static quorum. No feature level can be raised until all of them have registered. */
  readonly quorumNodeIds?: readonly number[];
  /** broker.session.timeout.ms */
  readonly brokerSessionTimeoutMs: number;
  /** metadata.max.idle.interval.ms; 0 writes no NoOp records. */
  readonly metadataMaxIdleIntervalMs: number;
  /** leader.imbalance.check.interval.seconds, or 0 if auto.leader.rebalance.enable is false. */
  readonly leaderImbalanceCheckIntervalMs: number;
  /** unclean.leader.election.interval.ms */
  readonly uncleanElectionCheckIntervalMs: number;
  /** num.partitions */
  readonly defaultNumPartitions: number;
  /** default.replication.factor */
  readonly defaultReplicationFactor: number;
  /** Set if this node's log directories ignore case, so that topic names must differ in more than case. */
  readonly hasCaseInsensitiveDisk?: boolean;
  /** delete.topic.enable */
  readonly deleteTopicEnable: boolean;
  /** min.insync.replicas from the node's static configuration. */
  readonly staticMinInsyncReplicas: number;
  /** unclean.leader.election.enable from the node's static configuration. */
  readonly staticUncleanLeaderElection: boolean;
  /**
   * The broker in this process. It holds the lock on its log directories, so no earlier incarnation can be alive, and
   * it replaces the old registration immediately. Any other broker waits for the old session to expire.
   */
  readonly localBroker: { readonly id: number; readonly incarnationId: Uuid } | null;
  /** Absent if delegation tokens are disabled. */
  readonly delegationTokens?: TokenConfig | undefined;
}

/** A config as returned by CreateTopics. */
export interface EffectiveConfig {
  readonly name: string;
  readonly value: string | null;
  readonly isReadOnly: boolean;
  readonly isSensitive: boolean;
  /** The config source as encoded on the wire: 1 topic, 2 broker, 3 cluster default, 4 static broker, 5 default. */
  readonly source: number;
}

/** The overrides of a config resource, in order of precedence. */
export interface ConfigLayers {
  readonly topic: ReadonlyMap<string, string>;
  /** Dynamic overrides for this controller's node. */
  readonly node: ReadonlyMap<string, string>;
  /** Dynamic overrides for all brokers. */
  readonly cluster: ReadonlyMap<string, string>;
}

/**
 * Validates configs. The methods throw a KafkaError with the code and message for the response, usually INVALID_CONFIG.
 */
export interface TopicConfigValidator {
  /** `overrides` holds all overrides that the topic would have after the change. `dynamic` provides defaults. */
  checkTopic(overrides: ReadonlyMap<string, string>, dynamic: Omit<ConfigLayers, 'topic'>): void;
  checkGroup(overrides: ReadonlyMap<string, string>): void;
  checkClientMetrics(overrides: ReadonlyMap<string, string>): void;
  /** Reports whether the config is a list, which APPEND and SUBTRACT require. `type` is a ConfigResourceType. */
  isList(type: number, name: string): boolean;
  /** Returns the value that APPEND and SUBTRACT modify when there is no override, or null if there is no default. */
  defaultOf(type: number, name: string): string | null;
  /** Reports whether the value must be hidden, as for passwords and unknown keys. */
  isSensitive(type: number, name: string): boolean;
  /** Returns all topic configs with their values and sources, in no particular order. */
  effectiveTopicConfigs(layers: ConfigLayers): readonly EffectiveConfig[];
}

/** The settings that the controller's operations use. */
export interface ControllerSettings {
  readonly config: ControllerConfig;
  readonly configRules: TopicConfigValidator;
}

/** Applies the settings that ZooKeeper-era brokers have reported on top of the controller's own. */
export interface SettingReports {
  isValid(reported: ReadonlyMap<string, string>): boolean;
  /** Returns the same object for the same map. */
  apply(reported: ReadonlyMap<string, string>): ControllerSettings;
}

/** The content of bootstrap.checkpoint: the initial metadata of a cluster. */
export interface BootstrapMetadata {
  /** FeatureLevel records, metadata.version first, followed by any SCRAM credentials. */
  readonly records: readonly MetadataRecord[];
  /** For log messages: `the binary bootstrap metadata file: …` or `the default bootstrap`. */
  readonly source: string;
}
