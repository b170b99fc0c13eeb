/**
 * The client library: producers, consumers and an admin client that share the connections to one cluster.
 *
 * ```ts
 * await using client = connect({ bootstrapServers: 'localhost:9092' });
 * await client.createTopics([{ name: 'orders', partitions: 3 }]);
 * await client.producer().send({ topic: 'orders', key: 'k', value: 'v' });
 * const consumer = client.consumer({ groupId: 'readers', offsetReset: 'earliest' });
 * consumer.subscribe(['orders']);
 * for await (const record of consumer) console.log(record.value?.toString());
 * ```
 *
 * Closing the client closes all that it created: producers deliver their records, consumers commit and leave their group.
 * `createProducer`, `createConsumer`, `createShareConsumer` and `createAdmin` take Java's configuration.
 * See docs/guides/develop/client.md.
 */

import { isObject } from '../base/is-object.ts';
import { throwFirstError } from '../base/throw-first.ts';
import '../runtime/process/check-node-version.ts';
import { Admin } from '../client/admin/admin.ts';
import { ResourceType } from '../client/admin/configs.ts';
import type { ListedTopic, NewTopic, TopicDescription } from '../client/admin/topics.ts';
import { ClusterClient } from '../client/cluster/cluster-client.ts';
import { waitForTopics } from '../client/cluster/wait-for-topics.ts';
import { type ClientKind, clientReport, clientSettings, clientValues } from '../client/config/client-config.ts';
import { consumerSettings } from '../client/config/consumer-config.ts';
import { producerSettings } from '../client/config/producer-config.ts';
import { shareConsumerSettings } from '../client/config/share-consumer-config.ts';
import { Consumer } from '../client/consumer/consumer.ts';
import { describeValue } from '../client/describe-value.ts';
import type { Logger } from '../client/events/logger.ts';
import type { ClientMetrics } from '../client/events/metrics.ts';
import { checkOptions, rejectForeignBootstrapKeys } from '../client/options/check-options.ts';
import { type ConnectConfig, type ConnectOptions, connectConfigOf } from '../client/options/connect-options.ts';
import {
  type AnyConsumerOptions,
  type ConsumerOptions,
  checkConsumer,
  consumerSettingsOf,
} from '../client/options/consumer-options.ts';
import {
  type AnyProducerOptions,
  checkProducer,
  type ProducerOptions,
  producerSettingsOf,
} from '../client/options/producer-options.ts';
import {
  type AnyShareConsumerOptions,
  checkShareConsumer,
  type ShareConsumerOptions,
  shareConsumerSettingsOf,
} from '../client/options/share-consumer-options.ts';
import { type WorkerOptions, workerConfigOf } from '../client/options/worker-options.ts';
import { Producer } from '../client/producer/producer.ts';
import type { Data } from '../client/producer/record.ts';
import { ShareConsumer } from '../client/share-consumer/share-consumer.ts';
import { enableTracing } from '../client/tracing/tracing.ts';
import { Worker } from '../client/worker/worker.ts';
import { ConfigError } from '../config/config-error.ts';
import { withLibrdkafkaKeys } from '../config/keys/librdkafka-keys.ts';
import { resolveProviders } from '../config/sources/config-providers.ts';
import { parseProperties } from '../config/sources/properties.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import { nodeRuntime } from '../runtime/node/node-runtime.ts';
import { nodeProcesses } from '../runtime/process/processes.ts';
import { emitWarning } from '../runtime/process/warnings.ts';

