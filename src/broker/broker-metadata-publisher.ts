/**
 * Applies cluster metadata to this broker: opens logs for assigned replicas, makes partitions leaders or followers,
 * removes deleted topics and applies configs. The new image is published only afterwards, so a leader named in a
 * Metadata response already accepts writes.
 */
import type { Logger } from '../base/logger.ts';
import { getOrCreate } from '../base/maps.ts';
import { LOST_DIR, UNASSIGNED_DIR, type Uuid } from '../base/uuid.ts';
import { isTiered } from '../config/topic-config.ts';
import type { MetadataDelta, TopicDelta } from '../metadata/delta.ts';
import { changesBrokerConfigs } from '../metadata/dynamic-broker-configs.ts';
import {
  ConfigResourceType,
  configResourceOf,
  EMPTY_IMAGE,
  type MetadataImage,
  NO_LEADER,
  type PartitionImage,
  type TopicImage,
  topicConfigs,
} from '../metadata/image.ts';
import type { MetadataPublisher } from '../metadata/loader.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import type { Timers } from '../runtime/runtime.ts';
import { unlessLate } from '../runtime/scheduling/deadline.ts';
import { TimeSlicer } from '../runtime/scheduling/time-slicer.ts';
import type { LogManager } from '../storage/directories/log-manager.ts';
import { partitionDirectory } from '../storage/file-names.ts';
import type { LogConfig } from '../storage/log/log-config.ts';
import { isShortage } from '../storage/log/log-context.ts';
import type { UnifiedLog } from '../storage/log/unified-log.ts';
import { DeferredPartitions } from './partition/deferred-partitions.ts';
import { Partition, type PartitionContext, type TopicSettings } from './partition/partition.ts';
import type { ReplicaManager } from './partition/replica-manager.ts';
import type { DirectoryMoves } from './replication/directory-moves.ts';
import type { Followers } from './replication/replica-fetchers.ts';

/** A topic's configs merged with the broker's defaults. */
export interface EffectiveTopicConfig {
  readonly log: LogConfig;
  readonly settings: TopicSettings;
}

/** Notifies the coordinators of leadership changes. Each coordinator ignores partitions of other topics. */
export interface CoordinatorLeadership {
  onElected(topic: string, partition: number, leaderEpoch: number): void;
  onResigned(topic: string, partition: number): void;
  /** Called after the delta's elections have been reported and the image has been published. */
  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void;
}

export interface BrokerMetadataPublisherOptions {
  readonly nodeId: number;
  readonly logs: LogManager;
  readonly replicas: ReplicaManager;
  /** Fetches for the partitions that this broker does not lead. */
  readonly followers: Followers;
  readonly moves: DirectoryMoves;
  readonly logger: Logger;
  readonly timers: Timers;
  readonly coordinators: CoordinatorLeadership;
  /** Merges a topic's overrides from the image over the broker's own configuration. */
  readonly effectiveConfig: (image: MetadataImage, topic: string) => EffectiveTopicConfig;
  /** Reports to the controller that a replica is in a different directory than the metadata says. */
  readonly assignDirectory: (topicId: string, partition: number, directoryId: string) => void;
  /** Dependencies shared by all hosted partitions. */
  readonly partitionContext: PartitionContext;
  /** Called when the dynamic configs of this broker, or the cluster-wide defaults, have changed. */
  readonly brokerConfigChanged: (image: MetadataImage) => void;
  readonly publish: (image: MetadataImage) => void;
}

/** How long to wait before retrying log creation that failed because the disk was full. */
const FULL_DISK_RETRY_MS = 10_000;
/** How long a recreated topic may delay metadata updates while its predecessor is removed from the checkpoints. */
const CHECKPOINT_WAIT_MS = 2000;
/** Logs are created or deleted in time slices of at most this many, between which clients are served. */
const LOGS_PER_TURN = 16;

interface Replica {
  readonly topic: Pick<TopicImage, 'name' | 'id'>;
  readonly state: PartitionImage;
}

