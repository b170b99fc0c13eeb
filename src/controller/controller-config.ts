/** The controller's settings, and the interface through which it checks configs. */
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
  /** The voters of a static quorum: no feature level rises before all of them have registered. */
  readonly quorumNodeIds?: readonly number[];
  /** broker.session.timeout.ms */
  readonly brokerSessionTimeoutMs: number;
  /** metadata.max.idle.interval.ms; 0 writes no NoOp records. */
  readonly metadataMaxIdleIntervalMs: number;
  /** leader.imbalance.check.interval.seconds, or 0 when auto.leader.rebalance.enable is false. */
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
  /** min.insync.replicas of the node's own configuration. */
  readonly staticMinInsyncReplicas: number;
  /** unclean.leader.election.enable of the node's own configuration. */
  readonly staticUncleanLeaderElection: boolean;
  /**
   * The broker in this process. It holds the lock on its log directories, so that no former incarnation can be alive:
   * it replaces the old registration at once, whereas any other broker waits for the old session to expire.
   */
  readonly localBroker: { readonly id: number; readonly incarnationId: Uuid } | null;
  /** Absent where the cluster has no delegation tokens. */
  readonly delegationTokens?: TokenConfig | undefined;
}

/** A config as CreateTopics answers it. */
export interface EffectiveConfig {
  readonly name: string;
  readonly value: string | null;
  readonly isReadOnly: boolean;
  readonly isSensitive: boolean;
  /** The source's number on the wire: 1 topic, 2 broker, 3 cluster default, 4 static broker, 5 default. */
  readonly source: number;
}

/** The overrides of a config resource, in order of precedence. */
export interface ConfigLayers {
  readonly topic: ReadonlyMap<string, string>;
  /** Dynamic overrides of this controller's node. */
  readonly node: ReadonlyMap<string, string>;
  /** Dynamic overrides of all brokers. */
  readonly cluster: ReadonlyMap<string, string>;
}

/**
 * Checks configs. The methods throw a KafkaError with the code and message of the answer, in most cases INVALID_CONFIG.
 */
export interface TopicConfigValidator {
  /** `overrides` holds all overrides that the topic would have after the change. */
  checkTopic(overrides: ReadonlyMap<string, string>): void;
  checkGroup(overrides: ReadonlyMap<string, string>): void;
  checkClientMetrics(overrides: ReadonlyMap<string, string>): void;
  /** Whether the config is a list, so that APPEND and SUBTRACT are valid. `type` is a value of ConfigResourceType. */
  isList(type: number, name: string): boolean;
  /** The value to which APPEND and SUBTRACT apply when there is no override; null without a default. */
  defaultOf(type: number, name: string): string | null;
  /** Passwords and unknown keys, whose values are never shown. */
  isSensitive(type: number, name: string): boolean;
  /** All topic configs with their values and sources, in any order. */
  effectiveTopicConfigs(layers: ConfigLayers): readonly EffectiveConfig[];
}

/** The content of bootstrap.checkpoint: the initial metadata of a cluster. */
export interface BootstrapMetadata {
  /** FeatureLevel records, metadata.version first, then SCRAM credentials if there are any. */
  readonly records: readonly MetadataRecord[];
  /** `the binary bootstrap metadata file: …` or `the default bootstrap`; for the log. */
  readonly source: string;
}
