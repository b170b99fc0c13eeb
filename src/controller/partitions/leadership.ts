/** Finds the partitions affected when a broker joins or leaves, and builds their changes. */

import { sameList } from '../../base/lists.ts';
import type { Uuid } from '../../base/uuid.ts';
import {
  ConfigResourceType,
  configsOf,
  elrEnabled,
  isActive,
  type MetadataImage,
  metadataVersionOf,
  NO_LEADER,
  type PartitionImage,
  replicaDirectory,
  type TopicImage,
  topicConfigs,
} from '../../metadata/image.ts';
import { isOnlineDirectory } from '../../metadata/partition.ts';
import type { MetadataRecord } from '../../metadata/records.ts';
import { MIN_INSYNC_REPLICAS } from '../activation.ts';
import type { ControllerConfig } from '../controller-config.ts';
import type { OperationContext } from '../operation.ts';
import { buildPartitionChange, type Election, type PartitionChangeOptions } from './change-builder.ts';
import { defaultDirectory } from './directories.ts';

export const UNCLEAN_LEADER_ELECTION_ENABLE = 'unclean.leader.election.enable';

export type ElectionContext = Pick<OperationContext, 'image' | 'config' | 'logReports'>;

export interface TopicPartitionImage {
  readonly topic: TopicImage;
  readonly partition: PartitionImage;
}

export function partitionsWhere(
  image: MetadataImage,
  matches: (partition: PartitionImage) => boolean,
): TopicPartitionImage[] {
  const found: TopicPartitionImage[] = [];
  for (const topic of image.topics.values()) {
    for (const partition of topic.partitions) if (matches(partition)) found.push({ topic, partition });
  }
  return found;
}

/**
 * Returns a topic config from the topic, this node's dynamic configs or the cluster's, in that order. Undefined means
 * that the static configuration applies.
 */
function layeredConfig(
  image: MetadataImage,
  config: ControllerConfig,
  topic: string,
  name: string,
): string | undefined {
  return (
    topicConfigs(image, topic).get(name) ??
    configsOf(image, ConfigResourceType.BROKER, String(config.nodeId)).get(name) ??
    configsOf(image, ConfigResourceType.BROKER, '').get(name)
  );
}

/**
 * Returns a topic's minimum ISR, capped at its replication factor. As in Kafka, the first partition's factor is used
 * for all partitions, even during a reassignment.
 */
export function effectiveMinIsr(image: MetadataImage, config: ControllerConfig, topic: TopicImage): number {
  const text = layeredConfig(image, config, topic.name, MIN_INSYNC_REPLICAS);
  const minIsr = text === undefined ? config.staticMinInsyncReplicas : Number(text);
  return Math.min(minIsr, topic.partitions[0]?.replicas.length ?? 0);
}

export function uncleanElectionEnabled(image: MetadataImage, config: ControllerConfig, topic: string): boolean {
  const text = layeredConfig(image, config, topic, UNCLEAN_LEADER_ELECTION_ENABLE);
  return text === undefined ? config.staticUncleanLeaderElection : text.trim().toLowerCase() === 'true';
}

/** A live broker cannot serve a replica whose directory it has lost (KIP-858). */
function isInOnlineDirectory(image: MetadataImage, partition: PartitionImage, id: number): boolean {
  const directory = replicaDirectory(partition, id);
  return directory === undefined || isOnlineDirectory(image.brokers.get(id), directory);
}

/**
 * Returns the options common to all changes of a partition. The election is `online` unless the caller overrides it.
 * A caller that changes many partitions of a topic passes `minIsr`, to look it up only once.
 */
export function changeOptions(
  { image, config, logReports }: ElectionContext,
  { topic, partition }: TopicPartitionImage,
  minIsr = effectiveMinIsr(image, config, topic),
): PartitionChangeOptions {
  return {
    topicId: topic.id,
    partition,
    isAcceptableLeader: (id) => isActive(image, id) && isInOnlineDirectory(image, partition, id),
    reportOf: (id) => logReports.find(image.brokers.get(id), topic.id, partition),
    metadataVersion: metadataVersionOf(image),
    elrEnabled: elrEnabled(image),
    minIsr,
    defaultDirectory: (id) => defaultDirectory(image, id),
  };
}

/** Returns an unclean election if the topic allows it, otherwise a clean one. */
export function permittedElection(image: MetadataImage, config: ControllerConfig, topic: TopicImage): Election {
  return uncleanElectionEnabled(image, config, topic.name) ? 'unclean' : 'online';
}

export interface LeadershipChange {
  /** The broker that leaves every ISR and may lead no partition. */
  readonly brokerToRemove?: number;
  /** A broker that may lead although the image still shows it as fenced. */
  readonly brokerToAdd?: number;
  /** The broker that leaves every ISR and every ELR. */
  readonly brokerWithUncleanShutdown?: number;
}

