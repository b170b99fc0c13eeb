/**
 * The sample files of a Kafka home. Their names, keys and values follow Kafka 3.x and ZooKeeper, because tutorials say
 * which lines of those files to edit.
 */
import type { ShimFile } from '../../cli/shim-files.ts';
import { CONNECT_CONFIGS } from './connect-configs.ts';

const ADVERTISED = `# The address that clients and other brokers connect to. The default is this machine's host name.`;

function storage(directory: string): string {
  return `# The directories for the records, separated by commas. Many systems empty /tmp, so choose another place for real data.
log.dirs=${directory}
`;
}

const TOPICS = `# The number of partitions of a topic that is created without one.
num.partitions=1

# The replicas of a topic that is created without a replication factor, and how many of them must be in sync to accept
# a write with acks=all. With three brokers, 3 and 2 survive the loss of one.
#default.replication.factor=3
#min.insync.replicas=2

# Whether topics can be deleted, and whether they are created on first use.
#delete.topic.enable=true
#auto.create.topics.enable=true

# The internal topics for committed offsets and transactions. With three or more brokers, use 3, 3 and 2 before the
# first consumer runs; otherwise the loss of one broker stops some consumer groups.
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
`;

const RETENTION = `# Records are deleted a segment at a time, once they are this old or their partition is larger than log.retention.bytes.
log.retention.hours=168
#log.retention.bytes=1073741824
#log.segment.bytes=1073741824
log.retention.check.interval.ms=300000

# How long a new consumer group waits for more members. 0 suits tests; the default of 3000 avoids needless rebalances.
group.initial.rebalance.delay.ms=0
`;

const SERVER = `# A broker in the style of Kafka with ZooKeeper. For the KRaft style, see kraft/server.properties.
#   bin/zookeeper-server-start.sh -daemon config/zookeeper.properties
#   bin/kafka-server-start.sh -daemon config/server.properties

# Each broker of a cluster needs its own id.
broker.id=0

# Where the broker listens. Without a host, it listens on every address, and anyone who reaches it has full access.
#listeners=PLAINTEXT://:9092

${ADVERTISED}
#advertised.listeners=PLAINTEXT://your.host.name:9092

${storage('/tmp/kafka-logs')}
${TOPICS}
${RETENTION}
# The servers that zkServer.sh or zookeeper-server-start.sh has started, as HOST:PORT,HOST:PORT. In kts they are KRaft
# controllers.
zookeeper.connect=localhost:2181
zookeeper.connection.timeout.ms=18000
`;

const ZOOKEEPER = `# A single controller for config/server.properties. For several, see conf/zoo_sample.cfg.

# The directory for the cluster's metadata. Many systems empty /tmp, so choose another place for real data.
dataDir=/tmp/zookeeper

# The port in the brokers' zookeeper.connect.
clientPort=2181

# The address to listen on. The default is every address, and anyone who reaches it can change the cluster.
#clientPortAddress=127.0.0.1
`;

const ZOO = `# Copy this file to zoo.cfg, edit it, and run bin/zkServer.sh start. In kts, each server is a KRaft controller.

# These are accepted for compatibility and have no effect.
tickTime=2000
initLimit=10
syncLimit=5

# The directory for the cluster's metadata. Many systems empty /tmp, so choose another place for real data.
dataDir=/tmp/zookeeper

# The port in the brokers' zookeeper.connect.
clientPort=2181

# The address to listen on. The default is every address, and anyone who reaches it can change the cluster.
#clientPortAddress=127.0.0.1

# For several servers, list all of them in every file, and write each server's own number into the file myid in dataDir.
#server.1=host1:2888:3888
#server.2=host2:2888:3888
#server.3=host3:2888:3888
`;

const ON_CONTROLLERS_TOO = `# The controllers create and delete topics. If you change num.partitions, default.replication.factor,
# min.insync.replicas or delete.topic.enable, change it in their files too.

`;

interface KraftSample {
  readonly name: string;
  readonly summary: string;
  readonly roles: string;
  readonly nodeId: number;
  readonly listeners: string;
  readonly directory: string;
}

function kraftSample({ name, summary, roles, nodeId, listeners, directory }: KraftSample): ShimFile {
  const path = `config/kraft/${name}.properties`;
  const isBroker = roles.includes('broker');
  const broker = `inter.broker.listener.name=PLAINTEXT

${ADVERTISED}
advertised.listeners=PLAINTEXT://localhost:9092
`;
  const text = `# ${summary} Format its directory once, with the same id on every node of the cluster, and start it:
#   bin/kafka-storage.sh random-uuid
#   bin/kafka-storage.sh format -t ID -c ${path}
#   bin/kafka-server-start.sh -daemon ${path}

process.roles=${roles}

# Each node of a cluster needs its own id.
node.id=${nodeId}

# Every controller of the cluster, as ID@HOST:PORT,ID@HOST:PORT.
controller.quorum.voters=1@localhost:9093

# Where the node listens. Without a host, it listens on every address, and anyone who reaches it has full access.
listeners=${listeners}
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
${isBroker ? broker : ''}
${storage(directory)}
${roles === 'broker' ? ON_CONTROLLERS_TOO : ''}${TOPICS}${isBroker ? `\n${RETENTION}` : ''}`;
  return { name: path, text };
}

const BOOTSTRAP = `# Some brokers of the cluster, as HOST:PORT,HOST:PORT.
bootstrap.servers=localhost:9092
`;

const PRODUCER = `# For bin/kafka-console-producer.sh --bootstrap-server HOST:PORT --topic NAME --command-config config/producer.properties.

${BOOTSTRAP}
# One of none, gzip, snappy, lz4 and zstd.
compression.type=none

# How many replicas must have a record before it counts as written: 0, 1 or all.
#acks=all

# How long records wait to fill a batch, and the size of a batch in bytes.
#linger.ms=5
#batch.size=16384
`;

const CONSUMER = `# For bin/kafka-console-consumer.sh --bootstrap-server HOST:PORT --topic NAME --command-config config/consumer.properties.

${BOOTSTRAP}
# Consumers with the same group id share the partitions of a topic.
group.id=test-consumer-group

# Where a group without committed offsets starts: earliest or latest.
#auto.offset.reset=latest
`;

/** The names are relative to the Kafka home. */
export const SAMPLE_CONFIGS: readonly ShimFile[] = [
  { name: 'conf/zoo_sample.cfg', text: ZOO },
  ...CONNECT_CONFIGS,
  { name: 'config/consumer.properties', text: CONSUMER },
  { name: 'config/producer.properties', text: PRODUCER },
  { name: 'config/server.properties', text: SERVER },
  { name: 'config/zookeeper.properties', text: ZOOKEEPER },
  kraftSample({
    name: 'broker',
    summary: 'A broker.',
    roles: 'broker',
    nodeId: 2,
    listeners: 'PLAINTEXT://localhost:9092',
    directory: '/tmp/kraft-broker-logs',
  }),
  kraftSample({
    name: 'controller',
    summary: 'A controller.',
    roles: 'controller',
    nodeId: 1,
    listeners: 'CONTROLLER://:9093',
    directory: '/tmp/kraft-controller-logs',
  }),
  kraftSample({
    name: 'server',
    summary: 'A broker and controller.',
    roles: 'broker,controller',
    nodeId: 1,
    listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    directory: '/tmp/kraft-combined-logs',
  }),
];
