/** The tests of Apache Kafka that fail against kts, and why. Fix a fault instead of listing it here. */
import type { ExpectedFailure } from './verdict.ts';

export const EXPECTED_FAILURES: readonly ExpectedFailure[] = [
  {
    kind: 'deliberate difference',
    reason: 'A member that waits for partitions sends its next heartbeat after 500 ms, not after a whole interval.',
    message: /heartbeatIntervalMs=500,/,
    tests: {
      ConsumerProtocolMigrationTest$WithAssignmentBatchingDisabledTest: [
        'testOnlineMigrationWithCooperativeAssignmentStrategyAndDynamicMembers',
        'testOnlineMigrationWithCooperativeAssignmentStrategyAndStaticMembers',
        'testOnlineMigrationWithEagerAssignmentStrategyAndDynamicMembers',
        'testOnlineMigrationWithEagerAssignmentStrategyAndStaticMembers',
      ],
      ConsumerProtocolMigrationTest: [
        'testOnlineMigrationWithCooperativeAssignmentStrategyAndDynamicMembers',
        'testOnlineMigrationWithCooperativeAssignmentStrategyAndStaticMembers',
        'testOnlineMigrationWithEagerAssignmentStrategyAndDynamicMembers',
        'testOnlineMigrationWithEagerAssignmentStrategyAndStaticMembers',
      ],
    },
  },
  {
    kind: 'deliberate difference',
    reason: "A share group's empty assignment is followed at once by the next one, which takes one more epoch.",
    message: /^expected: (<3> but was: <4>|<4> but was: <5>)$/,
    isIntermittent: true,
    tests: {
      ShareGroupHeartbeatRequestTest: [
        'testGroupCoordinatorChange',
        'testMemberLeavingAndRejoining',
        'testPartitionAssignmentWithChangingTopics',
        'testShareGroupHeartbeatIsAccessibleWhenShareGroupIsEnabled',
        'testShareGroupHeartbeatWithMultipleMembers',
      ],
    },
  },
  {
    kind: 'deliberate difference',
    reason: 'Tasks that a member does not report are sent again, and the test takes that for the new assignment.',
    message: /should have standby tasks/,
    isIntermittent: true,
    tests: { StreamsGroupHeartbeatRequestTest: ['testDynamicGroupConfig'] },
  },
  {
    kind: 'deliberate difference',
    reason: 'Metadata waits up to half a second for a topic that it creates, instead of returning an error.',
    message: /^expected: <UNKNOWN_TOPIC_OR_PARTITION> but was: <(NONE|null)>/,
    isIntermittent: true,
    tests: { MetadataRequestTest: ['testAutoCreateTopicWithInvalidReplicationFactor', 'testAutoTopicCreation'] },
  },
  {
    kind: 'deliberate difference',
    reason: "A token's timestamps end at 2^53 - 1 ms.",
    message: /but was: <(9007199254740991|false)>/,
    tests: {
      SslAdminIntegrationTest: ['testCreateTokenWithOverflowTimestamp', 'testExpireTokenWithOverflowTimestamp'],
    },
  },
  {
    kind: 'deliberate difference',
    reason: 'Listeners and config providers change only with a restart.',
    message: /(listeners|config\.providers) cannot be altered while the node runs/,
    tests: {
      DynamicBrokerReconfigurationTest: ['testUpdatesUsingConfigProvider'],
      DynamicConnectionQuotaTest: [
        'testDynamicListenerConnectionCreationRateQuota',
        'testDynamicListenerConnectionQuota',
      ],
    },
  },
  {
    kind: 'unspecified order',
    reason: 'The test expects groups or members in the order of a Java hash table.',
    message: /but was: <.*(groupId='grp-1'|memberId='member-1')/,
    tests: {
      ConsumerGroupDescribeRequestTest: ['testConsumerGroupDescribeWithNewGroupCoordinator'],
      ListGroupsRequestTest: ['testListGroupsWithNewConsumerGroupProtocol'],
    },
  },
  {
    kind: 'Java plugin',
    reason:
      'The test configures a Java class: an assignor, an authorizer, a quota callback, a reporter or a remote store.',
    message: /needs a Java plugin|kts implements only io\.aiven|Metrics reporters not created/,
    tests: {
      DynamicBrokerReconfigurationTest: [
        'testMetricsReporterUpdate',
        'testServersCanStartWithInvalidStaticConfigsAndValidDynamicConfigs',
      ],
      GetOffsetShellTest: [
        'testGetOffsetsByEarliestLocalSpec',
        'testGetOffsetsByEarliestTieredSpec',
        'testGetOffsetsByLatestTieredSpec',
      ],
      KRaftClusterTest: [
        'testAuthorizerFailureFoundInControllerStartup',
        'testCreateClusterAndCreateTopicWithRemoteLogManagerInstantiation',
        'testReconfigureControllerAuthorizer',
        'testReconfigureControllerClientQuotas',
        'testRemoteLogManagerInstantiation',
      ],
      StreamsGroupHeartbeatRequestTest$WithAssignmentBatchingDisabledTest: [
        'testAlterStreamsAssignorNameGroupConfigWithCustomAssignor',
        'testDescribeStreamsAssignorNameGroupConfigFallsBackToAssignorName',
      ],
      StreamsGroupHeartbeatRequestTest: [
        'testAlterStreamsAssignorNameGroupConfigWithCustomAssignor',
        'testDescribeStreamsAssignorNameGroupConfigFallsBackToAssignorName',
      ],
    },
  },
  {
    kind: 'Java plugin',
    reason: 'The test blocks threads inside its own authorizer.',
    message: /Authorizer not blocked|^expected: <32> but was: <0>/,
    tests: {
      SslAdminIntegrationTest: [
        'testAclUpdatesUsingAsynchronousAuthorizer',
        'testAclUpdatesUsingSynchronousAuthorizer',
        'testAsynchronousAuthorizerAclUpdatesDontBlockRequestThreads',
        'testSynchronousAuthorizerAclUpdatesBlockRequestThreads',
      ],
    },
  },
  {
    kind: 'JVM internals',
    reason: "The test stops a combined node's broker and keeps its controller. It passes with separate roles.",
    message: /stops one role of a combined node/,
    tests: {
      ClusterToolTest: ['testListEndpointsArgumentWithBootstrapServer[2]'],
      MetadataRequestTest: ['testAliveBrokersWithNoTopics[2]', 'testIsrAfterBrokerShutDownAndJoinsBack[2]'],
      TopicCommandTest: [
        'testDescribeUnavailablePartitions[2]',
        'testDescribeUnderMinIsrPartitions[2]',
        'testDescribeUnderReplicatedPartitions[2]',
      ],
      UncleanLeaderElectionTest: [
        'testTopicUncleanLeaderElectionEnableWithAlterTopicConfigsClassic[2]',
        'testTopicUncleanLeaderElectionEnableWithAlterTopicConfigsConsumer[2]',
        'testUncleanLeaderElectionDisabledByTopicOverrideClassic[2]',
        'testUncleanLeaderElectionDisabledByTopicOverrideConsumer[2]',
        'testUncleanLeaderElectionDisabledClassic[2]',
        'testUncleanLeaderElectionDisabledConsumer[2]',
        'testUncleanLeaderElectionEnabledByTopicOverrideClassic[2]',
        'testUncleanLeaderElectionEnabledByTopicOverrideConsumer[2]',
        'testUncleanLeaderElectionEnabledClassic[2]',
        'testUncleanLeaderElectionEnabledConsumer[2]',
      ],
    },
  },
  {
    kind: 'JVM internals',
    reason: "The test stops a replica of a randomly placed partition, which may be a combined node's broker.",
    message: /stops one role of a combined node/,
    isIntermittent: true,
    tests: {
      DescribeConsumerGroupTest: ['testDescribeConsumerGroupWithoutLeaders'],
      MetadataRequestTest: ['testReplicaDownResponse[2]'],
    },
  },
  {
    kind: 'JVM internals',
    reason: "The test calls one of a node's Java objects for something that no request or metric provides.",
    message: /^Unsupported: calls /,
    tests: {
      AlterReplicaLogDirsRequestTest: ['testAlterReplicaLogDirsRequestErrorCode'],
      DescribeLogDirsRequestTest: ['testDescribeLogDirsRequest'],
      DynamicBrokerReconfigurationTest: ['testDefaultTopicConfig', 'testTransactionVerificationEnable'],
      DynamicConfigChangeTest: [
        'testBrokerIdConfigChangeAndDelete',
        'testDefaultAndBrokerIdConfigChange',
        'testDefaultBrokerIdConfigChangeAndDelete',
        'testDynamicGroupConfigChange',
        'testDynamicShareGroupConfigChange',
        'testDynamicTopicConfigChange',
      ],
      KRaftClusterTest: [
        'testAbandonedFutureReplicaRecovered_mainReplicaInOfflineLogDir',
        'testAbandonedFutureReplicaRecovered_mainReplicaInOnlineLogDir',
        'testDescribeQuorumRequestToControllers',
        'testStartupWithNonDefaultKControllerDynamicConfiguration',
      ],
      PlaintextAdminIntegrationTest: ['testGroupConfigEvaluatedAfterBrokerRestart'],
      TransactionsTest: ['testRecoveryFromEpochOverflow'],
    },
  },
  {
    kind: 'JVM internals',
    reason: "The test reads a field of a node's Java objects.",
    message: /brokerMaxConnections|snapshotEmitter|cannot be cast to class \S+QuorumController/,
    tests: {
      BootstrapControllersIntegrationTest: [
        'testIncrementalAlterConfigs',
        'testIncrementalAlterConfigsByAllControllersWithDynamicQuorum',
        'testIncrementalAlterConfigsByControllers',
        'testIncrementalAlterConfigsBySingleControllerWithDynamicQuorum',
      ],
      KRaftClusterTest: ['testControllerFailover', 'testSnapshotCount', 'testTimedOutHeartbeats'],
    },
  },
  {
    kind: 'JVM internals',
    reason:
      "The test counts a broker's acceptor objects. It would then change the listeners at run time, which kts rejects.",
    message: /^expected: <2> but was: <0>/,
    tests: { DynamicBrokerReconfigurationTest: ['testReconfigureRemovedListener'] },
  },
  {
    kind: 'JVM internals',
    reason: "The test counts the JVM's threads by name.",
    message: /^Invalid threads/,
    tests: { DynamicBrokerReconfigurationTest: ['testLogCleanerConfig', 'testThreadPoolResize'] },
  },
  {
    kind: 'JVM internals',
    reason:
      "The test reads a node's metric from a registry in the JVM. kts lacks some of these metrics (differences.md).",
    message: /No successful authentications|Quota metric of|Exempt requests not|^expected: <1> but was: <0>/,
    tests: {
      ClientIdQuotaTest: ['testThrottledRequest'],
      ControllerMutationQuotaTest: ['testQuotaMetric'],
      ProduceRequestTest: ['testCorruptLz4ProduceRequest'],
      SaslScramSslEndToEndAuthorizationTest: ['testAuthentications'],
      UserClientIdQuotaTest: ['testThrottledRequest'],
    },
  },
  {
    kind: 'JVM internals',
    reason: "The test expects the node to have the loggers and log levels of the test's own JVM.",
    message: /clusterReplicaLogLevel|ThrottledChannelReaper=ERROR|Failed to find expected error/,
    tests: {
      ConfigCommandIntegrationTest: ['testBrokerLoggerConfigUpdate'],
      KRaftClusterTest: ['testSetLog4jConfigurations'],
      PlaintextAdminIntegrationTest: ['testDescribeConfigsForLog4jLogLevels'],
    },
  },
  {
    kind: 'JVM internals',
    reason: 'The brokers advertise other hosts, which the adapter does not let a process outside the JVM contact.',
    message: /advertises another host/,
    tests: { KRaftClusterTest: ['testCreateClusterWithAdvertisedHostAndPortDifferentFromSocketServer'] },
  },
  {
    kind: 'faulty test',
    reason: 'This test of 4.0.2 fails with the 4.4 client against Kafka too.',
    message: /^expected: <2> but was: <0>/,
    isIntermittent: true,
    tests: { PlaintextConsumerCommitTest: ['testCommitAsyncCompletedBeforeConsumerCloses'] },
  },
  {
    kind: 'faulty test',
    reason: 'An interrupted Java consumer does not always send its request to leave (KAFKA-18031).',
    message: /did not leave the consumer group/,
    isIntermittent: true,
    tests: { PlaintextConsumerTest: ['testCloseLeavesGroupOnInterrupt[1]'] },
  },
];