export class BrokerMetadataPublisher implements MetadataPublisher {
  readonly deferred: DeferredPartitions;
  readonly #options: BrokerMetadataPublisherOptions;
  readonly #effective = new Map<string, EffectiveTopicConfig>();
  /** The latest image. Partitions read it from here, because holding their first image would keep it in memory. */
  #image: MetadataImage = EMPTY_IMAGE;
  /** Replicas whose log could not be created for lack of space or descriptors, keyed by topic id and partition. */
  readonly #uncreatedReplicas = new Map<string, { readonly topicId: Uuid; readonly partitionId: number }>();
  /** The new and deleted topics of the next update that `prepare` has completely applied. */
  readonly #prepared = new Set<Uuid>();
  /** The tiered topics with replicas that are assigned to this broker but not hosted. */
  readonly #declinedTopics = new Set<Uuid>();
  /** The current update comes from a snapshot, which proves no deletion. Its logs become stray, as at start-up. */
  #keepsRemovedLogs = false;
  #retryAtMs = 0;
  #isStopped = false;

  constructor(options: BrokerMetadataPublisherOptions) {
    this.#options = options;
    this.deferred = new DeferredPartitions({
      nodeId: options.nodeId,
      logs: options.logs.deferred,
      runtime: { clock: options.partitionContext.clock, timers: options.timers },
      image: () => this.#image,
      host: (topic, state) => this.#applyPartition(this.#image, topic, state),
    });
    options.replicas.deferred = this.deferred;
  }

