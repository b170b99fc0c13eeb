/**
 * The classes of Apache Kafka's test jars that run against kts. Read a class before you add it: the adapter confines
 * the Java clients to the test's nodes, but not raw sockets, or addresses that a test registers with a node.
 */
export const CLASSES: readonly string[] = [
  // Requests: groups, offsets, share groups and transactions
  'kafka.server.TxnOffsetCommitRequestTest',
  'kafka.server.ShareGroupHeartbeatRequestTest',
  'kafka.server.ShareGroupHeartbeatRequestTest$WithAssignmentBatchingDisabledTest',
  'kafka.server.ConsumerProtocolMigrationTest',
  'kafka.server.ConsumerProtocolMigrationTest$WithAssignmentBatchingDisabledTest',
  'kafka.server.ShareFetchAcknowledgeRequestTest',
  'kafka.server.ConsumerGroupDescribeRequestTest',
  'kafka.server.ConsumerGroupHeartbeatRequestTest',
  'kafka.server.ConsumerGroupHeartbeatRequestTest$WithAssignmentBatchingDisabledTest',
  'kafka.server.DeleteGroupsRequestTest',
  'kafka.server.DescribeGroupsRequestTest',
  'kafka.server.HeartbeatRequestTest',
  'kafka.server.JoinGroupRequestTest',
  'kafka.server.LeaveGroupRequestTest',
  'kafka.server.ListGroupsRequestTest',
  'kafka.server.OffsetCommitRequestTest',
  'kafka.server.OffsetDeleteRequestTest',
  'kafka.server.OffsetFetchRequestTest',
  'kafka.server.ShareGroupDescribeRequestTest',
  'kafka.server.SyncGroupRequestTest',
  'kafka.server.WriteTxnMarkersRequestTest',
  'kafka.server.StreamsGroupDescribeRequestTest',
  'kafka.server.StreamsGroupHeartbeatRequestTest',
  'kafka.server.StreamsGroupHeartbeatRequestTest$WithAssignmentBatchingDisabledTest',
  'kafka.server.StreamsGroupTopologyDescriptionNoPluginRequestTest',
  'kafka.server.ApiVersionsRequestTest',
  'kafka.server.SaslApiVersionsRequestTest',
  'kafka.server.DescribeQuorumRequestTest',
  // Admin
  'kafka.api.PlaintextAdminIntegrationTest',
  'org.apache.kafka.server.BootstrapControllersIntegrationTest',
  'org.apache.kafka.server.MetadataRequestTest',
  'org.apache.kafka.server.quota.ClientQuotasRequestTest',
  'org.apache.kafka.server.requests.ProduceRequestTest',
  'org.apache.kafka.server.CordonedLogDirsIntegrationTest',
  // Logs, fetches and transactions
  'kafka.server.AlterReplicaLogDirsRequestTest',
  'kafka.server.FetchRequestTest',
  'kafka.server.DescribeLogDirsRequestTest',
  'kafka.server.DeleteRecordsRequestTest',
  'kafka.server.DeleteTopicsRequestTest',
  'kafka.server.DescribeClusterRequestTest',
  'kafka.server.EdgeCaseRequestTest',
  'kafka.server.FetchRequestMaxBytesTest',
  'kafka.server.ListOffsetsRequestTest',
  'kafka.server.OffsetsForLeaderEpochRequestTest',
  'kafka.server.AddPartitionsToTxnRequestServerTest',
  'org.apache.kafka.tiered.storage.integration.TransactionsExpirationTest',
  // Kafka's Java tools
  'org.apache.kafka.tools.ConfigCommandIntegrationTest',
  'org.apache.kafka.tools.LogDirsCommandTest',
  'org.apache.kafka.tools.BrokerApiVersionsCommandTest',
  'org.apache.kafka.tools.ClusterToolTest',
  'org.apache.kafka.tools.DeleteRecordsCommandTest',
  'org.apache.kafka.tools.FeatureCommandTest',
  'org.apache.kafka.tools.GroupsCommandTest',
  'org.apache.kafka.tools.LeaderElectionCommandTest',
  'org.apache.kafka.tools.MetadataQuorumCommandTest',
  'org.apache.kafka.tools.UserScramCredentialsCommandTest',
  'org.apache.kafka.tools.GetOffsetShellTest',
  'org.apache.kafka.tools.AclCommandTest',
  'org.apache.kafka.tools.TopicCommandTest',
  'org.apache.kafka.tools.reassign.ReassignPartitionsCommandTest',
  'org.apache.kafka.tools.consumer.ConsoleConsumerTest',
  'org.apache.kafka.tools.consumer.group.DeleteConsumerGroupsTest',
  'org.apache.kafka.tools.consumer.group.DeleteOffsetsConsumerGroupCommandIntegrationTest',
  'org.apache.kafka.tools.consumer.group.ListConsumerGroupTest',
  'org.apache.kafka.tools.consumer.group.ResetConsumerGroupOffsetTest',
  'org.apache.kafka.tools.consumer.group.DescribeConsumerGroupTest',
  // The authorizer
  'kafka.api.AuthorizerIntegrationTest',
  'kafka.api.PlaintextEndToEndAuthorizationTest',
  'org.apache.kafka.tools.consumer.group.ConsumerGroupCommandAuthorizationTest',
  // TLS, SASL and delegation tokens
  'kafka.api.SslAdminIntegrationTest',
  'kafka.api.SslConsumerTest',
  'kafka.api.SslProducerSendTest',
  'kafka.api.SslEndToEndAuthorizationTest',
  'kafka.api.SaslScramSslEndToEndAuthorizationTest',
  'kafka.api.SaslOAuthBearerSslEndToEndAuthorizationTest',
  'kafka.api.SaslClientsWithInvalidCredentialsTest',
  'kafka.api.DelegationTokenEndToEndAuthorizationTest',
  'kafka.api.DelegationTokenEndToEndAuthorizationWithOwnerTest',
  'kafka.server.DelegationTokenRequestsTest',
  'kafka.server.DelegationTokenRequestsOnPlainTextTest',
  'kafka.server.DelegationTokenRequestsWithDisableTokenFeatureTest',
  'kafka.server.AlterUserScramCredentialsRequestTest',
  'kafka.server.DescribeUserScramCredentialsRequestTest',
  'kafka.server.DescribeUserScramCredentialsRequestNotAuthorizedTest',
  'org.apache.kafka.tools.consumer.group.ConsumerGroupCommandSaslAuthenticationTest',
  // Quotas
  'kafka.api.ClientIdQuotaTest',
  'kafka.api.UserClientIdQuotaTest',
  'kafka.server.ControllerMutationQuotaTest',
  'kafka.network.DynamicConnectionQuotaTest',
  // Producers and consumers
  'kafka.api.PlaintextProducerSendTest',
  'kafka.api.PlaintextConsumerAssignorsTest',
  'kafka.api.TransactionsBounceTest',
  'kafka.server.FetchFromFollowerIntegrationTest',
  'org.apache.kafka.server.log.LogAppendTimeTest',
  'org.apache.kafka.tiered.storage.integration.TransactionsTest',
  'org.apache.kafka.tiered.storage.integration.TransactionsWithMaxInFlightOneTest',
  // Producers and consumers, from the earlier release
  'kafka.api.PlaintextConsumerTest',
  'kafka.api.PlaintextConsumerAssignTest',
  'kafka.api.PlaintextConsumerCommitTest',
  'kafka.api.PlaintextConsumerFetchTest',
  'kafka.api.PlaintextConsumerPollTest',
  'kafka.api.PlaintextConsumerSubscriptionTest',
  'integration.kafka.api.PlaintextConsumerCallbackTest',
  'kafka.api.SaslPlainPlaintextConsumerTest',
  'kafka.api.ProducerFailureHandlingTest',
  'kafka.api.test.ProducerCompressionTest',
  // Reconfiguration
  'kafka.server.DynamicBrokerReconfigurationTest',
  'kafka.server.DynamicConfigChangeTest',
  'kafka.server.DeleteTopicsRequestWithDeletionDisabledTest',
  'org.apache.kafka.server.config.DynamicConfigTest',
  // Quorum changes, elections and replication
  'org.apache.kafka.server.ReconfigurableQuorumIntegrationTest',
  'org.apache.kafka.server.KRaftClusterTest',
  'org.apache.kafka.server.EligibleLeaderReplicasIntegrationTest',
  'org.apache.kafka.server.UncleanLeaderElectionTest',
  'org.apache.kafka.server.ReplicaFetchTest',
  'kafka.server.ApiVersionsResponseIntegrationTest',
];

