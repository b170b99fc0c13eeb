/**
 * The part of the metadata quorum that every node has, whatever its roles: raft on the metadata log, as a voter or an
 * observer; the loader that supplies the committed image to both halves of the node; and snapshots.
 */

import { join } from 'node:path';
import { Histogram } from '../../base/histogram.ts';
import type { Logger } from '../../base/logger.ts';
import { nonVoterText, voterRepairText } from '../../base/non-voter.ts';
import { plural } from '../../base/plural.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { UNCLEAN_QUORUM_ELECTION } from '../../config/keys/kts-keys.ts';
import { KRAFT_VERSION, SUPPORTED_FEATURES } from '../../metadata/features.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { MetadataLoader } from '../../metadata/loader.ts';
import { SnapshotGenerator } from '../../metadata/snapshot-generator.ts';
import { unsupportedStateError } from '../../metadata/supported-state.ts';
import { type Address, addressText } from '../../network/address.ts';
import type { ChannelSecurity } from '../../network/client/channel-security.ts';
import { LinkError } from '../../network/client/link.ts';
import type { LinkTraffic } from '../../network/client/link-traffic.ts';
import type { FeatureVersions } from '../../network/server/api-versions.ts';
import { RaftNode } from '../../raft/raft-node.ts';
import { rejectionReason } from '../../raft/replication/log-follower.ts';
import { isSameAddress } from '../../raft/voters/address-book.ts';
import { isSameVoter, staticVoter, type VoterEndpoint } from '../../raft/voters/voters.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { DiskMonitor } from '../../storage/directories/disk-monitor.ts';
import { FilePool } from '../../storage/file-pool.ts';
import type { LogContext } from '../../storage/log/log-context.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import type { ControllerAddress } from '../channel/remote-controller-channel.ts';
import { probe } from '../probe.ts';
import { METADATA_TOPIC, MetadataLog } from './metadata-log.ts';
import { QuorumRejections } from './quorum-rejections.ts';
import { LINK_HINT, RaftLinks, type RaftLinksOptions } from './raft-transport.ts';

export interface QuorumNodeOptions {
  readonly config: BrokerConfig;
  readonly clusterId: string;
  /** The id of the metadata directory. */
  readonly directoryId: Uuid;
  /** This controller's endpoints. Empty on a broker-only node. */
  readonly endpoints: readonly VoterEndpoint[];
  readonly runtime: Runtime;
  /** Security for connections to the controllers. */
  readonly security: ChannelSecurity;
  readonly logger: Logger;
  readonly onFatal: (cause: unknown) => void;
  /** Measures the flushes of this node's logs. Absent if the node has only the metadata log. */
  readonly flushTimes?: Histogram | undefined;
}

export class QuorumNode {
  readonly raft: RaftNode;
  readonly loader: MetadataLoader;
  readonly rejections: QuorumRejections;
  readonly flushTimes: Histogram;
  /** The metadata log has its own monitor and threads, so that it never queues behind the writes to topics. */
  readonly disk: DiskMonitor;
  readonly #options: QuorumNodeOptions;
  readonly #log: MetadataLog;
  readonly #links: RaftLinks;
  #snapshots: SnapshotGenerator | null = null;
  #leadersHighWatermark = -1;
  #hasFetched = false;
  #hasStalled = false;

