/**
 * The fields that programs written against commit d51729f may use, checked by the type checker: a name that is gone from one of
 * these types does not compile. Fields are added, never taken away.
 */
import type { Broker, BrokerOptions } from '../../../../src/entry/broker.ts';
import type {
  Acl,
  AclEntry,
  AclFilter,
  AclResource,
  AssignmentMember,
  ClientQuotas,
  ClientSettings,
  ClusterDescription,
  ClusterNode,
  CommittedOffset,
  ConfigChange,
  ConfigEntry,
  ConsumerInterceptor,
  ConsumerOptions,
  ConsumerRecord,
  ConsumerSettings,
  Feature,
  FeatureUpdate,
  FromPropertiesOptions,
  GroupAssignor,
  GroupDescription,
  GroupMember,
  Header,
  ListedGroup,
  ListedTopic,
  LogDirectory,
  LogDirectoryReplica,
  NewTopic,
  OffsetAnswer,
  OffsetQuery,
  OffsetToCommit,
  OngoingReassignment,
  PartitionDescription,
  PartitionsChange,
  ProducerInterceptor,
  ProducerOptions,
  ProducerRecord,
  ProducerSettings,
  QuorumDescription,
  QuotaEntityPart,
  QuotaFilterPart,
  Reassignment,
  RebalanceListener,
  RecordMetadata,
  RecordsToDelete,
  ReplicaMove,
  Resource,
  ResourceConfigs,
  ScramChanges,
  ScramCredential,
  ScramUpsertion,
  Serde,
  StoredRange,
  TopicDescription,
  TopicPartition,
  TopicPartitions,
  TopicRecord,
  UserScramCredentials,
} from '../../../../src/entry/client.ts';

type Fields<T, K extends keyof T> = K;

