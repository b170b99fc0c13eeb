/**
 * The Java classes of Kafka's tools, including those of older versions. `kafka-run-class.sh` takes them as arguments,
 * and `jps` and `ps` show them. Every Kafka tool is listed, whether or not kts implements it. `kts shims` writes a
 * script for each kts command that is listed here.
 */

/** The class name in a Flume agent's command line, which the stop scripts of tutorials search for. */
export const FLUME_CLASS = 'org.apache.flume.node.Application';

/** The class name in MirrorMaker's command line, which stop scripts search for. */
export const MIRROR_MAKER_CLASS = 'org.apache.kafka.connect.mirror.MirrorMaker';

/** The class names in the command lines of Connect's workers, which stop scripts search for. */
export const CONNECT_DISTRIBUTED_CLASS = 'org.apache.kafka.connect.cli.ConnectDistributed';
export const CONNECT_STANDALONE_CLASS = 'org.apache.kafka.connect.cli.ConnectStandalone';

/** The classes of each `kafka-NAME.sh` by NAME, with the Kafka 4 class first. */
const CLASSES: Readonly<Record<string, readonly string[]>> = {
  'server-start': ['kafka.Kafka'],
  storage: ['kafka.tools.StorageTool'],
  topics: ['org.apache.kafka.tools.TopicCommand', 'kafka.admin.TopicCommand'],
  configs: ['org.apache.kafka.tools.ConfigCommand', 'kafka.admin.ConfigCommand'],
  'console-producer': ['org.apache.kafka.tools.ConsoleProducer', 'kafka.tools.ConsoleProducer'],
  'console-consumer': ['org.apache.kafka.tools.consumer.ConsoleConsumer', 'kafka.tools.ConsoleConsumer'],
  'console-share-consumer': ['org.apache.kafka.tools.consumer.ConsoleShareConsumer'],
  'consumer-groups': ['org.apache.kafka.tools.consumer.group.ConsumerGroupCommand', 'kafka.admin.ConsumerGroupCommand'],
  'share-groups': ['org.apache.kafka.tools.consumer.group.ShareGroupCommand'],
  'streams-groups': ['org.apache.kafka.tools.streams.StreamsGroupCommand'],
  groups: ['org.apache.kafka.tools.GroupsCommand'],
  'producer-perf-test': ['org.apache.kafka.tools.ProducerPerformance'],
  'consumer-perf-test': ['org.apache.kafka.tools.ConsumerPerformance', 'kafka.tools.ConsumerPerformance'],
  'share-consumer-perf-test': ['org.apache.kafka.tools.ShareConsumerPerformance'],
  'e2e-latency': ['org.apache.kafka.tools.EndToEndLatency', 'kafka.tools.EndToEndLatency'],
  'dump-log': ['org.apache.kafka.tools.DumpLogSegments', 'kafka.tools.DumpLogSegments'],
  'get-offsets': ['org.apache.kafka.tools.GetOffsetShell', 'kafka.tools.GetOffsetShell'],
  'delete-records': ['org.apache.kafka.tools.DeleteRecordsCommand', 'kafka.admin.DeleteRecordsCommand'],
  'log-dirs': ['org.apache.kafka.tools.LogDirsCommand', 'kafka.admin.LogDirsCommand'],
  'leader-election': ['org.apache.kafka.tools.LeaderElectionCommand', 'kafka.admin.LeaderElectionCommand'],
  'reassign-partitions': [
    'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
    'kafka.admin.ReassignPartitionsCommand',
  ],
  'metadata-quorum': ['org.apache.kafka.tools.MetadataQuorumCommand', 'kafka.admin.MetadataQuorumCommand'],
  'metadata-shell': ['org.apache.kafka.shell.MetadataShell'],
  acls: ['org.apache.kafka.tools.AclCommand', 'kafka.admin.AclCommand'],
  features: ['org.apache.kafka.tools.FeatureCommand', 'kafka.admin.FeatureCommand'],
  transactions: ['org.apache.kafka.tools.TransactionsCommand'],
  cluster: ['org.apache.kafka.tools.ClusterTool', 'kafka.tools.ClusterTool'],
  'broker-api-versions': ['org.apache.kafka.tools.BrokerApiVersionsCommand', 'kafka.admin.BrokerApiVersionsCommand'],
  'client-metrics': ['org.apache.kafka.tools.ClientMetricsCommand'],
  'delegation-tokens': ['org.apache.kafka.tools.DelegationTokenCommand', 'kafka.admin.DelegationTokenCommand'],
  'verifiable-producer': ['org.apache.kafka.tools.VerifiableProducer'],
  'verifiable-consumer': ['org.apache.kafka.tools.VerifiableConsumer'],
  'verifiable-share-consumer': ['org.apache.kafka.tools.VerifiableShareConsumer'],
  'replica-verification': ['org.apache.kafka.tools.ReplicaVerificationTool', 'kafka.tools.ReplicaVerificationTool'],
  'zookeeper-server-start': [
    'org.apache.zookeeper.server.quorum.QuorumPeerMain',
    'org.apache.zookeeper.server.ZooKeeperServerMain',
  ],
  'mirror-maker': [MIRROR_MAKER_CLASS],
  'connect-distributed': [CONNECT_DISTRIBUTED_CLASS],
  'connect-standalone': [CONNECT_STANDALONE_CLASS],
  'flume-ng': [FLUME_CLASS],
  'streams-application-reset': ['org.apache.kafka.tools.StreamsResetter', 'kafka.tools.StreamsResetter'],
};

/** The class name in a node's command line, which lets scripts that look for a broker find the node. */
export const NODE_CLASS = 'kafka.Kafka';

/** The tool that `leader-election` replaced. */
export const PREFERRED_ELECTION_CLASS = 'kafka.admin.PreferredReplicaLeaderElectionCommand';

interface OldClass {
  readonly words: readonly [string, ...string[]];
  /** Arguments that are added if the option is missing. */
  readonly without?: { readonly option: string; readonly words: readonly string[] };
}

/** Classes from early Kafka versions that correspond to one action of a later tool. */
const OLD_CLASSES: Readonly<Record<string, OldClass>> = {
  'kafka.admin.ListTopicCommand': { words: ['topics', '--list'] },
  'kafka.admin.CreateTopicCommand': { words: ['topics', '--create'] },
  'kafka.admin.DeleteTopicCommand': { words: ['topics', '--delete'] },
  [PREFERRED_ELECTION_CLASS]: {
    words: ['leader-election', '--election-type', 'preferred'],
    without: { option: 'path-to-json-file', words: ['--all-topic-partitions'] },
  },
};

/** Returns the command and arguments that replace an old class. `args` are the arguments after the class name. */
export function commandOfOldClass(name: string, args: readonly string[]): readonly [string, ...string[]] | undefined {
  const old = Object.hasOwn(OLD_CLASSES, name) ? OLD_CLASSES[name] : undefined;
  if (old?.without === undefined) return old?.words;
  const { option, words } = old.without;
  const hasOption = args.some((arg) => arg.replace(/^--?/, '').replace(/=.*$/s, '') === option);
  return hasOption ? old.words : [...old.words, ...words];
}

/** Returns the tool that a class implements, or undefined if the class is not a Kafka tool. */
export function toolOfClass(name: string): string | undefined {
  return Object.keys(CLASSES).find((tool) => CLASSES[tool]?.includes(name));
}

/** Returns the Kafka 4 class of a tool, or undefined if Kafka has no such tool. */
export function classOfTool(tool: string): string | undefined {
  return Object.hasOwn(CLASSES, tool) ? CLASSES[tool]?.[0] : undefined;
}