/** About five minutes on two cores, from every area. The longest classes come first. */
export const CI_PART: readonly string[] = [
  'ConsumerProtocolMigrationTest',
  'LeaveGroupRequestTest',
  'FetchRequestTest',
  'ProducerCompressionTest',
  'ReconfigurableQuorumIntegrationTest',
  'EligibleLeaderReplicasIntegrationTest',
  'ClientQuotasRequestTest',
  'TxnOffsetCommitRequestTest',
  'AclCommandTest',
  'SaslScramSslEndToEndAuthorizationTest#testProduceConsumeViaSubscribe',
  'AuthorizerIntegrationTest#testAuthorizationWithTopicExisting',
  'DelegationTokenRequestsTest',
  'WriteTxnMarkersRequestTest',
  'DeleteRecordsRequestTest',
  'AlterReplicaLogDirsRequestTest',
  'ShareGroupDescribeRequestTest',
  'DynamicConfigTest',
  'EdgeCaseRequestTest',
];

export interface Selection {
  readonly className: string;
  /** A regex for the names of the methods to run. If absent, the whole class runs. */
  readonly methods?: string | undefined;
}

export function simpleName(className: string): string {
  return className.slice(className.lastIndexOf('.') + 1);
}

/** Parses `SimpleClassName` or `SimpleClassName#regex`. */
export function select(argument: string): Selection {
  const [name, methods] = argument.split('#');
  const className = CLASSES.find((candidate) => simpleName(candidate) === name);
  if (className === undefined) throw new Error(`unknown class '${name}': see test/e2e/apache/classes.ts`);
  return { className, methods };
}