export interface PromisedFields {
  readonly Acl: Fields<Acl, 'resource' | 'entry'>;
  readonly AclEntry: Fields<AclEntry, 'principal' | 'host' | 'operation' | 'permission'>;
  readonly AclFilter: Fields<AclFilter, 'resource' | 'entry'>;
  readonly AclResource: Fields<AclResource, 'type' | 'name' | 'pattern'>;
  readonly AssignmentMember: Fields<
    AssignmentMember,
    'memberId' | 'instanceId' | 'topics' | 'owned' | 'generation' | 'rack'
  >;
  readonly Broker: Fields<Broker, 'bootstrapServers' | 'clusterId' | 'dataDirectory' | 'stop'>;
  readonly BrokerOptions: Fields<BrokerOptions, 'port' | 'dataDirectory' | 'properties' | 'log' | 'onFatal'>;
  readonly ClientQuotas: Fields<ClientQuotas, 'entity' | 'values'>;
  readonly ClientSettings: Fields<
    ClientSettings,
    | 'bootstrapServers'
    | 'clientId'
    | 'requestTimeoutMs'
    | 'apiTimeoutMs'
    | 'bootstrapPatienceMs'
    | 'connectTimeoutMs'
    | 'connectTimeoutMaxMs'
    | 'reconnectBackoffMs'
    | 'reconnectBackoffMaxMs'
    | 'connectionsMaxIdleMs'
    | 'retries'
    | 'retryBackoffMs'
    | 'retryBackoffMaxMs'
    | 'metadataMaxAgeMs'
    | 'metadataRecovery'
  >;
  readonly ClusterDescription: Fields<ClusterDescription, 'clusterId' | 'controllerId' | 'nodes'>;
  readonly ClusterNode: Fields<ClusterNode, 'id' | 'host' | 'port' | 'rack' | 'isFenced'>;
  readonly CommittedOffset: Fields<CommittedOffset, 'offset' | 'leaderEpoch' | 'metadata'>;
  readonly ConfigChange: Fields<ConfigChange, 'resource' | 'name' | 'operation' | 'value'>;
  readonly ConfigEntry: Fields<ConfigEntry, 'name' | 'value' | 'source' | 'isReadOnly' | 'isSensitive' | 'synonyms'>;
  readonly ConsumerInterceptor: Fields<ConsumerInterceptor, 'onConsume' | 'onCommit'>;
  readonly ConsumerOptions: Fields<ConsumerOptions, 'keyDeserializer' | 'valueDeserializer'>;
  readonly ConsumerRecord: Fields<
    ConsumerRecord,
    'topic' | 'partition' | 'offset' | 'timestamp' | 'timestampType' | 'leaderEpoch' | 'key' | 'value' | 'headers'
  >;
  readonly ConsumerSettings: Fields<
    ConsumerSettings,
    | 'groupId'
    | 'groupInstanceId'
    | 'isAlone'
    | 'assignors'
    | 'sessionTimeoutMs'
    | 'heartbeatIntervalMs'
    | 'maxPollIntervalMs'
    | 'rebalanceTimeoutMs'
    | 'autoCommit'
    | 'autoCommitIntervalMs'
    | 'offsetReset'
    | 'readCommitted'
    | 'maxPollRecords'
    | 'fetchMinBytes'
    | 'fetchMaxBytes'
    | 'partitionMaxBytes'
    | 'fetchMaxWaitMs'
    | 'checkCrcs'
    | 'allowAutoCreate'
    | 'excludeInternalTopics'
    | 'rack'
    | 'interceptors'
    | 'keyDeserializer'
    | 'valueDeserializer'
  >;
  readonly Feature: Fields<Feature, 'name' | 'level' | 'minSupported' | 'maxSupported'>;
  readonly FeatureUpdate: Fields<FeatureUpdate, 'name' | 'level' | 'kind'>;
  readonly FromPropertiesOptions: Fields<FromPropertiesOptions, 'warn'>;
  readonly GroupAssignor: Fields<GroupAssignor, 'name' | 'isCooperative' | 'assign' | 'writeUserData' | 'readUserData'>;
  readonly GroupDescription: Fields<
    GroupDescription,
    'id' | 'type' | 'state' | 'protocolType' | 'assignor' | 'groupEpoch' | 'targetEpoch' | 'coordinator' | 'members'
  >;
  readonly GroupMember: Fields<
    GroupMember,
    'memberId' | 'instanceId' | 'clientId' | 'host' | 'assignment' | 'epoch' | 'targetAssignment'
  >;
  readonly Header: Fields<Header, 'key' | 'value'>;
  readonly ListedGroup: Fields<ListedGroup, 'id' | 'protocolType' | 'state' | 'type'>;
  readonly ListedTopic: Fields<ListedTopic, 'name' | 'id' | 'isInternal'>;
  readonly LogDirectory: Fields<
    LogDirectory,
    'brokerId' | 'path' | 'errorCode' | 'totalBytes' | 'usableBytes' | 'replicas'
  >;
  readonly LogDirectoryReplica: Fields<
    LogDirectoryReplica,
    'topic' | 'partition' | 'sizeBytes' | 'offsetLag' | 'isFuture'
  >;
  readonly NewTopic: Fields<NewTopic, 'name' | 'partitions' | 'replicationFactor' | 'assignment' | 'configs'>;
  readonly OffsetAnswer: Fields<OffsetAnswer, 'errorCode' | 'offset' | 'timestamp' | 'leaderEpoch'>;
  readonly OffsetQuery: Fields<OffsetQuery, 'timestamp'>;
  readonly OffsetToCommit: Fields<OffsetToCommit, 'offset' | 'leaderEpoch' | 'metadata'>;
  readonly OngoingReassignment: Fields<OngoingReassignment, 'replicas' | 'adding' | 'removing'>;
  readonly PartitionDescription: Fields<
    PartitionDescription,
    'partition' | 'leader' | 'leaderEpoch' | 'replicas' | 'isr' | 'elr' | 'lastKnownElr'
  >;
  readonly PartitionsChange: Fields<PartitionsChange, 'name' | 'count' | 'assignment'>;
  readonly ProducerInterceptor: Fields<ProducerInterceptor, 'onSend' | 'onAcknowledgement'>;
  readonly ProducerOptions: Fields<ProducerOptions, 'acks' | 'compression' | 'keySerializer' | 'valueSerializer'>;
  readonly ProducerRecord: Fields<ProducerRecord, 'topic'>;
  readonly ProducerSettings: Fields<
    ProducerSettings,
    | 'acks'
    | 'idempotent'
    | 'compression'
    | 'compressionLevel'
    | 'batchBytes'
    | 'lingerMs'
    | 'bufferBytes'
    | 'maxRequestBytes'
    | 'maxInFlight'
    | 'deliveryTimeoutMs'
    | 'requestTimeoutMs'
    | 'retries'
    | 'maxBlockMs'
    | 'metadataMaxIdleMs'
    | 'partitioner'
    | 'ignoreKeys'
    | 'adaptivePartitioning'
    | 'availabilityTimeoutMs'
    | 'interceptors'
    | 'keySerializer'
    | 'valueSerializer'
  >;
  readonly QuorumDescription: Fields<
    QuorumDescription,
    'leaderId' | 'leaderEpoch' | 'highWatermark' | 'voters' | 'observers'
  >;
  readonly QuotaEntityPart: Fields<QuotaEntityPart, 'type' | 'name'>;
  readonly QuotaFilterPart: Fields<QuotaFilterPart, 'type' | 'name'>;
  readonly Reassignment: Fields<Reassignment, 'replicas'>;
  readonly RebalanceListener: Fields<RebalanceListener, 'onAssigned' | 'onRevoked' | 'onLost'>;
  readonly RecordMetadata: Fields<RecordMetadata, 'topic' | 'partition' | 'offset' | 'timestamp'>;
  readonly RecordsToDelete: Fields<RecordsToDelete, 'beforeOffset'>;
  readonly ReplicaMove: Fields<ReplicaMove, 'brokerId' | 'directory'>;
  readonly Resource: Fields<Resource, 'type' | 'name'>;
  readonly ResourceConfigs: Fields<ResourceConfigs, 'resource' | 'entries'>;
  readonly ScramChanges: Fields<ScramChanges, 'upsertions' | 'deletions'>;
  readonly ScramCredential: Fields<ScramCredential, 'mechanism' | 'iterations'>;
  readonly ScramUpsertion: Fields<ScramUpsertion, 'mechanism' | 'iterations' | 'password'>;
  readonly Serde: Fields<Serde<unknown>, 'serialize' | 'deserialize'>;
  readonly StoredRange: Fields<StoredRange, 'topic' | 'partition' | 'baseOffset' | 'count'>;
  readonly TopicDescription: Fields<TopicDescription, 'name' | 'id' | 'isInternal' | 'partitions'>;
  readonly TopicPartition: Fields<TopicPartition, 'topic' | 'partition'>;
  readonly TopicPartitions: Fields<TopicPartitions, 'name' | 'partitions' | 'available'>;
  readonly TopicRecord: Fields<TopicRecord, 'partition' | 'key' | 'value' | 'headers' | 'timestamp'>;
  readonly UserScramCredentials: Fields<UserScramCredentials, 'user' | 'credentials'>;
}
