/** The admin client's arguments and results. */
import type {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ConfigResourceTypes,
  ConfigSource,
  ResourcePatternTypes,
} from '../enums.ts';
import type { KafkaJSProtocolError } from '../errors.ts';
import type { PartitionMetadata, PartitionOffset, TopicPartitions } from './cluster.ts';
import type { Logger, RetryOptions } from './config.ts';
import type { AdminEvents, Instrumented } from './events.ts';

/** The options of `kafka.admin()`. */
export interface AdminConfig {
  retry?: RetryOptions;
}

interface Outcome {
  errorCode: number;
  errorMessage?: string;
}

// ---- topics ----

/** The replicas of a partition. */
export interface ReplicaAssignment {
  partition: number;
  replicas: number[];
}

/** A topic to create. */
export interface ITopicConfig {
  topic: string;
  numPartitions?: number;
  replicationFactor?: number;
  replicaAssignment?: ReplicaAssignment[];
  configEntries?: IResourceConfigEntry[];
}

/** A topic's new partition count, optionally with the replicas of each new partition. */
export interface ITopicPartitionConfig {
  topic: string;
  count: number;
  assignments?: number[][];
}

/** A topic with its partitions. */
export interface ITopicMetadata {
  name: string;
  partitions: PartitionMetadata[];
}

/** The target replicas of a topic's partitions. */
export interface PartitionReassignment {
  topic: string;
  partitionAssignment: ReplicaAssignment[];
}

/** A partition that is being reassigned. */
export interface OngoingPartitionReassignment {
  partition: number;
  partitionIndex: number;
  replicas: number[];
  addingReplicas?: number[];
  removingReplicas?: number[];
}

/** A topic with partitions that are being reassigned. */
export interface OngoingTopicReassignment {
  name: string;
  topic: string;
  partitions: OngoingPartitionReassignment[];
}

/** The result of `listPartitionReassignments`. */
export interface ListPartitionReassignmentsResponse {
  topics: OngoingTopicReassignment[];
}

/** A position in a partition. */
export type SeekEntry = PartitionOffset;
/** A committed offset. */
export type FetchOffsetsPartition = PartitionOffset & { metadata: string | null };

// ---- configs ----

/** A resource whose configs are requested, by default all of them. */
export interface ResourceConfigQuery {
  type: ConfigResourceTypes;
  name: string;
  configNames?: string[];
}

/** One of the sources of a config's value. */
export interface ConfigSynonyms {
  configName: string;
  configValue: string;
  configSource: ConfigSource;
}

/** A config with its value. */
export interface ConfigEntries extends ConfigSynonyms {
  isDefault: boolean;
  isSensitive: boolean;
  readOnly: boolean;
  configSynonyms: ConfigSynonyms[];
}

interface ResourceOutcome {
  resourceType: ConfigResourceTypes;
  resourceName: string;
  errorCode: number;
  errorMessage: string;
}

/** The result of `describeConfigs`. */
export interface DescribeConfigResponse {
  throttleTime: number;
  resources: (ResourceOutcome & { configEntries: ConfigEntries[] })[];
}

/** A config to set. */
export interface IResourceConfigEntry {
  name: string;
  value: string;
}

/** The complete new configs of a resource. */
export interface IResourceConfig {
  type: ConfigResourceTypes;
  name: string;
  configEntries: IResourceConfigEntry[];
}

// ---- ACLs ----

/** Allows or denies an operation to a principal. */
export interface Acl {
  principal: string;
  host: string;
  operation: AclOperationTypes;
  permissionType: AclPermissionTypes;
}

/** The resources that an ACL applies to. */
export interface AclResource {
  resourceType: AclResourceTypes;
  resourceName: string;
  resourcePatternType: ResourcePatternTypes;
}

/** An ACL with its resource. */
export type AclEntry = Acl & AclResource;
/** A resource with its ACLs. */
export type DescribeAclResource = AclResource & { acls: Acl[] };

type AclNames = 'resourceName' | 'principal' | 'host';
/** Selects ACLs. An omitted name matches any value. */
export interface AclFilter extends Omit<AclEntry, AclNames>, Partial<Pick<AclEntry, AclNames>> {}

/** The result of `describeAcls`. */
export interface DescribeAclResponse extends Outcome {
  throttleTime: number;
  resources: DescribeAclResource[];
}

/** A deleted ACL. */
export interface MatchingAcl extends Outcome, Acl, AclResource {}

