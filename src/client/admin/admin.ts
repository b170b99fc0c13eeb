/**
 * All administrative calls, over one view of the cluster. Methods for several things at once return a result for each
 * where some may fail and others not; methods for one thing reject.
 */
import { about, type KafkaError } from '../../protocol/kafka-error.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { Coordinators } from '../cluster/coordinator.ts';
import { listOffsets, type OffsetAnswer, type OffsetQuery, type TopicPartition } from '../offsets.ts';
import { checkOptions } from '../options/check-options.ts';
import { checkList } from '../options/option.ts';
import { type Acl, type AclFilter, createAcls, deleteAcls, describeAcls } from './acls.ts';
import {
  type ClusterDescription,
  describeCluster,
  describeFeatures,
  describeLogDirs,
  describeQuorum,
  type Feature,
  type FeatureUpdate,
  type LogDirectory,
  type QuorumDescription,
  updateFeatures,
} from './cluster.ts';
import {
  alterConfigs,
  type ConfigChange,
  describeConfigs,
  listConfigResources,
  type Resource,
  type ResourceConfigs,
  type ResourceType,
} from './configs.ts';
import { ofGroup, ofPartitions, ofTopics } from './error-context.ts';
import {
  type CommittedOffset,
  commitOffsets,
  deleteGroup,
  deleteOffsets,
  describeGroup,
  fetchOffsets,
  type GroupDescription,
  type ListedGroup,
  listGroups,
  type PartitionOutcomes,
  removeMembers,
} from './groups.ts';
import {
  alterReassignments,
  alterReplicaLogDirs,
  deleteRecords,
  electLeaders,
  listReassignments,
  type OngoingReassignment,
  type PlacementOutcomes,
  type Reassignment,
  type RecordsToDelete,
  type ReplicaMove,
} from './partitions.ts';
import {
  alterClientQuotas,
  type ClientQuotas,
  describeClientQuotas,
  type QuotaEntityPart,
  type QuotaFilterPart,
} from './quotas.ts';
import {
  alterScramCredentials,
  describeScramCredentials,
  type ScramChanges,
  type UserScramCredentials,
} from './scram.ts';
import {
  createPartitions,
  createTopics,
  deleteTopics,
  describeTopicById,
  describeTopics,
  type ListedTopic,
  listTopics,
  type NewTopic,
  type Outcomes,
  type PartitionsChange,
  type TopicDescription,
  type TopicDescriptions,
} from './topics.ts';

export class Admin implements AsyncDisposable {
  readonly cluster: ClusterClient;
  /** Finds the broker that coordinates a group. */
  readonly coordinators: Coordinators;
  readonly #onClose: () => void;

  constructor(cluster: ClusterClient, onClose: () => void = () => undefined) {
    this.cluster = cluster;
    this.coordinators = new Coordinators(cluster);
    this.#onClose = onClose;
  }

  // ---- topics ----

  async createTopics(
    topics: readonly NewTopic[],
    options: { readonly validateOnly?: boolean } = {},
  ): Promise<Outcomes> {
    checkList('createTopics', topics);
    for (const topic of topics) checkOptions('a new topic', topic);
    return ofTopics(createTopics(this.cluster, topics, options));
  }

  async deleteTopics(names: readonly string[]): Promise<Outcomes> {
    checkList('deleteTopics', names);
    return ofTopics(deleteTopics(this.cluster, names));
  }

  createPartitions(changes: readonly PartitionsChange[]): Promise<Outcomes> {
    return ofTopics(createPartitions(this.cluster, changes));
  }

  listTopics(): Promise<ListedTopic[]> {
    return listTopics(this.cluster);
  }

  async describeTopics(names: readonly string[]): Promise<TopicDescriptions> {
    checkList('describeTopics', names);
    return ofTopics(describeTopics(this.cluster, names));
  }

  describeTopicById(topicId: string): Promise<TopicDescription | KafkaError> {
    return describeTopicById(this.cluster, topicId);
  }

  // ---- partitions ----

  /** Returns offsets by `topic-partition`. */
  async listOffsets(
    queries: readonly OffsetQuery[],
    options: { readonly readCommitted?: boolean } = {},
  ): Promise<Map<string, OffsetAnswer>> {
    checkList('listOffsets', queries);
    return listOffsets(this.cluster, queries, options);
  }

  deleteRecords(records: readonly RecordsToDelete[]): Promise<Map<string, number | KafkaError>> {
    return ofPartitions(deleteRecords(this.cluster, records));
  }

  electLeaders(
    kind: 'preferred' | 'unclean',
    partitions: readonly TopicPartition[] | null,
  ): Promise<PlacementOutcomes> {
    return ofPartitions(electLeaders(this.cluster, kind, partitions));
  }

  alterPartitionReassignments(
    reassignments: readonly Reassignment[],
    options: { readonly keepReplicationFactor?: boolean } = {},
  ): Promise<PlacementOutcomes> {
    return ofPartitions(alterReassignments(this.cluster, reassignments, options));
  }