export {
  type AclAdditions,
  type AclRemovals,
  addAcls,
  findAcls,
  type ResourceAcls,
  removeAcls,
} from '../admin/acls.ts';
export {
  abortTransaction,
  addRaftVoter,
  alterShareGroupOffsets,
  createDelegationToken,
  deleteShareGroupOffsets,
  describeDelegationTokens,
  describeProducers,
  describeShareGroup,
  describeStreamsGroup,
  describeTieredStorage,
  describeTransaction,
  diagnoseCluster,
  expireDelegationToken,
  fenceProducer,
  listTransactions,
  removeRaftVoter,
  renewDelegationToken,
  shareGroupOffsets,
  unregisterBroker,
  unregisterController,
} from '../admin/admin-functions.ts';
export { executeBalance, planBalance } from '../admin/balance-functions.ts';
export type { Gap } from '../admin/completeness/gap.ts';
export type { Measured } from '../admin/completeness/measured.ts';
export { alterEntityConfigs, type ConfigChanges, type ConfigFault } from '../admin/configs/config-changes.ts';
export type { Entities as ConfigEntities } from '../admin/configs/config-entities.ts';
export { describeEntityConfigs, type EntityConfigs } from '../admin/configs/configs.ts';
export type { ConnectorAdmin } from '../admin/connectors/connector-admin.ts';
export { createConnectorAdmin } from '../admin/connectors/functions.ts';
export type {
  ConnectorAdminOptions,
  ConnectorConfig,
  ConnectorDefinition,
  ConnectorDescription,
  ConnectorHealth,
  ConnectorInstance,
  ConnectorOffset,
  ConnectorPlan,
  ConnectorPlugin,
  ConnectorSummary,
  ConnectorTarget,
  ConnectorUnknown,
} from '../admin/connectors/types.ts';
export type { Diagnosis, Finding } from '../admin/diagnosis/finding.ts';
export type { DiagnoseOptions } from '../admin/diagnosis/observe.ts';
export { type GroupLag, groupLag, type PartitionLag } from '../admin/groups/groups.ts';
export {
  type PlannedOffset,
  planOffsetReset,
  type ResetOptions,
  type ResetPlan,
  type ResetTarget,
} from '../admin/groups/offset-reset.ts';
export type {
  BalanceMove,
  BalanceOptions,
  BalancePlan,
  BalanceWarning,
  BrokerLoad,
} from '../admin/reassignment/balance-plan.ts';
export type { BalanceResult, BalanceRunOptions } from '../admin/reassignment/balance-run.ts';
export { type CancelResult, cancelReassignment } from '../admin/reassignment/cancel.ts';
export type { ReassignmentPlan } from '../admin/reassignment/plan.ts';
export { type ReassignmentProgress, reassignmentProgress } from '../admin/reassignment/progress.ts';
export { type Proposal, type ProposalOptions, proposeReassignment } from '../admin/reassignment/propose.ts';
export { type ReassignOptions, type ReassignResult, reassignPartitions } from '../admin/reassignment/reassign.ts';
export type { ReassignmentStep } from '../admin/reassignment/steps.ts';
export { clearThrottles } from '../admin/reassignment/throttles.ts';
export {
  compileRecordFilter,
  type QueryTopicsOptions,
  queryTopics,
  type RecordPredicate,
} from '../admin/record-functions.ts';
export type { QueryResult } from '../admin/records/sql/query.ts';
export type { TieredPartition } from '../admin/tiered/tiered-partition.ts';
export type { TieredStorageOptions } from '../admin/tiered/tiered-storage.ts';
export { type ElectionOptions, type ElectionResult, runLeaderElection } from '../admin/topics/elections.ts';
export { addPartitions, findUnhealthyTopics, type PartitionProblem, type TopicStatus } from '../admin/topics/topics.ts';
export { KtsError } from '../base/kts-error.ts';
export type { Acl, AclEntry, AclFilter, AclResource } from '../client/admin/acls.ts';
export type { Admin } from '../client/admin/admin.ts';
export type {
  ClusterDescription,
  ClusterNode,
  Feature,
  FeatureUpdate,
  LogDirectory,
  LogDirectoryReplica,
  QuorumDescription,
} from '../client/admin/cluster.ts';
export type { ConfigChange, ConfigEntry, Resource, ResourceConfigs } from '../client/admin/configs.ts';
export { ConfigSource, ResourceType } from '../client/admin/configs.ts';
export type { CommittedOffset, GroupDescription, GroupMember, ListedGroup } from '../client/admin/groups.ts';
export type { ControllerEndpoint, Voter } from '../client/admin/nodes.ts';
export type { OngoingReassignment, Reassignment, RecordsToDelete, ReplicaMove } from '../client/admin/partitions.ts';
export type { ClientQuotas, QuotaEntityPart, QuotaFilterPart } from '../client/admin/quotas.ts';
export type { ScramChanges, ScramCredential, ScramUpsertion, UserScramCredentials } from '../client/admin/scram.ts';
export type {
  DeletedShareOffsets,
  ShareGroupDescription,
  ShareGroupMember,
  ShareGroupOffset,
} from '../client/admin/share-groups.ts';
export type { StreamsGroupDescription } from '../client/admin/streams-groups.ts';
export type { DelegationToken, NewToken, Principal } from '../client/admin/tokens.ts';
export type {
  ListedTopic,
  NewTopic,
  PartitionDescription,
  PartitionsChange,
  TopicDescription,
} from '../client/admin/topics.ts';
export type {
  ListedTransaction,
  ProducerState,
  TransactionDescription,
  TransactionFilter,
  TransactionToAbort,
} from '../client/admin/transactions.ts';
export type { Consumer } from '../client/consumer/consumer.ts';
export { CorruptBatchError } from '../client/consumer/corrupt-batch-error.ts';
export { RecordDeserializationError } from '../client/consumer/deserialization-error.ts';
export type { Assignment, AssignmentMember, Assignor, GroupAssignor } from '../client/consumer/group/assignors.ts';
export type {
  ConsumerInterceptor,
  ConsumerRecord,
  OffsetToCommit,
  RebalanceListener,
} from '../client/consumer/record.ts';
export type { ConsumerSettings, OffsetReset } from '../client/consumer/settings.ts';
export { type GroupMetadata, groupMetadata } from '../client/consumer/transactional-offsets.ts';
export { WakeupError } from '../client/consumer/wakeup-error.ts';
export type { ClientEvents } from '../client/events/channels.ts';
export type { Logger } from '../client/events/logger.ts';
export type { ClientMetrics } from '../client/events/metrics.ts';
export type { OffsetQuery, OffsetResult, TopicPartition } from '../client/offsets.ts';
export { OffsetSpec, partitionKey } from '../client/offsets.ts';
export type { ConnectOptions } from '../client/options/connect-options.ts';
export type { ConsumerOptions } from '../client/options/consumer-options.ts';
export type { ProducerOptions } from '../client/options/producer-options.ts';
export type {
  AwsIamLogin,
  PasswordLogin,
  SaslSettings,
  TlsSettings,
  TokenLogin,
} from '../client/options/security-options.ts';
export type { ShareConsumerOptions } from '../client/options/share-consumer-options.ts';
export type { ProcessingOptions, WorkerOptions } from '../client/options/worker-options.ts';
export { type Partitioner, roundRobin, type TopicPartitions } from '../client/producer/partitioner.ts';
export type { Producer } from '../client/producer/producer.ts';
export type {
  Data,
  Header,
  ProducerInterceptor,
  ProducerRecord,
  RecordMetadata,
  StoredRange,
  TopicRecord,
} from '../client/producer/record.ts';
export type { ProducerSettings } from '../client/producer/settings.ts';
export type { Transaction } from '../client/producer/transaction/transaction.ts';
export { TransactionError, type TransactionOutcome } from '../client/producer/transaction/transaction-error.ts';
export { type Deserializer, type Serde, type Serializer, serdes } from '../client/serdes.ts';
export type { ClientSettings } from '../client/settings.ts';
export type { AcknowledgedOffsets, AcknowledgeType } from '../client/share-consumer/acknowledgements.ts';
export type { ShareRecord } from '../client/share-consumer/record.ts';
export type { ShareConsumerSettings } from '../client/share-consumer/settings.ts';
export type { AcknowledgeOutcomes, ShareConsumer } from '../client/share-consumer/share-consumer.ts';
export { clientInstanceId } from '../client/telemetry/client-instance-id.ts';
export type { TracingOptions } from '../client/tracing/tracing.ts';
export { UnreachableError } from '../client/unreachable-error.ts';
export { HandlerTimeoutError, RecordFailedError } from '../client/worker/errors.ts';
export type { Health, WorkerHealth } from '../client/worker/health.ts';
export type { Handler, HandlerContext, HandlerFailure, WorkerSettings } from '../client/worker/settings.ts';
export type { Worker } from '../client/worker/worker.ts';
export { ConfigError } from '../config/config-error.ts';
export { backUp, listBackups, pruneBackups, restoreBackup, verifyBackups } from '../mirror/backup/functions.ts';
export type {
  BackupListing,
  BackupOptions,
  BackupResult,
  BackupRunOptions,
  BackupSelection,
  BackupSummary,
  ListedBackup,
  PruneOptions,
  PruneResult,
  RestoredTopic,
  RestoreOptions,
  RestoreResult,
} from '../mirror/backup/types.ts';
export {
  type CutOverMirrorOptions,
  cutOverMirror,
  describeMirror,
  type MirrorCutover,
  type MirrorNameOptions,
  type MirrorStatus,
  type MirrorVerification,
  type RunningMirror,
  type StartMirrorOptions,
  startMirror,
  type TranslatedOffset,
  translateMirrorOffsets,
  verifyMirror,
} from '../mirror/functions.ts';
export { AuthenticationError } from '../protocol/authentication-error.ts';
export { ErrorCode } from '../protocol/error-codes.ts';
export { KafkaError } from '../protocol/kafka-error.ts';
export type {
  Collector,
  CollectorOptions,
  CollectorStatus,
  Delivery,
  DirectoryGroup,
  FileGroup,
  FileStatus,
  GlobGroup,
  LineContext,
  LongLinePolicy,
  Route,
  RoutedRecord,
} from '../sources/tail/options.ts';
export { type TailFilesOptions, tailFiles } from '../sources/tail/tail-files.ts';
export {
  type Cancelled,
  DamagedBatchError,
  type Elections,
  holdElections,
  type OffsetAnswer,
  type PartitionTrouble,
  type Reassigned,
  topicsInTrouble,
} from './deprecated.ts';

