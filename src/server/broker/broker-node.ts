/**
 * The broker half of a node: log manager, partitions, handlers, coordinators and the lifecycle with the controller. It
 * serves clients only between `start` and `stop`.
 */

import { assert } from '../../base/assert.ts';
import { counted } from '../../base/plural.ts';
import type { Uuid } from '../../base/uuid.ts';
import { BrokerMetadataPublisher } from '../../broker/broker-metadata-publisher.ts';
import type { BrokerRequests } from '../../broker/broker-requests.ts';
import { ClientWatch } from '../../broker/clients/client-watch.ts';
import { endpointOf } from '../../broker/cluster-nodes.ts';
import type { Coordinators } from '../../broker/coordinators.ts';
import { deletedTopicsPublisher } from '../../broker/deleted-topics.ts';
import { FetchSessionCache } from '../../broker/fetch/fetch-session-cache.ts';
import { startupRows } from '../../broker/handlers/startup-apis.ts';
import { IsrExpiration } from '../../broker/partition/isr-expiration.ts';
import { absentPartitionError } from '../../broker/partition/missing-partition-errors.ts';
import type { PartitionContext } from '../../broker/partition/partition.ts';
import { ReplicaManager } from '../../broker/partition/replica-manager.ts';
import { Withdrawals } from '../../broker/partition/withdrawals.ts';
import { AppendBacklog } from '../../broker/produce/append-backlog.ts';
import type { PooledValidation } from '../../broker/produce/pooled-validation.ts';
import { RejectedBatches } from '../../broker/produce/rejected-batches.ts';
import { MIN_WIDE_COST } from '../../broker/produce/wide-request.ts';
import { WriteBatcher } from '../../broker/produce/write-batcher.ts';
import { DirectoryMoves } from '../../broker/replication/directory-moves.ts';
import { replicaFetcherSettings } from '../../broker/replication/fetcher-settings.ts';
import { LogReporter } from '../../broker/replication/log-reporter.ts';
import { ReplicaFetchers } from '../../broker/replication/replica-fetchers.ts';
import {
  type ReplicationQuota,
  replicationQuota,
  type ThrottledSide,
} from '../../broker/replication/replication-quota.ts';
import type { BrokerServices, ListenerStatus } from '../../broker/services.ts';
import type { SharePartitions } from '../../broker/share/share-partitions.ts';
import { producerSize } from '../../broker/state-pool/sources.ts';
import { StatePool } from '../../broker/state-pool/state-pool.ts';
import type { ClientMetricsManager } from '../../broker/telemetry/client-metrics-manager.ts';
import type { TieredStorage } from '../../broker/tiered/tiered-storage.ts';
import { AutoTopicCreation } from '../../broker/topics/auto-topic-creation.ts';
import { effectiveTopicConfig } from '../../broker/topics/effective-topic-config.ts';
import { ProducerIdGuard } from '../../broker/transactions/producer-id-guard.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { withDynamicConfigs } from '../../config/config-layers.ts';
import { usesEnsemble } from '../../config/keys/controller-keys.ts';
import { type MemoryBudget, type MemoryShares, memoryShares, poolAdvice } from '../../config/memory-budget.ts';
import type { ConfigRules } from '../../config/rules/config-rules.ts';
import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts';
import { TRANSACTION_STATE } from '../../coordinator/internal-topics.ts';
import type { ShareCoordinator } from '../../coordinator/share/share-coordinator.ts';
import type { TransactionCoordinator } from '../../coordinator/transaction/transaction-coordinator.ts';
import { caughtUpPublisher } from '../../metadata/caught-up-publisher.ts';
import { dynamicBrokerConfigs } from '../../metadata/dynamic-broker-configs.ts';
import { MV } from '../../metadata/features.ts';
import { type MetadataImage, metadataVersionOf } from '../../metadata/image.ts';
import type { Address } from '../../network/address.ts';
import type { ChannelSecurity } from '../../network/client/channel-security.ts';
import type { ClientQuotas } from '../../network/quotas/client-quotas.ts';
import type { ApiRow } from '../../network/server/handler.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { extendedProducerIdsRequest } from '../../protocol/extensions/replica-fields.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { allocateProducerIdsResponse } from '../../protocol/messages/allocate-producer-ids.ts';
import type { Authorization } from '../../security/authorizer/authorization.ts';
import type { AdvertisedEndpoint } from '../listeners/node-listeners.ts';
import { AlterPartitionManager } from './alter-partition-manager.ts';
import { AssignmentsManager } from './assignments-manager.ts';
import type { BrokerLifecycle } from './broker-lifecycle.ts';
import {
  assignedDirectory,
  cleanerSettings,
  cordonDirectories,
  openBrokerLogs,
  producerSettings,
} from './broker-logs.ts';
import { createLifecycle, type RegistrationOptions } from './broker-registration.ts';
import type { CoordinatingBrokerOptions } from './coordinating-broker.ts';
import type { RemoteStore } from './remote-store.ts';