  /** Deletes and creates logs ahead of the update, because a topic with thousands of partitions takes seconds. */
  prepare(delta: MetadataDelta, image: MetadataImage): Promise<void> | undefined {
    this.#keepsRemovedLogs = delta.isInferred;
    const waits = [this.deferred.hostChangedInSlices(delta, image), this.#untilStartsAreForgotten(delta)];
    const pending = waits.filter((wait) => wait instanceof Promise);
    if (pending.length === 0) return this.#prepareLogs(delta, image);
    return Promise.all(pending).then(() => this.#prepareLogs(delta, image));
  }

  /** A new log rejects appends while a checkpoint has its deleted predecessor's start, which clients need not see. */
  #untilStartsAreForgotten(delta: MetadataDelta): Promise<unknown> | undefined {
    const { logs } = this.#options;
    const directories = logs.liveDirectories.filter(({ hasStaleStarts }) => hasStaleStarts);
    if (directories.length === 0) return undefined;
    const created = delta.topics.values().filter(({ before }) => before === null);
    const names = created.flatMap(({ name, partitions }) =>
      partitions.keys().map((id) => partitionDirectory(name, id)),
    );
    if (!names.some((name) => directories.some((directory) => directory.hasStaleStart(name)))) return undefined;
    return unlessLate(this.#options, CHECKPOINT_WAIT_MS, logs.tasks.rewriteCheckpoints(), null);
  }

  #prepareLogs(delta: MetadataDelta, image: MetadataImage): Promise<void> | undefined {
    const { nodeId, logs, replicas } = this.#options;
    // Deletions come first, because a new topic may have the name of a deleted one.
    const steps: (() => void)[] = [];
    for (const { name, id } of delta.deletedTopics.values()) {
      for (const partition of replicas.partitionsOf(name)) {
        steps.push(() => this.#closeAndDeleteLog(partition, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
      }
      steps.push(() => this.#prepared.add(id));
    }
    for (const topic of delta.topics.values()) {
      const isHostedEarly = canHostEarly(delta, topic);
      if (isHostedEarly) this.#effective.delete(topic.name);
      for (const state of topic.partitions.values()) {
        if (logs.deferred.has(topic.name, state.partitionId)) continue;
        const isHosted = replicas.get(topic.name, state.partitionId)?.log.topicId === topic.id;
        if (!state.replicas.includes(nodeId) || isHosted) continue;
        steps.push(() => {
          if (!this.#isDeclined(image, topic, state)) this.#logOf(image, topic, state);
          if (isHostedEarly) this.#applyPartition(image, topic, state);
        });
      }
      if (isHostedEarly) steps.push(() => this.#prepared.add(topic.id));
    }
    return steps.length > LOGS_PER_TURN ? this.#runPreparation(steps) : undefined;
  }

  /** Ends the preparation of an update, because the logs are about to be closed. */
  stop(): void {
    this.#isStopped = true;
    this.deferred.stop();
  }

  /** Ignores failures: the remaining steps are retried, and the error logged, when the update is applied. */
  async #runPreparation(steps: readonly (() => void)[]): Promise<void> {
    const { timers, partitionContext } = this.#options;
    const slicer = new TimeSlicer({ clock: partitionContext.clock, timers }, 1, LOGS_PER_TURN);
    try {
      for (const [i, step] of steps.entries()) {
        if (i === 0 || slicer.countItem()) await slicer.next();
        if (this.#isStopped) return;
        step();
      }
    } catch {}
  }

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    this.#keepsRemovedLogs = delta.isInferred;
    this.deferred.hostChanged(delta, image);
    this.#image = image;
    this.#deleteTopics(delta);
    this.#applyConfigs(delta, image);
    for (const topic of delta.topics.values()) {
      if (this.#prepared.has(topic.id)) continue;
      for (const partition of topic.partitions.values()) this.#applyPartition(image, topic, partition);
    }
    this.#prepared.clear();
    if (delta.configs.size > 0) this.#retryDeclinedTopics(image);
    if (this.#uncreatedReplicas.size > 0) this.#retryUncreatedReplicas(image);
    this.#options.publish(image);
    this.#options.coordinators.onMetadataUpdate(delta, image);
    // ISR eligibility is decided from the published image, so re-check partitions after publishing it.
    this.#recheckPartitions(delta);
  }

  /**
   * Retries logs that a full disk rejected. Controllers write records continuously, so this runs even when nothing
   * changes.
   */
  #retryUncreatedReplicas(image: MetadataImage): void {
    const nowMs = this.#options.partitionContext.clock.monotonicMs();
    if (nowMs < this.#retryAtMs) return;
    this.#retryAtMs = nowMs + FULL_DISK_RETRY_MS;
    for (const [key, { topicId, partitionId }] of [...this.#uncreatedReplicas]) {
      this.#uncreatedReplicas.delete(key);
      const topic = image.topics.byId(topicId);
      const state = topic?.partitions[partitionId];
      if (topic !== undefined && state !== undefined) this.#applyPartition(image, topic, state);
      // The disk is still full, so the remaining replicas would fail too.
      if (this.#uncreatedReplicas.has(key)) return;
    }
  }

  /** A broker or config change can complete requests that wait on partitions which are not in the delta. */
  #recheckPartitions(delta: MetadataDelta): void {
    const { replicas } = this.#options;
    if (delta.brokers.size > 0 || changesBrokerConfigs(delta)) {
      for (const partition of replicas.all()) partition.recheck();
      return;
    }
    for (const { type, name } of delta.configs.keys().map(configResourceOf)) {
      if (type !== ConfigResourceType.TOPIC) continue;
      for (const partition of replicas.partitionsOf(name)) partition.recheck();
    }
  }

  /** The topic's effective configuration, cached until the topic's or the broker's configs change. */
  effectiveConfig(image: MetadataImage, topic: string): EffectiveTopicConfig {
    return getOrCreate(this.#effective, topic, () => this.#options.effectiveConfig(image, topic));
  }

  /** Handles a failed log directory: fails waiting requests and gives up leadership of the directory's partitions. */
  directoryFailed(path: string): void {
    for (const partition of this.#options.replicas.all()) {
      if (partition.log.directory !== path) continue;
      if (partition.isLeader) this.#options.coordinators.onResigned(partition.topic, partition.id);
      this.#options.followers.unfollow(partition);
      partition.close(ErrorCode.KAFKA_STORAGE_ERROR);
    }
    this.#options.moves.directoryFailed(path);
  }

  #deleteTopics(delta: MetadataDelta): void {
    for (const topic of delta.deletedTopics.values()) {
      this.#effective.delete(topic.name);
      for (const { id } of this.#options.replicas.partitionsOf(topic.name)) {
        if (this.#prepared.has(topic.id)) this.#options.replicas.remove(topic.name, id);
        else this.#deletePartition(topic, id, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      }
    }
  }

  /** Removes a partition and fails its waiting requests with `errorCode`. */
  #deletePartition(topic: Pick<TopicImage, 'name'>, id: number, errorCode: number): void {
    const partition = this.#options.replicas.remove(topic.name, id);
    if (partition) this.#closeAndDeleteLog(partition, errorCode);
  }

  /** Has no further effect when it is called again. */
  #closeAndDeleteLog(partition: Partition, errorCode: number): void {
    if (partition.isLeader) this.#options.coordinators.onResigned(partition.topic, partition.id);
    this.#options.followers.unfollow(partition);
    this.#options.moves.abandon(partition);
    partition.close(errorCode);
    if (this.#keepsRemovedLogs) this.#options.logs.renameToStray(partition.log);
    else this.#options.logs.deleteLog(partition.log);
  }

  #applyConfigs(delta: MetadataDelta, image: MetadataImage): void {
    const { replicas, effectiveConfig } = this.#options;
    // Merging parses every key, and thousands of topics have only a few different sets of overrides.
    const merged = new Map<string, EffectiveTopicConfig>();
    const merge = (topic: string) => getOrCreate(merged, mergeKey(image, topic), () => effectiveConfig(image, topic));
    const update = ({ topic, log }: Partition) =>
      log.updateConfig(getOrCreate(this.#effective, topic, () => merge(topic)).log);
    if (changesBrokerConfigs(delta)) {
      this.#options.brokerConfigChanged(image);
      this.#effective.clear();
      for (const partition of replicas.all()) update(partition);
      return;
    }
    for (const { type, name: topic } of delta.configs.keys().map(configResourceOf)) {
      if (type !== ConfigResourceType.TOPIC) continue;
      this.#effective.delete(topic);
      for (const partition of replicas.partitionsOf(topic)) update(partition);
    }
  }

  #applyPartition(
    image: MetadataImage,
    topic: { readonly name: string; readonly id: string },
    state: PartitionImage,
  ): void {
    const { nodeId, logs, replicas } = this.#options;
    if (logs.deferred.has(topic.name, state.partitionId)) return;
    const hosted = replicas.get(topic.name, state.partitionId);
    if (!state.replicas.includes(nodeId)) {
      if (hosted) this.#deletePartition(topic, state.partitionId, ErrorCode.NOT_LEADER_OR_FOLLOWER);
      logs.keptFutures.release({ topic: topic.name, partition: state.partitionId });
      return;
    }
    const partition = hosted ?? this.#host(image, topic, state);
    if (!partition) return;
    const assigned = state.directories[state.replicas.indexOf(nodeId)];
    if (hosted && assigned !== undefined) this.#options.moves.assigned(hosted, assigned);
    const led = hosted?.isLeader ? hosted.leaderEpoch : -1;
    // A new leader stops fetching first, so that no records from the previous leader are appended afterwards.
    if (state.leader === nodeId || state.leader === NO_LEADER) this.#options.followers.unfollow(partition);
    partition.applyState(state);
    // A previous leader starts fetching only after it has stopped appending. A partition on a failed disk does not
    // fetch, nor does one that has withdrawn.
    const { leader, leaderEpoch } = partition;
    if (leader !== nodeId && leader !== NO_LEADER && !partition.isClosed && partition.withdrawal === null) {
      this.#options.followers.follow(partition, leader, leaderEpoch);
    }
    this.#notifyCoordinators(partition, led);
  }

  #notifyCoordinators(partition: Partition, ledBefore: number): void {
    if (partition.isLeader && partition.leaderEpoch !== ledBefore) {
      this.#options.coordinators.onElected(partition.topic, partition.id, partition.leaderEpoch);
    } else if (!partition.isLeader && ledBefore >= 0) {
      this.#options.coordinators.onResigned(partition.topic, partition.id);
    }
  }

  #logOf(image: MetadataImage, topic: Replica['topic'], state: PartitionImage): UnifiedLog {
    return this.#options.logs.getOrCreateLog({
      topic: topic.name,
      partition: state.partitionId,
      topicId: topic.id,
      config: this.effectiveConfig(image, topic.name).log,
      overrides: topicConfigs(image, topic.name),
      directoryId: state.directories[state.replicas.indexOf(this.#options.nodeId)],
    });
  }

  /** The cached configuration may be that of an earlier image. */
  #lacksRemoteStorage(image: MetadataImage, topic: string): boolean {
    if (!isTiered(topicConfigs(image, topic))) return false;
    return this.#options.effectiveConfig(image, topic).settings.lacksRemoteStorage;
  }

  /** A new replica of a tiered topic would need the remote records. An existing one has them all, and withdraws. */
  #isDeclined(image: MetadataImage, { name, id }: Replica['topic'], { partitionId }: PartitionImage): boolean {
    return this.#lacksRemoteStorage(image, name) && this.#options.logs.getLog(name, partitionId)?.topicId !== id;
  }

  #decline({ name, id }: Replica['topic'], partitionId: number, assigned: Uuid | undefined): void {
    const { logger, assignDirectory } = this.#options;
    if (assigned !== LOST_DIR) assignDirectory(id, partitionId, LOST_DIR);
    if (this.#declinedTopics.has(id)) return;
    this.#declinedTopics.add(id);
    logger.error(
      `Topic ${name} uses tiered storage, which is not enabled on this broker. Its replicas here are offline; set kts.remote.storage.url, or reassign them`,
    );
  }

  /** Hosts the declined replicas of topics that are no longer tiered. */
  #retryDeclinedTopics(image: MetadataImage): void {
    for (const id of this.#declinedTopics) {
      const topic = image.topics.byId(id);
      if (topic !== undefined && this.#lacksRemoteStorage(image, topic.name)) continue;
      this.#declinedTopics.delete(id);
      for (const state of topic?.partitions ?? []) this.#applyPartition(image, topic as TopicImage, state);
    }
  }

  #host(image: MetadataImage, topic: Replica['topic'], state: PartitionImage): Partition | null {
    const { nodeId, logs, replicas, moves, logger, partitionContext } = this.#options;
    const assigned = state.directories[state.replicas.indexOf(nodeId)];
    if (this.#isDeclined(image, topic, state)) {
      this.#decline(topic, state.partitionId, assigned);
      return null;
    }
    try {
      const log = this.#logOf(image, topic, state);
      const { name } = topic;
      const settings = () => this.effectiveConfig(this.#image, name).settings;
      const partition = new Partition({ topic: name, id: state.partitionId, log, partitionContext, settings });
      replicas.add(partition);
      moves.resume(partition);
      if (log.directoryId !== assigned) this.#options.assignDirectory(topic.id, state.partitionId, log.directoryId);
      return partition;
    } catch (error) {
      logger.error(`The log of ${topic.name}-${state.partitionId} could not be opened`, error);
      if (isShortage(error)) {
        const { partitionId } = state;
        if (this.#uncreatedReplicas.size === 0)
          this.#retryAtMs = partitionContext.clock.monotonicMs() + FULL_DISK_RETRY_MS;
        this.#uncreatedReplicas.set(`${topic.id}:${partitionId}`, { topicId: topic.id, partitionId });
      } else if (assigned === UNASSIGNED_DIR || logs.liveDirectories.some(({ id }) => id === assigned)) {
        // Otherwise the controller would keep treating this replica as able to lead, and would not elect another.
        this.#options.assignDirectory(topic.id, state.partitionId, LOST_DIR);
      }
      return null;
    }
  }
}

/** Topics with the same key have the same effective configuration. The name matters only for internal topics. */
function mergeKey(image: MetadataImage, topic: string): string {
  return topic.startsWith('__') ? topic : JSON.stringify([...topicConfigs(image, topic)]);
}

/**
 * Reports whether a topic's partitions may lead and follow before the image is published. That holds for a new topic
 * that depends on nothing else in the update and has no coordinator, which would read the image.
 */
function canHostEarly(delta: MetadataDelta, { before, name }: TopicDelta): boolean {
  if (before !== null || name.startsWith('__')) return false;
  return delta.deletedTopics.size === 0 && delta.brokers.size === 0 && !changesBrokerConfigs(delta);
}