  listPartitionReassignments(partitions: readonly TopicPartition[] | null = null): Promise<OngoingReassignment[]> {
    return listReassignments(this.cluster, partitions);
  }

  /** Returns null or the error for each move, in their order. */
  alterReplicaLogDirs(moves: readonly ReplicaMove[]): Promise<(KafkaError | null)[]> {
    return alterReplicaLogDirs(this.cluster, moves);
  }

  // ---- configs ----

  describeConfigs(
    resources: readonly Resource[],
    options: { readonly synonyms?: boolean } = {},
  ): Promise<ResourceConfigs[]> {
    return describeConfigs(this.cluster, resources, options);
  }

  alterConfigs(changes: readonly ConfigChange[], options: { readonly validateOnly?: boolean } = {}): Promise<void> {
    return alterConfigs(this.cluster, changes, options);
  }

  listConfigResources(types: readonly ResourceType[] = []): Promise<Resource[]> {
    return listConfigResources(this.cluster, types);
  }

  // ---- quotas, credentials, ACLs ----

  /** Returns the quotas of entities that consist of exactly these parts. */
  describeClientQuotas(filter: readonly QuotaFilterPart[]): Promise<ClientQuotas[]> {
    return describeClientQuotas(this.cluster, filter);
  }

  /** `null` removes a quota. */
  alterClientQuotas(
    entity: readonly QuotaEntityPart[],
    changes: ReadonlyMap<string, number | null>,
    options: { readonly validateOnly?: boolean } = {},
  ): Promise<void> {
    return alterClientQuotas(this.cluster, entity, changes, options);
  }

  /** Describes the credentials of the given users, by default of all. */
  describeScramCredentials(users: readonly string[] = []): Promise<UserScramCredentials[]> {
    return describeScramCredentials(this.cluster, users);
  }

  alterScramCredentials(user: string, changes: ScramChanges): Promise<void> {
    return alterScramCredentials(this.cluster, user, changes);
  }

  describeAcls(filter: AclFilter = {}): Promise<Acl[]> {
    return describeAcls(this.cluster, filter);
  }

  /** Returns for each ACL null, or the error that refused it. */
  createAcls(acls: readonly Acl[]): Promise<(KafkaError | null)[]> {
    return createAcls(this.cluster, acls);
  }

  /** Returns for each filter the deleted ACLs, or the error. */
  deleteAcls(filters: readonly AclFilter[]): Promise<(readonly Acl[] | KafkaError)[]> {
    return deleteAcls(this.cluster, filters);
  }

  // ---- groups ----

  listGroups(
    filter: { readonly states?: readonly string[]; readonly types?: readonly string[] } = {},
  ): Promise<ListedGroup[]> {
    return listGroups(this.cluster, filter);
  }

  describeGroup(group: string): Promise<GroupDescription> {
    return ofGroup(group, describeGroup(this.cluster, this.coordinators, group));
  }

  /** The committed offsets of a group, by `topic-partition`. */
  groupOffsets(
    group: string,
    options: { readonly partitions?: readonly TopicPartition[]; readonly requireStable?: boolean } = {},
  ): Promise<Map<string, CommittedOffset>> {
    return ofGroup(group, fetchOffsets(this.cluster, this.coordinators, group, options));
  }

  /** Changes committed offsets. The group must not have members. */
  alterGroupOffsets(
    group: string,
    offsets: readonly (TopicPartition & { readonly offset: number; readonly metadata?: string })[],
  ): Promise<PartitionOutcomes> {
    return ofGroup(group, commitOffsets(this.coordinators, group, offsets));
  }

  deleteGroupOffsets(group: string, partitions: readonly TopicPartition[]): Promise<PartitionOutcomes> {
    return ofGroup(group, deleteOffsets(this.coordinators, group, partitions));
  }

  async deleteGroups(groups: readonly string[]): Promise<Map<string, KafkaError | null>> {
    const deleted = groups.map(
      async (group) => [group, about(await deleteGroup(this.coordinators, group), { group })] as const,
    );
    return new Map(await Promise.all(deleted));
  }

  removeMembers(
    group: string,
    options: { readonly instanceIds?: readonly string[]; readonly reason?: string } = {},
  ): Promise<void> {
    return ofGroup(group, removeMembers(this.cluster, this.coordinators, group, options));
  }

  // ---- the cluster ----

  describeCluster(options: { readonly includeFenced?: boolean } = {}): Promise<ClusterDescription> {
    return describeCluster(this.cluster, options);
  }

  describeQuorum(): Promise<QuorumDescription> {
    return describeQuorum(this.cluster);
  }

  describeFeatures(): Promise<Feature[]> {
    return describeFeatures(this.cluster);
  }

  updateFeatures(updates: readonly FeatureUpdate[], options: { readonly validateOnly?: boolean } = {}): Promise<void> {
    return updateFeatures(this.cluster, updates, options);
  }

  describeLogDirs(
    options: { readonly brokers?: readonly number[]; readonly topics?: readonly string[] } = {},
  ): Promise<LogDirectory[]> {
    return describeLogDirs(this.cluster, options);
  }

  async close(): Promise<void> {
    this.#onClose();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