export { advertisedApis } from '../../broker/handlers/startup-apis.ts';

/** The minimum time for which an idle fetch session is kept. */
const SESSION_EVICTION_MS = 120_000;

export interface BrokerNodeOptions extends RegistrationOptions {
  /** Security for connections to other brokers. */
  readonly security: ChannelSecurity;
  readonly authorization: Authorization;
  readonly listeners: ListenerStatus;
  readonly budget: MemoryBudget;
  readonly minWideCost: number | undefined;
  readonly responseBytes: () => number;
  readonly quotas: ClientQuotas;
  /** Called when the node cannot continue. */
  readonly onFatal: (cause: unknown) => void;
  readonly configRules: ConfigRules;
  /** Null on a broker without tiered storage. */
  readonly remoteStore: RemoteStore | null;
  /** Called with the new configuration after a dynamic change. */
  readonly configChanged: (config: BrokerConfig) => void;
}

/** The parts of a broker that metrics are read from. */
export interface BrokerParts {
  readonly services: BrokerServices;
  readonly groups: GroupCoordinator;
  readonly transactions: TransactionCoordinator;
  readonly shareStates: ShareCoordinator;
  readonly fetchers: ReplicaFetchers;
  readonly tiered: TieredStorage | null;
  /** Kafka's BrokerState, or 0 before start-up. */
  readonly state: number;
  /** Returns another broker's inter-broker address. */
  readonly endpointOf: (brokerId: number) => Address | undefined;
}

export class BrokerNode {
  readonly #options: BrokerNodeOptions;
  readonly #memory: MemoryShares;
  readonly #services: BrokerServices;
  /** Null until the coordinators' code is loaded. */
  #coordinators: Coordinators | null = null;
  #shares: SharePartitions | null = null;
  #validation: PooledValidation | null = null;
  #clientMetrics: ClientMetricsManager | null = null;
  readonly #metadataPublisher: BrokerMetadataPublisher;
  readonly #fetchers: ReplicaFetchers;
  readonly #moves: DirectoryMoves;
  readonly #isrExpiration: IsrExpiration;
  readonly #producerIdGuard: ProducerIdGuard;
  readonly #withdrawals: Withdrawals;
  readonly #tiered: TieredStorage | null;
  /** Sends requests to other brokers. Null until the coordinators' code is loaded. */
  #requests: BrokerRequests | null = null;
  readonly #topicCreation: AutoTopicCreation;
  #lifecycle: BrokerLifecycle | null = null;
  /** The node was told to stop, possibly before the broker started registering. */
  #hasLeft = false;
  #assignmentsManager: AssignmentsManager | null = null;
  #alterPartitionManager: AlterPartitionManager | null = null;
  #unfollow: readonly (() => void)[] = [];
  #image: MetadataImage;
  /** The static configuration merged with the dynamic one. */
  #config: BrokerConfig;

  /** The logs must be opened before the broker is created. */
  static readonly openLogs = openBrokerLogs;