/** Operations of IncrementalAlterConfigs. */
const SET = 0 as const;
const DELETE = 1 as const;

function newCluster({ settings, logger, tracing }: ConnectConfig, isShared = false): ClusterClient {
  const reporting = logger === undefined ? { warn: emitWarning } : logger === null ? {} : { logger };
  const cluster = new ClusterClient({ runtime: nodeRuntime, settings, isShared, ...reporting });
  enableTracing(cluster, tracing);
  return cluster;
}

interface Closing {
  readonly timeoutMs?: number;
}

/**
 * A set of connections to one cluster, shared by the producers, consumers and admin client that it creates. Get one
 * from `connect`.
 */
export class Client implements AsyncDisposable {
  readonly #cluster: ClusterClient;
  readonly #open = new Set<{ close(options?: Closing): Promise<void> }>();
  readonly #admin: Admin;

  constructor(options?: ConnectOptions);
  /** @internal For `kts/plugin`: Java's properties, which override the options. */
  constructor(options: ConnectOptions, java: { properties: ClientProperties; warn: (line: string) => void });
  constructor(options: ConnectOptions = {}, java?: { properties: ClientProperties; warn: (line: string) => void }) {
    const { settings, logger, tracing } = connectConfigOf(options);
    const overrides = java && readProperties('admin', java.properties, java.warn).settings;
    this.#cluster = newCluster({ settings: { ...settings, ...overrides }, logger, tracing }, true);
    this.#admin = new Admin(this.#cluster);
  }

