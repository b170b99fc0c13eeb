/**
 * Runs the start sequences of the Testcontainers Kafka modules against this image. The container's command waits for a
 * script, which the library writes once it knows the published port; the library then waits for a log line. The scripts
 * follow current and earlier versions of the Java, Node.js, Go, Python and .NET modules.
 */
import { describe, expect, it } from 'vitest';
import { hasImage, IMAGE_TIMEOUT_MS, inImage } from '../../support/image.ts';

const CLUSTER = 'CLUSTER_ID=4L6g3nShT-eMCtK--X86sw';
const COMMON = [
  'KAFKA_INTER_BROKER_LISTENER_NAME=BROKER',
  'KAFKA_BROKER_ID=1',
  'KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1',
  'KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS=1',
  'KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR=1',
  'KAFKA_TRANSACTION_STATE_LOG_MIN_ISR=1',
  'KAFKA_LOG_FLUSH_INTERVAL_MESSAGES=9223372036854775807',
  'KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0',
];
const KRAFT = [
  ...COMMON,
  'KAFKA_NODE_ID=1',
  'KAFKA_PROCESS_ROLES=broker,controller',
  'KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER',
  'KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9094',
];
/** The settings of a module that uses port 9093 for clients. */
const CONFLUENT = [
  ...KRAFT,
  'KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092,CONTROLLER://0.0.0.0:9094',
];
const ZOOKEEPER = [
  ...COMMON,
  'KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092',
  'KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
  'KAFKA_ZOOKEEPER_CONNECT=localhost:2181',
];
const ADVERTISED = 'export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9093,BROKER://localhost:9092';
const WITHOUT_ZOOKEEPER = "sed -i '/KAFKA_ZOOKEEPER_CONNECT/d' /etc/confluent/docker/configure";
const FORMAT = (id: string) =>
  `echo 'kafka-storage format --ignore-formatted -t "${id}" -c /etc/kafka/kafka.properties' >> /etc/confluent/docker/configure`;
const NO_CHECKS = "echo '' > /etc/confluent/docker/ensure";
const OWN_ZOOKEEPER = `echo 'clientPort=2181' > zookeeper.properties
echo 'dataDir=/var/lib/zookeeper/data' >> zookeeper.properties
echo 'dataLogDir=/var/lib/zookeeper/log' >> zookeeper.properties
zookeeper-server-start zookeeper.properties &`;

interface Sequence {
  readonly name: string;
  readonly settings: readonly string[];
  readonly script: string;
  readonly lines: readonly string[];
  readonly waitsFor: string;
  readonly port: number;
}

const SEQUENCES: readonly Sequence[] = [
  {
    name: "Apache's image (Java, .NET)",
    settings: [...KRAFT, CLUSTER, 'KAFKA_LISTENERS=PLAINTEXT://:9092,BROKER://:9093,CONTROLLER://:9094'],
    script: '/tmp/testcontainers_start.sh',
    lines: [
      'export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092,BROKER://localhost:9093',
      '/etc/kafka/docker/run',
    ],
    waitsFor: 'Transitioning from RECOVERY to RUNNING',
    port: 9092,
  },
  {
    name: "Confluent's image (Java, Node)",
    settings: [...CONFLUENT, CLUSTER],
    script: '/testcontainers_start.sh',
    lines: [ADVERTISED, NO_CHECKS, WITHOUT_ZOOKEEPER, FORMAT('4L6g3nShT-eMCtK--X86sw'), '/etc/confluent/docker/run'],
    waitsFor: 'Transitioning from RECOVERY to RUNNING',
    port: 9093,
  },
  {
    name: "Confluent's image, script by script (Go, Python)",
    settings: CONFLUENT,
    script: '/usr/sbin/testcontainers_start.sh',
    lines: [
      '. /etc/confluent/docker/bash-config',
      ADVERTISED,
      WITHOUT_ZOOKEEPER,
      FORMAT('$(kafka-storage random-uuid)'),
      NO_CHECKS,
      '/etc/confluent/docker/configure',
      '/etc/confluent/docker/launch',
    ],
    waitsFor: 'Kafka Server started',
    port: 9093,
  },
  {
    name: "Confluent's image with a ZooKeeper inside (all of them, by default or before)",
    settings: ZOOKEEPER,
    script: '/testcontainers.sh',
    lines: [OWN_ZOOKEEPER, ADVERTISED, NO_CHECKS, '/etc/confluent/docker/run'],
    waitsFor: '\\[KafkaServer id=[0-9]+\\] started',
    port: 9093,
  },
];

describe.runIf(hasImage())('Testcontainers can start the image in place of', { timeout: IMAGE_TIMEOUT_MS }, () => {
  it.each(SEQUENCES)('$name', async ({ settings, script, lines, waitsFor, port }) => {
    const { text } = await inImage(`
container ${settings.map((each) => `'${each}'`).join(' ')} -- sh -c 'while [ ! -f ${script} ]; do sleep 0.1; done; ${script}'
cat >/start <<'END'
#!/bin/bash
${lines.join('\n')}
END
chmod 777 /start
mv /start ${script}
until_said '${waitsFor}'
echo 'a record' | kts console-producer --bootstrap-server localhost:${port} --topic seen
kts console-consumer --bootstrap-server localhost:${port} --topic seen --from-beginning --max-messages 1
`);
    expect(text).toContain('a record\n');
  });
});
