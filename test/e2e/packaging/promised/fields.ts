/**
 * The types, fields and string values that programs written against commit 7f3471f5 may use, including those of arguments
 * and results. The type checker is the test: this file does not compile if one of them is gone. Only add to this list.
 */
import type * as broker from '../../../../src/entry/broker.ts';
import type * as client from '../../../../src/entry/client.ts';

type Keys<T> = T extends unknown ? keyof T : never;
type Fields<T, K extends Keys<T>> = K;
type Values<T, V extends T> = V;
type Field<T, K> = T extends unknown ? (K extends keyof T ? T[K] : never) : never;
type Item<T> = T extends ReadonlyMap<unknown, infer V> ? V : T extends Iterable<infer V> ? V : never;
type Result<F> = F extends (...args: never) => infer R ? Awaited<R> : never;
type Argument<F, N extends number> = F extends (...args: infer A) => unknown ? A[N] : never;

export interface PromisedFields {
  readonly AcknowledgeOutcomes: client.AcknowledgeOutcomes;
  readonly AcknowledgeType: Values<client.AcknowledgeType, 'accept' | 'release' | 'reject' | 'renew'>;
  readonly AcknowledgedOffsets: Fields<client.AcknowledgedOffsets, 'offsets' | 'error' | 'topic' | 'partition'>;
  readonly Acl: Fields<client.Acl, 'resource' | 'entry'>;
  readonly AclAdditions: Fields<client.AclAdditions, 'steps' | 'begun' | 'failure'>;
  readonly 'AclAdditions.begun': Fields<
    Field<client.AclAdditions, 'begun'>,
    'created' | 'existing' | 'resource' | 'entries'
  >;
  readonly 'AclAdditions.steps[]': Fields<
    Item<Field<client.AclAdditions, 'steps'>>,
    'existing' | 'resource' | 'entries'
  >;
  readonly AclEntry: Fields<client.AclEntry, 'principal' | 'host' | 'operation' | 'permission'>;
  readonly 'AclEntry.operation': Values<
    Field<client.AclEntry, 'operation'>,
    | 'UNKNOWN'
    | 'ANY'
    | 'ALL'
    | 'READ'
    | 'WRITE'
    | 'CREATE'
    | 'DELETE'
    | 'ALTER'
    | 'DESCRIBE'
    | 'CLUSTER_ACTION'
    | 'DESCRIBE_CONFIGS'
    | 'ALTER_CONFIGS'
    | 'IDEMPOTENT_WRITE'
    | 'CREATE_TOKENS'
    | 'DESCRIBE_TOKENS'
    | 'TWO_PHASE_COMMIT'
  >;
  readonly 'AclEntry.permission': Values<Field<client.AclEntry, 'permission'>, 'UNKNOWN' | 'ANY' | 'DENY' | 'ALLOW'>;
  readonly AclFilter: Fields<client.AclFilter, 'resource' | 'entry'>;
  readonly AclRemovals: Fields<client.AclRemovals, 'removed' | 'error'>;
  readonly AclResource: Fields<client.AclResource, 'type' | 'name' | 'pattern'>;
  readonly 'AclResource.pattern': Values<
    Field<client.AclResource, 'pattern'>,
    'UNKNOWN' | 'ANY' | 'MATCH' | 'LITERAL' | 'PREFIXED'
  >;
  readonly 'AclResource.type': Values<
    Field<client.AclResource, 'type'>,
    'UNKNOWN' | 'ANY' | 'TOPIC' | 'GROUP' | 'CLUSTER' | 'TRANSACTIONAL_ID' | 'DELEGATION_TOKEN' | 'USER'
  >;
  readonly Admin: Fields<
    client.Admin,
    | 'cluster'
    | 'coordinators'
    | 'createTopics'
    | 'deleteTopics'
    | 'createPartitions'
    | 'listTopics'
    | 'describeTopics'
    | 'describeTopicById'
    | 'listOffsets'
    | 'deleteRecords'
    | 'electLeaders'
    | 'alterPartitionReassignments'
    | 'listPartitionReassignments'
    | 'alterReplicaLogDirs'
    | 'describeConfigs'
    | 'alterConfigs'
    | 'listConfigResources'
    | 'describeClientQuotas'
    | 'alterClientQuotas'
    | 'describeScramCredentials'
    | 'alterScramCredentials'
    | 'describeAcls'
    | 'createAcls'
    | 'deleteAcls'
    | 'listGroups'
    | 'describeGroup'
    | 'groupOffsets'
    | 'alterGroupOffsets'
    | 'deleteGroupOffsets'
    | 'deleteGroups'
    | 'removeMembers'
    | 'describeCluster'
    | 'describeQuorum'
    | 'describeFeatures'
    | 'updateFeatures'
    | 'describeLogDirs'
    | 'close'
  >;
  readonly 'Admin.alterClientQuotas(options)': Fields<
    Argument<Field<client.Admin, 'alterClientQuotas'>, 2>,
    'validateOnly'
  >;
  readonly 'Admin.alterConfigs(options)': Fields<Argument<Field<client.Admin, 'alterConfigs'>, 1>, 'validateOnly'>;
  readonly 'Admin.alterGroupOffsets()[]': Fields<
    Item<Result<Field<client.Admin, 'alterGroupOffsets'>>>,
    'partition' | 'error'
  >;
  readonly 'Admin.alterGroupOffsets(offsets)[]': Fields<
    Item<Argument<Field<client.Admin, 'alterGroupOffsets'>, 1>>,
    'topic' | 'partition' | 'offset' | 'metadata'
  >;
  readonly 'Admin.alterPartitionReassignments(options)': Fields<
    Argument<Field<client.Admin, 'alterPartitionReassignments'>, 1>,
    'keepReplicationFactor'
  >;
  readonly 'Admin.createTopics(options)': Fields<Argument<Field<client.Admin, 'createTopics'>, 1>, 'validateOnly'>;
  readonly 'Admin.describeCluster(options)': Fields<
    Argument<Field<client.Admin, 'describeCluster'>, 0>,
    'includeFenced'
  >;
  readonly 'Admin.describeConfigs(options)': Fields<Argument<Field<client.Admin, 'describeConfigs'>, 1>, 'synonyms'>;
  readonly 'Admin.describeLogDirs(options)': Fields<
    Argument<Field<client.Admin, 'describeLogDirs'>, 0>,
    'brokers' | 'topics'
  >;
  readonly 'Admin.electLeaders(kind)': Values<
    Argument<Field<client.Admin, 'electLeaders'>, 0>,
    'preferred' | 'unclean'
  >;
  readonly 'Admin.groupOffsets(options)': Fields<
    Argument<Field<client.Admin, 'groupOffsets'>, 1>,
    'partitions' | 'requireStable'
  >;
  readonly 'Admin.listGroups(filter)': Fields<Argument<Field<client.Admin, 'listGroups'>, 0>, 'states' | 'types'>;
  readonly 'Admin.listOffsets(options)': Fields<Argument<Field<client.Admin, 'listOffsets'>, 1>, 'readCommitted'>;
  readonly 'Admin.removeMembers(options)': Fields<
    Argument<Field<client.Admin, 'removeMembers'>, 1>,
    'instanceIds' | 'reason'
  >;
  readonly 'Admin.updateFeatures(options)': Fields<Argument<Field<client.Admin, 'updateFeatures'>, 1>, 'validateOnly'>;
  readonly Assignment: client.Assignment;
  readonly AssignmentMember: Fields<
    client.AssignmentMember,
    'memberId' | 'instanceId' | 'topics' | 'owned' | 'generation' | 'rack'
  >;
  readonly Assignor: client.Assignor;
  readonly AuthenticationError: Fields<
    client.AuthenticationError,
    | 'hint'
    | 'exception'
    | 'kafkaMessage'
    | 'ofKafka'
    | 'name'
    | 'code'
    | 'errorName'
    | 'retriable'
    | 'topic'
    | 'partition'
    | 'group'
    | 'broker'
  >;
  readonly 'AuthenticationError.exception': Values<
    Field<client.AuthenticationError, 'exception'>,
    'SaslAuthenticationException' | 'SslAuthenticationException'
  >;
  readonly Broker: Fields<broker.Broker, 'bootstrapServers' | 'clusterId' | 'dataDirectory' | 'stop'>;
  readonly BrokerOptions: Fields<broker.BrokerOptions, 'port' | 'dataDirectory' | 'properties' | 'log' | 'onFatal'>;
  readonly Cancelled: Fields<client.Cancelled, 'outcome' | 'move' | 'error' | 'moves' | 'partitions' | 'count'>;
  readonly 'Cancelled.partitions[]': Fields<
    Item<Field<client.Cancelled, 'partitions'>>,
    'topic' | 'partition' | 'error'
  >;
  readonly Client: Fields<
    client.Client,
    | 'admin'
    | 'metrics'
    | 'createTopics'
    | 'deleteTopics'
    | 'listTopics'
    | 'describeTopics'
    | 'alterTopicConfigs'
    | 'producer'
    | 'consumer'
    | 'shareConsumer'
    | 'close'
  >;
  readonly 'Client.close(options)': Fields<Argument<Field<client.Client, 'close'>, 0>, 'timeoutMs'>;
  readonly ClientEvents: Fields<
    client.ClientEvents,
    | 'kts:client:connected'
    | 'kts:client:unreachable'
    | 'kts:client:disconnected'
    | 'kts:client:request'
    | 'kts:client:unavailable'
    | 'kts:producer:batch'
    | 'kts:consumer:fetch'
    | 'kts:consumer:rebalance'
    | 'kts:consumer:commit'
  >;
  readonly 'ClientEvents.kts:client:connected': Fields<
    Field<client.ClientEvents, 'kts:client:connected'>,
    'broker' | 'clientId' | 'durationMs'
  >;
  readonly 'ClientEvents.kts:client:disconnected': Fields<
    Field<client.ClientEvents, 'kts:client:disconnected'>,
    'broker' | 'clientId' | 'reason'
  >;
  readonly 'ClientEvents.kts:client:request': Fields<
    Field<client.ClientEvents, 'kts:client:request'>,
    'broker' | 'clientId' | 'api' | 'durationMs' | 'error'
  >;
  readonly 'ClientEvents.kts:client:unavailable': Fields<
    Field<client.ClientEvents, 'kts:client:unavailable'>,
    'clientId' | 'topic' | 'partition' | 'reason'
  >;
  readonly 'ClientEvents.kts:client:unreachable': Fields<
    Field<client.ClientEvents, 'kts:client:unreachable'>,
    'broker' | 'clientId' | 'reason' | 'failures'
  >;
  readonly 'ClientEvents.kts:consumer:commit': Fields<
    Field<client.ClientEvents, 'kts:consumer:commit'>,
    'groupId' | 'clientId' | 'offsets' | 'error'
  >;
  readonly 'ClientEvents.kts:consumer:commit.offsets[]': Fields<
    Item<Field<Field<client.ClientEvents, 'kts:consumer:commit'>, 'offsets'>>,
    'topic' | 'partition' | 'offset'
  >;
  readonly 'ClientEvents.kts:consumer:fetch': Fields<
    Field<client.ClientEvents, 'kts:consumer:fetch'>,
    'groupId' | 'clientId' | 'topic' | 'partition' | 'bytes' | 'lag'
  >;
  readonly 'ClientEvents.kts:consumer:rebalance': Fields<
    Field<client.ClientEvents, 'kts:consumer:rebalance'>,
    'groupId' | 'clientId' | 'isMember' | 'partitions'
  >;
  readonly 'ClientEvents.kts:consumer:rebalance.partitions[]': Fields<
    Item<Field<Field<client.ClientEvents, 'kts:consumer:rebalance'>, 'partitions'>>,
    'topic' | 'partition'
  >;
  readonly 'ClientEvents.kts:producer:batch': Fields<
    Field<client.ClientEvents, 'kts:producer:batch'>,
    'clientId' | 'topic' | 'partition' | 'records' | 'bytes' | 'error'
  >;
  readonly ClientMetrics: Fields<
    client.ClientMetrics,
    | 'connections'
    | 'connectionErrors'
    | 'requests'
    | 'requestErrors'
    | 'recordsSent'
    | 'bytesSent'
    | 'sendErrors'
    | 'sendRetries'
    | 'recordsRead'
    | 'bytesRead'
    | 'rebalances'
    | 'commits'
    | 'commitErrors'
    | 'lag'
  >;
  readonly ClientProperties: client.ClientProperties;
  readonly ClientQuotas: Fields<client.ClientQuotas, 'entity' | 'values'>;
  readonly ClientSettings: Fields<
    client.ClientSettings,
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
    | 'metadataClusterCheck'
    | 'metricsPush'
    | 'security'
  >;
  readonly ClusterDescription: Fields<client.ClusterDescription, 'clusterId' | 'controllerId' | 'nodes'>;
  readonly ClusterNode: Fields<client.ClusterNode, 'id' | 'host' | 'port' | 'rack' | 'isFenced'>;
  readonly CommittedOffset: Fields<
    client.CommittedOffset,
    'offset' | 'leaderEpoch' | 'metadata' | 'topic' | 'partition'
  >;
  readonly ConfigChange: Fields<client.ConfigChange, 'resource' | 'name' | 'operation' | 'value'>;
  readonly ConfigChanges: Fields<client.ConfigChanges, 'set' | 'removed'>;
  readonly ConfigEntities: Fields<client.ConfigEntities, 'types' | 'names'>;
  readonly 'ConfigEntities.types[]': Values<
    Item<Field<client.ConfigEntities, 'types'>>,
    'users' | 'clients' | 'ips' | 'topics' | 'brokers' | 'client-metrics' | 'groups' | 'broker-loggers'
  >;
  readonly ConfigEntry: Fields<
    client.ConfigEntry,
    'name' | 'value' | 'source' | 'isReadOnly' | 'isSensitive' | 'synonyms'
  >;
  readonly 'ConfigEntry.synonyms[]': Fields<Item<Field<client.ConfigEntry, 'synonyms'>>, 'name' | 'value' | 'source'>;
  readonly ConfigError: Fields<client.ConfigError, 'exception' | 'kafkaMessage' | 'name' | 'hint' | 'exitCode'>;
  readonly ConfigFault: Fields<
    client.ConfigFault,
    | 'fault'
    | 'id'
    | 'known'
    | 'broker'
    | 'keys'
    | 'type'
    | 'operation'
    | 'key'
    | 'value'
    | 'mechanism'
    | 'problem'
    | 'iterations'
  >;
  readonly 'ConfigFault.mechanism': Values<Field<client.ConfigFault, 'mechanism'>, 'SCRAM-SHA-256' | 'SCRAM-SHA-512'>;
  readonly 'ConfigFault.operation': Values<Field<client.ConfigFault, 'operation'>, 'set' | 'remove'>;
  readonly 'ConfigFault.problem': Values<
    Field<client.ConfigFault, 'problem'>,
    'no password' | 'iterations are no number' | 'too many iterations' | 'too few iterations'
  >;
  readonly 'ConfigFault.type': Values<Field<client.ConfigFault, 'type'>, 'users' | 'clients' | 'ips'>;
  readonly ConnectOptions: Fields<
    client.ConnectOptions,
    | 'bootstrapServers'
    | 'logger'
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
    | 'metadataClusterCheck'
    | 'metricsPush'
    | 'tls'
    | 'sasl'
  >;
  readonly 'ConnectOptions.metadataRecovery': Values<
    Field<client.ConnectOptions, 'metadataRecovery'>,
    'none' | 'rebootstrap'
  >;
  readonly Consumer: Fields<
    client.Consumer,
    | 'cluster'
    | 'settings'
    | 'assignment'
    | 'subscription'
    | 'assign'
    | 'subscribe'
    | 'unsubscribe'
    | 'enforceRebalance'
    | 'seek'
    | 'seekToBeginning'
    | 'seekToEnd'
    | 'position'
    | 'currentLag'
    | 'pause'
    | 'resume'
    | 'paused'
    | 'beginningOffsets'
    | 'endOffsets'
    | 'offsetsForTimes'
    | 'nextPiece'
    | 'recycle'
    | 'markConsumed'
    | 'poll'
    | 'done'
    | 'wakeup'
    | 'commit'
    | 'commitAsync'
    | 'committed'
    | 'abort'
    | 'close'
  >;
  readonly 'Consumer.assign(partitions)[]': Fields<
    Item<Argument<Field<client.Consumer, 'assign'>, 0>>,
    'offset' | 'leaderEpoch' | 'topic' | 'partition'
  >;
  readonly 'Consumer.close(options)': Fields<Argument<Field<client.Consumer, 'close'>, 0>, 'timeoutMs' | 'leaveGroup'>;
  readonly 'Consumer.done(options)': Fields<
    Argument<Field<client.Consumer, 'done'>, 0>,
    'topic' | 'partition' | 'offset' | 'leaderEpoch'
  >;
  readonly ConsumerInterceptor: Fields<client.ConsumerInterceptor, 'onConsume' | 'onCommit'>;
  readonly ConsumerOptions: Fields<
    client.ConsumerOptions,
    | 'keyDeserializer'
    | 'valueDeserializer'
    | 'groupId'
    | 'groupInstanceId'
    | 'groupProtocol'
    | 'remoteAssignor'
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
  >;
  readonly ConsumerRecord: Fields<
    client.ConsumerRecord,
    'topic' | 'partition' | 'offset' | 'timestamp' | 'timestampType' | 'leaderEpoch' | 'key' | 'value' | 'headers'
  >;
  readonly 'ConsumerRecord.headers[]': Fields<Item<Field<client.ConsumerRecord, 'headers'>>, 'key' | 'value'>;
  readonly 'ConsumerRecord.timestampType': Values<
    Field<client.ConsumerRecord, 'timestampType'>,
    'CreateTime' | 'LogAppendTime'
  >;
  readonly ConsumerSettings: Fields<
    client.ConsumerSettings,
    | 'groupId'
    | 'groupInstanceId'
    | 'groupProtocol'
    | 'remoteAssignor'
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
  readonly 'ConsumerSettings.groupProtocol': Values<
    Field<client.ConsumerSettings, 'groupProtocol'>,
    'classic' | 'consumer'
  >;
  readonly ControllerEndpoint: Fields<client.ControllerEndpoint, 'name' | 'host' | 'port'>;
  readonly DamagedBatchError: Fields<
    client.DamagedBatchError,
    'topic' | 'partition' | 'offset' | 'nextOffset' | 'name' | 'code' | 'errorName' | 'retriable' | 'group' | 'broker'
  >;
  readonly Data: client.Data;
  readonly DelegationToken: Fields<
    client.DelegationToken,
    'tokenId' | 'hmac' | 'owner' | 'requester' | 'renewers' | 'issueTimestamp' | 'expiryTimestamp' | 'maxTimestamp'
  >;
  readonly DeletedShareOffsets: Fields<client.DeletedShareOffsets, 'error' | 'topics'>;
  readonly 'DeletedShareOffsets.topics[]': Fields<Item<Field<client.DeletedShareOffsets, 'topics'>>, 'topic' | 'error'>;
  readonly Deserializer: client.Deserializer<Buffer>;
  readonly ElectionOptions: Fields<client.ElectionOptions, 'kind' | 'partitions' | 'validateOnly'>;
  readonly 'ElectionOptions.kind': Values<Field<client.ElectionOptions, 'kind'>, 'preferred' | 'unclean'>;
  readonly Elections: Fields<client.Elections, 'elected' | 'notNeeded' | 'failed'>;
  readonly 'Elections.failed[]': Fields<Item<Field<client.Elections, 'failed'>>, 'topic' | 'partition' | 'error'>;
  readonly EntityConfigs: Fields<client.EntityConfigs, 'type' | 'name' | 'entries'>;
  readonly Feature: Fields<client.Feature, 'name' | 'level' | 'minSupported' | 'maxSupported'>;
  readonly FeatureUpdate: Fields<client.FeatureUpdate, 'name' | 'level' | 'kind'>;
  readonly 'FeatureUpdate.kind': Values<
    Field<client.FeatureUpdate, 'kind'>,
    'upgrade' | 'safe downgrade' | 'unsafe downgrade'
  >;
  readonly FromPropertiesOptions: Fields<client.FromPropertiesOptions, 'warn' | 'logger'>;
  readonly GroupAssignor: Fields<
    client.GroupAssignor,
    'name' | 'isCooperative' | 'assign' | 'writeUserData' | 'readUserData'
  >;
  readonly 'GroupAssignor.readUserData()': Fields<
    Result<Field<client.GroupAssignor, 'readUserData'>>,
    'generation' | 'owned'
  >;
  readonly GroupDescription: Fields<
    client.GroupDescription,
    'id' | 'type' | 'state' | 'protocolType' | 'assignor' | 'groupEpoch' | 'targetEpoch' | 'coordinator' | 'members'
  >;
  readonly 'GroupDescription.type': Values<Field<client.GroupDescription, 'type'>, 'Classic' | 'Consumer'>;
  readonly GroupLag: Fields<client.GroupLag, 'group' | 'lag' | 'partitions'>;
  readonly GroupMember: Fields<
    client.GroupMember,
    'memberId' | 'instanceId' | 'clientId' | 'host' | 'assignment' | 'epoch' | 'targetAssignment'
  >;
  readonly GroupMetadata: Fields<client.GroupMetadata, 'groupId' | 'memberId' | 'generation' | 'instanceId'>;
  readonly Header: Fields<client.Header, 'key' | 'value'>;
  readonly KafkaError: Fields<
    client.KafkaError,
    'name' | 'code' | 'errorName' | 'retriable' | 'topic' | 'partition' | 'group' | 'broker'
  >;
  readonly KtsError: Fields<client.KtsError, 'name' | 'hint' | 'exitCode'>;
  readonly ListedGroup: Fields<client.ListedGroup, 'id' | 'protocolType' | 'state' | 'type'>;
  readonly ListedTopic: Fields<client.ListedTopic, 'name' | 'id' | 'isInternal'>;
  readonly ListedTransaction: Fields<
    client.ListedTransaction,
    'transactionalId' | 'coordinator' | 'producerId' | 'state'
  >;
  readonly LogDirectory: Fields<
    client.LogDirectory,
    'brokerId' | 'path' | 'errorCode' | 'totalBytes' | 'usableBytes' | 'isCordoned' | 'replicas'
  >;
  readonly LogDirectoryReplica: Fields<
    client.LogDirectoryReplica,
    'topic' | 'partition' | 'sizeBytes' | 'offsetLag' | 'isFuture'
  >;
  readonly Logger: Fields<client.Logger, 'debug' | 'info' | 'warn' | 'error'>;
  readonly NewToken: Fields<client.NewToken, 'maxLifetimeMs' | 'renewers' | 'owner'>;
  readonly NewTopic: Fields<client.NewTopic, 'name' | 'partitions' | 'replicationFactor' | 'assignment' | 'configs'>;
  readonly OffsetAnswer: Fields<
    client.OffsetAnswer,
    'errorCode' | 'offset' | 'timestamp' | 'leaderEpoch' | 'topic' | 'partition'
  >;
  readonly OffsetQuery: Fields<client.OffsetQuery, 'timestamp' | 'topic' | 'partition'>;
  readonly 'OffsetReset fields': Fields<client.OffsetReset, 'durationMs'>;
  readonly OffsetReset: Values<client.OffsetReset, 'earliest' | 'latest' | 'none'>;
  readonly OffsetToCommit: Fields<client.OffsetToCommit, 'offset' | 'leaderEpoch' | 'metadata' | 'topic' | 'partition'>;
  readonly OngoingReassignment: Fields<
    client.OngoingReassignment,
    'replicas' | 'adding' | 'removing' | 'topic' | 'partition'
  >;
  readonly PartitionDescription: Fields<
    client.PartitionDescription,
    'partition' | 'leader' | 'leaderEpoch' | 'replicas' | 'isr' | 'elr' | 'lastKnownElr'
  >;
  readonly PartitionLag: Fields<
    client.PartitionLag,
    'currentOffset' | 'logEndOffset' | 'lag' | 'leaderEpoch' | 'member' | 'topic' | 'partition'
  >;
  readonly PartitionTrouble: Values<
    client.PartitionTrouble,
    'under-replicated' | 'unavailable' | 'under-min-isr' | 'at-min-isr'
  >;
  readonly Partitioner: client.Partitioner;
  readonly PartitionsChange: Fields<client.PartitionsChange, 'name' | 'count' | 'assignment'>;
  readonly PasswordLogin: Fields<client.PasswordLogin, 'mechanism' | 'username' | 'password' | 'isToken'>;
  readonly 'PasswordLogin.mechanism': Values<
    Field<client.PasswordLogin, 'mechanism'>,
    'SCRAM-SHA-256' | 'SCRAM-SHA-512' | 'plain' | 'scram-sha-256' | 'scram-sha-512' | 'PLAIN'
  >;
  readonly PlannedOffset: Fields<client.PlannedOffset, 'requested' | 'offset' | 'topic' | 'partition'>;
  readonly Principal: Fields<client.Principal, 'principalType' | 'principalName'>;
  readonly Producer: Fields<
    client.Producer,
    | 'cluster'
    | 'settings'
    | 'partitionsOf'
    | 'bufferedBytes'
    | 'send'
    | 'sendAll'
    | 'transaction'
    | 'initTransactions'
    | 'beginTransaction'
    | 'sendOffsetsToTransaction'
    | 'commitTransaction'
    | 'abortTransaction'
    | 'bulk'
    | 'flush'
    | 'close'
    | 'abort'
  >;
  readonly 'Producer.close(options)': Fields<Argument<Field<client.Producer, 'close'>, 0>, 'timeoutMs'>;
  readonly 'Producer.sendOffsetsToTransaction(from)': Fields<
    Argument<Field<client.Producer, 'sendOffsetsToTransaction'>, 1>,
    'assignment'
  >;
  readonly ProducerInterceptor: Fields<client.ProducerInterceptor, 'onSend' | 'onAcknowledgement'>;
  readonly ProducerOptions: Fields<
    client.ProducerOptions,
    | 'acks'
    | 'compression'
    | 'keySerializer'
    | 'valueSerializer'
    | 'requestTimeoutMs'
    | 'retries'
    | 'rack'
    | 'interceptors'
    | 'idempotent'
    | 'compressionLevel'
    | 'batchBytes'
    | 'lingerMs'
    | 'bufferBytes'
    | 'maxRequestBytes'
    | 'maxInFlight'
    | 'deliveryTimeoutMs'
    | 'maxBlockMs'
    | 'metadataMaxIdleMs'
    | 'partitioner'
    | 'ignoreKeys'
    | 'adaptivePartitioning'
    | 'availabilityTimeoutMs'
    | 'rackAware'
    | 'transactionalId'
    | 'transactionTimeoutMs'
    | 'twoPhaseCommit'
  >;
  readonly 'ProducerOptions.compression': Values<
    Field<client.ProducerOptions, 'compression'>,
    'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'
  >;
  readonly ProducerRecord: Fields<
    client.ProducerRecord,
    'topic' | 'partition' | 'key' | 'value' | 'headers' | 'timestamp'
  >;
  readonly ProducerSettings: Fields<
    client.ProducerSettings,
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
    | 'rackAware'
    | 'rack'
    | 'interceptors'
    | 'transactionalId'
    | 'transactionTimeoutMs'
    | 'twoPhaseCommit'
    | 'keySerializer'
    | 'valueSerializer'
  >;
  readonly ProducerState: Fields<
    client.ProducerState,
    'producerId' | 'producerEpoch' | 'lastSequence' | 'lastTimestamp' | 'coordinatorEpoch' | 'transactionStartOffset'
  >;
  readonly Proposal: Fields<
    client.Proposal,
    | 'outcome'
    | 'current'
    | 'proposed'
    | 'live'
    | 'unknownBrokers'
    | 'topics'
    | 'topic'
    | 'replicationFactor'
    | 'brokers'
  >;
  readonly 'Proposal.brokers[]': Fields<Item<Field<client.Proposal, 'brokers'>>, 'id' | 'rack' | 'fenced'>;
  readonly 'Proposal.live[]': Fields<Item<Field<client.Proposal, 'live'>>, 'id' | 'rack'>;
  readonly ProposalOptions: Fields<client.ProposalOptions, 'topics' | 'brokers' | 'heedsRacks'>;
  readonly QuorumDescription: Fields<
    client.QuorumDescription,
    'leaderId' | 'leaderEpoch' | 'highWatermark' | 'voters' | 'observers' | 'nodes'
  >;
  readonly QuotaEntityPart: Fields<client.QuotaEntityPart, 'type' | 'name'>;
  readonly 'QuotaEntityPart.type': Values<Field<client.QuotaEntityPart, 'type'>, 'user' | 'client-id' | 'ip'>;
  readonly QuotaFilterPart: Fields<client.QuotaFilterPart, 'type' | 'name'>;
  readonly ReassignOptions: Fields<
    client.ReassignOptions,
    | 'additional'
    | 'keepReplicationFactor'
    | 'throttle'
    | 'directoryThrottle'
    | 'validateOnly'
    | 'timeoutMs'
    | 'onStep'
    | 'isStrict'
  >;
  readonly Reassigned: Fields<
    client.Reassigned,
    'outcome' | 'move' | 'error' | 'moves' | 'fault' | 'reassignments' | 'brokers' | 'live' | 'topics' | 'partitions'
  >;
  readonly 'Reassigned.fault': Fields<Field<client.Reassigned, 'fault'>, 'fault' | 'partition' | 'partitions'>;
  readonly Reassignment: Fields<client.Reassignment, 'replicas' | 'topic' | 'partition'>;
  readonly ReassignmentPlan: Fields<client.ReassignmentPlan, 'partitions' | 'moves'>;
  readonly 'ReassignmentPlan.partitions[]': Fields<
    Item<Field<client.ReassignmentPlan, 'partitions'>>,
    'replicas' | 'topic' | 'partition'
  >;
  readonly ReassignmentProgress: Fields<client.ReassignmentProgress, 'partitions' | 'moves' | 'anyUnderWay'>;
  readonly 'ReassignmentProgress.moves[]': Fields<
    Item<Field<client.ReassignmentProgress, 'moves'>>,
    'state' | 'current' | 'future' | 'brokerId' | 'directory' | 'topic' | 'partition'
  >;
  readonly 'ReassignmentProgress.moves[].state': Values<
    Field<Item<Field<client.ReassignmentProgress, 'moves'>>, 'state'>,
    'cancelled' | 'complete' | 'in progress' | 'elsewhere' | 'missing' | 'away'
  >;
  readonly 'ReassignmentProgress.partitions[]': Fields<
    Item<Field<client.ReassignmentProgress, 'partitions'>>,
    'state' | 'replicas' | 'target' | 'partitionCount' | 'topic' | 'partition'
  >;
  readonly 'ReassignmentProgress.partitions[].state': Values<
    Field<Item<Field<client.ReassignmentProgress, 'partitions'>>, 'state'>,
    'complete' | 'in progress' | 'differs'
  >;
  readonly ReassignmentStep: Fields<
    client.ReassignmentStep,
    'step' | 'rollback' | 'rate' | 'away' | 'moves' | 'left' | 'partitions' | 'brokers' | 'topics'
  >;
  readonly RebalanceListener: Fields<client.RebalanceListener, 'onAssigned' | 'onRevoked' | 'onLost'>;
  readonly RecordDeserializationError: Fields<
    client.RecordDeserializationError,
    'topic' | 'partition' | 'offset' | 'nextOffset' | 'part' | 'name' | 'hint' | 'exitCode'
  >;
  readonly 'RecordDeserializationError.part': Values<Field<client.RecordDeserializationError, 'part'>, 'key' | 'value'>;
  readonly RecordMetadata: Fields<client.RecordMetadata, 'topic' | 'partition' | 'offset' | 'timestamp'>;
  readonly RecordsToDelete: Fields<client.RecordsToDelete, 'beforeOffset' | 'topic' | 'partition'>;
  readonly ReplicaMove: Fields<client.ReplicaMove, 'brokerId' | 'directory' | 'topic' | 'partition'>;
  readonly ResetOptions: Fields<client.ResetOptions, 'to' | 'topics' | 'offsets'>;
  readonly 'ResetOptions.offsets[]': Fields<
    Item<Field<client.ResetOptions, 'offsets'>>,
    'offset' | 'topic' | 'partition'
  >;
  readonly 'ResetOptions.topics[]': Fields<Item<Field<client.ResetOptions, 'topics'>>, 'topic' | 'partitions'>;
  readonly ResetPlan: Fields<
    client.ResetPlan,
    'outcome' | 'group' | 'offsets' | 'state' | 'topic' | 'error' | 'partitions'
  >;
  readonly 'ResetTarget fields': Fields<client.ResetTarget, 'offset' | 'shiftBy' | 'timestamp' | 'durationMs'>;
  readonly ResetTarget: Values<client.ResetTarget, 'earliest' | 'latest' | 'current'>;
  readonly Resource: Fields<client.Resource, 'type' | 'name'>;
  readonly ResourceAcls: Fields<client.ResourceAcls, 'resource' | 'entries'>;
  readonly ResourceConfigs: Fields<client.ResourceConfigs, 'resource' | 'entries'>;
  readonly ResourceType: client.ResourceType;
  readonly SaslSettings: Fields<client.SaslSettings, 'mechanism' | 'username' | 'password' | 'isToken' | 'token'>;
  readonly 'SaslSettings.mechanism': Values<Field<client.SaslSettings, 'mechanism'>, 'oauthbearer' | 'OAUTHBEARER'>;
  readonly 'SaslSettings.token()': Fields<Result<Field<client.SaslSettings, 'token'>>, 'value' | 'extensions'>;
  readonly ScramChanges: Fields<client.ScramChanges, 'upsertions' | 'deletions'>;
  readonly ScramCredential: Fields<client.ScramCredential, 'mechanism' | 'iterations'>;
  readonly 'ScramCredential.mechanism': Values<
    Field<client.ScramCredential, 'mechanism'>,
    'SCRAM-SHA-256' | 'SCRAM-SHA-512' | 'UNKNOWN'
  >;
  readonly ScramUpsertion: Fields<client.ScramUpsertion, 'mechanism' | 'iterations' | 'password'>;
  readonly Serde: Fields<client.Serde<Buffer>, 'serialize' | 'deserialize'>;
  readonly Serializer: client.Serializer<Buffer>;
  readonly ShareConsumer: Fields<
    client.ShareConsumer,
    | 'cluster'
    | 'settings'
    | 'subscription'
    | 'assignment'
    | 'subscribe'
    | 'unsubscribe'
    | 'acquisitionLockTimeoutMs'
    | 'poll'
    | 'wakeup'
    | 'acknowledge'
    | 'commit'
    | 'close'
    | 'abort'
  >;
  readonly 'ShareConsumer.acknowledge(options)': Fields<
    Argument<Field<client.ShareConsumer, 'acknowledge'>, 0>,
    'topic' | 'partition' | 'offset'
  >;
  readonly 'ShareConsumer.close(options)': Fields<Argument<Field<client.ShareConsumer, 'close'>, 0>, 'timeoutMs'>;
  readonly ShareConsumerOptions: Fields<
    client.ShareConsumerOptions,
    | 'keyDeserializer'
    | 'valueDeserializer'
    | 'groupId'
    | 'maxPollIntervalMs'
    | 'maxPollRecords'
    | 'fetchMinBytes'
    | 'fetchMaxBytes'
    | 'fetchMaxWaitMs'
    | 'checkCrcs'
    | 'rack'
    | 'acknowledgement'
    | 'acquireMode'
    | 'onAcknowledged'
  >;
  readonly 'ShareConsumerOptions.acknowledgement': Values<
    Field<client.ShareConsumerOptions, 'acknowledgement'>,
    'implicit' | 'explicit'
  >;
  readonly 'ShareConsumerOptions.acquireMode': Values<
    Field<client.ShareConsumerOptions, 'acquireMode'>,
    'batch_optimized' | 'record_limit'
  >;
  readonly ShareConsumerSettings: Fields<
    client.ShareConsumerSettings,
    | 'groupId'
    | 'acknowledgement'
    | 'acquireMode'
    | 'maxPollRecords'
    | 'maxPollIntervalMs'
    | 'fetchMinBytes'
    | 'fetchMaxBytes'
    | 'fetchMaxWaitMs'
    | 'checkCrcs'
    | 'rack'
    | 'keyDeserializer'
    | 'valueDeserializer'
    | 'onAcknowledged'
  >;
  readonly ShareGroupDescription: Fields<
    client.ShareGroupDescription,
    'id' | 'state' | 'coordinator' | 'groupEpoch' | 'assignmentEpoch' | 'members'
  >;
  readonly ShareGroupMember: Fields<client.ShareGroupMember, 'memberId' | 'clientId' | 'host' | 'epoch' | 'assignment'>;
  readonly ShareGroupOffset: Fields<client.ShareGroupOffset, 'offset' | 'leaderEpoch' | 'lag' | 'topic' | 'partition'>;
  readonly ShareRecord: Fields<
    client.ShareRecord,
    | 'deliveryCount'
    | 'topic'
    | 'partition'
    | 'offset'
    | 'timestamp'
    | 'timestampType'
    | 'leaderEpoch'
    | 'key'
    | 'value'
    | 'headers'
  >;
  readonly StoredRange: Fields<client.StoredRange, 'topic' | 'partition' | 'baseOffset' | 'count'>;
  readonly StreamsGroupDescription: Fields<
    client.StreamsGroupDescription,
    | 'coordinator'
    | 'errorCode'
    | 'errorMessage'
    | 'groupId'
    | 'groupState'
    | 'groupEpoch'
    | 'assignmentEpoch'
    | 'topology'
    | 'members'
    | 'authorizedOperations'
    | 'topologyDescription'
    | 'topologyDescriptionStatus'
    | 'assignorName'
    | 'unknownTags'
  >;
  readonly 'StreamsGroupDescription.topology': Fields<
    Field<client.StreamsGroupDescription, 'topology'>,
    'epoch' | 'subtopologies' | 'unknownTags'
  >;
  readonly 'StreamsGroupDescription.unknownTags[]': Fields<
    Item<Field<client.StreamsGroupDescription, 'unknownTags'>>,
    'tag' | 'data'
  >;
  readonly TlsSettings: Fields<
    client.TlsSettings,
    'ca' | 'cert' | 'key' | 'passphrase' | 'servername' | 'rejectUnauthorized' | 'ciphers' | 'minVersion' | 'maxVersion'
  >;
  readonly 'TlsSettings.minVersion': Values<
    Field<client.TlsSettings, 'minVersion'>,
    'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3'
  >;
  readonly TokenLogin: Fields<client.TokenLogin, 'mechanism' | 'token'>;
  readonly TopicDescription: Fields<client.TopicDescription, 'name' | 'id' | 'isInternal' | 'partitions'>;
  readonly TopicPartition: Fields<client.TopicPartition, 'topic' | 'partition'>;
  readonly TopicPartitions: Fields<client.TopicPartitions, 'name' | 'partitions' | 'available'>;
  readonly TopicRecord: Fields<client.TopicRecord, 'partition' | 'key' | 'value' | 'headers' | 'timestamp'>;
  readonly TopicStatus: Fields<
    client.TopicStatus,
    'partitions' | 'configs' | 'minInsyncReplicas' | 'name' | 'id' | 'isInternal'
  >;
  readonly 'TopicStatus.partitions[]': Fields<
    Item<Field<client.TopicStatus, 'partitions'>>,
    'reassignment' | 'partition' | 'leader' | 'leaderEpoch' | 'replicas' | 'isr' | 'elr' | 'lastKnownElr'
  >;
  readonly Transaction: Fields<client.Transaction<Buffer, Buffer>, 'send' | 'sendAll' | 'sendOffsets'>;
  readonly TransactionDescription: Fields<
    client.TransactionDescription,
    | 'producerEpoch'
    | 'timeoutMs'
    | 'startTimeMs'
    | 'partitions'
    | 'transactionalId'
    | 'coordinator'
    | 'producerId'
    | 'state'
  >;
  readonly TransactionError: Fields<
    client.TransactionError,
    'outcome' | 'name' | 'code' | 'errorName' | 'retriable' | 'topic' | 'partition' | 'group' | 'broker'
  >;
  readonly TransactionFilter: Fields<client.TransactionFilter, 'durationMs' | 'pattern' | 'producerIds'>;
  readonly TransactionOutcome: Values<client.TransactionOutcome, 'aborted' | 'mustAbort' | 'unknown' | 'over'>;
  readonly TransactionToAbort: Fields<
    client.TransactionToAbort,
    'producerId' | 'producerEpoch' | 'coordinatorEpoch' | 'topic' | 'partition'
  >;
  readonly UnreachableError: Fields<client.UnreachableError, 'doing' | 'name' | 'hint' | 'exitCode'>;
  readonly UserScramCredentials: Fields<client.UserScramCredentials, 'user' | 'credentials'>;
  readonly Voter: Fields<client.Voter, 'id' | 'directoryId'>;
  readonly WakeupError: Fields<client.WakeupError, 'name' | 'hint' | 'exitCode'>;
  readonly 'addAcls(options)': Fields<Argument<typeof client.addAcls, 2>, 'validateOnly'>;
  readonly 'addAcls(client)': Fields<Argument<typeof client.addAcls, 0>, 'cluster' | 'ofControllers'>;
  readonly 'addPartitions(options)': Fields<
    Argument<typeof client.addPartitions, 2>,
    'count' | 'assignment' | 'validateOnly'
  >;
  readonly 'alterEntityConfigs(options)': Fields<Argument<typeof client.alterEntityConfigs, 3>, 'validateOnly'>;
  readonly 'alterShareGroupOffsets(offsets)[]': Fields<
    Item<Argument<typeof client.alterShareGroupOffsets, 2>>,
    'topic' | 'partition' | 'offset'
  >;
  readonly 'cancelReassignment(options)': Fields<
    Argument<typeof client.cancelReassignment, 2>,
    'validateOnly' | 'timeoutMs' | 'onStep' | 'isStrict'
  >;
  readonly 'clearThrottles(options)': Fields<Argument<typeof client.clearThrottles, 1>, 'partitions'>;
  readonly 'clientInstanceId(options)': Fields<Argument<typeof client.clientInstanceId, 1>, 'timeoutMs'>;
  readonly 'createConsumer(options)': Fields<
    Argument<typeof client.createConsumer, 1>,
    | 'keyDeserializer'
    | 'valueDeserializer'
    | 'groupId'
    | 'groupInstanceId'
    | 'groupProtocol'
    | 'remoteAssignor'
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
    | 'warn'
    | 'logger'
  >;
  readonly 'createProducer(options)': Fields<
    Argument<typeof client.createProducer, 1>,
    | 'acks'
    | 'compression'
    | 'keySerializer'
    | 'valueSerializer'
    | 'requestTimeoutMs'
    | 'retries'
    | 'rack'
    | 'interceptors'
    | 'idempotent'
    | 'compressionLevel'
    | 'batchBytes'
    | 'lingerMs'
    | 'bufferBytes'
    | 'maxRequestBytes'
    | 'maxInFlight'
    | 'deliveryTimeoutMs'
    | 'maxBlockMs'
    | 'metadataMaxIdleMs'
    | 'partitioner'
    | 'ignoreKeys'
    | 'adaptivePartitioning'
    | 'availabilityTimeoutMs'
    | 'rackAware'
    | 'transactionalId'
    | 'transactionTimeoutMs'
    | 'twoPhaseCommit'
    | 'warn'
    | 'logger'
  >;
  readonly 'createShareConsumer(options)': Fields<
    Argument<typeof client.createShareConsumer, 1>,
    | 'keyDeserializer'
    | 'valueDeserializer'
    | 'groupId'
    | 'maxPollIntervalMs'
    | 'maxPollRecords'
    | 'fetchMinBytes'
    | 'fetchMaxBytes'
    | 'fetchMaxWaitMs'
    | 'checkCrcs'
    | 'rack'
    | 'acknowledgement'
    | 'acquireMode'
    | 'onAcknowledged'
    | 'warn'
    | 'logger'
  >;
  readonly 'describeEntityConfigs(options)': Fields<Argument<typeof client.describeEntityConfigs, 3>, 'all'>;
  readonly 'describeEntityConfigs(type)': Values<
    Argument<typeof client.describeEntityConfigs, 1>,
    'topics' | 'brokers' | 'client-metrics' | 'groups' | 'broker-loggers'
  >;
  readonly 'describeProducers(options)': Fields<Argument<typeof client.describeProducers, 2>, 'broker'>;
  readonly 'describeStreamsGroup(options)': Fields<Argument<typeof client.describeStreamsGroup, 2>, 'withTopology'>;
  readonly 'expireDelegationToken(options)': Fields<Argument<typeof client.expireDelegationToken, 1>, 'hmac'>;
  readonly 'groupLag(client)': Fields<Argument<typeof client.groupLag, 0>, 'cluster' | 'coordinators'>;
  readonly 'planOffsetReset(keeper)': Fields<Argument<typeof client.planOffsetReset, 3>, 'stateOf' | 'offsetsOf'>;
  readonly 'reassignmentProgress(options)': Fields<
    Argument<typeof client.reassignmentProgress, 2>,
    'onStep' | 'isStrict'
  >;
}