  /** The admin client, which shares this client's connections. */
  get admin(): Admin {
    return this.#admin;
  }

  /** The counters of this client and its producers and consumers, and the lag of its consumers. */
  get metrics(): ClientMetrics {
    return this.#cluster.reporter.metrics;
  }

  /** Creates topics and waits until they can be used. Rejects with the first error. */
  async createTopics(topics: readonly NewTopic[]): Promise<void> {
    throwFirstError((await this.#admin.createTopics(topics)).values());
    await waitForTopics(
      this.#cluster,
      topics.map(({ name }) => name),
    );
  }

  /** Deletes topics. Rejects with the first error. */
  async deleteTopics(names: readonly string[]): Promise<void> {
    throwFirstError((await this.#admin.deleteTopics(names)).values());
  }

  /** Lists all topics, including internal ones. */
  listTopics(): Promise<ListedTopic[]> {
    return this.#admin.listTopics();
  }

  /** Describes topics in the given order. Rejects if a topic does not exist. */
  async describeTopics(names: readonly string[]): Promise<TopicDescription[]> {
    const found = await this.#admin.describeTopics(names);
    return [...found.values()].map((topic) => {
      if (topic instanceof KafkaError) throw topic;
      return topic;
    });
  }

  /** Sets topic configs; null resets a config to its default. Other configs are unchanged. */
  async alterTopicConfigs(topic: string, configs: Readonly<Record<string, string | null>>): Promise<void> {
    const resource = { type: ResourceType.topic, name: topic };
    const changes = Object.entries(configs).map(([name, value]) => ({
      resource,
      name,
      operation: value === null ? DELETE : SET,
      value,
    }));
    await this.#admin.alterConfigs(changes);
  }

  /**
   * Creates a producer, which by default is idempotent and waits for all in-sync replicas. Keys and values other than
   * strings and bytes need a serializer.
   */
  producer<K extends Data = Data, V extends Data = Data>(): Producer<K, V>;
  producer<K = Data, V = Data>(options: ProducerOptions<K, V>): Producer<K, V>;
  producer<K, V>(options: AnyProducerOptions<K, V> = {}): Producer<K, V> {
    const settings = checkProducer(producerSettingsOf(options));
    const producer: Producer<K, V> = new Producer<K, V>(this.#cluster, settings, () => {
      this.#open.delete(producer);
    });
    this.#open.add(producer);
    return producer;
  }

  /**
   * Creates a consumer. With a `groupId` it can `subscribe`; otherwise use `assign`. Keys and values are Buffers unless
   * deserializers are set.
   */
  consumer<K extends Uint8Array = Buffer, V extends Uint8Array = Buffer>(): Consumer<K, V>;
  consumer<K = Buffer, V = Buffer>(options: ConsumerOptions<K, V>): Consumer<K, V>;
  consumer<K, V>(options: AnyConsumerOptions<K, V> = {}): Consumer<K, V> {
    const settings = checkConsumer(consumerSettingsOf(options));
    const consumer: Consumer<K, V> = new Consumer<K, V>(this.#cluster, settings, () => {
      this.#open.delete(consumer);
    });
    this.#open.add(consumer);
    return consumer;
  }

  /**
   * Starts a worker, which calls a handler for each record of a group: concurrently, in order for each key, and with
   * retries and dead letters.
   */
  worker<K = Buffer, V = Buffer>(options: WorkerOptions<K, V>): Worker {
    const worker: Worker = new Worker(this.#cluster, workerConfigOf(options), () => {
      this.#open.delete(worker);
    });
    this.#open.add(worker);
    return worker;
  }

  /**
   * Creates a share group consumer. The members of a share group share the records of a partition. Requires kts or
   * Apache Kafka 4.1 or later.
   */
  shareConsumer<K = Buffer, V = Buffer>(options: ShareConsumerOptions<K, V>): ShareConsumer<K, V> {
    const settings = checkShareConsumer(shareConsumerSettingsOf(options));
    const consumer: ShareConsumer<K, V> = new ShareConsumer<K, V>(this.#cluster, settings, () => {
      this.#open.delete(consumer);
    });
    this.#open.add(consumer);
    return consumer;
  }