/** A change that was built for one partition, and the inputs that it depends on. */
interface BuiltChange {
  readonly partition: PartitionImage;
  readonly minIsr: number;
  readonly election: Election;
  readonly record: MetadataRecord | null;
}

/** Compares all metadata that a change depends on, which excludes the partition's id and epochs. */
function hasSameState(a: PartitionImage, b: PartitionImage): boolean {
  return (
    a.leader === b.leader &&
    a.leaderRecoveryState === b.leaderRecoveryState &&
    sameList(a.replicas, b.replicas) &&
    sameList(a.directories, b.directories) &&
    sameList(a.isr, b.isr) &&
    sameList(a.elr, b.elr) &&
    sameList(a.lastKnownElr, b.lastKnownElr) &&
    sameList(a.adding, b.adding) &&
    sameList(a.removing, b.removing)
  );
}

/** Returns the change records for the given partitions, omitting those that are unchanged. */
export function leaderAndIsrChanges(
  context: ElectionContext,
  change: LeadershipChange,
  partitions: Iterable<TopicPartitionImage>,
): MetadataRecord[] {
  const { image, config } = context;
  const { brokerToRemove = NO_LEADER, brokerToAdd = NO_LEADER, brokerWithUncleanShutdown = NO_LEADER } = change;
  const isAvailable = (id: number): boolean =>
    id !== brokerToRemove && id !== brokerWithUncleanShutdown && (id === brokerToAdd || isActive(image, id));
  const build = (partitionImage: TopicPartitionImage, minIsr: number, election: Election): MetadataRecord | null =>
    buildPartitionChange({
      ...changeOptions(context, partitionImage, minIsr),
      election,
      isAcceptableLeader: (id) => isAvailable(id) && isInOnlineDirectory(image, partitionImage.partition, id),
      targetIsr: partitionImage.partition.isr.filter((id) => id !== brokerToRemove && id !== brokerWithUncleanShutdown),
      uncleanShutdownReplicas: brokerWithUncleanShutdown === NO_LEADER ? [] : [brokerWithUncleanShutdown],
    });
  const records: MetadataRecord[] = [];
  // Partitions with the same replicas share that list and are usually in the same state, so their change is built once.
  const byReplicas = new Map<readonly number[], BuiltChange>();
  let lastTopic: TopicImage | undefined;
  let minIsr = 0;
  let election: Election = 'online';
  for (const partitionImage of partitions) {
    const { topic, partition } = partitionImage;
    if (topic !== lastTopic) {
      lastTopic = topic;
      minIsr = effectiveMinIsr(image, config, topic);
      election = permittedElection(image, config, topic);
    }
    let built = byReplicas.get(partition.replicas);
    if (built?.minIsr !== minIsr || built.election !== election || !hasSameState(built.partition, partition)) {
      built = { partition, minIsr, election, record: build(partitionImage, minIsr, election) };
      // The election for a leaderless partition with several replicas may depend on its logs.
      if (partition.leader !== NO_LEADER || partition.replicas.length === 1) byReplicas.set(partition.replicas, built);
    }
    if (built.record?.type !== 'partitionChange') continue;
    const { type, version, value } = built.record;
    records.push({ type, version, value: { ...value, partitionId: partition.partitionId, topicId: topic.id } });
  }
  return records;
}

export function partitionsWithBrokerInIsr(image: MetadataImage, id: number): TopicPartitionImage[] {
  return partitionsWhere(image, ({ isr }) => isr.includes(id));
}

export function partitionsWithBrokerInElr(image: MetadataImage, id: number): TopicPartitionImage[] {
  return partitionsWhere(image, ({ elr }) => elr.includes(id));
}

export function partitionsWithNoLeader(image: MetadataImage): TopicPartitionImage[] {
  return partitionsWhere(image, ({ leader }) => leader === NO_LEADER);
}

export function hasLeaderships(image: MetadataImage, id: number): boolean {
  for (const { partitions } of image.topics.values()) if (partitions.some(({ leader }) => leader === id)) return true;
  return false;
}

/** Returns the listed partitions that exist, each once. */
export function listedPartitions(
  image: MetadataImage,
  listed: readonly { readonly topicId: Uuid; readonly partitionId: number }[],
): TopicPartitionImage[] {
  const found = new Map<PartitionImage, TopicPartitionImage>();
  for (const { topicId, partitionId } of listed) {
    const topic = image.topics.byId(topicId);
    const partition = topic?.partitions[partitionId];
    if (topic !== undefined && partition !== undefined) found.set(partition, { topic, partition });
  }
  return [...found.values()];
}