/** The ACLs that one filter deleted. */
export interface DeleteAclFilterResponses extends Outcome {
  matchingAcls: MatchingAcl[];
}

/** The result of `deleteAcls`. */
export interface DeleteAclResponse {
  throttleTime: number;
  filterResponses: DeleteAclFilterResponses[];
}

// ---- groups ----

/** An entry in the result of `listGroups`. */
export type GroupOverview = { groupId: string; protocolType: string };
/** The state of a group. */
export type ConsumerGroupState = 'Unknown' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead' | 'Empty';

/** A group member. `AssignerProtocol` decodes its two buffers. */
export type MemberDescription = {
  memberId: string;
  clientId: string;
  clientHost: string;
  memberMetadata: Buffer;
  memberAssignment: Buffer;
};

/** A group with its members. */
export type GroupDescription = GroupOverview & {
  state: ConsumerGroupState;
  protocol: string;
  members: MemberDescription[];
};
/** The result of `describeGroups`. */
export type GroupDescriptions = { groups: GroupDescription[] };
/** An entry in the result of `deleteGroups`. */
export type DeleteGroupsResult = { groupId: string; errorCode?: number; error?: KafkaJSProtocolError };

interface Change {
  validateOnly?: boolean;
  /** Has no effect: the broker may take up to `requestTimeout`. */
  timeout?: number;
}

/** Manages topics, groups, configs and ACLs. Get one from `kafka.admin()`. */
export interface Admin extends Instrumented<AdminEvents> {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  logger(): Logger;
  describeCluster(): Promise<{
    clusterId: string;
    controller: number | null;
    brokers: { nodeId: number; host: string; port: number }[];
  }>;

  listTopics(): Promise<string[]>;
  /** Returns false if a topic already exists. The other topics are still created. */
  createTopics(options: Change & { topics: ITopicConfig[]; waitForLeaders?: boolean }): Promise<boolean>;
  deleteTopics(options: { topics: string[]; timeout?: number }): Promise<void>;
  createPartitions(options: Change & { topicPartitions: ITopicPartitionConfig[] }): Promise<boolean>;
  fetchTopicMetadata(options?: { topics: string[] }): Promise<{ topics: ITopicMetadata[] }>;
  alterPartitionReassignments(options: { topics: PartitionReassignment[]; timeout?: number }): Promise<void>;
  listPartitionReassignments(options: {
    topics?: TopicPartitions[];
    timeout?: number;
  }): Promise<ListPartitionReassignmentsResponse>;

  fetchTopicOffsets(topic: string): Promise<(SeekEntry & { low: string; high: string })[]>;
  /** Returns the first offset at or after the time, or the end of a partition without such a record. */
  fetchTopicOffsetsByTimestamp(topic: string, timestamp?: number): Promise<SeekEntry[]>;
  /** Deletes the records before the offsets. -1 deletes all. */
  deleteTopicRecords(options: { topic: string; partitions: SeekEntry[] }): Promise<void>;
  fetchOffsets(options: {
    groupId: string;
    topics?: string[];
    resolveOffsets?: boolean;
  }): Promise<{ topic: string; partitions: FetchOffsetsPartition[] }[]>;
  /** The group must have no members. */
  setOffsets(options: { groupId: string; topic: string; partitions: SeekEntry[] }): Promise<void>;
  /** The group must have no members. */
  resetOffsets(options: { groupId: string; topic: string; earliest: boolean }): Promise<void>;

  listGroups(): Promise<{ groups: GroupOverview[] }>;
  describeGroups(groupIds: string[]): Promise<GroupDescriptions>;
  deleteGroups(groupIds: string[]): Promise<DeleteGroupsResult[]>;

  describeConfigs(options: {
    resources: ResourceConfigQuery[];
    includeSynonyms: boolean;
  }): Promise<DescribeConfigResponse>;
  /** Replaces all configs of the resources: those that are not listed return to their defaults. */
  // biome-ignore lint/suspicious/noExplicitAny: programs read the result without a cast
  alterConfigs(options: { resources: IResourceConfig[]; validateOnly: boolean }): Promise<any>;

  createAcls(options: { acl: AclEntry[] }): Promise<boolean>;
  describeAcls(filter: AclFilter): Promise<DescribeAclResponse>;
  deleteAcls(options: { filters: AclFilter[] }): Promise<DeleteAclResponse>;
}