  /**
   * Closes the client's consumers and workers, then its producers, then its connections. Each of them may take
   * `timeoutMs` to finish its current work. Without `timeoutMs`, a consumer's slow record is not waited for, and the group
   * delivers it again.
   */
  async close(options: Closing = {}): Promise<void> {
    const all = [...this.#open];
    try {
      // Close consumers first, because a loop body may still produce for its current record.
      await Promise.allSettled(all.filter((one) => !(one instanceof Producer)).map((one) => one.close(options)));
      // The connections are needed until the last producer has delivered its records, even if a consumer failed to
      // close.
      const outcomes = await Promise.allSettled(all.map((one) => one.close(options)));
      for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    } finally {
      this.#cluster.close();
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** Creates a client. Connections are opened on first use. */
export function connect(options: ConnectOptions = {}): Client {
  return new Client(options);
}

// ---- Java's configuration ----

/** The default of batch.size. */
const JAVA_BATCH_BYTES = 16_384;

/**
 * Java client configuration: an object such as `{ 'bootstrap.servers': 'localhost:9092', 'linger.ms': 5 }`, a Map, or
 * the text of a `.properties` file.
 */
export type ClientProperties =
  | string
  | ReadonlyMap<string, string>
  | Readonly<Record<string, string | number | boolean>>;

/** The options that `createProducer`, `createConsumer`, `createShareConsumer` and `createAdmin` have in common. */
export interface FromPropertiesOptions {
  /** Receives warnings about unknown keys and keys without effect. By default they are process warnings. */
  readonly warn?: (line: string) => void;
  /** The same as the `logger` option of `connect`. */
  readonly logger?: Logger | null;
  /** The same as the `tracing` option of `connect`. */
  readonly tracing?: ConnectOptions['tracing'];
}

function mapOf(properties: ClientProperties): ReadonlyMap<string, string> {
  if (typeof properties === 'string') return new Map(parseProperties(properties));
  if (!isObject(properties)) {
    const expected = "Java's configuration must be an object, a Map or the text of a .properties file";
    throw new ConfigError(`${expected}, not ${describeValue(properties)}`);
  }
  const entries: Iterable<[string, unknown]> = properties instanceof Map ? properties : Object.entries(properties);
  // Skip unset values, so that an unset environment variable does not become a group named "undefined".
  const given = [...entries].filter(([, value]) => value !== undefined && value !== null);
  return new Map(given.map(([key, value]) => [key, String(value)]));
}

function readProperties(kind: ClientKind, properties: ClientProperties, warn: (line: string) => void) {
  const world = { env: nodeProcesses.env, files: nodeRuntime.files };
  const resolved = withLibrdkafkaKeys(resolveProviders(mapOf(properties), world), world.files);
  rejectForeignBootstrapKeys(resolved);
  const values = clientValues(kind, resolved);
  const settings = clientSettings(values, world.env['KAFKA_OPTS']);
  for (const line of clientReport(values)) warn(line);
  return { values, settings };
}

function fromProperties(
  kind: ClientKind,
  properties: ClientProperties,
  options: FromPropertiesOptions,
  isShared = false,
) {
  const { warn = emitWarning, logger, tracing } = checkOptions('createAdmin()', options);
  const { values, settings } = readProperties(kind, properties, warn);
  return { values, cluster: newCluster({ settings, logger, tracing }, isShared) };
}

/** Creates a producer from Java's configuration properties. It has its own connections, which close with it. */
export function createProducer<K = Data, V = Data>(
  properties: ClientProperties,
  options: AnyProducerOptions<K, V> & FromPropertiesOptions = {},
): Producer<K, V> {
  const { warn, logger, tracing, ...rest } = { ...options };
  const own = producerSettingsOf(rest);
  const { values, cluster } = fromProperties('producer', properties, { warn, logger, tracing });
  const settings = checkProducer({ batchBytes: JAVA_BATCH_BYTES, ...producerSettings(values), ...own });
  return new Producer<K, V>(cluster, settings, () => cluster.close());
}

/** Creates a consumer from Java's configuration properties. It has its own connections, which close with it. */
export function createConsumer<K = Buffer, V = Buffer>(
  properties: ClientProperties,
  options: AnyConsumerOptions<K, V> & FromPropertiesOptions = {},
): Consumer<K, V> {
  const { warn, logger, tracing, ...rest } = { ...options };
  const own = consumerSettingsOf(rest);
  const { values, cluster } = fromProperties('consumer', properties, { warn, logger, tracing });
  const settings = checkConsumer({ ...consumerSettings(values), ...own });
  return new Consumer<K, V>(cluster, settings, () => cluster.close());
}

/** Starts a worker from the configuration properties of a Java consumer. It has its own connections, which close with it. */
export function createWorker<K = Buffer, V = Buffer>(
  properties: ClientProperties,
  options: WorkerOptions<K, V> & FromPropertiesOptions,
): Worker {
  const { warn, logger, tracing, ...rest } = { ...options };
  const { values, cluster } = fromProperties('consumer', properties, { warn, logger, tracing }, true);
  return new Worker(cluster, workerConfigOf(rest, consumerSettings(values)), () => cluster.close());
}

/** Creates a share consumer from Java's configuration properties. It has its own connections, which close with it. */
export function createShareConsumer<K = Buffer, V = Buffer>(
  properties: ClientProperties,
  options: AnyShareConsumerOptions<K, V> & FromPropertiesOptions = {},
): ShareConsumer<K, V> {
  const { warn, logger, tracing, ...rest } = { ...options };
  const own = shareConsumerSettingsOf(rest);
  const { values, cluster } = fromProperties('share consumer', properties, { warn, logger, tracing });
  const settings = checkShareConsumer({ ...shareConsumerSettings(values), ...own });
  return new ShareConsumer<K, V>(cluster, settings, () => cluster.close());
}

/** Creates an admin client from Java's configuration properties. It has its own connections, which close with it. */
export function createAdmin(properties: ClientProperties, options: FromPropertiesOptions = {}): Admin {
  const { cluster } = fromProperties('admin', properties, options);
  // As in Java, an admin client pushes metrics only if enable.metrics.push is set.
  cluster.telemetry.opened({ kind: 'admin.client', labels: {} });
  return new Admin(cluster, () => cluster.close());
}