  constructor(options: BrokerNodeOptions) {
    this.#options = options;
    this.#image = options.quorum.loader.image;
    this.#config = options.config;
    this.#memory = memoryShares(options.budget, options.config);
    const { config, runtime, logger, channels } = options;
    const replicas = new ReplicaManager();
    this.#topicCreation = new AutoTopicCreation({
      channel: channels.forwarding,
      timers: runtime.timers,
      config: () => this.#config,
      logger: logger.named('kafka.server.AutoTopicCreation'),
    });
    this.#moves = this.#makeMoves();
    this.#services = this.#makeServices(replicas);
    this.#isrExpiration = new IsrExpiration({
      replicas,
      clock: runtime.clock,
      timers: runtime.timers,
      maxLagMs: () => this.#config['replica.lag.time.max.ms'],
    });
    this.#fetchers = this.#makeFetchers();
    this.#withdrawals = new Withdrawals({
      nodeId: config.nodeId,
      replicas,
      directories: options.logs.directories,
      followers: this.#fetchers,
      runtime,
      logger: logger.named('kafka.server.ReplicaManager'),
      stallTimeoutMs: config.stallTimeoutMs,
      canAssignDirectories: () => metadataVersionOf(options.quorum.loader.image) >= MV.directoryAssignment,
      maxLagMs: () => this.#config['replica.lag.time.max.ms'],
      assignDirectory: this.#assignDirectory,
    });
    this.#producerIdGuard = new ProducerIdGuard({
      checkpoint: options.logs.producerIdCheckpoint,
      logger,
      requestBlock: (minProducerId) => this.#allocateProducerIds(minProducerId),
    });
    this.#tiered =
      options.remoteStore?.attach({
        services: this.#services,
        security: options.security,
        endpointOf: (brokerId) => this.#endpointOf(brokerId),
        allocateProducerIds: () => this.#allocateProducerIds(),
        history: options.quorum.loader.tiering,
        onBug: options.onFatal,
      }) ?? null;
    this.#metadataPublisher = this.#makeMetadataPublisher(replicas);
    options.quorum.loader.addPublisher(deletedTopicsPublisher(options.logs.strays));
  }

  /** The API table rows needed at start-up. */
  get rows(): ApiRow[] {
    return startupRows(this.#services);
  }

  /** Loads the handlers of all other APIs, in stages, so that requests are served in between. */
  async *loadRemainingRows(): AsyncGenerator<readonly ApiRow[]> {
    const { config, configRules, runtime, quorum, logs, logger } = this.#options;
    const { adminRows, openClientMetrics, IneffectiveConfigs, PooledValidation } = await import(
      '../../broker/handlers/admin-apis.ts'
    );
    const ineffective = new IneffectiveConfigs(config, logger.named('kafka.server.DynamicBrokerConfig'));
    quorum.loader.addPublisher(caughtUpPublisher(quorum, (image, delta) => ineffective.report(image, delta)));
    this.#clientMetrics = openClientMetrics(config, runtime, () => this.#image);
    this.#validation = new PooledValidation(this.#services);
    yield adminRows(this.#services, config, configRules);
    const { BrokerRequests, CoordinatingBroker, ProducerIdAllocator, unusedPart } = await import(
      './coordinating-broker.ts'
    );
    const requests = new BrokerRequests({
      nodeId: config.nodeId,
      runtime,
      security: this.#options.security,
      endpointOf: (brokerId) => this.#endpointOf(brokerId),
      timeoutMs: () => this.#config['request.timeout.ms'],
    });
    this.#requests = requests;
    const producerIds = new ProducerIdAllocator(
      async () => unusedPart(await this.#producerIdGuard.nextBlock(), logs.logs(), logger),
      () => this.#producerIdGuard.minProducerId,
    );
    const { coordinators, shares, rows } = new CoordinatingBroker({
      ...this.#coordinatorOptions(),
      producerIds,
      requests,
    });
    this.#coordinators = coordinators;
    this.#shares = shares;
    coordinators.begin();
    yield rows;
  }

  /** Null until `loadRemainingRows` has finished. */
  get parts(): BrokerParts | null {
    if (this.#coordinators === null) return null;
    const state = this.#lifecycle?.state ?? 0;
    return {
      services: this.#services,
      groups: this.#coordinators.group,
      transactions: this.#coordinators.transaction,
      shareStates: this.#coordinators.share,
      fetchers: this.#fetchers,
      tiered: this.#tiered,
      state,
      endpointOf: (brokerId) => this.#endpointOf(brokerId),
    };
  }

  /**
   * Registers the broker, hosts its assigned partitions, and resolves once clients can be served. Strays are renamed only
   * after the metadata has caught up, because an older image would miss assigned logs, and before the publisher hosts
   * any partition. The broker is unfenced after both, so it is not elected for a partition that it cannot serve yet.
   */
  async start(endpoints: readonly AdvertisedEndpoint[]): Promise<void> {
    const { config, logs, quorum, runtime, channels, logger } = this.#options;
    const { loader } = quorum;
    const reporter = new LogReporter(config.nodeId, logs, () => lifecycle.sendHeartbeatNow());
    const lifecycle = createLifecycle(this.#options, endpoints, reporter);
    this.#lifecycle = lifecycle;
    if (this.#hasLeft) lifecycle.stop();
    this.#assignmentsManager = new AssignmentsManager({
      nodeId: config.nodeId,
      brokerEpoch: () => lifecycle.brokerEpoch,
      channel: channels.directoryAssignments,
      timers: runtime.timers,
      logger: logger.named('kafka.server.AssignmentsManager'),
    });
    this.#alterPartitionManager = new AlterPartitionManager({
      nodeId: config.nodeId,
      brokerEpoch: () => lifecycle.brokerEpoch,
      channel: channels.alterPartition,
      timers: runtime.timers,
      logger: logger.named('kafka.server.AlterPartitionManager'),
    });
    await lifecycle.start();
    if (usesEnsemble(config)) {
      const { reportSettings } = await import('../ensemble/settings-report.ts');
      await reportSettings({ config, channel: channels.forwarding, loader, logger });
    }
    await logs.completeTransactionIndexes(loader.image.topics.byName(TRANSACTION_STATE.name) !== undefined);
    const { deferred } = this.#metadataPublisher;
    while (deferred.isOpeningRequired(loader.image)) await deferred.openRequired(loader.image);
    const strays = logs.renameStrays((log) => assignedDirectory(loader.image, config.nodeId, log));
    if (strays > 0)
      logger.warn(
        `Appended -stray to ${counted(strays, 'log')} that the metadata does not assign to this broker's directories`,
      );
    lifecycle.setIncompleteReplicas(reporter.incompleteReplicas(loader.image));
    this.#unfollow = [this.#metadataPublisher, reporter, this.#producerIdGuard].map((listener) =>
      loader.addPublisher(listener),
    );
    // Call this even without dynamic configs, so that the listeners resolve any doubts about the static configuration
    // now.
    this.#options.configChanged(this.#config);
    loader.addPublisher(this.#topicCreation);
    if (this.#tiered !== null) loader.addPublisher(this.#tiered);
    logs.start();
    this.#isrExpiration.start();
    this.#services.statePool?.start();
    this.#services.clientWatch?.start();
    loader.addPublisher(this.#withdrawals);
    this.#withdrawals.start();
    await lifecycle.unfence();
    deferred.start();
    this.#tiered?.start();
    // A broker in controlled shutdown is released once all others have applied that change, so report it immediately
    // instead of with the next heartbeat.
    loader.addPublisher({
      onMetadataUpdate: ({ brokers }) => {
        if ([...brokers.values()].some((broker) => broker?.inControlledShutdown && !broker.fenced))
          lifecycle.sendHeartbeatNow();
      },
      // Tell a new controller immediately that this broker is alive and how much metadata it has applied.
      onControllerChange: ({ leaderId }) => {
        if (leaderId >= 0) lifecycle.sendHeartbeatNow();
      },
    });
  }

  directoryFailed(path: string): void {
    this.#metadataPublisher.directoryFailed(path);
    this.#lifecycle?.sendHeartbeatNow();
  }

  /**
   * Stops all requests to the controller, because the log can no longer be written or the node is stopping during
   * start-up.
   */
  leaveController(): void {
    this.#hasLeft = true;
    this.#lifecycle?.stop();
  }

  /** Moves leaderships away and completes all appends. The node closes the logs afterwards. */
  async shutDown(): Promise<number> {
    const lifecycle = this.#lifecycle;
    if (!lifecycle) return -1;
    this.#services.backlog.close();
    const { config, quorum } = this.#options;
    if (config.controlledShutdownEnable) await Promise.race([lifecycle.controlledShutdown(), quorum.whenStalled()]);
    return this.end();
  }

  /**
   * Stops the broker's background work without contacting the controller. Returns the epoch for the clean shutdown file.
   */
  end(): number {
    this.#lifecycle?.stop();
    this.#fetchers.stop();
    this.#moves.stop();
    this.#tiered?.stop();
    this.#assignmentsManager?.stop();
    this.#isrExpiration.stop();
    this.#services.statePool?.stop();
    this.#services.clientWatch?.stop();
    this.#withdrawals.stop();
    this.#alterPartitionManager?.stop();
    this.#coordinators?.shutdown();
    this.#requests?.close();
    this.#validation?.close();
    return this.#lifecycle?.cleanShutdownEpoch ?? -1;
  }

  /**
   * Called before the logs are closed: the quorum keeps running, and new metadata would create, change and delete logs.
   */
  leaveMetadata(): void {
    for (const unfollow of this.#unfollow) unfollow();
    this.#metadataPublisher.stop();
  }

  #coordinatorOptions(): Omit<CoordinatingBrokerOptions, 'producerIds' | 'requests'> {
    const { config, runtime, logger, onFatal } = this.#options;
    return {
      services: this.#services,
      nodeId: config.nodeId,
      clock: runtime.clock,
      timers: runtime.timers,
      random: runtime.random,
      startThread: runtime.startThread,
      logger,
      replicas: this.#services.replicas,
      config: () => this.#config,
      image: () => this.#image,
      onBug: onFatal,
      createInternalTopic: (name) => this.#topicCreation.create([name]),
    };
  }

  #makeStatePool(): StatePool {
    const { budget, runtime, logger, logs, listeners } = this.#options;
    const pool = new StatePool({
      limitBytes: () => memoryShares(budget, this.#config).stateBytes,
      adviceFor: (poolBytes) => poolAdvice(budget, this.#config, poolBytes),
      runtime,
      logger: logger.named('kafka.server.KafkaApis'),
    });
    pool.sources.set('producers', () => producerSize(logs.logs()));
    listeners.spareBytes = () => pool.freeBytes(this.#memory.poolBytes);
    return pool;
  }

  #makeServices(replicas: ReplicaManager): BrokerServices {
    const { config, clusterId, runtime, logger, logs, channels, quorum, responseBytes } = this.#options;
    const slots = config['max.incremental.fetch.session.cache.slots'];
    const current = () => this.#config;
    const groups = () => this.#coordinators?.group;
    const shares = () => {
      assert(this.#shares !== null, 'the share group code must be loaded first');
      return this.#shares;
    };
    const validation = () => this.#validation;
    const clientMetrics = () => this.#clientMetrics;
    const transactions = () => this.#coordinators?.verifier ?? STILL_LOADING;
    const { listeners } = this.#options;
    const statePool = this.#makeStatePool();
    const clientWatch = new ClientWatch({
      listeners,
      pool: statePool,
      runtime,
      logger: logger.named('kafka.server.KafkaApis'),
    });
    const services: BrokerServices = {
      nodeId: config.nodeId,
      clusterId,
      get config() {
        return current();
      },
      runtime,
      logger: logger.named('kafka.server.KafkaApis'),
      authorization: this.#options.authorization,
      replicas,
      appends: new WriteBatcher(runtime),
      backlog: new AppendBacklog(runtime, this.#memory.requestBytes),
      rejectedBatches: new RejectedBatches(),
      minWideCost: this.#options.minWideCost ?? MIN_WIDE_COST,
      memory: this.#memory,
      statePool,
      clientWatch,
      get validation() {
        return validation();
      },
      logs,
      moves: this.#moves,
      controller: {
        send: (...request) => channels.forwarding.send(...request),
        forward: async (...request) => {
          const response = await channels.forwarding.forward(...request);
          // Wait for the metadata, so that a client that created a topic finds it on this broker.
          await quorum.loader.whenPublished();
          return response;
        },
      },
      get groups() {
        return groups();
      },
      get transactions() {
        return transactions();
      },
      fetchSessions: new FetchSessionCache({ slots, evictionMs: SESSION_EVICTION_MS }, (limit) =>
        runtime.random.int(limit),
      ),
      get shares() {
        return shares();
      },
      leaderQuota: this.#replicationQuota('leader'),
      clientQuotas: this.#options.quotas,
      get clientMetrics() {
        return clientMetrics();
      },
      image: () => this.#image,
      absentPartitionError: (topic, partition) =>
        logs.deferred.has(topic, partition)
          ? ErrorCode.NOT_LEADER_OR_FOLLOWER
          : absentPartitionError(this.#image, config.nodeId, topic, partition),
      listeners,
      responseBytesLeft: () => Math.max(0, this.#memory.responseBytes - responseBytes()),
      autoCreateTopics: (names, client) =>
        this.#topicCreation.create(names, this.#options.authorization.isEnforced ? client : null),
    };
    // V8 keeps a literal with getters as a hash table, but not this copy. Each request reads a dozen of its properties.
    return Object.create(Object.prototype, Object.getOwnPropertyDescriptors(services));
  }

  readonly #assignDirectory = (topicId: Uuid, partition: number, directoryId: Uuid): void => {
    this.#assignmentsManager?.assign(topicId, partition, directoryId);
  };

  #makeMetadataPublisher(replicas: ReplicaManager): BrokerMetadataPublisher {
    const { config, logs, logger } = this.#options;
    return new BrokerMetadataPublisher({
      nodeId: config.nodeId,
      logs,
      replicas,
      followers: this.#fetchers,
      moves: this.#moves,
      logger: logger.named('kafka.server.metadata.BrokerMetadataPublisher'),
      timers: this.#options.runtime.timers,
      coordinators: {
        onElected: (...elected) => this.#coordinators?.onElected(...elected),
        onResigned: (...resigned) => this.#coordinators?.onResigned(...resigned),
        onMetadataUpdate: (...update) => this.#coordinators?.onMetadataUpdate(...update),
      },
      effectiveConfig: (image, topic) => effectiveTopicConfig(config, image, topic),
      partitionContext: this.#partitionContext(replicas),
      brokerConfigChanged: (image) => {
        this.#config = withDynamicConfigs(
          config,
          dynamicBrokerConfigs(image, config.nodeId, config['kts.host.node.id']),
        );
        logs.producerSettings = producerSettings(this.#config);
        logs.cleaner.update(cleanerSettings(this.#config, memoryShares(this.#options.budget, this.#config)));
        if (cordonDirectories(logs, this.#config)) this.#lifecycle?.sendHeartbeatNow();
        this.#fetchers.resize();
        this.#options.configChanged(this.#config);
      },
      assignDirectory: this.#assignDirectory,
      publish: (image) => {
        this.#image = image;
      },
    });
  }

  #endpointOf(brokerId: number): Address | undefined {
    const broker = this.#image.brokers.get(brokerId);
    return broker && endpointOf(broker, this.#options.config.interBrokerListenerName);
  }

  #makeFetchers(): ReplicaFetchers {
    const { config, runtime, logger, logs, security } = this.#options;
    return new ReplicaFetchers({
      nodeId: config.nodeId,
      runtime,
      logger,
      security,
      endpointOf: (brokerId) => this.#endpointOf(brokerId),
      brokerEpoch: () => this.#lifecycle?.brokerEpoch ?? -1,
      settings: () => replicaFetcherSettings(this.#config),
      memoryBytes: this.#memory.replicationBytes,
      quota: this.#replicationQuota('follower'),
      checkpoint: (directory) => logs.tasks.checkpointOffsets(directory),
      handovers: this.#options.quorum.loader.handovers,
    });
  }

  #makeMoves(): DirectoryMoves {
    const { runtime, logger, logs } = this.#options;
    return new DirectoryMoves({
      logs,
      timers: runtime.timers,
      logger: logger.named('kafka.server.ReplicaAlterLogDirsThread'),
      quota: this.#replicationQuota('directories'),
      assignDirectory: this.#assignDirectory,
    });
  }

  #replicationQuota(side: ThrottledSide): ReplicationQuota {
    const { config, runtime } = this.#options;
    return replicationQuota(side, { clock: runtime.clock, config, image: () => this.#image });
  }

  #partitionContext(replicas: ReplicaManager): PartitionContext {
    const { config, runtime, logger } = this.#options;
    return {
      nodeId: config.nodeId,
      clock: runtime.clock,
      logger: logger.named('kafka.cluster.Partition'),
      maxLagMs: () => this.#config['replica.lag.time.max.ms'],
      brokerEpoch: () => this.#lifecycle?.brokerEpoch ?? -1,
      peer: (brokerId) => this.#image.brokers.get(brokerId),
      propose: (proposal) => this.#alterPartitionManager?.propose(proposal),
      awaited: replicas.awaited,
      tier: this.#tiered ?? undefined,
    };
  }

  async #allocateProducerIds(minProducerId = 0) {
    const response = await this.#options.channels.forwarding.send(
      extendedProducerIdsRequest,
      allocateProducerIdsResponse,
      0,
      {
        brokerId: this.#options.config.nodeId,
        brokerEpoch: this.#lifecycle?.brokerEpoch ?? -1,
        minProducerId,
      },
    );
    if (response.errorCode !== ErrorCode.NONE) throw new KafkaError(response.errorCode, errorName(response.errorCode));
    return { first: response.producerIdStart, size: response.producerIdLen };
  }
}

/** Makes transactional producers retry while the coordinators are still loading. */
const STILL_LOADING: BrokerServices['transactions'] = {
  verifyOrAdd: () => Promise.resolve(() => ErrorCode.COORDINATOR_LOAD_IN_PROGRESS),
};
