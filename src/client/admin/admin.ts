/**
 * The admin client. Methods that act on several items return a result per item, because some may fail while others
 * succeed. Methods that act on one item reject on failure.
 */
import { expandConfigs, expandUnit } from '../../base/config-units.ts';
import { about, type KafkaError } from '../../protocol/kafka-error.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { Coordinators } from '../cluster/coordinator.ts';
import { listOffsets, type OffsetQuery, type OffsetResult, type TopicPartition } from '../offsets.ts';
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
  type CommittedOffset,
  commitOffsets,
  deleteOffsets,
  fetchOffsets,
  type PartitionOutcomes,
} from './committed-offsets.ts';
import {
  alterConfigs,
  type ConfigChange,
  describeConfigs,
  listConfigResources,
  type Resource,
  type ResourceConfigs,
  type ResourceType,
} from './configs.ts';
import { withGroupContext, withPartitionContext, withTopicContext } from './error-context.ts';
import {
  deleteGroup,
  describeGroup,
  type GroupDescription,
  type ListedGroup,
  listGroups,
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

/** The admin client. Get one from `client.admin` or `createAdmin`. */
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

  /** Creates topics. Returns, for each topic, null on success or its error. */
  async createTopics(
    topics: readonly NewTopic[],
    options: { readonly validateOnly?: boolean } = {},
  ): Promise<Outcomes> {
    checkList('createTopics', topics);
    for (const topic of topics) checkOptions('a new topic', topic);
    const expanded = topics.map((topic) => ({ ...topic, configs: expandConfigs(topic.configs) }));
    return withTopicContext(createTopics(this.cluster, expanded, options));
  }

  /** Deletes topics. Returns, for each topic, null on success or its error. */
  async deleteTopics(names: readonly string[]): Promise<Outcomes> {
    checkList('deleteTopics', names);
    return withTopicContext(deleteTopics(this.cluster, names));
  }

  /** Increases the partition count of topics. Returns, for each topic, null on success or its error. */
  createPartitions(changes: readonly PartitionsChange[]): Promise<Outcomes> {
    return withTopicContext(createPartitions(this.cluster, changes));
  }

  /** Lists all topics, including internal ones. */
  listTopics(): Promise<ListedTopic[]> {
    return listTopics(this.cluster);
  }

  /** Returns the description or the error of each topic. */
  async describeTopics(names: readonly string[]): Promise<TopicDescriptions> {
    checkList('describeTopics', names);
    return withTopicContext(describeTopics(this.cluster, names));
  }

  /** Returns the description of the topic with this id, or the error. */
  describeTopicById(topicId: string): Promise<TopicDescription | KafkaError> {
    return describeTopicById(this.cluster, topicId);
  }

  // ---- partitions ----

  /** Returns the offset at a timestamp or `OffsetSpec` position for each partition, keyed by `topic-partition`. */
  async listOffsets(
    queries: readonly OffsetQuery[],
    options: { readonly readCommitted?: boolean } = {},
  ): Promise<Map<string, OffsetResult>> {
    checkList('listOffsets', queries);
    return listOffsets(this.cluster, queries, options);
  }

  /**
   * Deletes the records before an offset. Returns the new log start offset or the error, keyed by `topic-partition`.
   */
  deleteRecords(records: readonly RecordsToDelete[]): Promise<Map<string, number | KafkaError>> {
    return withPartitionContext(deleteRecords(this.cluster, records));
  }

  /** Elects leaders for the given partitions, or for all partitions with null. */
  electLeaders(
    kind: 'preferred' | 'unclean',
    partitions: readonly TopicPartition[] | null,
  ): Promise<PlacementOutcomes> {
    return withPartitionContext(electLeaders(this.cluster, kind, partitions));
  }

  /** Starts or cancels partition reassignments. */
  alterPartitionReassignments(
    reassignments: readonly Reassignment[],
    options: { readonly keepReplicationFactor?: boolean } = {},
  ): Promise<PlacementOutcomes> {
    return withPartitionContext(alterReassignments(this.cluster, reassignments, options));
  }

  /** Lists the ongoing reassignments of the given partitions, by default of all. */
  listPartitionReassignments(partitions: readonly TopicPartition[] | null = null): Promise<OngoingReassignment[]> {
    return listReassignments(this.cluster, partitions);
  }

  /** Moves replicas between log directories. Returns, for each move in order, null on success or its error. */
  alterReplicaLogDirs(moves: readonly ReplicaMove[]): Promise<(KafkaError | null)[]> {
    return alterReplicaLogDirs(this.cluster, moves);
  }

  // ---- configs ----

  /** Returns all configs of the resources, each with its source. */
  describeConfigs(
    resources: readonly Resource[],
    options: { readonly synonyms?: boolean } = {},
  ): Promise<ResourceConfigs[]> {
    return describeConfigs(this.cluster, resources, options);
  }

  /** Changes individual configs and leaves the others as they are. Rejects with the first error. */
  async alterConfigs(
    changes: readonly ConfigChange[],
    options: { readonly validateOnly?: boolean } = {},
  ): Promise<void> {
    const expanded = changes.map((change) => ({ ...change, value: expandUnit(change.name, change.value) }));
    return alterConfigs(this.cluster, expanded, options);
  }

  /** Lists the resources that have configs, by default of all types. */
  listConfigResources(types: readonly ResourceType[] = []): Promise<Resource[]> {
    return listConfigResources(this.cluster, types);
  }

  // ---- quotas, credentials, ACLs ----

  /** Returns the quotas of entities that consist of exactly these parts. */
  describeClientQuotas(filter: readonly QuotaFilterPart[]): Promise<ClientQuotas[]> {
    return describeClientQuotas(this.cluster, filter);
  }

  /** Sets the quotas of an entity. A null value removes a quota. */
  alterClientQuotas(
    entity: readonly QuotaEntityPart[],
    changes: ReadonlyMap<string, number | null>,
    options: { readonly validateOnly?: boolean } = {},
  ): Promise<void> {
    return alterClientQuotas(this.cluster, entity, changes, options);
  }

  /** Describes the SCRAM credentials of the given users, by default of all users. */
  describeScramCredentials(users: readonly string[] = []): Promise<UserScramCredentials[]> {
    return describeScramCredentials(this.cluster, users);
  }

  /** Sets or deletes a user's SCRAM credentials. The password is salted in the client and never sent. */
  alterScramCredentials(user: string, changes: ScramChanges): Promise<void> {
    return alterScramCredentials(this.cluster, user, changes);
  }

  /** Returns the ACLs that match the filter, by default all. */
  describeAcls(filter: AclFilter = {}): Promise<Acl[]> {
    return describeAcls(this.cluster, filter);
  }

  /** Creates ACLs. Returns, for each ACL, null on success or its error. */
  createAcls(acls: readonly Acl[]): Promise<(KafkaError | null)[]> {
    return createAcls(this.cluster, acls);
  }

  /** Deletes ACLs. Returns, for each filter, the deleted ACLs or the error. */
  deleteAcls(filters: readonly AclFilter[]): Promise<(readonly Acl[] | KafkaError)[]> {
    return deleteAcls(this.cluster, filters);
  }

  // ---- groups ----

  /** Lists groups of all types, optionally filtered by state and type. */
  listGroups(
    filter: { readonly states?: readonly string[]; readonly types?: readonly string[] } = {},
  ): Promise<ListedGroup[]> {
    return listGroups(this.cluster, filter);
  }

  /** Returns the state and members of a classic or consumer group. Rejects if the group does not exist. */
  describeGroup(group: string): Promise<GroupDescription> {
    return withGroupContext(group, describeGroup(this.cluster, this.coordinators, group));
  }

  /** Returns a group's committed offsets, keyed by `topic-partition`. */
  groupOffsets(
    group: string,
    options: { readonly partitions?: readonly TopicPartition[]; readonly requireStable?: boolean } = {},
  ): Promise<Map<string, CommittedOffset>> {
    return withGroupContext(group, fetchOffsets(this.cluster, this.coordinators, group, options));
  }

  /** Sets a group's committed offsets. The group must be empty. */
  alterGroupOffsets(
    group: string,
    offsets: readonly (TopicPartition & { readonly offset: number; readonly metadata?: string })[],
  ): Promise<PartitionOutcomes> {
    return withGroupContext(group, commitOffsets(this.coordinators, group, offsets));
  }

  /** Deletes a group's committed offsets for the given partitions. */
  deleteGroupOffsets(group: string, partitions: readonly TopicPartition[]): Promise<PartitionOutcomes> {
    return withGroupContext(group, deleteOffsets(this.coordinators, group, partitions));
  }

  /** Deletes empty groups. Returns, for each group, null on success or its error. */
  async deleteGroups(groups: readonly string[]): Promise<Map<string, KafkaError | null>> {
    const deleted = groups.map(
      async (group) => [group, about(await deleteGroup(this.coordinators, group), { group })] as const,
    );
    return new Map(await Promise.all(deleted));
  }

  /** Removes static members from a group by instance id, or by default all members. */
  removeMembers(
    group: string,
    options: { readonly instanceIds?: readonly string[]; readonly reason?: string } = {},
  ): Promise<void> {
    return withGroupContext(group, removeMembers(this.cluster, this.coordinators, group, options));
  }

  // ---- the cluster ----

  /** Returns the cluster id, the controller id and the brokers. */
  describeCluster(options: { readonly includeFenced?: boolean } = {}): Promise<ClusterDescription> {
    return describeCluster(this.cluster, options);
  }

  /** Returns the leader, voters and observers of the metadata quorum. */
  describeQuorum(): Promise<QuorumDescription> {
    return describeQuorum(this.cluster);
  }

  /** Returns the supported and finalized level of each feature. */
  describeFeatures(): Promise<Feature[]> {
    return describeFeatures(this.cluster);
  }

  /** Changes feature levels. */
  updateFeatures(updates: readonly FeatureUpdate[], options: { readonly validateOnly?: boolean } = {}): Promise<void> {
    return updateFeatures(this.cluster, updates, options);
  }

  /** Returns the log directories and their replicas, by default for all brokers and topics. */
  describeLogDirs(
    options: { readonly brokers?: readonly number[]; readonly topics?: readonly string[] } = {},
  ): Promise<LogDirectory[]> {
    return describeLogDirs(this.cluster, options);
  }

  /** Closes the connections of an admin client from `createAdmin`. Has no effect on `client.admin`. */
  async close(): Promise<void> {
    this.#onClose();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