  constructor(options: QuorumNodeOptions) {
    this.#options = options;
    const { config, runtime, logger, flushTimes = new Histogram() } = options;
    this.flushTimes = flushTimes;
    this.loader = new MetadataLoader(options.onFatal, runtime, config.nodeId);
    const controllers = config.quorumVoters.length > 0 ? config.quorumVoters : config.quorumBootstrapServers;
    const hasLeader = () => this.#hasFetched || this.raft.hasLiveLeader();
    this.rejections = new QuorumRejections(controllers, runtime.timers, hasLeader);
    this.#links = raftLinks(options, (address, outcome) =>
      this.rejections.record(address, rejectionOf(outcome, options)),
    );
    const context = logContext(options);
    this.disk = new DiskMonitor(runtime.clock, join(config.metadataLogDir, `${METADATA_TOPIC}-0`), context.logger);
    this.#log = MetadataLog.open(
      { ...context, flushTimes, disk: this.disk },
      {
        directory: config.metadataLogDir,
        segmentBytes: config['metadata.log.segment.bytes'],
        segmentMs: config['metadata.log.segment.ms'],
      },
    );
    this.raft = new RaftNode({
      nodeId: config.nodeId,
      directoryId: options.directoryId,
      clusterId: options.clusterId,
      log: this.#log,
      directory: join(config.metadataLogDir, `${METADATA_TOPIC}-0`),
      staticVoters: staticVoters(config, options.endpoints),
      localEndpoints: options.endpoints,
      retentionBytes: config['metadata.max.retention.bytes'],
      retentionMs: config['metadata.max.retention.ms'],
      ...quorumSettings(options),
      onEmptyLogWait: config[UNCLEAN_QUORUM_ELECTION] ? undefined : (awaited) => logger.warn(emptyLogWarning(awaited)),
      transport: this.#links,
      files: runtime.files,
      clock: runtime.clock,
      timers: runtime.timers,
      logger: logger.named('org.apache.kafka.raft.KafkaRaftClient'),
      onLeaderCommitted: (highWatermark) => {
        this.#hasFetched = true;
        this.#leadersHighWatermark = Math.max(this.#leadersHighWatermark, highWatermark);
      },
      onFatal: options.onFatal,
    });
  }

  start(): void {
    const { config, runtime, logger } = this.#options;
    this.#stopOnUnsupportedState();
    if (config.isController && !config['controller.quorum.auto.join.enable']) this.#warnWithoutVote();
    this.raft.start();
    this.raft.register(this.loader);
    this.#snapshots = new SnapshotGenerator({
      raft: this.raft,
      clock: runtime.clock,
      logger: logger.named('org.apache.kafka.image.publisher.SnapshotGenerator'),
      maxBytesBetweenSnapshots: config['metadata.log.max.record.bytes.between.snapshots'],
      maxIntervalMs: config['metadata.log.max.snapshot.interval.ms'],
    });
    this.loader.addPublisher(this.#snapshots);
  }

  /** Earlier records may describe a state that the cluster has left, so only the current one counts. */
  #stopOnUnsupportedState(): void {
    let zkMigrationState: number | undefined;
    this.loader.addPublisher({
      onMetadataUpdate: (delta, image) => {
        zkMigrationState = delta.zkMigrationState ?? zkMigrationState;
        if (!this.isCaughtUp(image)) return;
        const features = [...image.features, [KRAFT_VERSION, this.raft.kraftVersion()] as const];
        const error = unsupportedStateError({ features, zkMigrationState });
        if (error !== null) this.#options.onFatal(error);
      },
    });
  }

  /** A controller with a new disk follows the quorum and looks healthy, until the next failure needs its vote. */
  #warnWithoutVote(): void {
    const { config, directoryId, logger } = this.#options;
    let warned = '';
    this.loader.addPublisher({
      onMetadataUpdate: (_delta, image) => {
        if (!this.isCaughtUp(image)) return;
        const listed = this.raft.voters().find(({ id }) => id === config.nodeId);
        const canVote = listed !== undefined && isSameVoter(listed, { id: config.nodeId, directoryId });
        const nonVoter = { node: config.nodeId, oldDirectoryId: listed?.directoryId ?? null };
        const warning = canVote
          ? ''
          : `This node weakens the quorum: ${nonVoterText(nonVoter)}; ${voterRepairText(nonVoter)}`;
        if (warning !== '' && warning !== warned) logger.warn(warning);
        warned = warning;
      },
    });
  }

  /**
   * Reports whether the image has everything that the quorum has committed; false until the node knows how far that is.
   * A follower's high watermark is not enough, because it is capped at the follower's own log end offset.
   */
  isCaughtUp(image: MetadataImage): boolean {
    const highWatermark = Math.max(this.raft.highWatermark(), this.#leadersHighWatermark);
    return highWatermark >= 0 && image.offset + 1 >= highWatermark;
  }

  /** The metadata log, for metrics. */
  get metadataLog(): UnifiedLog {
    return this.#log.partitionLog;
  }

  /** The number of bytes that raft has sent and received. */
  get traffic(): LinkTraffic {
    return this.#links.traffic;
  }

  /**
   * Returns the quorum leader and its address, or null while they are unknown. An address from before this start may now
   * belong to another cluster, so it counts only if the configuration names it too, or once a fetch has succeeded.
   */
  activeController(): ControllerAddress | null {
    const address = this.raft.leaderAddress();
    if (address === null || this.#hasFetched || this.raft.hasLiveLeader()) return address;
    return configuredControllers(this.#options.config).some((controller) => isSameAddress(controller, address))
      ? address
      : null;
  }

  /** Describes the known leader and the controllers' addresses, for log messages. */
  describe(): string {
    const { quorumVoters, quorumBootstrapServers } = this.#options.config;
    const { leaderId, epoch } = this.raft.leaderAndEpoch();
    const known =
      leaderId < 0 ? 'no leader of the controller quorum is known' : `node ${leaderId} leads epoch ${epoch}`;
    const where =
      quorumVoters.length > 0
        ? `controller.quorum.voters ${quorumVoters.map((voter) => `${voter.nodeId}@${addressText(voter)}`).join(',')}`
        : `controller.quorum.bootstrap.servers ${quorumBootstrapServers.map(addressText).join(',')}`;
    return `${known} (${where})`;
  }

  /**
   * Resolves to true if too many voters refuse connections to elect a leader, and to false if that is uncertain.
   */
  async isGone(): Promise<boolean> {
    const { config, runtime } = this.#options;
    const voters = this.raft.voters();
    if (!config.fastFailureDetection || voters.length === 0) return false;
    const addresses = voters.flatMap(({ id, endpoints }) => (id === config.nodeId ? [] : endpoints.slice(0, 1)));
    const outcomes = await Promise.all(addresses.map((address) => probe(runtime.sockets, address)));
    const refused = outcomes.filter((outcome) => outcome === 'refused').length;
    return voters.length - refused < Math.floor(voters.length / 2) + 1;
  }

  /** Returns the features for ApiVersions. */
  features(): FeatureVersions {
    const { image } = this.loader;
    const supported = SUPPORTED_FEATURES.map(({ name, min, max }) => ({ name, minVersion: min, maxVersion: max }));
    if (image.offset < 0) return { supported, finalizedEpoch: -1, finalized: [] };
    const kraft = this.raft.kraftVersion();
    const finalized = [...image.features].map(([name, level]) => ({ name, level }));
    if (kraft > 0) finalized.push({ name: KRAFT_VERSION, level: kraft });
    return { supported, finalizedEpoch: image.offset, finalized };
  }

  /** Resolves once nothing can be committed because the disk is full. */
  whenStalled(): Promise<void> {
    return this.#log.whenStalled();
  }

  /** Takes a snapshot if that would shorten the next start. Never rejects. */
  async snapshotBeforeStop(): Promise<void> {
    await this.#unlessStalled(() => this.disk.watchSync(Promise.resolve(this.#snapshots?.makeBeforeStop())));
  }

  /** Leaves the quorum. A leader resigns first, while its listener still serves the other voters. */
  async leave(): Promise<void> {
    // Batches that are waiting for space on a full disk will not be committed, so do not wait for them.
    await this.#unlessStalled(() => Promise.race([this.raft.close(), this.#log.whenStalled()]));
  }

  /** Called after `leave`. */
  async close(): Promise<void> {
    this.loader.close();
    await this.#unlessStalled(() => this.disk.whenWritten());
    await this.#unlessStalled(() => this.#log.close());
  }

  /** Runs a step of the stop. Once the disk has stalled, the remaining steps are skipped, because they might block. */
  async #unlessStalled(step: () => Promise<unknown>): Promise<void> {
    const { config, runtime, logger } = this.#options;
    if (this.#hasStalled || (await this.disk.unlessStalled(step(), runtime.timers, config.stallTimeoutMs))) return;
    this.#hasStalled = true;
    this.#links.close();
    logger.error(`The disk of ${this.disk.directory} does not respond. The metadata log is not closed`);
  }
}

/** The metadata log has its own small file pool. A failure of its disk stops the node. */
function logContext({ config, runtime, logger, onFatal }: QuorumNodeOptions): LogContext {
  const named = logger.named('kafka.raft.KafkaMetadataLog');
  return {
    ...runtime,
    pool: new FilePool(runtime.files),
    logger: named,
    producerIdExpirationMs: () => config['producer.id.expiration.ms'],
    recoveredDirectory: `${config.metadataLogDir}.recovered`,
    onStorageFailure: (message, cause) => {
      named.error(message, cause);
      onFatal(cause);
    },
    onBug: onFatal,
  };
}

function raftLinks(
  { config, runtime, security, logger }: QuorumNodeOptions,
  onOutcome: NonNullable<RaftLinksOptions['onOutcome']>,
): RaftLinks {
  const connectTimeoutMs = Math.max(1, config['controller.quorum.request.timeout.ms']);
  const named = logger.named('org.apache.kafka.clients.NetworkClient');
  return new RaftLinks({ runtime, security, logger: named, nodeId: config.nodeId, connectTimeoutMs, onOutcome });
}

function rejectionOf(outcome: number | Error, { clusterId, config }: QuorumNodeOptions): string | undefined {
  if (typeof outcome === 'number') return rejectionReason(outcome, clusterId);
  if (!(outcome instanceof LinkError) || !outcome.isFinal) return undefined;
  // SCRAM credentials are metadata, which a controller lacks until its quorum has a leader.
  if (outcome.isRefused && config['sasl.mechanism.controller.protocol']?.startsWith('SCRAM')) return undefined;
  return `cannot be used: ${outcome.reason}; ${LINK_HINT}`;
}

/** A quorum that was upgraded to kraft.version 1 may still be configured with its static voters. */
function configuredControllers({ nodeId, quorumBootstrapServers, quorumVoters }: BrokerConfig): readonly Address[] {
  return [...quorumBootstrapServers, ...quorumVoters.filter((voter) => voter.nodeId !== nodeId)];
}

/** Returns this node's settings for a multi-voter quorum. */
function quorumSettings({ config, runtime }: QuorumNodeOptions) {
  const electionMs = config['controller.quorum.election.timeout.ms'];
  const requestMs = config['controller.quorum.request.timeout.ms'];
  return {
    bootstrapServers: configuredControllers(config),
    listenerNames: config.controllerListenerNames,
    canVote: config.isController,
    timeouts: {
      electionMs,
      electionBackoffMaxMs: config['controller.quorum.election.backoff.max.ms'],
      fetchMs: config['controller.quorum.fetch.timeout.ms'],
      requestMs,
      retryBackoffMs: config['controller.quorum.retry.backoff.ms'],
    },
    prompt: config.fastFailureDetection,
    autoJoin: config['controller.quorum.auto.join.enable'],
    fetchMaxBytes: config['controller.quorum.fetch.max.bytes'],
    snapshotMaxBytes: config['controller.quorum.fetch.snapshot.max.bytes'],
    random: runtime.random,
  };
}

/** Returns null for a dynamic quorum. If this node is listed with port 0, its bound port is used. */
function staticVoters(config: BrokerConfig, endpoints: readonly VoterEndpoint[]) {
  if (config.quorumVoters.length === 0) return null;
  const name = config.controllerListenerNames[0] ?? 'CONTROLLER';
  return config.quorumVoters.map(({ nodeId: id, host, port }) => {
    const own = id === config.nodeId && port === 0 ? endpoints[0]?.port : undefined;
    return staticVoter(id, { name, host, port: own ?? port });
  });
}

function emptyLogWarning(awaited: readonly number[]): string {
  return (
    `This node's metadata log is empty, so its vote is waiting for controller${plural(awaited.length)} ${awaited.join(' and ')}, which may have metadata that the others lack. ` +
    `To accept the loss of that metadata, restart this node with ${UNCLEAN_QUORUM_ELECTION}=true`
  );
}
